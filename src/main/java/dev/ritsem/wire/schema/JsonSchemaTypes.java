package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;

/** The seven types of JSON Schema. */
final class JsonSchemaTypes {
  private JsonSchemaTypes() {}

  /** Whether a value is of a type. Whole numbers are integers, also if they are written as 1.0. */
  static boolean has(String type, JsonNode value) {
    return switch (type) {
      case "null" -> value.isNull();
      case "boolean" -> value.isBoolean();
      case "integer" -> value.isNumber() && ShortestDecimal.isWhole(value.decimalValue());
      case "number" -> value.isNumber();
      case "string" -> value.isTextual();
      case "array" -> value.isArray();
      case "object" -> value.isObject();
      default -> throw new IllegalArgumentException(type);
    };
  }
}
