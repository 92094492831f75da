package dev.ritsem.broker.coordinator;

import dev.ritsem.base.time.Clock;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The log summary of a topic's loaded partitions: one line for all that load at the same time. */
final class LoadSummary {
  private final String topic;
  private final String contents;
  private final Clock clock;
  private final Set<Integer> loading = new HashSet<>();

  private long startedNanos;
  private int partitionCount;
  private int contentCount;
  private long recordCount;

  /**
   * @param contents plural noun for what the topic stores: groups, transactional ids
   */
  LoadSummary(String topic, String contents, Clock clock) {
    this.topic = topic;
    this.contents = contents;
    this.clock = clock;
  }

  void started(int partition) {
    if (loading.isEmpty() && partitionCount == 0) {
      startedNanos = clock.nanoTime();
    }
    loading.add(partition);
  }

  void loaded(int partition, int contentsOfPartition, long recordsOfPartition) {
    if (loading.remove(partition)) {
      partitionCount++;
      contentCount += contentsOfPartition;
      recordCount += recordsOfPartition;
    }
  }

  /** The partition's coordinator stopped, perhaps while loading. */
  void stopped(int partition) {
    loading.remove(partition);
  }

  /**
   * Returns the line once; null while a partition is being loaded, or if no partition was loaded.
   */
  @Nullable String takeLine() {
    if (!loading.isEmpty() || partitionCount == 0) {
      return null;
    }
    String line =
        "Loaded %s partitions of %s: %s %s from %s records in %s ms"
            .formatted(
                partitionCount,
                topic,
                contentCount,
                contents,
                recordCount,
                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startedNanos));
    partitionCount = 0;
    contentCount = 0;
    recordCount = 0;
    return line;
  }
}
