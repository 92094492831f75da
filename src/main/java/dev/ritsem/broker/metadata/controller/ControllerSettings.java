package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryArea;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of the controller.
 *
 * @param defaultPartitions partitions of a topic that is created without a partition count
 * @param defaultReplicationFactor replicas of a topic that is created without a replication factor
 * @param topicDeletionEnabled whether topics can be deleted
 * @param deletedTopicRetentionMs how long a deleted topic can be undeleted
 * @param deletedTopicsBytesMax the limit for the metadata of all deleted topics
 * @param snapshotEveryEvents number of events between snapshots
 * @param elections settings of automatic leader elections
 */
public record ControllerSettings(
    int defaultPartitions,
    int defaultReplicationFactor,
    boolean topicDeletionEnabled,
    long deletedTopicRetentionMs,
    long deletedTopicsBytesMax,
    int snapshotEveryEvents,
    ElectionSettings elections) {
  // The metadata of deleted topics may take this part of the memory budget, within these bounds.
  private static final int DELETED_TOPICS_PART = 100;
  private static final long DELETED_TOPICS_BYTES_MIN = 2L << 20;
  private static final long DELETED_TOPICS_BYTES_MAX = 8L << 20;

  public static final Setting<Integer> NUM_PARTITIONS =
      Setting.ofInt("num.partitions", 1)
          .atLeast(1)
          .documentation("Default number of partitions of a new topic.")
          .build();

  public static final Setting<Integer> DEFAULT_REPLICATION_FACTOR =
      Setting.ofInt("default.replication.factor", 1)
          .between(1, (int) Short.MAX_VALUE)
          .documentation("Default replication factor of a new topic.")
          .build();

  public static final Setting<Boolean> DELETE_TOPIC_ENABLE =
      Setting.ofBoolean("delete.topic.enable", true)
          .documentation("Whether topics can be deleted.")
          .build();

  public static final Setting<Long> DELETED_TOPIC_RETENTION_MS =
      Setting.ofLong("ritsem.deleted.topic.retention.ms", 86_400_000L)
          .atLeast(0L)
          .documentation(
              "How long a deleted topic can be undeleted; 0 removes its data at once. It is purged"
                  + " earlier if a disk is nearly full. The controller's value at the time of the"
                  + " deletion applies, so set it on all nodes.")
          .build();

  public static final Setting<Integer> SNAPSHOT_EVERY_EVENTS =
      Setting.ofInt("ritsem.controller.snapshot.events", 1_000)
          .atLeast(1)
          .unit("events")
          .documentation(
              "Number of events between metadata snapshots. This limits how many events the"
                  + " controller replays at startup.")
          .build();

  public static final Setting<Integer> QUOTA_WINDOW_NUM =
      Setting.ofInt("controller.quota.window.num", 11)
          .atLeast(1)
          .documentation(
              "Number of samples over which an idle client accumulates controller mutation quota"
                  + " (partitions created and deleted).")
          .build();

  public static final Setting<Integer> QUOTA_WINDOW_SIZE_SECONDS =
      Setting.ofInt("controller.quota.window.size.seconds", 1)
          .atLeast(1)
          .unit("s")
          .documentation("Duration of each sample for controller mutation quotas.")
          .build();

  /** Every setting of the controller. */
  public static final List<Setting<?>> ALL =
      Stream.concat(
              Stream.of(
                  NUM_PARTITIONS,
                  DEFAULT_REPLICATION_FACTOR,
                  DELETE_TOPIC_ENABLE,
                  DELETED_TOPIC_RETENTION_MS,
                  SNAPSHOT_EVERY_EVENTS,
                  QUOTA_WINDOW_NUM,
                  QUOTA_WINDOW_SIZE_SECONDS),
              ElectionSettings.ALL.stream())
          .toList();

  public static ControllerSettings of(Settings settings) {
    return new ControllerSettings(
        settings.get(NUM_PARTITIONS),
        settings.get(DEFAULT_REPLICATION_FACTOR),
        settings.get(DELETE_TOPIC_ENABLE),
        settings.get(DELETED_TOPIC_RETENTION_MS),
        Math.clamp(
            MemoryArea.ACCOUNTS.bytes(settings) / DELETED_TOPICS_PART,
            DELETED_TOPICS_BYTES_MIN,
            DELETED_TOPICS_BYTES_MAX),
        settings.get(SNAPSHOT_EVERY_EVENTS),
        ElectionSettings.of(settings));
  }
}
