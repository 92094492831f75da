package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.ReferencedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Looks schemas up in a registry, in the form of Confluent's API. Blocks. */
public interface SchemaLookup {
  /**
   * A schema that was read.
   *
   * @param length of its text, and of those that it uses
   */
  record Parsed(ParsedSchema schema, long length) {}

  /**
   * The schema with an id.
   *
   * @throws FileNotFoundException if the registry does not have it
   * @throws IOException if no registry responds
   */
  JsonNode withId(int id) throws IOException, InterruptedException;

  /** A version of a subject; fails in the same ways. */
  JsonNode version(String subject, int version) throws IOException, InterruptedException;

  /**
   * Reads a schema with those that it uses.
   *
   * @throws FileNotFoundException if the registry does not have it
   * @throws IOException if no registry responds
   * @throws PeakMemory.NoMemoryNow if the memory budget has no room for it
   * @throws RuntimeException if the schema is not valid
   */
  default Parsed read(int id, PeakMemory memory) throws IOException, InterruptedException {
    JsonNode schema = withId(id);
    // Values of JSON Schema can be read without it.
    return schema.path("schemaType").asText().equals(SchemaType.JSON.name())
        ? parse(
            JsonNodeFactory.instance
                .objectNode()
                .put("schemaType", SchemaType.JSON.name())
                .put("schema", "true"),
            memory)
        : parse(schema, memory);
  }

  /** Reads the schemas that a schema uses, and itself; fails in the same ways. */
  default Parsed parse(JsonNode schema, PeakMemory memory)
      throws IOException, InterruptedException {
    String name = schema.path("schemaType").asText("AVRO");
    SchemaType type =
        Stream.of(SchemaType.values())
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("unknown schema type " + name));
    List<ReferencedSchema> used = ReferenceWalk.usedBy(schema, this);
    String text = schema.path("schema").asText();
    try {
      ParsedSchema parsed = type.parse(text, used, memory, PeakMemory.Buffer.SCHEMA);
      return new Parsed(parsed, type.weight(parsed, text, used));
    } catch (InvalidSchemaException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
