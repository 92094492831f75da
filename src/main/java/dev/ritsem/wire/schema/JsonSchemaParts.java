package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the schemas that a schema has for a value, or for the members of an object or array. */
final class JsonSchemaParts {
  private JsonSchemaParts() {}

  /**
   * Some schemas with those that they apply to the same value, the in-place applicators of the
   * specification.
   *
   * @param applies chooses among the alternatives of {@code anyOf} and {@code oneOf}
   * @param step counts the work
   */
  static List<JsonNode> inPlace(
      LinkedJsonSchema linked, List<JsonNode> schemas, Predicate<JsonNode> applies, Runnable step) {
    Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<JsonNode> found = new ArrayList<>();
    Deque<JsonNode> open = new ArrayDeque<>(schemas);
    while (!open.isEmpty()) {
      step.run();
      JsonNode schema = open.remove();
      if (!schema.isObject() || !seen.add(schema)) {
        continue;
      }
      found.add(schema);
      Stream.ofNullable(linked.target(schema)).forEach(open::add);
      Stream.of("if", "then", "else").filter(schema::has).map(schema::get).forEach(open::add);
      Stream.of("allOf", "dependentSchemas")
          .map(schema::path)
          .forEach(all -> all.forEach(open::add));
      for (String union : List.of("anyOf", "oneOf")) {
        for (JsonNode alternative : schema.path(union)) {
          if (applies.test(alternative)) {
            open.add(alternative);
          }
        }
      }
    }
    return found;
  }

  /** The schema of the item at a position. */
  static JsonNode item(JsonNode schema, int position) {
    JsonNode first = positional(schema);
    if (position < first.size()) {
      return first.get(position);
    }
    JsonNode items = schema.path("items");
    return orAny(items.isArray() ? schema.path("additionalItems") : items);
  }

  /** How many items have a schema of their own. */
  static int positions(JsonNode schema) {
    return positional(schema).size();
  }

  /** Since 2020 the schemas of the first items are {@code prefixItems}, before {@code items}. */
  private static JsonNode positional(JsonNode schema) {
    JsonNode items = schema.path("items");
    return items.isArray() ? items : schema.path("prefixItems");
  }

  /**
   * All schemas for a property: its own and those of matching patterns, or that of others.
   *
   * @param ofUnknown whether a pattern that cannot be matched counts with its schema, or allows any
   *     value
   */
  static List<JsonNode> property(
      JsonNode schema, String name, JsonSchemaPatterns patterns, boolean ofUnknown) {
    List<JsonNode> found = new ArrayList<>();
    JsonNode own = schema.path("properties").path(name);
    if (!own.isMissingNode()) {
      found.add(own);
    }
    for (Map.Entry<String, JsonNode> pattern : schema.path("patternProperties").properties()) {
      if (patterns.matches(pattern.getKey(), name)) {
        boolean counts = ofUnknown || patterns.isKnown(pattern.getKey());
        found.add(counts ? pattern.getValue() : BooleanNode.TRUE);
      }
    }
    return found.isEmpty() ? List.of(others(schema)) : found;
  }

  /** The schema of properties without one of their own. */
  static JsonNode others(JsonNode schema) {
    return orAny(schema.path("additionalProperties"));
  }

  private static JsonNode orAny(JsonNode schema) {
    return schema.isMissingNode() ? BooleanNode.TRUE : schema;
  }
}
