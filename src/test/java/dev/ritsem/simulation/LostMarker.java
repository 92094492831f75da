package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The loss of an abort marker from beginning to end: it is damaged on all replicas, and the
 * operator accepts that. The producer's next commit must not commit the aborted records.
 */
final class LostMarker {

  private static final int LOOK_MS = 200;

  private final Cluster cluster;
  private final ObservedPartition partition;
  private final Runnable verify;
  private final Runnable acceptLoss;

  LostMarker(Cluster cluster, ObservedPartition partition, Runnable verify, Runnable acceptLoss) {
    this.cluster = cluster;
    this.partition = partition;
    this.verify = verify;
    this.acceptLoss = acceptLoss;
  }

  /** Returns false if the partition has no suitable marker on all replicas yet. */
  boolean start() {
    StoredBatch marker = abortBeforeCommit();
    List<BrokerId> replicas = registration().replicas();
    if (marker == null || !registration().isr().containsAll(replicas)) {
      return false;
    }
    cluster.trace().fault("%s is damaged on all replicas of %s".formatted(marker, partition.log()));
    partition.log().lose(marker);
    BitSet offsets = new BitSet();
    offsets.set((int) marker.baseOffset());
    cluster
        .observer()
        .report(partition.id(), (invariant, log) -> invariant.damagedInPageCache(log, offsets));
    replicas.forEach(broker -> damage(broker, marker));
    verify.run();
    acceptWhenReported();
    return true;
  }

  private @Nullable StoredBatch abortBeforeCommit() {
    StoredBatch abort = null;
    boolean hasRecords = false;
    Set<Long> writers = new HashSet<>();
    for (StoredBatch batch : partition.log().batches()) {
      if (batch.kind() == StoredBatch.Kind.TRANSACTIONAL) {
        writers.add(batch.producerId());
      } else if (batch.kind() != StoredBatch.Kind.PLAIN && !writers.contains(batch.producerId())) {
        // It ends no transaction of this log.
        continue;
      }
      if (batch.kind() == StoredBatch.Kind.COMMIT_MARKER && abort != null) {
        return abort;
      }
      if (batch.kind() == StoredBatch.Kind.ABORT_MARKER) {
        abort = hasRecords ? batch : null;
      }
      if (batch.kind() != StoredBatch.Kind.PLAIN) {
        hasRecords = batch.kind() == StoredBatch.Kind.TRANSACTIONAL;
      }
    }
    return null;
  }

  private void damage(BrokerId broker, StoredBatch marker) {
    partition.harm(broker);
    var disk = cluster.machine(broker).disk();
    for (Path segment : partition.scanner(broker).segments(disk)) {
      byte[] bytes = SegmentScanner.content(disk, segment);
      SegmentScanner.batchesIn(bytes)
          .forEach((position, batch) -> {
            if (batch.equals(marker)) {
              bytes[position + RecordBatch.HEADER_BYTES] ^= 1;
              disk.put(segment, bytes);
            }
          });
    }
  }

  private void acceptWhenReported() {
    BrokerId leader = registration().leader();
    if (leader != null && registration().recovery().isDamaged(leader)) {
      acceptLoss.run();
    }
    cluster.scheduler().afterMs(LOOK_MS, this::acceptWhenReported);
  }

  private PartitionRegistration registration() {
    return cluster.observer().registration(partition);
  }
}
