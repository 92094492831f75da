package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads how the types of Avro schemas are nested, before Avro's own parser does: that one needs a
 * part of the thread's stack for each level, and goes through all types once for each named one.
 */
final class AvroOutline {
  /** Levels of types with the types that they name: each takes some of the thread's stack. */
  private static final int HEIGHT_MAX = 150;

  private static final int MEMBER_NAME_MAX = 255;

  /** Named types times all types. */
  private static final long WORK_MAX = 20_000_000;

  private static final Set<String> PRIMITIVES =
      Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

  /** Avro writes a type with such a name in full, wherever it is used. */
  private static final Set<String> KEYWORDS =
      Set.of("record", "enum", "array", "map", "union", "fixed");

  private static final long COPIES_WHILE_WRITTEN = 4;

  /** Stands for a record inside itself, with a copy of its name. As large as so many characters. */
  private static final long CHARACTERS_PER_PLACEHOLDER = 300;

  /** The levels of each named type; 0 for those that are being read. */
  private final Map<String, Integer> heights = new HashMap<>();

  private final SchemaNames names;
  private long types;

  AvroOutline(SchemaMemory memory) {
    this.names = new SchemaNames(memory);
  }

  /**
   * Reads a schema that may use those that were read before.
   *
   * @throws InvalidSchemaException if it exceeds a limit, or uses a name before it is defined
   */
  void read(String text) throws InvalidSchemaException {
    JsonNode schema;
    try {
      schema = JsonText.read(text);
    } catch (JsonProcessingException e) {
      throw new InvalidSchemaException(e.getOriginalMessage(), e);
    }
    checkMemberNames(text);
    var _ = height(schema, "");
  }

  /** Avro's parser remembers thousands of them for good, also from values that a tree drops. */
  private static void checkMemberNames(String text) throws InvalidSchemaException {
    try (JsonParser tokens = JsonText.parser(text)) {
      while (tokens.nextToken() != null) {
        if (tokens.hasToken(JsonToken.FIELD_NAME) && tokens.getTextLength() > MEMBER_NAME_MAX) {
          throw new InvalidSchemaException(
              "the name of a JSON member has more than %s characters".formatted(MEMBER_NAME_MAX));
        }
      }
    } catch (IOException e) {
      throw new InvalidSchemaException("it is not JSON", e);
    }
  }

  long namesBytes() {
    return names.sizeInBytes();
  }

  private int height(JsonNode schema, String namespace) throws InvalidSchemaException {
    types++;
    if (types * heights.size() > WORK_MAX) {
      throw new InvalidSchemaException("it has too many types");
    }
    if (schema.isTextual()) {
      return PRIMITIVES.contains(schema.textValue()) ? 1 : known(schema.textValue(), namespace);
    }
    int height = 0;
    if (schema.isArray()) {
      for (JsonNode branch : schema) {
        height = Math.max(height, height(branch, namespace));
      }
      return above(height);
    }
    JsonNode type = schema.path("type");
    return switch (type.asText()) {
      case "array" -> above(height(schema.path("items"), namespace));
      case "map" -> above(height(schema.path("values"), namespace));
      case "record", "error", "enum", "fixed" -> named(schema, namespace);
      default -> type.isMissingNode() ? 1 : height(type, namespace);
    };
  }

  private int named(JsonNode schema, String outer) throws InvalidSchemaException {
    String name = schema.path("name").asText();
    int dot = name.lastIndexOf('.');
    String namespace =
        dot >= 0
            ? name.substring(0, dot)
            : Objects.requireNonNullElse(schema.path("namespace").textValue(), outer);
    String fullName = names.checked(fullName(name.substring(dot + 1), namespace));
    names.count((long) namespace.length() * schema.path("aliases").size());
    checkAliases(schema.path("aliases"), namespace);
    heights.put(fullName, 0);
    String type = schema.path("type").asText();
    int height = 0;
    if (type.equals("record") || type.equals("error")) {
      for (JsonNode field : schema.path("fields")) {
        checkOrder(field);
        height = Math.max(height, height(field.path("type"), namespace));
      }
    }
    heights.put(fullName, above(height));
    return above(height);
  }

  /** Avro's parser changes it to upper case, which can take quadratic time. */
  private static void checkOrder(JsonNode field) throws InvalidSchemaException {
    if (field.path("order").asText().length() > "descending".length()) {
      throw new InvalidSchemaException(
          "the order of a field must be ascending, descending or ignore");
    }
  }

  private static int above(int height) throws InvalidSchemaException {
    if (height >= HEIGHT_MAX) {
      throw new InvalidSchemaException(
          "it is nested more than %s levels deep".formatted(HEIGHT_MAX));
    }
    return height + 1;
  }

  /** Other parsers than Java's newest need names to be defined first, as the specification says. */
  private int known(String name, String namespace) throws InvalidSchemaException {
    if (KEYWORDS.contains(name)) {
      names.count(COPIES_WHILE_WRITTEN * fullName(name, namespace).length());
    }
    Integer height = name.contains(".") ? null : heights.get(fullName(name, namespace));
    // Avro knows a record only after its fields, and until then prefers one without a namespace.
    if (height == null || height == 0) {
      height = heights.getOrDefault(name, height);
    }
    if (height == null) {
      throw new InvalidSchemaException(
          "type " + name + " is undefined, or is used before its definition");
    }
    if (height == 0) {
      names.count(CHARACTERS_PER_PLACEHOLDER + fullName(name, namespace).length());
    }
    return height;
  }

  /** Avro keeps the aliases of each type in a set. */
  private static void checkAliases(JsonNode aliases, String namespace)
      throws InvalidSchemaException {
    SchemaNames ofType = new SchemaNames();
    for (JsonNode alias : aliases) {
      String name = alias.asText();
      int dot = name.lastIndexOf('.');
      ofType.countHash(
          fullName(name.substring(dot + 1), dot < 0 ? namespace : name.substring(0, dot)));
    }
  }

  private static String fullName(String name, String namespace) {
    return namespace.isEmpty() ? name : namespace + '.' + name;
  }
}
