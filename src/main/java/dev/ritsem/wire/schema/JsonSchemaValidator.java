package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.ritsem.base.limit.TaskAttempt;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Decides whether a JSON Schema accepts a value. The work is limited, because a short schema can
 * stand for any amount of it. Not checked are {@code format}, what {@link UnevaluatedKeywords}
 * cannot rewrite, and patterns that RE2 does not know, such as those that look ahead.
 */
final class JsonSchemaValidator {
  /** Pairs of a schema and a part of the value. */
  static final int STEPS_MAX = 1_000_000;

  private static final int DEPTH_MAX = 200;

  /** The time is checked by the number of counts, not by their sum, which is only an estimate. */
  private static final int COUNTS_PER_TIME_CHECK = 32;

  private static final int NAMES_PER_STEP = 8;
  private static final int CHARACTERS_PER_STEP = 64;

  /** A key is made by sorting objects and simplifying numbers. */
  private static final int KEY_CHARACTERS_PER_STEP = 8;

  /** Dividing a number takes the square of its digits. */
  private static final int SQUARED_DIGITS_PER_STEP = 256;

  /**
   * The most characters of a name or pattern in a message. Most messages are made for alternatives,
   * and dropped.
   */
  private static final int SHOWN_MAX = 100;

  private final LinkedJsonSchema schema;
  private final BooleanSupplier isTimeUp;
  private final JsonSchemaPatterns patterns;

  /** The values of each {@code enum}, as {@link JsonText#key} gives them. */
  private final IdentityHashMap<JsonNode, Set<String>> values = new IdentityHashMap<>();

  private long steps;
  private long counts;
  private int depth;

  JsonSchemaValidator(LinkedJsonSchema schema) {
    this(schema, () -> false, new JsonSchemaPatterns());
  }

  JsonSchemaValidator(
      LinkedJsonSchema schema, BooleanSupplier isTimeUp, JsonSchemaPatterns patterns) {
    this.patterns = patterns;
    this.schema = schema;
    this.isTimeUp = isTimeUp;
  }

  /**
   * Checks a value.
   *
   * @return what is wrong with it, with the place; empty if it is accepted
   * @throws SchemaLimitException if it would take too much work, or the time is up
   */
  String problem(JsonNode value) {
    return problem(schema.root(), value);
  }

  /** As {@link #problem(JsonNode)}, for a part of the schema. */
  String problem(JsonNode part, JsonNode value) {
    countSteps(1);
    depth++;
    try {
      return check(part, value);
    } finally {
      depth--;
    }
  }

  private void countSteps(long more) {
    steps += more;
    if (steps > STEPS_MAX || depth >= DEPTH_MAX) {
      throw new SchemaLimitException("the schema is too expensive to evaluate for this value");
    }
    if (++counts % COUNTS_PER_TIME_CHECK == 0) {
      TaskAttempt.checkpoint();
      if (isTimeUp.getAsBoolean()) {
        throw new SchemaLimitException("evaluating the schema took too long");
      }
    }
  }

  /** Counts the work that grows with the number of names or types in a keyword. */
  private JsonNode counted(JsonNode keyword) {
    countSteps(keyword.size() / NAMES_PER_STEP);
    return keyword;
  }

  private String key(JsonNode value) {
    String key = JsonText.key(value, digits -> countSteps(digits / CHARACTERS_PER_STEP));
    countSteps(key.length() / KEY_CHARACTERS_PER_STEP);
    return key;
  }

  private void countDigits(JsonNode number) {
    if (number.isBigDecimal() || number.isBigInteger()) {
      long digits = JsonLimit.digitsOf(number.decimalValue());
      countSteps(digits * digits / SQUARED_DIGITS_PER_STEP);
    }
  }

  private static String shown(String text) {
    return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…";
  }

  private boolean accepts(JsonNode part, JsonNode value) {
    return problem(part, value).isEmpty();
  }

