package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.HeapGuard;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Rewrites {@code unevaluatedProperties} and {@code unevaluatedItems} (drafts 2019-09 and 2020-12)
 * to {@code additionalProperties} and {@code items}. That is possible where it does not depend on
 * the value which members are evaluated: in schemas composed only by {@code allOf} and {@code
 * $ref}.
 */
final class UnevaluatedKeywords {
  private static final String PROPERTIES = "unevaluatedProperties";
  private static final String ITEMS = "unevaluatedItems";
  private static final List<String> CONDITIONAL =
      List.of("anyOf", "oneOf", "if", "dependentSchemas", "$dynamicRef", "$recursiveRef");

  /** Schemas that are visited and members that are copied. */
  private static final int STEPS_MAX = 500_000;

  private final LinkedJsonSchema linked;
  private final SchemaMemory memory;
  private int steps;

  private UnevaluatedKeywords(LinkedJsonSchema linked, SchemaMemory memory) {
    this.linked = linked;
    this.memory = memory;
  }

  /**
   * Rewrites schemas in place.
   *
   * @param schemas all that the linked schema consists of
   * @throws InvalidSchemaException if that takes too much work
   */
  static void rewrite(LinkedJsonSchema linked, List<JsonNode> schemas, SchemaMemory memory)
      throws InvalidSchemaException {
    UnevaluatedKeywords keywords = new UnevaluatedKeywords(linked, memory);
    try {
      for (JsonNode schema : schemas) {
        if (schema instanceof ObjectNode object && (object.has(PROPERTIES) || object.has(ITEMS))) {
          keywords.rewrite(object);
        }
      }
    } catch (SchemaLimitException e) {
      throw new InvalidSchemaException("The schema is too complex: " + e.getMessage(), e);
    }
  }

  private void step() {
    HeapGuard.checkpoint();
    if (++steps > STEPS_MAX) {
      throw new SchemaLimitException(
          String.format(
              Locale.ROOT, "finding its unevaluated members takes more than %,d steps", STEPS_MAX));
    }
  }

  private void addMember() {
    step();
    memory.add(JsonSchema.MEMBER_BYTES);
  }

  private void rewrite(ObjectNode schema) {
    List<JsonNode> parts =
        JsonSchemaParts.inPlace(linked, List.of(schema), alternative -> true, this::step);
    if (parts.stream().anyMatch(part -> CONDITIONAL.stream().anyMatch(part::has))) {
      return;
    }
    JsonNode properties = schema.remove(PROPERTIES);
    if (properties != null
        && parts.stream()
            .noneMatch(part -> part.has("additionalProperties") || part.has(PROPERTIES))) {
      allow(schema, parts, "properties");
      allow(schema, parts, "patternProperties");
      schema.set("additionalProperties", properties);
    }
    if (parts.stream().noneMatch(part -> part.has("contains"))) {
      JsonNode items = schema.remove(ITEMS);
      if (items != null && parts.stream().noneMatch(UnevaluatedKeywords::evaluatesAllItems)) {
        close(schema, parts, items);
      }
    }
  }

  /** Lets the schema itself name the members that its parts name. */
  private void allow(ObjectNode schema, List<JsonNode> parts, String keyword) {
    for (JsonNode part : parts.subList(1, parts.size())) {
      for (Map.Entry<String, JsonNode> member : part.path(keyword).properties()) {
        addMember();
        schema.withObjectProperty(keyword).putIfAbsent(member.getKey(), BooleanNode.TRUE);
      }
    }
  }

  private static boolean evaluatesAllItems(JsonNode part) {
    return part.has(ITEMS) || part.has(part.path("items").isArray() ? "additionalItems" : "items");
  }

  private void close(ObjectNode schema, List<JsonNode> parts, JsonNode rest) {
    boolean isOldTuple = schema.path("items").isArray();
    int positions = parts.stream().mapToInt(JsonSchemaParts::positions).max().orElse(0);
    ArrayNode first = schema.withArrayProperty(isOldTuple ? "items" : "prefixItems");
    while (first.size() < positions) {
      addMember();
      first.add(true);
    }
    schema.set(isOldTuple ? "additionalItems" : "items", rest);
  }
}
