package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.SortedSet;

/** A hash that changes when a topic of a group is created, deleted or gets more partitions. */
public final class TopicsHash {
  private TopicsHash() {}

  /** The hash of the existing topics among these; 0 without any. */
  public static long of(SortedSet<String> names, TopicsImage topics) {
    long hash = 0;
    for (String name : names) {
      TopicImage topic = topics.find(name);
      if (topic == null) {
        continue;
      }
      hash = mixed(hash + topic.name().hashCode());
      hash = mixed(hash + topic.id().mostSignificantBits());
      hash = mixed(hash + topic.id().leastSignificantBits());
      hash = mixed(hash + topic.partitions().size());
    }
    return hash;
  }

  /** Mixes the bits of a value (the finaliser of SplitMix64). */
  private static long mixed(long value) {
    long z = value + 0x9E3779B97F4A7C15L;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