  private String check(JsonNode part, JsonNode value) {
    if (part.isBoolean()) {
      return part.booleanValue() ? "" : "is not allowed";
    }
    JsonNode target = schema.target(part);
    if (target != null) {
      String problem = problem(target, value);
      if (!problem.isEmpty() || schema.refStandsAlone()) {
        return problem;
      }
    }
    countDigits(value);
    countDigits(part.path("multipleOf"));
    String problem = type(part, value);
    if (problem.isEmpty()) {
      problem =
          switch (value.getNodeType()) {
            case NUMBER -> number(part, value.decimalValue());
            case STRING -> string(part, value.textValue());
            case ARRAY -> array(part, value);
            case OBJECT -> object(part, value);
            default -> "";
          };
    }
    return problem.isEmpty() ? combined(part, value) : problem;
  }

  private String type(JsonNode part, JsonNode value) {
    JsonNode types = counted(part.path("type"));
    if (types.isTextual() && !JsonSchemaTypes.has(types.textValue(), value)) {
      return "is not of type " + types.textValue();
    }
    if (types.isArray() && distinct(types).noneMatch(type -> JsonSchemaTypes.has(type, value))) {
      return distinct(types)
          .map(type -> '"' + type + '"')
          .collect(Collectors.joining(",", "is not one of the types [", "]"));
    }
    if (part.has("const") && !key(part.get("const")).equals(key(value))) {
      return "is not the allowed value";
    }
    if (part.has("enum")
        && !values
            .computeIfAbsent(
                part,
                one ->
                    StreamSupport.stream(one.get("enum").spliterator(), false)
                        .map(this::key)
                        .collect(Collectors.toSet()))
            .contains(key(value))) {
      return "is not one of the allowed values";
    }
    return "";
  }

  /** A schema may repeat a type any number of times. */
  private static Stream<String> distinct(JsonNode types) {
    return StreamSupport.stream(types.spliterator(), false).map(JsonNode::textValue).distinct();
  }

  private static String number(JsonNode part, BigDecimal value) {
    JsonLimit maximum = JsonLimit.maximum(part);
    if (maximum != null && !maximum.allows(value)) {
      return "is above the maximum";
    }
    JsonLimit minimum = JsonLimit.minimum(part);
    if (minimum != null && !minimum.allows(value)) {
      return "is below the minimum";
    }
    return part.has("multipleOf")
            && !JsonLimit.isMultiple(value, part.get("multipleOf").decimalValue())
        ? "is not a multiple of " + part.get("multipleOf")
        : "";
  }

  private String string(JsonNode part, String value) {
    countSteps(value.length() / CHARACTERS_PER_STEP);
    int length = value.codePointCount(0, value.length());
    if (isOutside(part, "minLength", "maxLength", length)) {
      return "has a length of " + length;
    }
    return part.has("pattern") && !patterns.matches(part.get("pattern").textValue(), value)
        ? "does not match the pattern \"" + shown(part.get("pattern").textValue()) + '"'
        : "";
  }

  private static boolean isOutside(JsonNode part, String minimum, String maximum, int count) {
    BigDecimal exact = BigDecimal.valueOf(count);
    return (part.has(minimum) && exact.compareTo(part.get(minimum).decimalValue()) < 0)
        || (part.has(maximum) && exact.compareTo(part.get(maximum).decimalValue()) > 0);
  }

  private String array(JsonNode part, JsonNode value) {
    if (isOutside(part, "minItems", "maxItems", value.size())) {
      return String.format(Locale.ROOT, "has %,d items", value.size());
    }
    Set<String> unique = new HashSet<>();
    boolean isUnique = part.path("uniqueItems").booleanValue();
    int matching = 0;
    for (int i = 0; i < value.size(); i++) {
      JsonNode item = value.get(i);
      String problem = problem(JsonSchemaParts.item(part, i), item);
      if (!problem.isEmpty()) {
        return at(i, problem);
      }
      if (isUnique && !unique.add(key(item))) {
        return at(i, "is a duplicate");
      }
      if (part.has("contains") && accepts(part.get("contains"), item)) {
        matching++;
      }
    }
    int minimum = part.path("minContains").asInt(1);
    return part.has("contains")
            && (matching < minimum || isOutside(part, "", "maxContains", matching))
        ? String.format(Locale.ROOT, "has %,d items that match 'contains'", matching)
        : "";
  }

