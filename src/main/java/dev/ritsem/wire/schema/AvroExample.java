package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** A value of an Avro schema, made of its defaults, empty texts and zeros. */
final class AvroExample {
  /** A few types that use each other twice make very many parts. */
  private static final int PARTS_MAX = 1_000;

  /** Arrays and unions can hide that a record contains itself. */
  private static final int DEPTH_MAX = 100;

  private static final int FIXED_BYTES_MAX = 1_000;

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** The records around the present place; a type can contain itself. */
  private final Set<String> open = new HashSet<>();

  /** A default can be large, so each is shown once. */
  private final Set<Schema.Field> defaulted = Collections.newSetFromMap(new IdentityHashMap<>());

  private final AvroInput defaults = new AvroInput();
  private int parts;
  private int depth;

  /** The value; lacks fields if it would be too large, and has null where it would be too deep. */
  JsonNode value(Schema schema) {
    if (depth == DEPTH_MAX) {
      return JSON.nullNode();
    }
    depth++;
    JsonNode value = ofType(schema);
    depth--;
    return value;
  }

  private JsonNode ofType(Schema schema) {
    return switch (schema.getType()) {
      case NULL -> JSON.nullNode();
      case BOOLEAN -> JSON.booleanNode(false);
      case INT, LONG -> number(schema.getLogicalType());
      case FLOAT, DOUBLE -> JSON.numberNode(0.0);
      case STRING -> JSON.textNode("");
      case BYTES ->
          schema.getLogicalType() instanceof LogicalTypes.Decimal
              ? JSON.numberNode(0)
              : JSON.textNode("");
      case FIXED -> JSON.binaryNode(new byte[Math.min(schema.getFixedSize(), FIXED_BYTES_MAX)]);
      case ENUM -> JSON.textNode(schema.getEnumSymbols().get(0));
      case UNION -> value(schema.getTypes().get(0));
      case ARRAY ->
          isOpen(schema.getElementType())
              ? JSON.arrayNode()
              : JSON.arrayNode().add(value(schema.getElementType()));
      case MAP -> JSON.objectNode();
      case RECORD -> record(schema);
    };
  }

  /** The name of a union is made of those of all its types, at each call. */
  private boolean isOpen(Schema schema) {
    return schema.getType() == Schema.Type.RECORD && open.contains(schema.getFullName());
  }

  private static JsonNode number(LogicalType type) {
    return switch (type == null ? "" : type.getName()) {
      case "date" -> JSON.textNode("2026-01-31");
      case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
          JSON.textNode("2026-01-31T12:00:00Z");
      default -> JSON.numberNode(0);
    };
  }

  private JsonNode record(Schema schema) {
    ObjectNode record = JSON.objectNode();
    open.add(schema.getFullName());
    for (Schema.Field field : schema.getFields()) {
      if (++parts > PARTS_MAX) {
        break;
      }
      record.set(
          field.name(),
          field.hasDefaultValue() && defaulted.add(field)
              ? defaultOf(field)
              : value(field.schema()));
    }
    open.remove(schema.getFullName());
    return record;
  }

  private JsonNode defaultOf(Schema.Field field) {
    try {
      return defaults.defaultOf(field);
    } catch (IOException tooManyChecks) {
      return value(field.schema());
    }
  }
}
