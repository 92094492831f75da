package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.wire.record.BatchFilter;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.CompressionTime;
import dev.ritsem.wire.record.DecompressedBytes;
import dev.ritsem.wire.record.IntactBatches;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Removes expired records from responses to consumers, for topics with {@code
 * ritsem.record.ttl.ms}. The log keeps them until its retention time. Consumers see gaps between
 * offsets, as in a compacted topic; control batches stay, because readers of transactions need
 * them.
 */
public final class ExpiredRecords {
  /** The records pass through the heap, twice, before the response is charged. */
  private static final int RESPONSE_BYTES_MAX = 4 << 20;

  /** After this time, a response gets no further batches. */
  private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private final SharedBudget<String> budget;
  private final Clock clock;

  public ExpiredRecords(SharedBudget<String> budget, Clock clock) {
    this.budget = budget;
    this.clock = clock;
  }

  /** How large a response may get by the records of a topic, except for its first batch. */
  public static int responseBytesMax(LogConfig config) {
    return config.recordTtlMs() < 0 ? Integer.MAX_VALUE : RESPONSE_BYTES_MAX;
  }

  /**
   * The records that are still delivered. If there are none, the result is a batch without records,
   * so that the consumer continues after the expired ones.
   *
   * @param records whole batches; the caller releases the result instead, and nothing if this fails
   * @param config of their topic
   * @param account is charged with large buffers
   * @throws WireException REPLICA_NOT_AVAILABLE if there is no memory for them at the moment. All
   *     consumers try again after this error, while some readers take no records for the log's end
   */
  public RecordsSlice removeFrom(RecordsSlice records, LogConfig config, String account) {
    if (config.recordTtlMs() < 0 || records.sizeInBytes() == 0) {
      return records;
    }
    boolean isUnchanged = false;
    try (PeakMemory memory = new PeakMemory(budget, account)) {
      memory.hold(PeakMemory.Buffer.STORED, records.sizeInBytes());
      ByteBuffer remaining = remaining(records.toByteBuffer(), config, memory);
      isUnchanged = remaining == null;
      return remaining == null ? records : new MemoryRecordsSlice(remaining);
    } catch (PeakMemory.NoMemoryNow e) {
      throw new WireException(ErrorCode.REPLICA_NOT_AVAILABLE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (!isUnchanged) {
        records.release();
      }
    }
  }

  /** The remaining batches; null if no record has expired. */
  private @Nullable ByteBuffer remaining(ByteBuffer all, LogConfig config, PeakMemory memory) {
    long nowMs = clock.nowMs();
    long startNanos = clock.nanoTime();
    List<ByteBuffer> kept = new ArrayList<>();
    DecompressedBytes decompressed = new DecompressedBytes();
    long keptBytes = 0;
    boolean changed = false;
    boolean isWorkUsedUp = false;
    int position = all.position();
    while (RecordBatch.fits(all, position)) {
      if (isWorkUsedUp || keptBytes > RESPONSE_BYTES_MAX) {
        // The consumer gets the rest with its next request.
        changed = true;
        break;
      }
      RecordBatch batch = RecordBatch.at(all, position);
      position += batch.sizeInBytes();
      RecordBatch remaining = remaining(batch, config, nowMs, decompressed, memory);
      changed |= remaining != batch;
      isWorkUsedUp = decompressed.areTooMany() || clock.nanoTime() - startNanos > NANOS_MAX;
      if (remaining != null) {
        if (changed && !kept.isEmpty() && remaining.sizeInBytes() > RESPONSE_BYTES_MAX) {
          // As the first batch of the next response, it needs no copy.
          break;
        }
        kept.add(bytes(remaining));
        // A rewritten batch has a buffer of its own, which can be much larger.
        keptBytes += remaining == batch ? batch.sizeInBytes() : remaining.buffer().capacity();
      } else if (!RecordBatch.fits(all, position)
          || isWorkUsedUp
          || (kept.isEmpty() && IntactBatches.mayHaveMoved(RecordBatch.at(all, position), batch))) {
        // Readers trust the offset of the first batch, so the log must confirm that of the next
        // one.
        kept.add(bytes(BatchFilter.emptied(batch)));
        break;
      }
    }
    return changed ? joined(kept) : null;
  }

  /** The batch without its expired records: itself if there are none, null if all have expired. */
  private @Nullable RecordBatch remaining(
      RecordBatch batch,
      LogConfig config,
      long nowMs,
      DecompressedBytes decompressed,
      PeakMemory memory) {
    // A damaged batch must not get a new checksum: its consumer has to notice.
    if (batch.isControl() || batch.isEmpty() || !batch.hasValidCrc()) {
      return batch;
    }
    long expiredMs = nowMs - config.recordTtlMs();
    if (batch.maxTimestamp() >= 0 && batch.maxTimestamp() <= expiredMs) {
      return null;
    }
    memory.hold(PeakMemory.Buffer.INFLATED, Compression.inflatedAtOnce(batch));
    BitSet expired = new BitSet();
    try (RecordIterator records = RecordIterator.outlines(batch)) {
      while (records.hasNext()) {
        LogRecord record = records.next();
        if (isExpired(record, config.recordTtlMs(), nowMs)) {
          expired.set((int) (record.offset() - batch.baseOffset()));
        }
      }
      decompressed.add(records.readBytes());
    }
    if (expired.isEmpty()) {
      return batch;
    }
    BatchFilter filter =
        BatchFilter.apply(
            batch, (offset, key, tombstone) -> !expired.get((int) (offset - batch.baseOffset())));
    return filter.keepsNone()
        ? null
        : filter.write(CompressionLevels.DEFAULTS, CompressionTime.onEventLoop(clock), memory);
  }

  /**
   * Whether a record has expired, by its age or its header.
   *
   * @param ttlMs negative for no limit on the age
   */
  static boolean isExpired(LogRecord record, long ttlMs, long nowMs) {
    boolean tooOld = ttlMs >= 0 && record.timestamp() >= 0 && record.timestamp() <= nowMs - ttlMs;
    return tooOld || DeliveryHeaders.isExpired(record, nowMs);
  }

  private static ByteBuffer bytes(RecordBatch batch) {
    return batch.buffer().slice(batch.position(), batch.sizeInBytes());
  }

  private static ByteBuffer joined(List<ByteBuffer> batches) {
    if (batches.size() == 1 && fillsItsArray(batches.get(0))) {
      return batches.get(0);
    }
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
    batches.forEach(all::put);
    return all.flip();
  }

  /** A response is charged for its size, so it must not keep a larger array. */
  private static boolean fillsItsArray(ByteBuffer bytes) {
    return bytes.hasArray()
        && bytes.arrayOffset() == 0
        && bytes.array().length == bytes.remaining();
  }
}