  private String object(JsonNode part, JsonNode value) {
    if (isOutside(part, "minProperties", "maxProperties", value.size())) {
      return String.format(Locale.ROOT, "has %,d properties", value.size());
    }
    String missing = missing(part.path("required"), value);
    if (!missing.isEmpty()) {
      return missing;
    }
    countSteps((long) value.size() * (1 + part.path("patternProperties").size()) / NAMES_PER_STEP);
    for (Map.Entry<String, JsonNode> property : value.properties()) {
      countSteps(property.getKey().length() / CHARACTERS_PER_STEP);
      for (JsonNode one : JsonSchemaParts.property(part, property.getKey(), patterns, false)) {
        String problem = problem(one, property.getValue());
        if (!problem.isEmpty()) {
          return at(property.getKey(), problem);
        }
      }
      if (part.has("propertyNames")
          && !accepts(part.get("propertyNames"), TextNode.valueOf(property.getKey()))) {
        return at(property.getKey(), "has a name that is not allowed");
      }
    }
    return dependencies(part, value);
  }

  private String dependencies(JsonNode part, JsonNode value) {
    for (String keyword : new String[] {"dependencies", "dependentRequired", "dependentSchemas"}) {
      for (Map.Entry<String, JsonNode> dependency : counted(part.path(keyword)).properties()) {
        countSteps(dependency.getKey().length() / CHARACTERS_PER_STEP);
        if (value.has(dependency.getKey())) {
          String problem =
              dependency.getValue().isArray()
                  ? missing(dependency.getValue(), value)
                  : problem(dependency.getValue(), value);
          if (!problem.isEmpty()) {
            return problem;
          }
        }
      }
    }
    return "";
  }

  private String missing(JsonNode names, JsonNode value) {
    for (JsonNode name : counted(names)) {
      countSteps(name.textValue().length() / CHARACTERS_PER_STEP);
      if (!value.has(name.textValue())) {
        return "is missing the property " + shown(name.textValue());
      }
    }
    return "";
  }

  private String combined(JsonNode part, JsonNode value) {
    for (JsonNode one : part.path("allOf")) {
      String problem = problem(one, value);
      if (!problem.isEmpty()) {
        return problem;
      }
    }
    if (part.has("anyOf") && count(part.get("anyOf"), value, 1) == 0) {
      return "matches none of the alternatives";
    }
    if (part.has("oneOf")) {
      int fitting = count(part.get("oneOf"), value, 2);
      if (fitting != 1) {
        return fitting == 0
            ? "matches none of the alternatives"
            : "matches more than one alternative";
      }
    }
    if (part.has("not") && accepts(part.get("not"), value)) {
      return "matches a schema that it must not match";
    }
    if (part.has("if")) {
      JsonNode consequence = part.path(accepts(part.get("if"), value) ? "then" : "else");
      return consequence.isMissingNode() ? "" : problem(consequence, value);
    }
    return "";
  }

  /** How many alternatives fit, up to a limit. */
  private int count(JsonNode alternatives, JsonNode value, int limit) {
    int fitting = 0;
    Iterator<JsonNode> left = alternatives.iterator();
    while (fitting < limit && left.hasNext()) {
      if (accepts(left.next(), value)) {
        fitting++;
      }
    }
    return fitting;
  }

  private static String at(Object place, String problem) {
    return "/" + shown(place.toString()) + (problem.startsWith("/") ? "" : " ") + problem;
  }
}
