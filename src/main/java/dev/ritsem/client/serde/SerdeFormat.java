package dev.ritsem.client.serde;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.util.List;

/** The bytes after the schema ID. Creating a writer or reader may block; using it does not. */
interface SerdeFormat<T> {
  /** A thread-safe encoder. */
  interface PayloadWriter<T> {
    byte[] write(String topic, T value) throws IOException;
  }

  /** A thread-safe decoder. */
  interface PayloadReader<T> {
    T read(String topic, byte[] payload) throws IOException;
  }

  SchemaType type();

  /** The application's schema, as in a request to register it. */
  JsonNode schema() throws IOException, InterruptedException;

  PayloadWriter<T> writer() throws IOException, InterruptedException;

  /** A reader for payloads that were written with this registered schema of the same type. */
  PayloadReader<T> reader(JsonNode written) throws IOException, InterruptedException;

  /** A schema in the form of the registry's API. */
  default JsonNode request(String text, List<SchemaImport> imports) {
    ObjectNode schema =
        JsonNodeFactory.instance.objectNode().put("schemaType", type().name()).put("schema", text);
    var references = schema.putArray("references");
    for (SchemaImport used : imports) {
      references
          .addObject()
          .put("name", used.name())
          .put("subject", used.subject())
          .put("version", used.version());
    }
    return schema;
  }
}
