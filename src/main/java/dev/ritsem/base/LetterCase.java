package dev.ritsem.base;

import java.util.function.IntUnaryOperator;

/**
 * Changes the case of texts in linear time, letter by letter and in no locale. The methods of
 * {@link String} take quadratic time on letters that depend on their neighbors (Σ) or become two
 * (ß).
 */
public final class LetterCase {
  private LetterCase() {}

  /** The text in lower case. */
  public static String lower(String text) {
    return mapped(text, Character::toLowerCase);
  }

  /** The text in upper case. */
  public static String upper(String text) {
    return mapped(text, Character::toUpperCase);
  }

  private static String mapped(String text, IntUnaryOperator change) {
    StringBuilder changed = new StringBuilder(text.length());
    text.codePoints().map(change).forEachOrdered(changed::appendCodePoint);
    return changed.toString();
  }
}
