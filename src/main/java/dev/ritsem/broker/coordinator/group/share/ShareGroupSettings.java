package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.coordinator.group.type.GroupConfig;
import dev.ritsem.broker.coordinator.group.type.GroupConfig.Range;
import dev.ritsem.broker.coordinator.group.type.MemberIntervals;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The settings of share groups (KIP-932): those of brokers, and the configs of single groups. */
public final class ShareGroupSettings {
  private static final List<Setting<?>> DECLARED = new ArrayList<>();
  private static final List<GroupConfig<?>> DECLARED_CONFIGS = new ArrayList<>();

  /** All settings of brokers. */
  public static final List<Setting<?>> ALL = Collections.unmodifiableList(DECLARED);

  /** All configs of groups. */
  static final List<GroupConfig<?>> CONFIGS = Collections.unmodifiableList(DECLARED_CONFIGS);

  public static final String LATEST = "latest";
  public static final String EARLIEST = "earliest";
  public static final String READ_COMMITTED = "read_committed";
  private static final String BY_DURATION = "by_duration:";

  public static final Setting<Integer> MAX_SIZE =
      Setting.ofInt("group.share.max.size", 200)
          .between(1, 1_000)
          .documentation("Maximum number of members of a share group.")
          .addTo(DECLARED);

  public static final Setting<Integer> MAX_SESSIONS =
      Setting.ofInt("group.share.max.share.sessions", 2_000)
          .atLeast(1)
          .documentation("Maximum number of share sessions on this broker.")
          .addTo(DECLARED);

  public static final Setting<List<String>> ASSIGNORS =
      Setting.ofList("group.share.assignors", List.of("simple"))
          .oneOf("simple")
          .rule("a list with exactly one entry", names -> names.size() == 1)
          .documentation("The assignor of share groups.")
          .addTo(DECLARED);

  static final MemberIntervals INTERVALS = MemberIntervals.of("share", DECLARED);

  static final GroupConfig<Integer> GROUP_ASSIGNMENT_INTERVAL =
      MemberIntervals.assignmentInterval("share", 1_000, DECLARED);

  static {
    DECLARED_CONFIGS.add(INTERVALS.sessionTimeout());
    DECLARED_CONFIGS.add(INTERVALS.heartbeatInterval());
    DECLARED_CONFIGS.add(GROUP_ASSIGNMENT_INTERVAL);
  }

  public static final GroupConfig<Integer> GROUP_LOCK_DURATION =
      bounded(
          "record.lock.duration.ms",
          new Range(30_000, 1_000, 3_600_000),
          new Range(15_000, 1_000, 30_000),
          new Range(60_000, 30_000, 3_600_000),
          "How long a member may hold a record before it is delivered again.");

  public static final GroupConfig<Integer> GROUP_DELIVERY_COUNT_LIMIT =
      bounded(
          "delivery.count.limit",
          new Range(5, 2, 10),
          new Range(2, 2, 5),
          new Range(10, 5, 25),
          "Maximum number of delivery attempts for a record.");

  public static final GroupConfig<Integer> GROUP_RECORD_LOCKS =
      bounded(
          "partition.max.record.locks",
          new Range(2_000, 100, 10_000),
          new Range(100, 100, 2_000),
          new Range(4_000, 2_000, 10_000),
          "Maximum number of in-flight records per partition in a share group.");

  public static final GroupConfig<String> GROUP_OFFSET_RESET =
      ofGroup(
          Setting.ofString("share.auto.offset.reset", LATEST)
              .rule(
                  "latest, earliest or by_duration: followed by a duration such as PT1H",
                  ShareGroupSettings::isOffsetReset)
              .documentation("Where a share group begins in a partition that it has not read yet.")
              .build());

  public static final GroupConfig<String> GROUP_ISOLATION_LEVEL =
      ofGroup(
          Setting.ofString("share.isolation.level", "read_uncommitted")
              .oneOf("read_uncommitted", READ_COMMITTED)
              .documentation("Whether a share group receives records of aborted transactions.")
              .build());

  public static final GroupConfig<Boolean> GROUP_RENEW =
      ofGroup(
          Setting.ofBoolean("share.renew.acknowledge.enable", true)
              .documentation("Whether members may renew the acquisition lock on a record.")
              .build());

  public static final GroupConfig<Boolean> GROUP_KEY_ORDER =
      ofGroup(
          Setting.ofBoolean("ritsem.key.order.enable", false)
              .documentation(
                  "Whether a share group preserves per-key order: a record is delivered only"
                      + " after all earlier records with the same key in its partition are"
                      + " completed.")
              .build());

  public static final GroupConfig<String> GROUP_DEAD_LETTER_TOPIC =
      ofGroup(
          Setting.ofString("errors.deadletterqueue.topic.name")
              .defaultValue("")
              .documentation(
                  "The group's dead-letter topic; empty for none. Share groups send it records"
                      + " that are rejected or reach the delivery limit.")
              .build());

  public static final GroupConfig<Boolean> GROUP_DEAD_LETTER_COPIES =
      ofGroup(
          Setting.ofBoolean("errors.deadletterqueue.copy.record.enable")
              .defaultValue(false)
              .documentation(
                  "Whether dead-letter records include the original key and value, in addition to"
                      + " headers with the failure reason and the record's origin.")
              .build());

  private ShareGroupSettings() {}

  private static GroupConfig<Integer> bounded(
      String name, Range value, Range min, Range max, String documentation) {
    GroupConfig<Integer> config =
        GroupConfig.bounded("share", name, value, min, max, documentation, DECLARED);
    DECLARED_CONFIGS.add(config);
    return config;
  }

  private static <T> GroupConfig<T> ofGroup(Setting<T> setting) {
    GroupConfig<T> config = new GroupConfig<>(setting, null, null, null);
    DECLARED_CONFIGS.add(config);
    return config;
  }

  private static boolean isOffsetReset(String text) {
    if (text.equals(LATEST) || text.equals(EARLIEST)) {
      return true;
    }
    try {
      return !durationOf(text).isNegative();
    } catch (SettingsException e) {
      return false;
    }
  }

  /** The duration of an offset reset that is neither latest nor earliest. */
  public static Duration durationOf(String offsetReset) {
    try {
      if (offsetReset.startsWith(BY_DURATION)) {
        return Duration.parse(offsetReset.substring(BY_DURATION.length()));
      }
    } catch (DateTimeParseException e) {
      throw new SettingsException("Not a duration: " + offsetReset, e);
    }
    throw new SettingsException("Unknown offset reset strategy: " + offsetReset);
  }
}
