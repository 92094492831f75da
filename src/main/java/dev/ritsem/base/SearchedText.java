package dev.ritsem.base;

/**
 * A text that is searched in others, ignoring case, in linear time (Knuth, Morris and Pratt).
 * {@link String#contains} and {@link String#toLowerCase} both take quadratic time on some input.
 */
public final class SearchedText {
  private final int[] codePoints;

  /** For each length of a partial match, that of the next shorter one that ends at its end. */
  private final int[] fallbacks;

  public SearchedText(String text) {
    codePoints = text.codePoints().map(SearchedText::folded).toArray();
    fallbacks = new int[codePoints.length];
    for (int length = 2; length < codePoints.length; length++) {
      fallbacks[length] = extended(fallbacks[length - 1], codePoints[length - 1]);
    }
  }

  /** Whether a text contains this one. All contain the empty text. */
  public boolean isIn(String text) {
    int matched = 0;
    int index = 0;
    while (matched < codePoints.length && index < text.length()) {
      int next = text.codePointAt(index);
      matched = extended(matched, folded(next));
      index += Character.charCount(next);
    }
    return matched == codePoints.length;
  }

  /** The length of a partial match after one more code point. */
  private int extended(int matched, int next) {
    int length = matched;
    while (length > 0 && codePoints[length] != next) {
      length = fallbacks[length];
    }
    return codePoints[length] == next ? length + 1 : 0;
  }

  private static int folded(int codePoint) {
    return Character.toLowerCase(Character.toUpperCase(codePoint));
  }
}
