package dev.ritsem.broker.coordinator;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The settings of one kind of coordinators' internal topic, which is created on first use. */
public final class CoordinatorTopicSettings {
  private final String topic;
  private final Map<String, String> configs;
  private final List<Setting<?>> all = new ArrayList<>();
  private final Setting<Integer> replicationFactor;
  private final Setting<Integer> partitions;
  private final Setting<Integer> segmentBytes;
  private final Setting<Integer> loadBufferSize;

  /** Null for committed offsets, which Kafka protects by the brokers' default. */
  private final @Nullable Setting<Integer> minIsr;

  /**
   * @param prefix of the settings' names
   * @param bufferPrefix of the name of the load buffer's size
   * @param content completes "the internal topic that stores"
   * @param configs those of the topic that are not settings
   */
  public CoordinatorTopicSettings(
      String topic,
      String prefix,
      String bufferPrefix,
      String content,
      boolean hasMinIsr,
      Map<String, String> configs) {
    this.topic = topic;
    this.configs = configs;
    this.replicationFactor =
        Setting.ofInt(prefix + "replication.factor", 3)
            .between(1, (int) Short.MAX_VALUE)
            .documentation(
                "Replication factor of the internal topic that stores %s. The default is capped at the number of voters; 1 on a single node."
                    .formatted(content))
            .addTo(all);
    this.minIsr =
        !hasMinIsr
            ? null
            : Setting.ofInt(prefix + "min.isr", 2)
                .atLeast(1)
                .documentation(
                    "min.insync.replicas of this coordinator's internal topic. The default is"
                        + " capped at the topic's replication factor.")
                .addTo(all);
    this.partitions =
        Setting.ofInt(prefix + "num.partitions", 50)
            .atLeast(1)
            .documentation(
                "Number of partitions of this coordinator's internal topic. Do not change it"
                    + " after the first start.")
            .addTo(all);
    this.segmentBytes =
        Setting.ofInt(prefix + "segment.bytes", 16_777_216)
            .atLeast(1)
            .documentation(
                "Segment size of this coordinator's internal topic. Keep it small for fast"
                    + " loading.")
            .addTo(all);
    this.loadBufferSize =
        Setting.ofInt(bufferPrefix + "load.buffer.size", 5_242_880)
            .atLeast(1)
            .unit("bytes")
            .documentation("Read buffer size for loading this coordinator's internal topic.")
            .addTo(all);
  }

  public List<Setting<?>> all() {
    return List.copyOf(all);
  }

  /** Bytes that are read at a time while a partition is loaded. */
  public int loadBufferBytes(Settings settings) {
    return settings.get(loadBufferSize);
  }

  /**
   * The topic as it is created.
   *
   * @param voters number of metadata voters, for a replication factor that is not set; 1 for a
   *     single node
   */
  public CoordinatorTopic topic(Settings settings, int voters) {
    int replicas = givenOrAtMost(voters, replicationFactor, settings);
    Map<String, String> all = new HashMap<>(configs);
    all.put("segment.bytes", settings.get(segmentBytes).toString());
    if (minIsr != null) {
      all.put("min.insync.replicas", Integer.toString(givenOrAtMost(replicas, minIsr, settings)));
      all.put("unclean.leader.election.enable", "false");
    }
    return new CoordinatorTopic(topic, settings.get(partitions), replicas, all);
  }

  private static int givenOrAtMost(int highest, Setting<Integer> setting, Settings settings) {
    return settings.isGiven(setting)
        ? settings.get(setting)
        : Math.min(Objects.requireNonNull(setting.defaultValue()), highest);
  }
}
