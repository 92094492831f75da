package dev.ritsem.simulation;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.testing.SnappyBlocks;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A batch of an idempotent producer, which may send it several times. Most records share a few
 * keys, so that compaction has something to remove. The others write a key once, and half of these
 * keys are later deleted for good, so that a missed tombstone stays visible.
 */
final class ProducedBatch {

  private static final int SHARED_KEYS = 40;

  private static final int ONE_IN_UNIQUE = 6;
  private static final int ONE_IN_SHARED_TOMBSTONES = 7;
  private static final int ONE_IN_COMPRESSED = 4;

  /** The other batches that need {@link PeakMemory} are one block of Snappy. */
  private static final int ONE_IN_PLAIN = 4;

  /** In records; about a second. */
  private static final int DELETED_AFTER = 21 * ONE_IN_UNIQUE;

  /** Sequences begin anew with each transaction, so its records are numbered from its epoch. */
  private static final int RECORDS_PER_EPOCH = 5;

  private final int number;
  private final int sequence;
  private final ByteBuffer bytes;

  /**
   * @param number counts the producer's batches from 0
   * @param sequence of its first record
   * @param padding the size of a header of its first record; 0 for none
   */
  ProducedBatch(long producerId, int number, int sequence, int records, long nowMs, int padding) {
    this(producerId, (short) 0, false, number, sequence, records, nowMs, padding);
  }

  /** A batch of a transaction, which repeats keys of earlier ones and of other producers. */
  static ProducedBatch transactional(
      long producerId, short producerEpoch, int sequence, int records, long nowMs) {
    return new ProducedBatch(producerId, producerEpoch, true, 0, sequence, records, nowMs, 0);
  }

  private ProducedBatch(
      long producerId,
      short producerEpoch,
      boolean transactional,
      int number,
      int sequence,
      int records,
      long nowMs,
      int padding) {
    this.number = number;
    this.sequence = sequence;
    try (BatchBuilder builder =
        new BatchBuilder(padding > 0 ? Compression.NONE : compression(producerEpoch + sequence))
            .producer(producerId, producerEpoch, sequence)
            .transactional(transactional)) {
      for (int i = 0; i < records; i++) {
        String value = producerId + "/" + producerEpoch + "-" + (sequence + i);
        int index = producerEpoch * RECORDS_PER_EPOCH + sequence + i;
        builder.append(
            nowMs,
            bytesOf(key(producerId, index)),
            isTombstone(index) ? null : bytesOf(value),
            i == 0 && padding > 0
                ? List.of(new RecordHeader("padding", bytesOf("x".repeat(padding))))
                : List.of());
      }
      boolean isOneBlock = padding > PeakMemory.ORDINARY_BYTES_MAX && number % ONE_IN_PLAIN != 0;
      this.bytes = isOneBlock ? SnappyBlocks.asOneBlock(builder.build()) : builder.build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Compression compression(int index) {
    Compression[] codecs = Compression.values();
    return index % ONE_IN_COMPRESSED == 0
        ? codecs[index / ONE_IN_COMPRESSED % codecs.length]
        : Compression.NONE;
  }

  private static String key(long producerId, int index) {
    if (deletesUniqueKey(index)) {
      return producerId + "/" + (index - 1 - DELETED_AFTER);
    }
    return index % ONE_IN_UNIQUE == 0 ? producerId + "/" + index : "k" + index % SHARED_KEYS;
  }

  private static boolean isTombstone(int index) {
    return deletesUniqueKey(index)
        || (index % ONE_IN_UNIQUE != 0 && index % ONE_IN_SHARED_TOMBSTONES == 0);
  }

  private static boolean deletesUniqueKey(int index) {
    return index % (2 * ONE_IN_UNIQUE) == 1;
  }

  private static ByteBuffer bytesOf(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  int number() {
    return number;
  }

  int sequence() {
    return sequence;
  }

  /** A copy, because the leader writes into the batch. */
  ByteBuffer bytes() {
    ByteBuffer copy = ByteBuffer.allocate(bytes.remaining());
    copy.put(bytes.duplicate()).flip();
    return copy;
  }

  /** What an acknowledgement promises. */
  StoredBatch storedAs(AtOffset result) {
    RecordBatch sent = RecordBatch.at(bytes(), 0);
    sent.assign(result.offset(), result.leaderEpoch());
    return StoredBatch.of(sent);
  }
}
