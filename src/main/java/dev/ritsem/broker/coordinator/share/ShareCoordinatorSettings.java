package dev.ritsem.broker.coordinator.share;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.coordinator.CoordinatorTopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Settings of the share coordinator. */
public final class ShareCoordinatorSettings {
  /** The topic's name. */
  public static final String TOPIC_NAME = SystemTopics.SHARE_GROUP_STATE;

  private static final String PREFIX = "share.coordinator.";
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  /**
   * The topic of the delivery state. Not compacted, because most records are changes of others; the
   * coordinator deletes what snapshots have replaced.
   */
  public static final CoordinatorTopicSettings TOPIC =
      new CoordinatorTopicSettings(
          TOPIC_NAME,
          PREFIX + "state.topic.",
          PREFIX,
          "the state of share groups",
          true,
          Map.of("cleanup.policy", "delete", "retention.ms", "-1"));

  public static final Setting<Integer> WRITE_TIMEOUT_MS =
      Setting.ofInt(PREFIX + "write.timeout.ms", 5_000)
          .atLeast(1)
          .documentation("Maximum time to wait for a share state update to be replicated.")
          .addTo(DECLARED);

  public static final Setting<Integer> UPDATES_PER_SNAPSHOT =
      Setting.ofInt(PREFIX + "snapshot.update.records.per.snapshot", 500)
          .between(0, 500)
          .documentation(
              "Number of updates written between two snapshots of a share partition's state.")
          .addTo(DECLARED);

  public static final Setting<Integer> PRUNE_INTERVAL_MS =
      Setting.ofInt(PREFIX + "state.topic.prune.interval.ms", 300_000)
          .atLeast(1)
          .documentation("How often obsolete records are pruned from the share group state topic.")
          .addTo(DECLARED);

  public static final Setting<Integer> THREADS =
      Setting.ofInt(PREFIX + "threads", 1)
          .atLeast(1)
          .documentation("Threads of the share coordinator.")
          .withoutEffect("coordinators have no dedicated threads")
          .addTo(DECLARED);

  public static final Setting<Integer> APPEND_LINGER_MS =
      Setting.ofInt(PREFIX + "append.linger.ms", -1)
          .atLeast(-1)
          .documentation("How long a coordinator collects records before it appends them.")
          .withoutEffect("records that arrive during an append are batched into the next append")
          .addTo(DECLARED);

  private ShareCoordinatorSettings() {}

  public static List<Setting<?>> all() {
    return Stream.concat(TOPIC.all().stream(), DECLARED.stream()).toList();
  }
}
