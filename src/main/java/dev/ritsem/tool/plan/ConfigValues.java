package dev.ritsem.tool.plan;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares values of topics' settings. */
final class ConfigValues {

  private static final Pattern NUMBER = Pattern.compile("[-+]?\\d+(\\.\\d+)?");

  private ConfigValues() {}

  /** Whether two texts are the same value: 0.5 and 0.50, or the same members in another order. */
  static boolean same(String one, String other) {
    if (one.equals(other)) {
      return true;
    }
    boolean numbers = NUMBER.matcher(one).matches() && NUMBER.matcher(other).matches();
    return numbers
        ? new BigDecimal(one).compareTo(new BigDecimal(other)) == 0
        : members(one).equals(members(other));
  }

  private static Set<String> members(String list) {
    Set<String> members = new TreeSet<>();
    Arrays.stream(list.split(",", -1)).map(String::trim).forEach(members::add);
    return members;
  }
}
