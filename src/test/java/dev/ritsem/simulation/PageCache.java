package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a fault does to the records of one replica that its broker sends without verifying them,
 * because it has just appended or verified them. See {@link Exclusion#PAGE_CACHE}.
 */
final class PageCache {
  private final BitSet damagedOffsets = new BitSet();
  private boolean undetectable;

  PageCache(Cluster cluster, ObservedPartition partition, DamageTrial damage) {
    BrokerId broker = damage.victim().id();
    Log log = openLog(cluster, partition, broker);
    if (log != null && damage.fault().changesContent()) {
      partition.scanner(broker).segments(damage.before()).stream()
          .filter(damage::changes)
          .forEach(file -> compare(log, file, damage));
    }
  }

  /** The offsets at which a consumer may receive bytes that are no valid batch. */
  BitSet damagedOffsets() {
    return damagedOffsets;
  }

  /** Whether a client or a follower would receive a wrong batch with a valid checksum. */
  boolean hasUndetectableDamage() {
    return undetectable;
  }

  /** A wrong length also misleads the lookups of the batches behind it. */
  private void compare(Log log, Path file, DamageTrial damage) {
    byte[] bytes = SegmentScanner.content(damage.after(), file);
    Map<Integer, StoredBatch> after = SegmentScanner.batchesIn(bytes);
    long from = SegmentScanner.baseOffsetOf(file);
    boolean misled = false;
    for (Map.Entry<Integer, StoredBatch> stored :
        SegmentScanner.batchesIn(SegmentScanner.content(damage.before(), file)).entrySet()) {
      StoredBatch batch = stored.getValue();
      if (!partOfLog(log, batch)) {
        continue;
      }
      StoredBatch replacement = after.get(stored.getKey());
      boolean changed = !batch.equals(replacement);
      misled |= hasOtherLength(bytes, stored.getKey(), batch);
      if ((changed || misled) && !log.view().mayBlock(batch.baseOffset())) {
        damagedOffsets.set((int) Math.min(from, batch.baseOffset()), (int) batch.nextOffset());
        undetectable |= changed && replacement != null;
      }
      from = batch.nextOffset();
    }
  }

  private static boolean hasOtherLength(byte[] bytes, int position, StoredBatch batch) {
    return position + RecordBatch.LOG_OVERHEAD_BYTES > bytes.length
        || RecordBatch.at(ByteBuffer.wrap(bytes), position).sizeInBytes() != batch.sizeInBytes();
  }

  private static boolean partOfLog(Log log, StoredBatch batch) {
    return batch.baseOffset() >= 0 && batch.baseOffset() < log.view().logEndOffset();
  }

  static @Nullable Log openLog(Cluster cluster, ObservedPartition partition, BrokerId broker) {
    if (!cluster.machine(broker).isAlive() || !cluster.process(broker).hasBroker()) {
      return null;
    }
    Partition replica =
        cluster
            .process(broker)
            .replicas()
            .find(partition.id().topicId(), partition.id().partition());
    return replica instanceof ReplicaHandle handle ? handle.log() : null;
  }
}
