package dev.ritsem.base.limit;

import java.util.regex.Pattern;

/**
 * The characters whose other cases RE2/J looks up, one by one, when a pattern ignores case. For
 * U+1C80 to U+1C88 that never ends (google/re2j#168). In doubt a character counts: flags are taken
 * to apply to the whole pattern, and each hyphen in a class to make a range.
 */
final class FoldedRanges {
  private static final int ENDLESS_FIRST = 0x1C80;
  private static final int ENDLESS_LAST = 0x1C88;

  /** The library looks up nothing outside of these, nor in a range that has them all. */
  private static final int FOLDED_FIRST = 'A';

  private static final int FOLDED_LAST = 0x1044F;

  private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");

  /** By its hexadecimal or octal code, or as itself. */
  private static final Pattern CHARACTER =
      Pattern.compile(
          "(?s)\\\\x\\{0*(\\p{XDigit}{1,6})}|\\\\x(\\p{XDigit}{2})|\\\\([0-7]{1,3})|\\\\?(.)");

  private long characters;
  private boolean isEndless;

  static boolean ignoresCase(String regex) {
    return IGNORE_CASE.matcher(regex).find();
  }

  /** Adds each character of a pattern on its own. */
  void addCharacters(String regex) {
    for (int c : codes(regex)) {
      add(c, c);
    }
  }

  /** Adds the ranges of a class in brackets. */
  void addRanges(String characterClass) {
    int[] codes = codes(characterClass);
    for (int i = 1; i + 1 < codes.length; i++) {
      if (codes[i] == '-') {
        add(codes[i - 1], codes[i + 1]);
      }
    }
  }

  long characters() {
    return characters;
  }

  boolean isEndless() {
    return isEndless;
  }

  private void add(int first, int last) {
    if (first > FOLDED_FIRST || last < FOLDED_LAST) {
      characters += Math.max(0, Math.min(last, FOLDED_LAST) - first);
      isEndless |= first <= ENDLESS_LAST && last >= ENDLESS_FIRST;
    }
  }

  private static int[] codes(String text) {
    return CHARACTER
        .matcher(text)
        .results()
        .mapToInt(one -> {
          if (one.group(4) != null) {
            return one.group(4).codePointAt(0);
          }
          return one.group(3) != null
              ? Integer.parseInt(one.group(3), 8)
              : Integer.parseInt(one.group(one.group(1) != null ? 1 : 2), 16);
        })
        .toArray();
  }
}
