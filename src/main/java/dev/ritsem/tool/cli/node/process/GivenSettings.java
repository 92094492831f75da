package dev.ritsem.tool.cli.node.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings that {@code cluster up} was given for all nodes.
 *
 * @param config the settings file, or null for the launcher's own
 * @param secure the directory made by {@code secure init}, or null for nodes without security
 * @param assignments key=value, which override the file
 */
record GivenSettings(@Nullable Path config, @Nullable Path secure, List<String> assignments) {
  static final GivenSettings NONE = new GivenSettings(null, null, List.of());

  GivenSettings {
    assignments = List.copyOf(assignments);
  }

  /** These settings, changed by what a later call was given. */
  GivenSettings and(GivenSettings later) {
    Map<String, String> byKey = new LinkedHashMap<>();
    for (String assignment : assignments) {
      byKey.put(key(assignment), assignment);
    }
    for (String assignment : later.assignments) {
      byKey.put(key(assignment), assignment);
    }
    return new GivenSettings(
        later.config == null ? config : later.config,
        later.secure == null ? secure : later.secure,
        new ArrayList<>(byKey.values()));
  }

  private static String key(String assignment) {
    return assignment.split("=", 2)[0].trim();
  }
}
