package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Compares what schemas say about the properties of objects. */
final class JsonSchemaObjectComparison {
  private static final String UNEVALUATED = "unevaluatedProperties";

  /** A name in a set that is kept while deeper levels are compared. */
  private static final long NAME_BYTES = 56;

  private final JsonSchemaComparison comparison;
  private final Problems problems;
  private final boolean isLenient;
  private final JsonSchemaPatterns patterns;

  JsonSchemaObjectComparison(
      JsonSchemaComparison comparison, Problems problems, CompatibilityPolicy policy) {
    this.comparison = comparison;
    this.problems = problems;
    this.patterns = new JsonSchemaPatterns(comparison.memory());
    this.isLenient = policy == CompatibilityPolicy.LENIENT;
  }

  /** Whether a schema of the reader accepts all objects that fit the writer's schemas. */
  boolean accept(JsonNode now, List<JsonNode> before, ValuePlace place) {
    boolean isAccepted = required(now, before, place);
    isAccepted &= properties(now, before, place);
    isAccepted &= others(now, before, place.inside("*"));
    for (String keyword : List.of("propertyNames", UNEVALUATED)) {
      if (now.has(keyword)
          && before.stream()
              .noneMatch(schema -> comparison.areSame(now.get(keyword), schema.get(keyword)))) {
        problems.add(place + ": " + keyword + " was added or changed");
        isAccepted = false;
      }
    }
    isAccepted &= keepsEvaluated(now, before, place);
    isAccepted &= dependencies(now, before, place);
    return isAccepted;
  }

  private boolean properties(JsonNode now, List<JsonNode> before, ValuePlace place) {
    Set<String> names = names(Stream.concat(Stream.of(now), before.stream()).toList());
    comparison.memory().add(NAME_BYTES * names.size());
    boolean isAccepted = true;
    for (String name : names) {
      isAccepted &= property(name, now, before, place.inside(name));
    }
    comparison.memory().free(NAME_BYTES * names.size());
    return isAccepted;
  }

  /**
   * A property that is removed, also from a composed schema, falls to {@code
   * unevaluatedProperties}.
   */
  private boolean keepsEvaluated(JsonNode now, List<JsonNode> before, ValuePlace place) {
    JsonNode rest = now.path(UNEVALUATED);
    if (rest.isMissingNode() || rest.booleanValue() || isLenient) {
      return true;
    }
    List<JsonNode> closed =
        before.stream().filter(one -> one.has(UNEVALUATED)).map(comparison::whole).toList();
    Set<String> names = names(comparison.ofWriter(closed));
    // The comparison may be about one of the writer's alternatives only.
    names.retainAll(names(comparison.ofWriter(before)));
    boolean isInner = false;
    comparison.memory().add(NAME_BYTES * names.size());
    List<JsonNode> ofReader = comparison.ofReader(now, before, place);
    comparison.memory().free(NAME_BYTES * names.size());
    for (JsonNode schema : ofReader) {
      if (schema.has("additionalProperties") || (schema.has(UNEVALUATED) && isInner)) {
        return true;
      }
      isInner = true;
      names.removeIf(name -> evaluates(schema, name));
    }
    for (String name : names) {
      problems.add(
          place.inside(name)
              + ": the property was removed, and unevaluatedProperties applies to it");
    }
    return names.isEmpty();
  }

