package dev.ritsem.client.serde;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;

/** An order with a price in each format, as in the programs of the third-party clients. */
public final class ShopSchemas {
  public record Money(String currency, int cents) {}

  public record Order(int id, Money price) {}

  public static final Schema MONEY_AVRO =
      SchemaBuilder.record("shop.Money")
          .fields()
          .requiredString("currency")
          .requiredInt("cents")
          .endRecord();
  public static final Schema ORDER_AVRO =
      SchemaBuilder.record("shop.Order")
          .fields()
          .requiredInt("id")
          .name("price")
          .type(MONEY_AVRO)
          .noDefault()
          .endRecord();
  public static final String ORDER_JSON =
      """
      {"$schema": "http://json-schema.org/draft-07/schema#", "title": "Order", "type": "object",
       "properties": {"id": {"type": "integer"}, "price": {"$ref": "money.json"}}}\
      """;
  public static final SchemaImport MONEY_JSON = new SchemaImport("money.json", "money.json", 1);

  private static final FileDescriptor MONEY_PROTO =
      file(
          """
          name: "money.proto" package: "shop" syntax: "proto3"
          message_type { name: "Money"
            field { name: "currency" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
            field { name: "cents" number: 2 label: LABEL_OPTIONAL type: TYPE_INT32 } }\
          """);
  private static final FileDescriptor ORDER_PROTO =
      file(
          """
          name: "order.proto" package: "shop" syntax: "proto3" dependency: "money.proto"
          message_type { name: "Order"
            field { name: "id" number: 1 label: LABEL_OPTIONAL type: TYPE_INT32 }
            field { name: "price" number: 2 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".shop.Money" } }\
          """,
          MONEY_PROTO);

  private ShopSchemas() {}

  public static Order json(int id) {
    return new Order(id, new Money("EUR", 790 + id));
  }

  public static GenericRecord avro(int id) {
    GenericRecord price =
        new GenericRecordBuilder(MONEY_AVRO).set("currency", "EUR").set("cents", 790 + id).build();
    return new GenericRecordBuilder(ORDER_AVRO).set("id", id).set("price", price).build();
  }

  public static Message protobuf(int id) {
    return message(
        ORDER_PROTO.findMessageTypeByName("Order"),
        "id: %d price { currency: 'EUR' cents: %d }".formatted(id, 790 + id));
  }

  static Message message(Descriptor type, String text) {
    try {
      Message.Builder message = DynamicMessage.newBuilder(type);
      TextFormat.merge(text, message);
      return message.build();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  static FileDescriptor file(String text, FileDescriptor... imports) {
    try {
      return FileDescriptor.buildFrom(TextFormat.parse(text, FileDescriptorProto.class), imports);
    } catch (IOException | DescriptorValidationException e) {
      throw new AssertionError(e);
    }
  }
}
