package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/** A value of a JSON Schema, as far as its own keywords say one; references are not followed. */
final class JsonExample {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private JsonExample() {}

  static JsonNode of(JsonNode schema) {
    for (String keyword : List.of("default", "const")) {
      if (schema.has(keyword)) {
        return schema.get(keyword);
      }
    }
    for (String keyword : List.of("examples", "enum")) {
      if (schema.path(keyword).has(0)) {
        return schema.get(keyword).get(0);
      }
    }
    JsonNode type = schema.path("type");
    return switch (type.isArray() ? type.path(0).asText() : type.asText("object")) {
      case "string" -> JSON.textNode("");
      case "integer", "number" ->
          schema.path("minimum").isNumber() ? schema.get("minimum") : JSON.numberNode(0);
      case "boolean" -> JSON.booleanNode(false);
      case "null" -> JSON.nullNode();
      case "array" -> JSON.arrayNode();
      default -> {
        ObjectNode object = JSON.objectNode();
        for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
          object.set(property.getKey(), of(property.getValue()));
        }
        yield object;
      }
    };
  }
}