  private Set<String> names(List<JsonNode> schemas) {
    Set<String> names = new LinkedHashSet<>();
    for (JsonNode schema : schemas) {
      for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
        comparison.step();
        names.add(property.getKey());
      }
    }
    return names;
  }

  private boolean evaluates(JsonNode schema, String name) {
    comparison.step();
    comparison.read(schema.path("patternProperties").size());
    return schema.path("properties").has(name)
        || schema.path("patternProperties").properties().stream()
            .anyMatch(pattern -> patterns.matches(pattern.getKey(), name));
  }

  /** Readers fill in a property that is missing, if it has a default. */
  private boolean required(JsonNode now, List<JsonNode> before, ValuePlace place) {
    Set<String> names = new LinkedHashSet<>();
    for (JsonNode name : now.path("required")) {
      comparison.step();
      names.add(name.textValue());
    }
    for (JsonNode schema : before) {
      for (JsonNode name : schema.path("required")) {
        comparison.step();
        names.remove(name.textValue());
      }
    }
    names.removeIf(name -> now.path("properties").path(name).has("default"));
    for (String name : names) {
      problems.add(place.inside(name) + ": the property is now required and has no default");
    }
    return names.isEmpty();
  }

  private boolean property(String name, JsonNode now, List<JsonNode> before, ValuePlace place) {
    boolean isNew = before.stream().noneMatch(schema -> schema.path("properties").has(name));
    List<JsonNode> allowed = new ArrayList<>();
    for (JsonNode schema : before) {
      allowed.addAll(schemasOf(schema, name, false));
    }
    boolean wasAnything = allowed.stream().allMatch(schema -> schema.equals(BooleanNode.TRUE));
    boolean isGone = !now.path("properties").has(name);
    boolean isAccepted = true;
    for (JsonNode schema : schemasOf(now, name, true)) {
      boolean isForbidden = schema.equals(BooleanNode.FALSE);
      if (isLenient && ((isNew && wasAnything) || (isGone && isForbidden))) {
        continue;
      }
      int found = problems.count();
      if (!comparison.accepts(schema, allowed, place)) {
        isAccepted = false;
        if (isNew && wasAnything) {
          problems.keep(found);
          problems.add(
              place
                  + ": the property was added, but existing objects may already contain it with"
                  + " any value, because additionalProperties was not false");
        } else if (isGone && isForbidden) {
          problems.keep(found);
          problems.add(
              place + ": the property was removed, and additionalProperties does not allow it");
        }
      }
    }
    return isAccepted;
  }

  private List<JsonNode> schemasOf(JsonNode schema, String name, boolean ofUnknown) {
    comparison.read(1L + schema.path("patternProperties").size());
    return JsonSchemaParts.property(schema, name, patterns, ofUnknown);
  }

  /** Properties that have no schema of their own on either side. */
  private boolean others(JsonNode now, List<JsonNode> before, ValuePlace place) {
    boolean isAccepted = isAccepted(JsonSchemaParts.others(now), "", now, before, place);
    for (Map.Entry<String, JsonNode> pattern : now.path("patternProperties").properties()) {
      isAccepted &= isAccepted(pattern.getValue(), pattern.getKey(), now, before, place);
    }
    return isAccepted;
  }

  /**
   * Whether one of the writer's schemas allows no other values for the properties of a pattern.
   *
   * @param pattern empty for those that fit no pattern of the reader
   */
  private boolean isAccepted(
      JsonNode schema, String pattern, JsonNode now, List<JsonNode> before, ValuePlace place) {
    int found = problems.count();
    for (JsonNode old : before) {
      boolean isAccepted = true;
      for (JsonNode one : possible(old, pattern, now)) {
        isAccepted = isAccepted && comparison.accepts(schema, List.of(one), place);
      }
      if (isAccepted) {
        problems.keep(found);
        return true;
      }
    }
    return before.isEmpty() && comparison.accepts(schema, List.of(), place);
  }

  /** Any of these may apply to a property: whether two patterns fit one name is not known. */
  private List<JsonNode> possible(JsonNode old, String pattern, JsonNode now) {
    JsonNode patterns = old.path("patternProperties");
    if (patterns.has(pattern)) {
      return List.of(patterns.get(pattern));
    }
    List<JsonNode> possible = new ArrayList<>();
    possible.add(JsonSchemaParts.others(old));
    for (Map.Entry<String, JsonNode> other : patterns.properties()) {
      comparison.step();
      if (!pattern.isEmpty() || !now.path("patternProperties").has(other.getKey())) {
        possible.add(other.getValue());
      }
    }
    return List.copyOf(possible);
  }

  private boolean dependencies(JsonNode now, List<JsonNode> before, ValuePlace place) {
    boolean isAccepted = true;
    for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
      for (Map.Entry<String, JsonNode> dependency : now.path(keyword).properties()) {
        comparison.step();
        String name = dependency.getKey();
        if (before.stream()
            .noneMatch(schema ->
                comparison.areSame(dependency.getValue(), schema.path(keyword).get(name)))) {
          problems.add(place.inside(name) + ": " + keyword + " was added or changed");
          isAccepted = false;
        }
      }
    }
    return isAccepted;
  }
}
