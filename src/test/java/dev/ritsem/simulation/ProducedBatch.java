package dev.ritsem.simulation;

import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.Compression;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.replication.role.AppendResult;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A batch of an idempotent producer, which may send it several times. */
final class ProducedBatch {
  private static final long TIMESTAMP_MS = 1_700_000_000_000L;

  private final int number;
  private final int sequence;
  private final ByteBuffer bytes;

  /**
   * @param number counts the producer's batches from 0
   * @param sequence of its first record
   */
  ProducedBatch(long producerId, int number, int sequence, int records) {
    this.number = number;
    this.sequence = sequence;
    try (BatchBuilder builder =
        new BatchBuilder(Compression.NONE).producer(producerId, (short) 0, sequence)) {
      for (int i = 0; i < records; i++) {
        String value = producerId + "-" + (sequence + i);
        builder.append(
            TIMESTAMP_MS, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
      }
      this.bytes = builder.build();
    }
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
  StoredBatch storedAs(AppendResult result) {
    RecordBatch sent = RecordBatch.at(bytes, bytes.position());
    return new StoredBatch(
        result.baseOffset(),
        sent.recordsCount(),
        result.currentLeaderEpoch(),
        sent.producerId(),
        sent.baseSequence(),
        sent.storedCrc());
  }
}
