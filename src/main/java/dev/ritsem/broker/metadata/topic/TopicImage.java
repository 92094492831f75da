package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic with its partitions and configs.
 *
 * @param partitions by partition number, from 0; partitions are never removed
 * @param configs the topic's own configs, as they were written, ordered by key; others have the
 *     broker's value
 * @param tieredEpoch how often remote.storage.enable became false. What was copied in earlier
 *     epochs is being deleted, so it does not count, even if the topic is tiered again
 */
public record TopicImage(
    String name,
    TopicId id,
    List<PartitionRegistration> partitions,
    Map<String, String> configs,
    @Stored(value = "tieredEpoch", omittedIfEmpty = true) int tieredEpoch) {

  /** Stands for each partition of an {@link #outline}. */
  private static final PartitionRegistration UNKNOWN =
      new PartitionRegistration(List.of(new BrokerId(0)), List.of(new BrokerId(0)), null, 0, 0);

  public TopicImage {
    partitions = List.copyOf(partitions);
    configs = Collections.unmodifiableMap(new TreeMap<>(configs));
    if (partitions.isEmpty()) {
      throw new IllegalArgumentException("topic " + name + " has no partitions");
    }
  }

  /** A topic whose tiering was never switched off. */
  public TopicImage(
      String name,
      TopicId id,
      List<PartitionRegistration> partitions,
      Map<String, String> configs) {
    this(name, id, partitions, configs, 0);
  }

  /** Whether a topic exists and has remote.storage.enable=true. */
  public static boolean isTiered(@Nullable TopicImage topic) {
    return topic != null && topic.own(TopicSettings.REMOTE_STORAGE_ENABLE);
  }

  /** The topic's own value, parsed like the log does, or else the default. */
  public <T> T own(TopicSetting<T> setting) {
    return TopicSettings.own(setting, configs);
  }

  /** Whether it refuses records and group offsets, because a link moves its service away. */
  public boolean isFenced() {
    return !own(TopicSettings.FENCED).isEmpty();
  }

  public boolean internal() {
    return SystemTopics.isInternal(name);
  }

  /** The registration of a partition, or null if the topic has no such partition. */
  public @Nullable PartitionRegistration partition(int partition) {
    return partition >= 0 && partition < partitions.size() ? partitions.get(partition) : null;
  }

  /** The leader of a partition; null if there is no such partition, or no leader. */
  public @Nullable BrokerId leader(int partition) {
    PartitionRegistration registration = partition(partition);
    return registration == null ? null : registration.leader();
  }

  /**
   * The replication factor that clients see: the number of target replicas of the first partition.
   */
  public int replicationFactor() {
    return partitions.get(0).targetReplicas().size();
  }

  /** A copy with only the name, the id and the number of partitions, which have no leader. */
  TopicImage outline() {
    return new TopicImage(name, id, Collections.nCopies(partitions.size(), UNKNOWN), Map.of());
  }

  boolean hasOutlineOf(TopicImage other) {
    return name.equals(other.name)
        && id.equals(other.id)
        && partitions.size() == other.partitions.size();
  }

  TopicImage withConfigs(Map<String, String> nextConfigs) {
    TopicImage next = new TopicImage(name, id, partitions, nextConfigs, tieredEpoch);
    return isTiered(this) && !isTiered(next)
        ? new TopicImage(name, id, partitions, nextConfigs, tieredEpoch + 1)
        : next;
  }

  TopicImage withPartitions(List<PartitionRegistration> nextPartitions) {
    return new TopicImage(name, id, nextPartitions, configs, tieredEpoch);
  }

  TopicImage plusPartitions(List<PartitionRegistration> added) {
    List<PartitionRegistration> all = new ArrayList<>(partitions);
    all.addAll(added);
    return withPartitions(all);
  }
}
