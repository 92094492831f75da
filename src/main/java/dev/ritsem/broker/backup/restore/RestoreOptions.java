package dev.ritsem.broker.backup.restore;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is to be restored from a point, and how.
 *
 * @param topics empty for the whole cluster
 * @param newName for a single topic; null to keep its name
 * @param configs for every restored topic; an empty value removes the config
 * @param replicationFactor 0 for that of each topic, as far as there are brokers
 */
public record RestoreOptions(
    Set<String> topics,
    @Nullable String newName,
    Map<String, String> configs,
    int replicationFactor,
    Set<Part> skipped) {
  /** Everything, as it was. */
  public static final RestoreOptions CLUSTER =
      new RestoreOptions(Set.of(), null, Map.of(), 0, Set.of());

  /** What a restore has besides its topics. Single topics only have the first. */
  public enum Part {
    /** Group offsets. */
    GROUPS,
    /** ACLs, users and quotas. */
    ACCESS,
    /** Those of groups, and the defaults of brokers. */
    CONFIGS
  }

  boolean includes(Part part) {
    return !skipped.contains(part)
        && (topics.isEmpty() || (part == Part.GROUPS && newName == null));
  }
}
