package dev.ritsem.service.rest.produce;

import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.format.BodyParser;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.format.SchemaChoice;
import dev.ritsem.service.rest.format.TypedRecord;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that stand beside the records of a request: {@code
 * {"value_schema_id":1,"records":[…]}}, or their texts.
 */
public record SchemaFields(@Nullable SchemaChoice key, @Nullable SchemaChoice value) {

  /**
   * Reads the fields.
   *
   * @throws HttpException if the body is no JSON object
   */
  public static SchemaFields of(byte[] body, SchemaType type) {
    return BodyParser.read(body, json -> read(json, type));
  }

  private static SchemaFields read(BodyParser json, SchemaType type) throws IOException {
    Integer keyId = null;
    Integer valueId = null;
    String keyText = null;
    String valueText = null;
    if (json.nextToken() != JsonToken.START_OBJECT) {
      throw HttpException.badRequest("the body must be a JSON object");
    }
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      if (json.hasToken(JsonToken.VALUE_NULL)) {
        continue;
      }
      switch (name) {
        case "key_schema_id" -> keyId = json.getIntValue();
        case "value_schema_id" -> valueId = json.getIntValue();
        case "key_schema" -> keyText = json.getText();
        case "value_schema" -> valueText = json.getText();
        default -> json.skipChildren();
      }
    }
    return new SchemaFields(
        SchemaChoice.of(type, keyId, keyText), SchemaChoice.of(type, valueId, valueText));
  }

  /**
   * A record of a request in the form of REST Proxy v2, with these schemas.
   *
   * @throws HttpException if it has a key or value without a schema
   */
  public TypedRecord typed(RecordToWrite record) {
    return new TypedRecord(
        record, form("key", key, record.key()), form("value", value, record.value()));
  }

  private static TypedRecord.Form form(
      String part, @Nullable SchemaChoice schema, @Nullable ByteBuffer bytes) {
    if (schema == null && bytes != null) {
      throw SchemaFinder.unusable(
          "the %s has no schema: send %1$s_schema_id, or the schema itself as %1$s_schema"
              .formatted(part));
    }
    return new TypedRecord.Form(null, schema);
  }
}
