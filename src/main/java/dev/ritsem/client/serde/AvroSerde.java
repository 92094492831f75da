package dev.ritsem.client.serde;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.wire.registryclient.RegistryClient;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericContainer;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DatumReader;
import org.apache.avro.io.DatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecord;

/**
 * Serdes for Avro, compatible with Confluent's {@code KafkaAvroSerializer}. They convert records of
 * other schema versions to your schema, by Avro's resolution rules. Requires {@code
 * org.apache.avro:avro} 1.12 on the class path.
 */
public final class AvroSerde {
  private AvroSerde() {}

  /**
   * A serde for a class that Avro's compiler has generated.
   *
   * @throws SecurityException if Avro does not trust the class or one that it uses: add their
   *     packages to the system property {@code org.apache.avro.SERIALIZABLE_PACKAGES}
   */
  public static <T extends SpecificRecord> SchemaSerde<T> of(
      Class<T> type, SchemaRegistry registry) {
    SpecificData model = SpecificData.getForClass(type);
    Schema schema = model.getSchema(type);
    // Otherwise an untrusted class would make every record look damaged.
    Schema.Parser names = lenientParser();
    names.parse(schema.toString());
    names.getTypes().values().forEach(model::getClass);
    return new SchemaSerde<>(new AvroPayloads<>(type, schema, model, registry.client()), registry);
  }

  /** A serde for generic records of this schema. */
  public static SchemaSerde<GenericRecord> of(Schema schema, SchemaRegistry registry) {
    if (schema.getType() != Schema.Type.RECORD) {
      throw new IllegalArgumentException("the schema must be a record, but is " + schema.getType());
    }
    return new SchemaSerde<>(
        new AvroPayloads<>(
            GenericRecord.class,
            schema,
            new GenericData().setFastReaderEnabled(false),
            registry.client()),
        registry);
  }

  private static Schema.Parser lenientParser() {
    return new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
  }

  private record AvroPayloads<T extends GenericContainer>(
      Class<T> valueType, Schema own, GenericData model, RegistryClient client)
      implements SerdeFormat<T> {
    @Override
    public SchemaType type() {
      return SchemaType.AVRO;
    }

    @Override
    public JsonNode schema() {
      return request(own.toString(), List.of());
    }

    @Override
    public PayloadWriter<T> writer() {
      @SuppressWarnings("unchecked") // Avro returns a raw type.
      DatumWriter<T> writer = model.createDatumWriter(own);
      return (topic, value) -> {
        // Avro takes fields by position, and would mix up those of another schema.
        if (!own.equals(value.getSchema())) {
          throw new IOException("it was built with a different schema than the serde");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writer.write(value, EncoderFactory.get().directBinaryEncoder(out, null));
        return out.toByteArray();
      };
    }

    @Override
    public PayloadReader<T> reader(JsonNode written) throws IOException, InterruptedException {
      ParsedSchema parsed = client.parse(written);
      DatumReader<?> reader =
          model.createDatumReader(lenientParser().parse(parsed.text("resolved")), own);
      return (topic, payload) -> {
        // Avro allocates whatever a damaged length claims, and recurses without a limit.
        String problem = parsed.problemOf(ByteBuffer.wrap(payload));
        if (!problem.isEmpty()) {
          throw new IOException(problem);
        }
        return valueType.cast(reader.read(null, DecoderFactory.get().binaryDecoder(payload, null)));
      };
    }
  }
}
