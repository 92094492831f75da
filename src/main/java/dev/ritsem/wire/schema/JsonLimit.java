package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * The end of a range of numbers.
 *
 * @param isExcluded whether the value itself is outside
 * @param isMaximum whether lower values are inside
 */
record JsonLimit(BigDecimal value, boolean isExcluded, boolean isMaximum) {
  /** Exponents are short to write and long to compute with. */
  static final int SCALE_MAX = 1_000;

  /** The upper end that a schema sets; null if there is none. */
  static @Nullable JsonLimit maximum(JsonNode schema) {
    return of(schema, "maximum", "exclusiveMaximum", true);
  }

  /** The lower end that a schema sets; null if there is none. */
  static @Nullable JsonLimit minimum(JsonNode schema) {
    return of(schema, "minimum", "exclusiveMinimum", false);
  }

  private static @Nullable JsonLimit of(
      JsonNode schema, String included, String excluded, boolean isMaximum) {
    JsonNode end = schema.path(included);
    JsonNode open = schema.path(excluded);
    JsonLimit limit =
        end.isNumber() ? new JsonLimit(end.decimalValue(), open.booleanValue(), isMaximum) : null;
    if (!open.isNumber()) {
      return limit;
    }
    JsonLimit other = new JsonLimit(open.decimalValue(), true, isMaximum);
    return limit == null || other.isWithin(limit) ? other : limit;
  }

  /** Whether a number is inside. */
  boolean allows(BigDecimal number) {
    int order = isMaximum ? number.compareTo(value) : value.compareTo(number);
    return order < 0 || (order == 0 && !isExcluded);
  }

  /** Whether the other range has all numbers of this one. */
  boolean isWithin(JsonLimit other) {
    int order = isMaximum ? value.compareTo(other.value) : other.value.compareTo(value);
    return order < 0 || (order == 0 && (isExcluded || !other.isExcluded));
  }

  /** Whether a number is a multiple; not if one of them has a very large exponent. */
  static boolean isMultiple(BigDecimal number, BigDecimal divisor) {
    return Math.abs((long) number.scale()) <= SCALE_MAX
        && Math.abs((long) divisor.scale()) <= SCALE_MAX
        && number.remainder(divisor).signum() == 0;
  }

  /** The digits that a division by or of this number works with. */
  static long digitsOf(BigDecimal number) {
    return number.precision() + Math.min(SCALE_MAX, Math.abs((long) number.scale()));
  }
}
