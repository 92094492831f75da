package dev.ritsem.coordinator.group.streams;

import dev.ritsem.config.Setting;
import dev.ritsem.coordinator.group.type.GroupConfig;
import dev.ritsem.coordinator.group.type.GroupContext;
import dev.ritsem.coordinator.group.type.MemberIntervals;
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
          "How long the first assignment of a streams group waits for more members. It does not"
              + " wait longer when no member has joined for a third of this time.",
          null);

  private static final GroupConfig<Integer> GROUP_STANDBY_REPLICAS =
      declare(
          "num.standby.replicas",
          0,
          "Copies of each task with state, besides the one that processes records.",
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
                  .rule("without duplicates", tags -> new HashSet<>(tags).size() == tags.size())
                  .rule("without empty tags", tags -> !tags.contains(""))
                  .documentation(
                      "Client tags in which the copies of a task should differ, such as a rack or"
                          + " zone."),
          null,
          ALL);

  private static final GroupConfig<Integer> GROUP_WARMUP_REPLICAS =
      declare(
          "num.warmup.replicas",
          2,
          "How many tasks with state a streams group restores at a time before it moves them. With"
              + " 0 tasks move at once, and so they do to clients before Kafka 4.4.",
          Setting.ofInt("group.streams.max.warmup.replicas", 20)
              .atLeast(0)
              .documentation("Maximum number of warm-up replicas that a streams group may set.")
              .addTo(ALL));

  private static final GroupConfig<Integer> GROUP_RECOVERY_LAG =
      declare(
          "acceptable.recovery.lag",
          10_000,
          "How many records a restored task may lack when it moves.",
          null);

  private static final GroupConfig<Integer> GROUP_TASK_OFFSET_INTERVAL_MS =
      declare(
              "task.offset.interval.ms",
              60_000,
              "How often members report the positions of their changelogs; at least every 5 s while they restore a task that is going to move.",
              null)
          .atLeast(
              Setting.ofInt("group.streams.min.task.offset.interval.ms", 15_000)
                  .atLeast(1)
                  .documentation("Lowest value of streams.task.offset.interval.ms of a group.")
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
