package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a failed file operation affects one replica (a damaged file) or its whole log
 * directory (a broken disk), by probing the directory. At most one probe per directory runs at a
 * time; the next one covers faults that arrive meanwhile. Not thread-safe.
 */
final class DirectoryProbes {
  /** Faults that no probe covers yet, for each directory that is being probed. */
  private final Map<ReplicaDirectory, List<Fault>> uncovered = new HashMap<>();

  private final BiConsumer<ReplicaDirectory, List<Fault>> prober;

  /**
   * A failed operation.
   *
   * @param replica the owner of the files; null for files of the directory
   */
  record Fault(@Nullable ReplicaHandle replica, String what, @Nullable Throwable cause) {
    String subject() {
      TopicIdPartition id = replica == null ? null : replica.id();
      return id == null ? what : id.topicPartition() + ": " + what;
    }
  }

  /**
   * @param prober starts a probe for these faults; the caller must then call {@link #ended}
   */
  DirectoryProbes(BiConsumer<ReplicaDirectory, List<Fault>> prober) {
    this.prober = prober;
  }

  void add(ReplicaDirectory directory, Fault fault) {
    List<Fault> waiting = uncovered.get(directory);
    if (waiting != null) {
      waiting.add(fault);
    } else if (!directory.hasFailed()) {
      begin(directory, List.of(fault));
    }
  }

  /** A probe has ended, and its result was processed. */
  void ended(ReplicaDirectory directory) {
    List<Fault> next = uncovered.remove(directory);
    if (next != null && !next.isEmpty() && !directory.hasFailed()) {
      begin(directory, next);
    }
  }

  private void begin(ReplicaDirectory directory, List<Fault> faults) {
    uncovered.put(directory, new ArrayList<>());
    prober.accept(directory, faults);
  }
}
