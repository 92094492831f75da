package dev.ritsem.wire.schema;

import java.math.BigDecimal;

/**
 * A number without zeros at the end of its digits. {@link BigDecimal#stripTrailingZeros} divides
 * the whole number once for each zero, and its exponent can overflow.
 *
 * @param digits with the sign
 * @param exponent of ten
 */
record ShortestDecimal(String digits, long exponent) {
  static ShortestDecimal of(BigDecimal number) {
    if (number.signum() == 0) {
      return new ShortestDecimal("0", 0);
    }
    String digits = number.unscaledValue().toString();
    int end = digits.length();
    while (digits.charAt(end - 1) == '0') {
      end--;
    }
    return new ShortestDecimal(
        digits.substring(0, end), (long) digits.length() - end - number.scale());
  }

  static boolean isWhole(BigDecimal number) {
    return number.scale() <= 0 || of(number).exponent >= 0;
  }

  String text() {
    return exponent == 0 ? digits : digits + "e" + exponent;
  }
}
