package dev.ritsem.broker.log;

import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Batches as producers and coordinators send them, for tests of logs. */
public final class TestBatches {
  /** A batch of records whose values are the given texts, all of one time. */
  public static ValidatedBatches of(long timestampMs, String... values) {
    return validated(build(new BatchBuilder(Compression.NONE), timestampMs, values), timestampMs);
  }

  /** A batch of a delayed delivery. */
  public static ValidatedBatches delivered(long timestampMs) {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE)
            .producer(
                RecordBatch.NO_PRODUCER_ID, RecordBatch.DELIVERY_EPOCH, RecordBatch.NO_SEQUENCE);
    return BatchValidator.validate(
        build(batch, timestampMs, "a"), BatchRules.INTERNAL, timestampMs, Origin.COORDINATOR);
  }

  /** A batch of an idempotent producer. */
  public static ValidatedBatches idempotent(
      long producerId, int epoch, int sequence, long timestampMs, int records) {
    return from(producerId, epoch, sequence, timestampMs, records, false);
  }

  /** A batch that belongs to a transaction. */
  public static ValidatedBatches transactional(
      long producerId, int epoch, int sequence, long timestampMs, int records) {
    return from(producerId, epoch, sequence, timestampMs, records, true);
  }

  /** The marker that ends the transaction of a producer in its first epoch. */
  public static ValidatedBatches marker(
      long producerId, ControlRecordType outcome, long timestampMs) {
    return validated(
        BatchBuilder.endTransaction(outcome, 1, producerId, (short) 0, timestampMs), timestampMs);
  }

  public static ValidatedBatches validated(ByteBuffer batch, long nowMs) {
    return BatchValidator.validate(batch, BatchRules.INTERNAL, nowMs, Origin.COORDINATOR);
  }

  /** A batch with its place in the log, as a follower gets it. */
  public static ByteBuffer placed(
      long baseOffset, int leaderEpoch, long timestampMs, String... values) {
    ByteBuffer batch = build(new BatchBuilder(Compression.NONE), timestampMs, values);
    RecordBatch.at(batch, batch.position()).assign(baseOffset, leaderEpoch);
    return batch;
  }

  private static ValidatedBatches from(
      long producerId,
      int epoch,
      int sequence,
      long timestampMs,
      int records,
      boolean transactional) {
    BatchBuilder builder =
        new BatchBuilder(Compression.NONE)
            .producer(producerId, (short) epoch, sequence)
            .transactional(transactional);
    String[] values = new String[records];
    for (int i = 0; i < records; i++) {
      values[i] = "value-" + RecordBatch.incrementSequence(sequence, i);
    }
    return validated(build(builder, timestampMs, values), timestampMs);
  }

  private static ByteBuffer build(BatchBuilder builder, long timestampMs, String... values) {
    try (builder) {
      for (String value : values) {
        builder.append(
            timestampMs, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
      }
      return builder.build();
    }
  }

  private TestBatches() {}
}
