package dev.ritsem.client.internal.diagnostics;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells which changes of a topic's configs can delete records, so that tools can ask first. */
public final class RetentionChanges {
  private static final String POLICY = "cleanup.policy";
  private static final String DELETE = "delete";
  private static final String REMOTE = "remote.storage.enable";

  /** Settings with a time or size after which records are not there any more; -1 for never. */
  private static final Set<String> LIMITS =
      Set.of("retention.ms", "retention.bytes", "ritsem.record.ttl.ms");

  private static final Pattern NUMBER = Pattern.compile("\\+?\\d+(\\.\\d+)?");

  private RetentionChanges() {}

  /**
   * Whether a new value can delete records.
   *
   * @param to null for the default, which is not known
   * @param before the values in force
   * @param after the new values
   */
  public static boolean deletesRecords(
      String name, @Nullable String to, Map<String, String> before, Map<String, String> after) {
    String from = before.get(name);
    if (name.equals(POLICY)) {
      return to == null || from == null || !members(from).containsAll(members(to));
    }
    if (name.equals(REMOTE)) {
      return Boolean.parseBoolean(from) && !Boolean.parseBoolean(to);
    }
    boolean counts = !name.startsWith("retention.") || retentionMayApply(before, after);
    return LIMITS.contains(name) && counts && (to == null || limit(to) < limit(from));
  }

  /**
   * A new policy that can delete records may be refused, and then the old policy stays in force.
   */
  private static boolean retentionMayApply(Map<String, String> before, Map<String, String> after) {
    String policy = after.get(POLICY);
    boolean oldMayStay = deletesRecords(POLICY, policy, before, after);
    return (policy != null && members(policy).contains(DELETE))
        || (oldMayStay && members(before.getOrDefault(POLICY, DELETE)).contains(DELETE));
  }

  /** Without a limit, the largest number. */
  private static double limit(@Nullable String text) {
    return text == null || !NUMBER.matcher(text.trim()).matches()
        ? Double.MAX_VALUE
        : Double.parseDouble(text);
  }

  private static Set<String> members(String list) {
    return Arrays.stream(list.split(",", -1)).map(String::trim).collect(Collectors.toSet());
  }
}
