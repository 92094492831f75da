package dev.ritsem.broker.log.producer;

import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Stores {@link ProducerBatch}es in an array of longs, in half the heap that objects take. */
final class PackedBatches {
  static final long[] NONE = {};

  /** The last sequence in the upper half, and the offset delta in the lower one. */
  private static final int SEQUENCE_AND_DELTA = 0;

  private static final int LAST_OFFSET = 1;
  private static final int TIMESTAMP = 2;
  private static final int LONGS_EACH = 3;

  private PackedBatches() {}

  static long[] allocate(int batches) {
    return new long[batches * LONGS_EACH];
  }

  static long[] of(List<ProducerBatch> batches) {
    long[] packed = allocate(batches.size());
    for (int i = 0; i < batches.size(); i++) {
      ProducerBatch one = batches.get(i);
      int offsetDelta = (int) (one.lastOffset() - one.firstOffset());
      set(packed, i, one.lastSequence(), one.lastOffset(), offsetDelta, one.timestamp());
    }
    return packed;
  }

  static void set(
      long[] packed,
      int index,
      int lastSequence,
      long lastOffset,
      int offsetDelta,
      long timestamp) {
    int at = index * LONGS_EACH;
    packed[at + SEQUENCE_AND_DELTA] =
        ((long) lastSequence << Integer.SIZE) | Integer.toUnsignedLong(offsetDelta);
    packed[at + LAST_OFFSET] = lastOffset;
    packed[at + TIMESTAMP] = timestamp;
  }

  static int lastSequence(long[] packed, int index) {
    return (int) (packed[index * LONGS_EACH + SEQUENCE_AND_DELTA] >> Integer.SIZE);
  }

  static int offsetDelta(long[] packed, int index) {
    return (int) packed[index * LONGS_EACH + SEQUENCE_AND_DELTA];
  }

  static long lastOffset(long[] packed, int index) {
    return packed[index * LONGS_EACH + LAST_OFFSET];
  }

  static ProducerBatch get(long[] packed, int index) {
    int lastSequence = lastSequence(packed, index);
    int offsetDelta = offsetDelta(packed, index);
    long lastOffset = lastOffset(packed, index);
    return new ProducerBatch(
        RecordBatch.incrementSequence(lastSequence, -offsetDelta),
        lastSequence,
        lastOffset - offsetDelta,
        lastOffset,
        packed[index * LONGS_EACH + TIMESTAMP]);
  }

  static Stream<ProducerBatch> stream(long[] packed) {
    return IntStream.range(0, packed.length / LONGS_EACH).mapToObj(index -> get(packed, index));
  }
}
