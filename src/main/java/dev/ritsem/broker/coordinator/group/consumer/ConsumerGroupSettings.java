package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.group.type.GroupConfig;
import dev.ritsem.broker.coordinator.group.type.MemberIntervals;
import java.util.ArrayList;
import java.util.List;

/**
 * Settings of the consumer protocol (KIP-848).
 *
 * @param assignors names of server-side assignors; the first one is the default
 * @param migrationPolicy which protocol changes are allowed while a group has members
 * @param regexRefreshIntervalMs how often patterns are matched again, to notice new permissions
 */
public record ConsumerGroupSettings(
    int maxSize,
    List<String> assignors,
    MigrationPolicy migrationPolicy,
    int regexRefreshIntervalMs) {
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  public static final MemberIntervals INTERVALS = MemberIntervals.of("consumer", DECLARED);

  /** By default there is no delay; Kafka waits a second. */
  public static final GroupConfig<Integer> ASSIGNMENT_INTERVAL =
      MemberIntervals.assignmentInterval("consumer", 0, DECLARED);

  public static final Setting<Integer> MAX_SIZE =
      Setting.ofInt("group.consumer.max.size", Integer.MAX_VALUE)
          .atLeast(1)
          .documentation("Maximum number of members in a group that uses the consumer protocol.")
          .addTo(DECLARED);

  public static final Setting<List<String>> ASSIGNORS =
      Setting.ofList("group.consumer.assignors", List.of("uniform", "range"))
          .oneOf("uniform", "range")
          .rule("a non-empty list", names -> !names.isEmpty())
          .documentation("Server-side assignors. The first is the default.")
          .addTo(DECLARED);

  public static final Setting<String> MIGRATION_POLICY =
      Setting.ofString("group.consumer.migration.policy", "bidirectional")
          .oneOf("disabled", "downgrade", "upgrade", "bidirectional")
          .documentation("Which protocol changes are allowed while a group has members.")
          .addTo(DECLARED);

  public static final Setting<Integer> REGEX_REFRESH_INTERVAL_MS =
      Setting.ofInt("group.consumer.regex.refresh.interval.ms", 600_000)
          .atLeast(10_000)
          .documentation(
              "How often regex subscriptions are re-evaluated to pick up ACL changes. New topics"
                  + " are matched immediately.")
          .addTo(DECLARED);

  /** All configs of groups. */
  static final List<GroupConfig<?>> CONFIGS =
      List.of(INTERVALS.heartbeatInterval(), INTERVALS.sessionTimeout(), ASSIGNMENT_INTERVAL);

  /** All settings of the consumer protocol. */
  public static final List<Setting<?>> ALL = List.copyOf(DECLARED);

  /** The protocol changes that are allowed while a group has members. */
  public enum MigrationPolicy {
    DISABLED,
    /** From the consumer protocol to the classic one. */
    DOWNGRADE,
    /** From the classic protocol to the consumer one. */
    UPGRADE,
    BIDIRECTIONAL;

    public boolean allowsUpgrade() {
      return this == UPGRADE || this == BIDIRECTIONAL;
    }

    public boolean allowsDowngrade() {
      return this == DOWNGRADE || this == BIDIRECTIONAL;
    }
  }

  public ConsumerGroupSettings {
    assignors = List.copyOf(assignors);
  }

  public static ConsumerGroupSettings of(Settings settings) {
    return new ConsumerGroupSettings(
        settings.get(MAX_SIZE),
        settings.get(ASSIGNORS),
        MigrationPolicy.valueOf(LetterCase.upper(settings.get(MIGRATION_POLICY))),
        settings.get(REGEX_REFRESH_INTERVAL_MS));
  }
}
