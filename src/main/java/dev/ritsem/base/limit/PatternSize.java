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

  /** These match nothing, so a repetition behind them applies to what precedes them. */
  private static final Pattern NO_ATOM = Pattern.compile("\\(\\?[a-zA-Z-]*\\)|\\\\Q\\\\E|[*+?]");

  private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]+:]");

  private PatternSize() {}

  /**
   * The reason why a pattern is too large; empty if it is not.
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
    Matcher noAtom = NO_ATOM.matcher(regex);
    Deque<Long> enclosing = new ArrayDeque<>();
    long size = 0;
    long last = 0;
    for (int i = 0; i < regex.length(); i++) {
      char c = regex.charAt(i);
      if (noAtom.region(i, regex.length()).lookingAt()) {
        i = noAtom.end() - 1;
        size++;
      } else if (regex.startsWith("\\Q", i)) {
        int end = regex.indexOf("\\E", i + 2);
        size += (end < 0 ? regex.length() : end) - i;
        i = end < 0 ? regex.length() : end + 1;
        last = 1;
      } else if (c == '(') {
        enclosing.push(size);
        size = 0;
        last = 0;
      } else if (c == ')' && !enclosing.isEmpty()) {
        // Even an empty group takes instructions.
        last = size + 2;
        size = last + enclosing.pop();
      } else if (c == '{') {
        long times = Math.max(1, largestNumber(regex, i, sizeMax));
        size += last * (times - 1);
        last *= times;
        i = endOfCount(regex, i);
      } else if (c == '[') {
        i = endOfClass(regex, i);
        last = 1;
        size++;
      } else {
        i += c == '\\' ? 1 : 0;
        last = 1;
        size++;
      }
      if (size > sizeMax || enclosing.size() > DEPTH_MAX) {
        return "too large once repetitions and nesting are expanded";
      }
    }
    return "";
  }

  /** The closing brace of a count; the opening one if it is an ordinary character. */
  private static int endOfCount(String regex, int open) {
    int i = open + 1;
    while (i < regex.length() && "0123456789,".indexOf(regex.charAt(i)) >= 0) {
      i++;
    }
    return regex.startsWith("}", i) ? i : open;
  }

  /** The larger number in the braces that start here; -1 without one. */
  private static long largestNumber(String regex, int open, int sizeMax) {
    long largest = -1;
    long number = -1;
    for (int i = open + 1; i < regex.length() && regex.charAt(i) != '}'; i++) {
      int digit = Character.digit(regex.charAt(i), 10);
      number = digit < 0 ? -1 : Math.min(Math.max(number, 0) * 10 + digit, sizeMax);
      largest = Math.max(largest, number);
    }
    return largest;
  }

  /** The end of the character class that starts here; a bracket at its start belongs to it. */
  private static int endOfClass(String regex, int open) {
    int i = open + 1;
    if (i < regex.length() && regex.charAt(i) == '^') {
      i++;
    }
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
