package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the keywords of one schema of the reader with those that the writer's schemas have for
 * the same place, type by type.
 */
final class JsonSchemaKeywordComparison {
  /** Numbers that are no integers. */
  private static final String FRACTION = "fractional number";

  /** Dividing a number takes the square of its digits. */
  private static final int SQUARED_DIGITS_PER_READ = 16;

  private static final List<String> TYPES =
      List.of("null", "boolean", "integer", FRACTION, "string", "array", "object");

  /** A schema for each of the types. */
  private static final Map<String, JsonNode> OF_TYPE =
      Map.of(
          "null",
          type("null"),
          "boolean",
          type("boolean"),
          "integer",
          type("integer"),
          FRACTION,
          type("number"),
          "string",
          type("string"),
          "array",
          type("array"),
          "object",
          type("object"));

  private final JsonSchemaComparison comparison;
  private final Problems problems;
  private final JsonSchemaObjectComparison objects;

  JsonSchemaKeywordComparison(
      JsonSchemaComparison comparison, Problems problems, CompatibilityPolicy policy) {
    this.comparison = comparison;
    this.problems = problems;
    this.objects = new JsonSchemaObjectComparison(comparison, problems, policy);
  }

  private static JsonNode type(String name) {
    return JsonNodeFactory.instance.objectNode().put("type", name);
  }

  private Set<String> allowedTypes(JsonNode schema) {
    JsonNode types = schema.path("type");
    if (types.isMissingNode()) {
      return new LinkedHashSet<>(TYPES);
    }
    comparison.read(types.size());
    Set<String> allowed = new LinkedHashSet<>();
    for (JsonNode type : types.isArray() ? types : List.of(types)) {
      if (type.textValue().equals("number")) {
        allowed.add("integer");
        allowed.add(FRACTION);
      } else {
        allowed.add(type.textValue());
      }
    }
    return allowed;
  }

  private Set<String> commonTypes(List<JsonNode> schemas) {
    Set<String> common = new LinkedHashSet<>(TYPES);
    schemas.forEach(schema -> common.retainAll(allowedTypes(schema)));
    return common;
  }

  /** A schema for each type that values can have that fit all the schemas. */
  List<JsonNode> types(List<JsonNode> schemas) {
    return commonTypes(schemas).stream().map(OF_TYPE::get).toList();
  }

  /**
   * The values of which some fit all the schemas.
   *
   * @return null if they are not listed anywhere
   */
  @Nullable List<JsonNode> values(List<JsonNode> schemas) {
    for (JsonNode schema : schemas) {
      if (schema.has("const")) {
        return List.of(schema.get("const"));
      }
      if (schema.has("enum")) {
        List<JsonNode> values = new ArrayList<>();
        schema.get("enum").forEach(values::add);
        return List.copyOf(values);
      }
    }
    return List.of("null", "boolean").containsAll(commonTypes(schemas))
        ? List.of(NullNode.instance, BooleanNode.FALSE, BooleanNode.TRUE)
        : null;
  }

  /**
   * Whether the keywords of a schema, without those that combine schemas, accept all values that
   * fit the writer's.
   */
  boolean accept(JsonNode now, List<JsonNode> before, ValuePlace place) {
    Set<String> types = commonTypes(before);
    Set<String> missing = new LinkedHashSet<>(types);
    missing.removeAll(allowedTypes(now));
    if (!missing.isEmpty()) {
      return problem(
          place, "values of type " + String.join(", ", missing) + " are no longer allowed");
    }
    if (now.has("enum") || now.has("const")) {
      return problem(place, "only some values are still allowed");
    }
    boolean isAccepted = isKept(now, before, place, "not");
    if (types.contains("integer")) {
      isAccepted &= numbers(now, before, place, types.contains(FRACTION));
    }
    if (types.contains("string")) {
      isAccepted &= counts(now, before, place, "minLength", "maxLength");
      isAccepted &= isKept(now, before, place, "pattern");
    }
    if (types.contains("array")) {
      isAccepted &= counts(now, before, place, "minItems", "maxItems");
      isAccepted &= items(now, before, place);
    }
    if (types.contains("object")) {
      isAccepted &= counts(now, before, place, "minProperties", "maxProperties");
      isAccepted &= objects.accept(now, before, place);
    }
    isAccepted &= condition(now, before, place);
    return isAccepted;
  }

  private boolean problem(ValuePlace place, String problem) {
    problems.add(place + ": " + problem);
    return false;
  }

