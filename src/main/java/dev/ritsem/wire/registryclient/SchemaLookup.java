package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.ReferencedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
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
   * @throws RuntimeException if the schema is not valid
   */
  default Parsed read(int id) throws IOException, InterruptedException {
    JsonNode schema = withId(id);
    // Values of JSON Schema can be read without it.
    return schema.path("schemaType").asText().equals(SchemaType.JSON.name())
        ? parse(
            JsonNodeFactory.instance
                .objectNode()
                .put("schemaType", SchemaType.JSON.name())
                .put("schema", "true"))
        : parse(schema);
  }

  /** Reads the schemas that a schema uses, and itself; fails in the same ways. */
  default Parsed parse(JsonNode schema) throws IOException, InterruptedException {
    String name = schema.path("schemaType").asText("AVRO");
    SchemaType type =
        Stream.of(SchemaType.values())
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("unknown schema type " + name));
    Map<String, String> references = new LinkedHashMap<>();
    addReferences(schema, new HashSet<>(), new AtomicLong(), references);
    String text = schema.path("schema").asText();
    List<ReferencedSchema> used =
        references.entrySet().stream()
            .map(entry -> new ReferencedSchema(entry.getKey(), entry.getValue()))
            .toList();
    try {
      ParsedSchema parsed = type.parse(text, used);
      return new Parsed(parsed, type.weight(parsed, text, used));
    } catch (InvalidSchemaException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Each schema comes after those that it uses. */
  private void addReferences(
      JsonNode schema, Set<String> begun, AtomicLong length, Map<String, String> texts)
      throws IOException, InterruptedException {
    for (JsonNode reference : schema.path("references")) {
      String name = reference.path("name").asText();
      if (begun.add(name)) {
        if (begun.size() > SchemaType.REFERENCES_MAX) {
          throw new IOException(
              "the schema references more than %s schemas".formatted(SchemaType.REFERENCES_MAX));
        }
        JsonNode used =
            version(reference.path("subject").asText(), reference.path("version").asInt());
        String text = used.path("schema").asText();
        if (length.addAndGet(text.length()) > SchemaType.TOTAL_LENGTH_MAX) {
          throw new IllegalArgumentException(
              String.format(
                  Locale.ROOT,
                  "its references exceed %,d characters",
                  SchemaType.TOTAL_LENGTH_MAX));
        }
        addReferences(used, begun, length, texts);
        texts.put(name, text);
      }
    }
  }
}
