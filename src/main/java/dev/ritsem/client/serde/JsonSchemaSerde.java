package dev.ritsem.client.serde;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.wire.registryclient.RegistryClient;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Serdes for JSON with a JSON Schema, compatible with Confluent's {@code
 * KafkaJsonSchemaSerializer}.
 */
public final class JsonSchemaSerde {
  private JsonSchemaSerde() {}

  /**
   * A serde that validates each value against the schema before writing it. Reading does not
   * validate.
   *
   * @param json maps the values, for example {@code JsonSerde.of(Order.class)}
   * @param schema the text of the JSON Schema
   * @param imports the registered schemas that it names in {@code $ref}
   */
  public static <T> SchemaSerde<T> of(
      JsonSerde<T> json, String schema, SchemaRegistry registry, SchemaImport... imports) {
    return new SchemaSerde<>(
        new JsonPayloads<>(json, schema, List.of(imports), registry.client()), registry);
  }

  private record JsonPayloads<T>(
      JsonSerde<T> json, String text, List<SchemaImport> imports, RegistryClient client)
      implements SerdeFormat<T> {
    @Override
    public SchemaType type() {
      return SchemaType.JSON;
    }

    @Override
    public JsonNode schema() {
      return request(text, imports);
    }

    @Override
    public PayloadWriter<T> writer() throws IOException, InterruptedException {
      ParsedSchema parsed = client.parse(schema());
      return (topic, value) -> {
        byte[] payload = json.serializer().serialize(topic, value);
        String problem = parsed.problemOf(ByteBuffer.wrap(payload));
        if (!problem.isEmpty()) {
          throw new IOException(problem);
        }
        return payload;
      };
    }

    @Override
    public PayloadReader<T> reader(JsonNode written) {
      return json.deserializer()::deserialize;
    }
  }
}
