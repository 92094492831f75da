package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import java.time.Duration;
import java.util.List;

/**
 * Tells when the coordinators' logs grow too quickly to wait for the cleaner's backoff. They would
 * become slow to load, and their writers would be slowed down. Not thread-safe.
 */
final class InternalLogGrowth {
  static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Per interval. Half the rate to which coordinators slow down a writer. */
  private static final long QUICK_BYTES = 512 << 10;

  private final ReplicaRegistry registry;

  private List<ReplicaHandle> all = List.of();
  private List<ReplicaHandle> internal = List.of();
  private long lastBytes;

  InternalLogGrowth(ReplicaRegistry registry) {
    this.registry = registry;
  }

  /** Whether they have grown quickly since the last call, an {@link #INTERVAL} ago. */
  // The registry returns the same list until it changes.
  @SuppressWarnings("ReferenceEquality")
  boolean isQuick() {
    List<ReplicaHandle> current = registry.all();
    if (current != all) {
      all = current;
      internal = all.stream().filter(one -> SystemTopics.isInternal(one.id().topic())).toList();
    }
    long before = lastBytes;
    lastBytes = 0;
    for (ReplicaHandle partition : internal) {
      Log log = partition.status().log();
      lastBytes += log == null ? 0 : log.view().sizeInBytes();
    }
    return lastBytes - before >= QUICK_BYTES;
  }
}
