package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A schema of JSON Schema, from draft 4 to 2020-12. */
final class JsonSchema implements ParsedSchema {
  /** An entry in an object of the tree. */
  static final int MEMBER_BYTES = 64;

  private final LinkedJsonSchema schema;
  private final String canonicalText;
  private final long expandedBytes;

  private JsonSchema(String canonicalText, LinkedJsonSchema schema, long expandedBytes) {
    this.expandedBytes = expandedBytes;
    this.schema = schema;
    this.canonicalText = canonicalText;
  }

  /** See {@link SchemaType#parse}. */
  static JsonSchema parse(String text, List<ReferencedSchema> references, SchemaMemory memory)
      throws InvalidSchemaException {
    Map<String, JsonNode> others = new LinkedHashMap<>();
    for (ReferencedSchema reference : references) {
      others.putIfAbsent(
          reference.name(), read(reference.text(), "The reference " + reference.name()));
    }
    JsonNode root = read(text, "The schema");
    String canonicalText = JsonText.write(root);
    long written = nodes(root) + nodes(others.values());
    LinkedJsonSchema linked = JsonSchemaLinker.link(root, others, memory);
    long added = nodes(root) + nodes(others.values()) - written;
    return new JsonSchema(canonicalText, linked, MEMBER_BYTES * Math.max(0, added));
  }

  private static long nodes(Iterable<JsonNode> trees) {
    long count = 0;
    for (JsonNode tree : trees) {
      count += 1 + nodes(tree);
    }
    return count;
  }

  /** The schema as its author wrote it, before it was linked. */
  private JsonNode written() {
    try {
      return JsonText.read(canonicalText);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot parse the stored JSON", e);
    }
  }

  private static JsonNode read(String text, String what) throws InvalidSchemaException {
    HeapGuard.checkpoint();
    String reason = "it must be an object or a boolean";
    try {
      JsonNode schema = JsonText.read(text);
      if (schema.isObject() || schema.isBoolean()) {
        return schema;
      }
    } catch (JsonProcessingException e) {
      reason = e.getOriginalMessage();
    }
    throw new InvalidSchemaException(what + " is not valid JSON Schema: " + reason);
  }

  @Override
  public SchemaType type() {
    return SchemaType.JSON;
  }

  @Override
  public long expandedBytes() {
    return expandedBytes;
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public String normalizedText() {
    return JsonText.writeSorted(written());
  }

  @Override
  public String text(String format) {
    return canonicalText;
  }

  @Override
  public List<String> problemsReading(
      ParsedSchema writer, CompatibilityPolicy policy, PeakMemory memory) {
    return writer instanceof JsonSchema other
        ? JsonSchemaComparison.problems(schema, other.schema, policy, memory)
        : List.of("the schema type is " + writer.type() + ", not " + type());
  }

  /** Numbers keep their digits. */
  @Override
  public void writeJson(ByteBuffer value, JsonGenerator out) throws IOException {
    String text = StandardCharsets.UTF_8.decode(value).toString();
    JsonText.check(text);
    out.writeRawValue(text);
  }

  @Override
  public byte[] bytesOf(String json) {
    return bytesOf(json, () -> false);
  }

  @Override
  public byte[] bytesOf(String json, BooleanSupplier isTimeUp) {
    byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
    String problem = problemOf(ByteBuffer.wrap(bytes), isTimeUp);
    if (!problem.isEmpty()) {
      throw new IllegalArgumentException(problem);
    }
    return bytes;
  }

  @Override
  public String problemOf(ByteBuffer value) {
    return problemOf(value, () -> false);
  }

  @Override
  public String problemOf(ByteBuffer value, BooleanSupplier isTimeUp) {
    try {
      JsonNode json = JsonText.readValue(StandardCharsets.UTF_8.decode(value.slice()).toString());
      JsonSchemaPatterns patterns =
          new JsonSchemaPatterns(
              new SchemaMemory(HeapGuard.currentMemory(), PeakMemory.Buffer.COMPARISON));
      return json.isMissingNode()
          ? "the value is empty"
          : ValueCheck.cut(new JsonSchemaValidator(schema, isTimeUp, patterns).problem(json));
    } catch (JsonProcessingException e) {
      return ValueCheck.cut(e.getOriginalMessage());
    } catch (SchemaLimitException e) {
      return String.valueOf(e.getMessage());
    }
  }

  @Override
  public ByteBuffer readJson(JsonNode value) throws IOException {
    return readJson(value, () -> false);
  }

  @Override
  public ByteBuffer readJson(JsonNode value, BooleanSupplier isTimeUp) throws IOException {
    try {
      return ByteBuffer.wrap(bytesOf(value.toString(), isTimeUp));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public JsonNode example() {
    return JsonExample.of(written());
  }
}
