package dev.ritsem.broker.replication.role;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Small batches as clients send them. */
public final class Batches {
  private static final long TIMESTAMP_MS = 1_700_000_000_000L;

  private Batches() {}

  public static ValidatedBatches of(String... values) {
    return from(new BatchBuilder(Compression.NONE), values);
  }

  /** A batch of an idempotent producer. */
  public static ValidatedBatches of(long producerId, int sequence, String... values) {
    return from(
        new BatchBuilder(Compression.NONE).producer(producerId, (short) 0, sequence), values);
  }

  /** A batch of a transaction. */
  public static ValidatedBatches transactional(
      long producerId, int epoch, int sequence, String... values) {
    return from(
        new BatchBuilder(Compression.NONE)
            .producer(producerId, (short) epoch, sequence)
            .transactional(true),
        values);
  }

  /** The first batch of a transaction, behind a guard, for all replicas. */
  public static AppendRequest guarded(ValidatedBatches batches, @Nullable VerificationGuard guard) {
    return new AppendRequest(
        batches, AppendRequest.ACKS_ALL, 30_000, AppendRequest.ANY_EPOCH, guard, (short) 0);
  }

  /** A marker. */
  public static AppendRequest end(
      long producerId, int epoch, int coordinatorEpoch, boolean committed, int version) {
    return AppendRequest.ending(
        new TransactionEnd(producerId, (short) epoch, coordinatorEpoch, committed, (short) version),
        TIMESTAMP_MS,
        30_000,
        AppendRequest.ANY_EPOCH);
  }

  public static AppendRequest leaderOnly(String... values) {
    return new AppendRequest(of(values), (short) 1, 30_000);
  }

  /** One empty record with this timestamp. */
  public static AppendRequest leaderOnlyAt(long timestampMs) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE);
    builder.append(timestampMs, null, ByteBuffer.allocate(0), List.of());
    return new AppendRequest(
        BatchValidator.validate(builder.build(), BatchRules.DEFAULTS, timestampMs, Origin.CLIENT),
        (short) 1,
        30_000);
  }

  public static AppendRequest allReplicas(String... values) {
    return new AppendRequest(of(values), AppendRequest.ACKS_ALL, 30_000);
  }

  /** The committed records of a log. */
  public static List<String> values(LogView log) {
    List<String> values = new ArrayList<>();
    long offset = log.logStartOffset();
    while (offset < log.highWatermark()) {
      RecordsSlice slice = log.read(offset, Integer.MAX_VALUE, true, log.highWatermark()).records();
      try {
        ByteBuffer bytes = slice.toByteBuffer();
        for (int at = bytes.position(); RecordBatch.fits(bytes, at); ) {
          RecordBatch batch = RecordBatch.at(bytes, at);
          for (LogRecord record : RecordIterator.toList(batch)) {
            if (record.offset() >= offset) {
              values.add(
                  StandardCharsets.UTF_8.decode(Objects.requireNonNull(record.value())).toString());
            }
          }
          offset = batch.nextOffset();
          at += batch.sizeInBytes();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        slice.release();
      }
    }
    return values;
  }

  private static ValidatedBatches from(BatchBuilder builder, String... values) {
    for (String value : values) {
      builder.append(
          TIMESTAMP_MS, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
    }
    return BatchValidator.validate(
        builder.build(), BatchRules.DEFAULTS, TIMESTAMP_MS, Origin.CLIENT);
  }
}
