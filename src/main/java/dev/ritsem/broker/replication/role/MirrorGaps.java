package dev.ritsem.broker.replication.role;

import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The batches that carry a mirror's log across offsets at which its source has no records any more.
 * Followers replicate them like any others, so the leader never has to start its log over. Pure.
 */
final class MirrorGaps {
  /** How many offsets a segment can span. */
  private static final long STEP = Integer.MAX_VALUE;

  /** Each step may begin a segment, on an event loop. */
  private static final int STEPS_AT_ONCE = 32;

  private MirrorGaps() {}

  /**
   * What must be appended for a read, in order. After a long gap the source's batches are left out,
   * and the caller reads them again.
   *
   * @param lastEpoch of the log's last batch; -1 without one
   */
  static List<ByteBuffer> bridge(
      MirrorAppend read, int lastEpoch, Supplier<List<ProducerListing>> producers) {
    ByteBuffer batches = read.batches();
    long next = read.fromOffset();
    long target =
        batches.hasRemaining()
            ? RecordBatch.at(batches, batches.position()).baseOffset()
            : read.sourceStartOffset();
    boolean areDeleted = next < target && target <= read.sourceStartOffset();
    int epoch = Math.max(lastEpoch, 0);
    List<ByteBuffer> all = new ArrayList<>();
    if (areDeleted) {
      all.addAll(aborts(producers.get(), next, target, epoch));
      next += all.size();
    }
    boolean mustReach = areDeleted || endOf(batches) - next > STEP;
    for (int steps = 0; mustReach && next < target; steps++) {
      if (steps == STEPS_AT_ONCE) {
        return all;
      }
      next = Math.min(target, next + STEP);
      all.add(BatchBuilder.empty(next - 1, next, epoch));
    }
    all.add(batches);
    return all;
  }

  private static long endOf(ByteBuffer batches) {
    long end = 0;
    for (RecordBatch batch : BatchIterator.over(batches.duplicate())) {
      end = batch.nextOffset();
    }
    return end;
  }

  /**
   * The marker of an open transaction may be among the deleted offsets. Its records are deleted
   * too, so its outcome does not matter, but it would hold up {@code read_committed} consumers
   * forever.
   */
  private static List<ByteBuffer> aborts(
      List<ProducerListing> producers, long fromOffset, long upToOffset, int epoch) {
    List<ByteBuffer> markers = new ArrayList<>();
    for (ProducerListing open : producers) {
      if (open.transactionFirstOffset() >= 0 && fromOffset + markers.size() < upToOffset) {
        ByteBuffer marker =
            BatchBuilder.endTransaction(
                ControlRecordType.ABORT,
                Math.max(open.coordinatorEpoch(), 0),
                open.producerId(),
                open.producerEpoch(),
                Math.max(open.lastTimestamp(), 0));
        RecordBatch.at(marker, marker.position()).assign(fromOffset + markers.size(), epoch);
        markers.add(marker);
      }
    }
    return markers;
  }
}
