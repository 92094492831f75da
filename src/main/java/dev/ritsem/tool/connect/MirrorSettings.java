package dev.ritsem.tool.connect;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of MirrorMaker 2 for a move to another cluster: topics keep their names, groups
 * continue where they are, and nothing is written to the old cluster.
 */
public final class MirrorSettings {
  /** The topic of the target with the positions in the source. */
  public static final String OFFSETS_TOPIC = "mm2-offsets.source.internal";

  /** Topics of brokers, and of MirrorMaker itself, as by its defaults. */
  public static final List<String> EXCLUDED = List.of("__.*", ".*[\\-.]internal", ".*\\.replica");

  private static final String SOURCE = "source.";
  private static final String TARGET = "target.";
  private static final int REPLICAS_MAX = 3;

  private MirrorSettings() {}

  /**
   * The settings by name.
   *
   * @param topics patterns of their names
   * @param groups patterns of the groups whose positions are copied
   * @param nodes how many nodes the target has
   */
  public static Map<String, String> of(
      ClientLogin source,
      ClientLogin target,
      List<String> topics,
      List<String> groups,
      int tasks,
      int nodes) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("clusters", "source,target");
    settings.putAll(source.settings(List.of(SOURCE)));
    settings.putAll(target.settings(List.of(TARGET)));
    settings.put("source->target.enabled", "true");
    settings.put("target->source.enabled", "false");
    settings.put("topics", String.join(",", topics));
    settings.put("topics.exclude", String.join(",", EXCLUDED));
    settings.put("groups", String.join(",", groups));
    settings.put(
        "replication.policy.class", "org.apache.kafka.connect.mirror.IdentityReplicationPolicy");
    settings.put("tasks.max", Integer.toString(tasks));
    // Records of aborted transactions would become real ones.
    settings.put("source.consumer.isolation.level", "read_committed");
    settings.put("sync.group.offsets.enabled", "true");
    settings.put("offset-syncs.topic.location", "target");
    settings.put("emit.heartbeats.enabled", "false");
    settings.put("offset.lag.max", "0");
    settings.put("offset.storage.partitions", "1");
    settings.putAll(intervals());
    settings.putAll(replicas(nodes));
    return settings;
  }

  /** How soon changes of the source are copied; by default after a minute, or ten. */
  private static Map<String, String> intervals() {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String interval :
        List.of(
            "sync.group.offsets.interval.seconds",
            "emit.checkpoints.interval.seconds",
            "refresh.topics.interval.seconds",
            "refresh.groups.interval.seconds")) {
      settings.put(interval, "5");
    }
    // Settings of the worker need the name of its cluster.
    settings.put(TARGET + "offset.flush.interval.ms", "5000");
    return settings;
  }

  private static Map<String, String> replicas(int nodes) {
    Map<String, String> settings = new LinkedHashMap<>();
    String replicas = Integer.toString(Math.min(REPLICAS_MAX, nodes));
    for (String setting :
        List.of(
            "replication.factor",
            "offset-syncs.topic.replication.factor",
            "checkpoints.topic.replication.factor",
            "heartbeats.topic.replication.factor",
            "config.storage.replication.factor",
            "offset.storage.replication.factor",
            "status.storage.replication.factor")) {
      settings.put(setting, replicas);
    }
    return settings;
  }
}
