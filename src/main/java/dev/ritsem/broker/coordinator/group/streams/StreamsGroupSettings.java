package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.coordinator.group.type.GroupConfig;
import dev.ritsem.broker.coordinator.group.type.GroupContext;
import dev.ritsem.broker.coordinator.group.type.MemberIntervals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings of streams groups (KIP-1071): those of the brokers, and the configs with which a group
 * overrides them within the brokers' bounds.
 */
public final class StreamsGroupSettings {
  /** All broker settings of streams groups. */
  public static final List<Setting<?>> ALL = new ArrayList<>();

  static final MemberIntervals INTERVALS = MemberIntervals.of("streams", ALL);

  private static final GroupConfig<Integer> GROUP_ASSIGNMENT_INTERVAL_MS =
      MemberIntervals.assignmentInterval("streams", 1_000, ALL);

  private static final GroupConfig<Integer> GROUP_INITIAL_DELAY_MS =
      declare(
          "initial.rebalance.delay.ms",
          3_000,
          "How long a streams group waits for more members before its first assignment. The wait"
              + " ends early when no member has joined for a third of this time.",
          null);

  private static final GroupConfig<Integer> GROUP_STANDBY_REPLICAS =
      declare(
          "num.standby.replicas",
          0,
          "Number of standby replicas for each stateful task.",
          Setting.ofInt("group.streams.max.standby.replicas", 2)
              .atLeast(0)
              .documentation("Maximum number of standby replicas that a streams group may set.")
              .addTo(ALL));

  private static final GroupConfig<List<String>> GROUP_RACK_TAGS =
      GroupConfig.of(
          "streams",
          "rack.aware.assignment.tags",
          name ->
              Setting.ofList(name, List.of())
                  .rule("free of duplicates", tags -> new HashSet<>(tags).size() == tags.size())
                  .rule("free of empty tags", tags -> !tags.contains(""))
                  .rule(
                      "at most 500 characters long", tags -> String.join(",", tags).length() <= 500)
                  .documentation(
                      "Client tags, such as rack or zone, across which a task and its standby"
                          + " replicas are spread."),
          null,
          ALL);

  private static final GroupConfig<Integer> GROUP_WARMUP_REPLICAS =
      declare(
          "num.warmup.replicas",
          2,
          "Maximum number of stateful tasks that a streams group warms up at a time before moving"
              + " them. Tasks move immediately if this is 0 or the target client is older than"
              + " Kafka 4.4.",
          Setting.ofInt("group.streams.max.warmup.replicas", 20)
              .atLeast(0)
              .documentation("Maximum number of warm-up replicas that a streams group may set.")
              .addTo(ALL));

  private static final GroupConfig<Integer> GROUP_RECOVERY_LAG =
      declare(
          "acceptable.recovery.lag",
          10_000,
          "Maximum changelog lag, in records, at which a warm-up task is considered caught up.",
          null);

  private static final GroupConfig<Integer> GROUP_TASK_OFFSET_INTERVAL_MS =
      declare(
              "task.offset.interval.ms",
              60_000,
              "How often members report their changelog offsets; at least every 5 s while they"
                  + " warm up a task.",
              null)
          .atLeast(
              Setting.ofInt("group.streams.min.task.offset.interval.ms", 15_000)
                  .atLeast(1)
                  .documentation("Minimum streams.task.offset.interval.ms that a group may set.")
                  .addTo(ALL));

  private static final GroupConfig<String> GROUP_ASSIGNOR =
      new GroupConfig<>(
          Setting.ofString("streams.assignor.name", "sticky")
              .oneOf("sticky")
              .documentation("The task assignor of a streams group.")
              .build(),
          null,
          null,
          null);

  public static final Setting<Integer> MAX_SIZE =
      Setting.ofInt("group.streams.max.size", Integer.MAX_VALUE)
          .atLeast(1)
          .documentation("Maximum number of members of a streams group.")
          .addTo(ALL);

  /** All configs of streams groups. */
  static final List<GroupConfig<?>> CONFIGS =
      List.of(
          INTERVALS.heartbeatInterval(),
          INTERVALS.sessionTimeout(),
          GROUP_STANDBY_REPLICAS,
          GROUP_INITIAL_DELAY_MS,
          GROUP_ASSIGNMENT_INTERVAL_MS,
          GROUP_ASSIGNOR,
          GROUP_RACK_TAGS,
          GROUP_WARMUP_REPLICAS,
          GROUP_RECOVERY_LAG,
          GROUP_TASK_OFFSET_INTERVAL_MS);

  /** The configs that Kafka 4.4 describes only for groups that have set them. */
  public static final List<GroupConfig<?>> UNLISTED =
      List.of(GROUP_WARMUP_REPLICAS, GROUP_RECOVERY_LAG, GROUP_TASK_OFFSET_INTERVAL_MS);

  private StreamsGroupSettings() {}

  /** The options of a group at present. */
  static StreamsGroupOptions options(GroupContext group) {
    return new StreamsGroupOptions(
        group.number(GROUP_STANDBY_REPLICAS),
        group.number(GROUP_INITIAL_DELAY_MS),
        group.number(GROUP_ASSIGNMENT_INTERVAL_MS),
        group.value(GROUP_RACK_TAGS),
        group.number(GROUP_WARMUP_REPLICAS),
        group.number(GROUP_RECOVERY_LAG),
        group.number(GROUP_TASK_OFFSET_INTERVAL_MS));
  }

  private static GroupConfig<Integer> declare(
      String name, int defaultValue, String documentation, @Nullable Setting<Integer> highest) {
    return GroupConfig.of(
        "streams",
        name,
        full -> Setting.ofInt(full, defaultValue).atLeast(0).documentation(documentation),
        highest,
        ALL);
  }
}