  /**
   * Whether one of the writer's schemas has the same value for a keyword, if the reader has one.
   */
  private boolean isKept(JsonNode now, List<JsonNode> before, ValuePlace place, String keyword) {
    return !now.has(keyword)
        || before.stream()
            .anyMatch(schema -> comparison.areSame(now.get(keyword), schema.get(keyword)))
        || problem(place, keyword + " was added or changed");
  }

  private boolean condition(JsonNode now, List<JsonNode> before, ValuePlace place) {
    return !now.has("if")
        || before.stream()
            .anyMatch(schema ->
                Stream.of("if", "then", "else")
                    .allMatch(part -> comparison.areSame(now.get(part), schema.get(part))))
        || problem(place, "the condition (if, then, else) was added or changed");
  }

  private boolean numbers(
      JsonNode now, List<JsonNode> before, ValuePlace place, boolean hasFractions) {
    boolean isAccepted =
        limit(JsonLimit.maximum(now), before, JsonLimit::maximum, place, "maximum");
    isAccepted &= limit(JsonLimit.minimum(now), before, JsonLimit::minimum, place, "minimum");
    if (now.has("multipleOf")) {
      BigDecimal divisor = now.get("multipleOf").decimalValue();
      boolean isKept =
          (!hasFractions && isMultiple(BigDecimal.ONE, divisor))
              || before.stream()
                  .map(schema -> schema.path("multipleOf"))
                  .anyMatch(old -> old.isNumber() && isMultiple(old.decimalValue(), divisor));
      isAccepted &= isKept || problem(place, "multipleOf was added or changed");
    }
    return isAccepted;
  }

  private boolean isMultiple(BigDecimal value, BigDecimal divisor) {
    long digits = JsonLimit.digitsOf(value) + JsonLimit.digitsOf(divisor);
    comparison.read(digits * digits / SQUARED_DIGITS_PER_READ);
    return JsonLimit.isMultiple(value, divisor);
  }

  private boolean limit(
      @Nullable JsonLimit now,
      List<JsonNode> before,
      Function<JsonNode, @Nullable JsonLimit> ofSchema,
      ValuePlace place,
      String name) {
    if (now == null) {
      return true;
    }
    for (JsonNode schema : before) {
      JsonLimit limit = ofSchema.apply(schema);
      if (limit != null && limit.isWithin(now)) {
        return true;
      }
    }
    return problem(place, "the " + name + " was added, or allows fewer values");
  }

  private boolean counts(
      JsonNode now, List<JsonNode> before, ValuePlace place, String minimum, String maximum) {
    boolean isAccepted = true;
    if (now.has(minimum) && now.get(minimum).decimalValue().signum() > 0) {
      BigDecimal count = now.get(minimum).decimalValue();
      isAccepted =
          before.stream()
                  .map(schema -> schema.path(minimum))
                  .anyMatch(old -> old.isNumber() && old.decimalValue().compareTo(count) >= 0)
              || problem(place, minimum + " was added or raised");
    }
    if (now.has(maximum)) {
      BigDecimal count = now.get(maximum).decimalValue();
      isAccepted &=
          before.stream()
                  .map(schema -> schema.path(maximum))
                  .anyMatch(old -> old.isNumber() && old.decimalValue().compareTo(count) <= 0)
              || problem(place, maximum + " was added or lowered");
    }
    return isAccepted;
  }

  private boolean items(JsonNode now, List<JsonNode> before, ValuePlace place) {
    boolean isAccepted =
        !now.path("uniqueItems").booleanValue() || isKept(now, before, place, "uniqueItems");
    for (String keyword : List.of("contains", "minContains", "maxContains", "unevaluatedItems")) {
      isAccepted &= isKept(now, before, place, keyword);
    }
    if (now.has("unevaluatedItems")
        && !now.get("unevaluatedItems").booleanValue()
        && before.stream().noneMatch(schema -> comparison.areSame(now, comparison.whole(schema)))) {
      // Which items it applies to depends on the value.
      isAccepted = problem(place, "a schema with unevaluatedItems was changed");
    }
    int positions = JsonSchemaParts.positions(now);
    for (JsonNode schema : before) {
      positions = Math.max(positions, JsonSchemaParts.positions(schema));
    }
    for (int i = 0; i <= positions; i++) {
      int position = i;
      isAccepted &=
          comparison.accepts(
              JsonSchemaParts.item(now, i),
              before.stream().map(schema -> JsonSchemaParts.item(schema, position)).toList(),
              place.inside(i == positions ? "*" : Integer.toString(i)));
    }
    return isAccepted;
  }
}
