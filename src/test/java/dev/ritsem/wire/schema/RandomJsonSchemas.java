package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Small random schemas and values, in which the same few names and numbers meet often. */
final class RandomJsonSchemas {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final List<String> TYPES =
      List.of("null", "boolean", "integer", "number", "string", "array", "object");
  private static final List<String> NAMES = List.of("a", "b", "ab");

  private final Random random;

  RandomJsonSchemas(long seed) {
    this.random = new Random(seed);
  }

  /** A value with at most so many levels. */
  JsonNode value(int levels) {
    return switch (random.nextInt(levels > 0 ? 9 : 6)) {
      case 0 -> JSON.nullNode();
      case 1 -> JSON.booleanNode(random.nextBoolean());
      case 2, 3 -> JSON.numberNode(random.nextInt(4));
      case 4 -> JSON.numberNode(random.nextInt(4) + 0.5);
      case 5 -> JSON.textNode(pick(NAMES));
      case 6 -> {
        ArrayNode array = JSON.arrayNode();
        for (int i = random.nextInt(3); i > 0; i--) {
          array.add(value(levels - 1));
        }
        yield array;
      }
      default -> {
        ObjectNode object = JSON.objectNode();
        for (int i = random.nextInt(3); i > 0; i--) {
          object.set(pick(NAMES), value(levels - 1));
        }
        yield object;
      }
    };
  }

  /** A schema with at most so many levels. */
  JsonNode schema(int levels) {
    if (random.nextInt(8) == 0) {
      return JSON.booleanNode(random.nextInt(3) > 0);
    }
    ObjectNode schema = JSON.objectNode();
    for (int i = random.nextInt(4); i > 0; i--) {
      keyword(schema, levels);
    }
    return schema;
  }

  /** The same schema with one keyword more, less or different, at the top or inside. */
  JsonNode changed(JsonNode schema, int levels) {
    if (!(schema instanceof ObjectNode) || random.nextInt(10) == 0) {
      return schema(levels);
    }
    ObjectNode copy = schema.deepCopy();
    List<String> names = names(copy);
    if (names.isEmpty() || random.nextInt(3) == 0) {
      keyword(copy, levels);
    } else {
      String name = pick(names);
      JsonNode value = copy.get(name);
      if (random.nextBoolean() && List.of("items", "additionalProperties", "not").contains(name)) {
        copy.set(name, changed(value, levels - 1));
      } else if (List.of("properties", "patternProperties").contains(name)) {
        ObjectNode members = (ObjectNode) value;
        String member = pick(names(members));
        members.set(member, changed(members.get(member), levels - 1));
      } else {
        copy.remove(name);
      }
    }
    return copy;
  }

  private void keyword(ObjectNode schema, int levels) {
    int number = random.nextInt(4);
    switch (random.nextInt(levels > 0 ? 24 : 12)) {
      case 0, 1, 2, 3 -> schema.put("type", pick(TYPES));
      case 4 -> schema.set("type", JSON.arrayNode().add("string").add(pick(TYPES.subList(0, 4))));
      case 5 -> schema.set("enum", JSON.arrayNode().add(value(1)).add(value(0)).add(value(0)));
      case 6 -> schema.put(random.nextBoolean() ? "maximum" : "minimum", number);
      case 7 -> schema.put(random.nextBoolean() ? "exclusiveMaximum" : "exclusiveMinimum", number);
      case 8 -> schema.put(random.nextBoolean() ? "maxLength" : "minLength", number);
      case 9 -> schema.put("pattern", pick(List.of("^a", "b")));
      case 10 -> schema.put("multipleOf", pick(List.of(0.5, 1.0, 2.0)));
      case 11 -> schema.set("required", JSON.arrayNode().add(pick(NAMES)));
      case 12 -> schema.set("items", schema(levels - 1));
      case 13 -> schema.set("items", JSON.arrayNode().add(schema(levels - 1)));
      case 14 -> schema.put(random.nextBoolean() ? "maxItems" : "minItems", number);
      case 15 -> schema.set("additionalProperties", schema(levels - 1));
      case 16, 17 -> schema.set("properties", members(NAMES, levels));
      case 18 -> schema.set("patternProperties", members(List.of("^a", "b"), levels));
      case 19, 20 ->
          schema.set("anyOf", JSON.arrayNode().add(schema(levels - 1)).add(schema(levels - 1)));
      case 21 ->
          schema.set("allOf", JSON.arrayNode().add(schema(levels - 1)).add(schema(levels - 1)));
      case 22 -> schema.set("not", schema(levels - 1));
      default -> schema.put("additionalProperties", false);
    }
  }

  private ObjectNode members(List<String> names, int levels) {
    ObjectNode members = JSON.objectNode();
    for (int i = 1 + random.nextInt(2); i > 0; i--) {
      members.set(pick(names), schema(levels - 1));
    }
    return members;
  }

  private static List<String> names(ObjectNode object) {
    List<String> names = new ArrayList<>();
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }
}
