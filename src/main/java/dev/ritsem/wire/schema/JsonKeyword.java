package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of values that the keywords of JSON Schema have, from draft 4 to 2020-12. Other
 * keywords may have any value.
 */
enum JsonKeyword {
  /** A schema: an object, true or false. */
  SCHEMA("a schema"),

  /** Schemas by the names of properties and others. */
  SCHEMAS("an object of schemas"),

  /** Schemas of which some or all count. */
  SCHEMA_LIST("an array of schemas"),

  /** One schema for all items, or one for each. */
  ITEMS("a schema or an array of schemas"),

  /** By property, a schema or the names of further properties. */
  DEPENDENCIES("an object of schemas or arrays of names"),

  /** By property, the names of further properties. */
  NAMES_BY_PROPERTY("an object of arrays of names"),

  /** Names of properties. */
  NAMES("an array of names"),

  /** A limit. */
  NUMBER("a number"),

  /** A limit, or in draft 4 whether the other limit is excluded. */
  EXCLUSIVE_LIMIT("a number"),

  /** What values are multiples of. */
  DIVISOR("a positive number"),

  /** A number of members or characters. */
  COUNT("a non-negative integer"),

  /** Whether something applies. */
  BOOLEAN("true or false"),

  /** Names, patterns and notes. */
  TEXT("a string"),

  /** Allowed values. */
  VALUES("an array"),

  /** One type or several. */
  TYPE("a type or an array of types");

  private static final Set<String> TYPES =
      Set.of("null", "boolean", "integer", "number", "string", "array", "object");

  private static final Map<String, JsonKeyword> KINDS = new HashMap<>();

  static {
    SCHEMA.means(
        "additionalItems additionalProperties contains contentSchema else if not propertyNames then"
            + " unevaluatedItems unevaluatedProperties");
    SCHEMAS.means("$defs definitions dependentSchemas patternProperties properties");
    SCHEMA_LIST.means("allOf anyOf oneOf prefixItems");
    ITEMS.means("items");
    DEPENDENCIES.means("dependencies");
    NAMES_BY_PROPERTY.means("dependentRequired");
    NAMES.means("required");
    NUMBER.means("maximum minimum");
    EXCLUSIVE_LIMIT.means("exclusiveMaximum exclusiveMinimum");
    DIVISOR.means("multipleOf");
    COUNT.means(
        "maxContains maxItems maxLength maxProperties minContains minItems minLength"
            + " minProperties");
    BOOLEAN.means("uniqueItems");
    TEXT.means("$anchor $id $ref $schema description format id pattern title");
    VALUES.means("enum");
    TYPE.means("type");
  }

  private final String description;

  JsonKeyword(String description) {
    this.description = description;
  }

  private void means(String keywords) {
    for (String keyword : keywords.split(" ", -1)) {
      KINDS.put(keyword, this);
    }
  }

  /** The kind of a keyword's value; null if it may be anything. */
  static @Nullable JsonKeyword of(String keyword) {
    return KINDS.get(keyword);
  }

  /** What the value must be, for example {@code a schema}. */
  String description() {
    return description;
  }

  /** Whether the value is of this kind. Does not look into schemas. */
  boolean isValid(JsonNode value) {
    return switch (this) {
      case SCHEMA -> isSchema(value);
      case SCHEMAS -> value.isObject() && all(value, JsonKeyword::isSchema);
      case SCHEMA_LIST -> value.isArray() && all(value, JsonKeyword::isSchema);
      case ITEMS -> isSchema(value) || SCHEMA_LIST.isValid(value);
      case DEPENDENCIES -> value.isObject() && all(value, one -> isSchema(one) || areNames(one));
      case NAMES_BY_PROPERTY -> value.isObject() && all(value, JsonKeyword::areNames);
      case NAMES -> areNames(value);
      case NUMBER -> value.isNumber();
      case EXCLUSIVE_LIMIT -> value.isNumber() || value.isBoolean();
      case DIVISOR -> value.isNumber() && value.decimalValue().signum() > 0;
      case COUNT -> JsonSchemaTypes.has("integer", value) && value.decimalValue().signum() >= 0;
      case BOOLEAN -> value.isBoolean();
      case TEXT -> value.isTextual();
      case VALUES -> value.isArray();
      case TYPE -> isType(value) || (value.isArray() && all(value, JsonKeyword::isType));
    };
  }

  /** The schemas in a valid value, not those inside them. */
  List<JsonNode> schemas(JsonNode value) {
    return switch (this) {
      case SCHEMA -> List.of(value);
      case SCHEMAS, SCHEMA_LIST, ITEMS, DEPENDENCIES ->
          this == ITEMS && !value.isArray()
              ? List.of(value)
              : members(value).filter(JsonKeyword::isSchema).toList();
      default -> List.of();
    };
  }

  private static boolean isSchema(JsonNode value) {
    return value.isObject() || value.isBoolean();
  }

  private static boolean isType(JsonNode value) {
    return value.isTextual() && TYPES.contains(value.textValue());
  }

  private static boolean areNames(JsonNode value) {
    return value.isArray() && all(value, JsonNode::isTextual);
  }

  private static boolean all(JsonNode values, Predicate<JsonNode> condition) {
    return members(values).allMatch(condition);
  }

  private static Stream<JsonNode> members(JsonNode values) {
    return StreamSupport.stream(values.spliterator(), false);
  }
}
