package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.HeapGuard;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.StreamSupport;

/**
 * Avro's text with a fixed order of what has none: the properties that Avro does not know, the keys
 * of defaults, and aliases. The text is the one of Confluent's clients.
 */
final class NormalizedAvro {
  private static final ObjectMapper JSON = UntrustedJson.mapper().build();

  private static final Set<String> OF_FIELDS =
      Set.of("name", "type", "doc", "default", "order", "aliases");

  private static final Map<String, Set<String>> OF_TYPES =
      Map.of(
          "record", Set.of("type", "name", "namespace", "doc", "fields", "aliases"),
          "error", Set.of("type", "name", "namespace", "doc", "fields", "aliases"),
          "enum", Set.of("type", "name", "namespace", "doc", "symbols", "default", "aliases"),
          "fixed", Set.of("type", "name", "namespace", "doc", "size", "aliases"),
          "array", Set.of("type", "items"),
          "map", Set.of("type", "values"));

  private static final Set<String> OF_PRIMITIVES = Set.of("type");

  private NormalizedAvro() {}

  /** A schema's text, from its canonical text. */
  static String of(String canonicalText) {
    try {
      JsonNode schema = JSON.readTree(canonicalText);
      sortType(schema);
      return JSON.writeValueAsString(schema);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("the canonical text is not JSON", e);
    }
  }

  private static void sortType(JsonNode schema) {
    HeapGuard.checkpoint();
    if (schema instanceof ArrayNode union) {
      union.forEach(NormalizedAvro::sortType);
    } else if (schema instanceof ObjectNode type) {
      for (JsonNode field : type.path("fields")) {
        sortType(field.path("type"));
        sortAttributes((ObjectNode) field, OF_FIELDS);
      }
      sortType(type.path("items"));
      sortType(type.path("values"));
      sortAttributes(type, OF_TYPES.getOrDefault(type.path("type").asText(), OF_PRIMITIVES));
    }
  }

  /** Puts the attributes that Avro does not know in order, where they stand. */
  private static void sortAttributes(ObjectNode owner, Set<String> known) {
    SortedMap<String, JsonNode> others = new TreeMap<>();
    Map<String, JsonNode> sorted = new LinkedHashMap<>();
    owner
        .properties()
        .forEach(attribute -> {
          if (!known.contains(attribute.getKey())) {
            others.put(attribute.getKey(), JsonText.sorted(attribute.getValue()));
          }
        });
    owner
        .properties()
        .forEach(attribute -> {
          if (known.contains(attribute.getKey())) {
            sorted.put(attribute.getKey(), attribute.getValue());
          } else {
            sorted.putAll(others);
            others.clear();
          }
        });
    sorted.computeIfPresent("default", (name, value) -> JsonText.sorted(value));
    sorted.computeIfPresent("aliases", (name, value) -> sortedTexts(value));
    owner.removeAll();
    owner.setAll(sorted);
  }

  private static ArrayNode sortedTexts(JsonNode texts) {
    ArrayNode sorted = JSON.createArrayNode();
    StreamSupport.stream(texts.spliterator(), false)
        .map(JsonNode::asText)
        .sorted()
        .forEach(sorted::add);
    return sorted;
  }
}
