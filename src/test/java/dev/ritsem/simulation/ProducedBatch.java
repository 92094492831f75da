package dev.ritsem.simulation;

import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.Compression;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A batch of an idempotent producer, which may send it several times. */
final class ProducedBatch {
  /** Most records share these few keys, so that compaction has something to remove. */
  private static final int SHARED_KEYS = 40;

  private static final int ONE_IN_UNIQUE = 6;

  private final int number;
  private final int sequence;
  private final ByteBuffer bytes;

  /**
   * @param number counts the producer's batches from 0
   * @param sequence of its first record
   */
  ProducedBatch(long producerId, int number, int sequence, int records, long nowMs) {
    this(producerId, (short) 0, false, number, sequence, records, nowMs);
  }

  /** A batch of a transaction. Its records have keys of their own. */
  static ProducedBatch transactional(
      long producerId, short producerEpoch, int sequence, int records, long nowMs) {
    return new ProducedBatch(producerId, producerEpoch, true, 0, sequence, records, nowMs);
  }

  private ProducedBatch(
      long producerId,
      short producerEpoch,
      boolean transactional,
      int number,
      int sequence,
      int records,
      long nowMs) {
    this.number = number;
    this.sequence = sequence;
    try (BatchBuilder builder =
        new BatchBuilder(Compression.NONE)
            .producer(producerId, producerEpoch, sequence)
            .transactional(transactional)) {
      for (int i = 0; i < records; i++) {
        String value = producerId + "/" + producerEpoch + "-" + (sequence + i);
        String key =
            transactional || (sequence + i) % ONE_IN_UNIQUE == 0
                ? value
                : "k" + (sequence + i) % SHARED_KEYS;
        builder.append(nowMs, bytesOf(key), bytesOf(value), List.of());
      }
      this.bytes = builder.build();
    }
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
