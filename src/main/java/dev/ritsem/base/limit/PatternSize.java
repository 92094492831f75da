package dev.ritsem.base.limit;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the regular expressions of clients. Matching takes linear time with RE2, but counted
 * repetitions multiply the size of a pattern: 20 characters could need gigabytes.
 */
final class PatternSize {
  /** Maximum nesting of parentheses. */
  private static final int DEPTH_MAX = 100;

  /** Each state of a match has a slot for each group. */
  private static final long GROUPS_TIMES_SIZE_MAX = 1_000_000;

  /** Each use of a Unicode class has its own table. Repetitions share it. */
  private static final int UNICODE_CLASS_SIZE = 30;

  /** Ignoring the case of so many characters of a range takes as long as compiling one. */
  private static final int FOLDED_CHARACTERS_PER_SIZE = 100;

  /** These match nothing, so a repetition behind them applies to what precedes them. */
  private static final Pattern NO_ATOM = Pattern.compile("\\(\\?[a-zA-Z-]*\\)|\\\\Q\\\\E|[*+?]");

  /** Any other brace is an ordinary character. */
  private static final Pattern COUNT =
      Pattern.compile("\\{(0|[1-9]\\d{0,7})(?:,(0|[1-9]\\d{0,7})?)?}");

  private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]+:]");
  private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");

  private PatternSize() {}

  /**
   * The reason why a pattern is too large, or would never compile; empty if it is fine.
   *
   * @param sizeMax in matched characters with all repetitions expanded
   */
  static String tooLarge(String regex, int sizeMax) {
    if (regex.length() > sizeMax) {
      return "longer than " + sizeMax + " characters";
    }
    if (regex.contains("-[:")) {
      return "ambiguous: escape the hyphen before the named class";
    }
    FoldedRanges folded = folded(regex);
    if (folded.isEndless()) {
      return "case cannot be ignored for U+1C80 to U+1C88: leave them out, also of ranges";
    }
    long size =
        expandedSize(regex, sizeMax)
            + folded.characters() / FOLDED_CHARACTERS_PER_SIZE
            + UNICODE_CLASS_SIZE * UNICODE_CLASS.matcher(regex).results().count();
    long groups = regex.chars().filter(c -> c == '(').count();
    return size > sizeMax || groups * size > GROUPS_TIMES_SIZE_MAX
        ? "too large once repetitions and nesting are expanded"
        : "";
  }

  private static FoldedRanges folded(String regex) {
    FoldedRanges folded = new FoldedRanges();
    if (FoldedRanges.ignoresCase(regex)) {
      folded.addCharacters(regex);
      for (int i = 0; i < regex.length(); i = endOfAtom(regex, i) + 1) {
        if (regex.charAt(i) == '[') {
          folded.addRanges(regex.substring(i, Math.min(endOfClass(regex, i), regex.length())));
        }
      }
    }
    return folded;
  }

  /** Stops as soon as it exceeds the maximum. */
  private static long expandedSize(String regex, int sizeMax) {
    Matcher noAtom = NO_ATOM.matcher(regex);
    Matcher count = COUNT.matcher(regex);
    Deque<Long> enclosing = new ArrayDeque<>();
    long size = 0;
    long last = 0;
    for (int i = 0; i < regex.length(); i++) {
      char c = regex.charAt(i);
      if (noAtom.region(i, regex.length()).lookingAt()) {
        i = noAtom.end() - 1;
        size += 2;
        last += 2;
      } else if (count.region(i, regex.length()).lookingAt()) {
        long times = Math.max(1, Long.parseLong(count.group(count.group(2) == null ? 1 : 2)));
        // Each optional repetition has a branch of its own.
        long repeated = (last + (count.group().contains(",") ? 1 : 0)) * times + 1;
        size += repeated - last;
        last = repeated;
        i = count.end() - 1;
      } else if (c == '(') {
        enclosing.push(size);
        size = 0;
        last = 0;
      } else if (c == ')' && !enclosing.isEmpty()) {
        // Even an empty group takes instructions.
        last = size + 2;
        size = last + enclosing.pop();
      } else {
        int end = endOfAtom(regex, i);
        size += regex.startsWith("\\Q", i) ? end - i : 1;
        last = 1;
        i = end;
      }
      if (size > sizeMax || enclosing.size() > DEPTH_MAX) {
        return sizeMax + 1L;
      }
    }
    return size + enclosing.stream().mapToLong(Long::longValue).sum();
  }

  /** The last character of the quotation, class, escape or character that starts here. */
  private static int endOfAtom(String regex, int start) {
    if (regex.startsWith("\\Q", start)) {
      int end = regex.indexOf("\\E", start + 2);
      return end < 0 ? regex.length() : end + 1;
    }
    return switch (regex.charAt(start)) {
      case '[' -> endOfClass(regex, start);
      case '\\' -> start + 1;
      default -> start;
    };
  }

  /** The end of the character class that starts here; a bracket at its start belongs to it. */
  private static int endOfClass(String regex, int open) {
    int i = regex.startsWith("^", open + 1) ? open + 2 : open + 1;
    Matcher named = NAMED_CLASS.matcher(regex);
    for (int first = i; i < regex.length() && (i == first || regex.charAt(i) != ']'); i++) {
      if (regex.charAt(i) == '\\') {
        i++;
      } else if (named.region(i, regex.length()).lookingAt()) {
        i = named.end() - 1;
      }
    }
    return i;
  }
}
