package dev.ritsem.broker.tier.metadata;

import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The decoder for batches of the metadata topic. Readers stop at a batch that is not {@link
 * #isIntact intact}, because another replica has the original. A record that cannot be decoded
 * although its checksum is valid is the same on all replicas, so it is skipped and logged once.
 * Thread-safe.
 */
final class MetadataBatches {
  /** Far more than the largest record that a node writes. */
  private static final int VALUE_BYTES_MAX = 1 << 18;

  private static final Logger log = LoggerFactory.getLogger(MetadataBatches.class);

  /** By partition, the offset after the last invalid record that was logged. */
  private final Map<Integer, Long> logged = new ConcurrentHashMap<>();

  /**
   * Whether a batch has a valid checksum and contains the offset that a reader needs next. The
   * checksum does not cover the base offset.
   *
   * @param compacted whether the topic may have gaps between its batches
   */
  static boolean isIntact(RecordBatch batch, long nextOffset, boolean compacted) {
    return batch.hasValidCrc()
        && batch.nextOffset() > nextOffset
        && (compacted || batch.baseOffset() <= nextOffset);
  }

  /** Decodes an intact batch. */
  // Every invalid record is logged, and the next records are read.
  List<OffsetMetadata> decode(int partition, RecordBatch batch) {
    List<OffsetMetadata> found = new ArrayList<>();
    if (batch.isControl()) {
      return found;
    }
    long offset = batch.baseOffset();
    try (RecordIterator records = RecordIterator.outlines(batch, VALUE_BYTES_MAX)) {
      while (records.hasNext()) {
        LogRecord record = records.next();
        offset = record.offset();
        decode(partition, record, found);
      }
    } catch (RuntimeException e) {
      report(partition, offset, batch.nextOffset(), e);
    }
    return found;
  }

  // As above: one invalid record does not hide the rest of its batch.
  private void decode(int partition, LogRecord record, List<OffsetMetadata> found) {
    try {
      ByteBuffer value = record.value();
      if (value == null || value.remaining() >= VALUE_BYTES_MAX) {
        throw new IllegalArgumentException(
            value == null ? "it has no value" : "it exceeds the maximum size of segment metadata");
      }
      RemoteLogMetadata metadata = MetadataRecordFormat.read(value);
      if (metadata != null) {
        found.add(new OffsetMetadata(record.offset(), metadata));
      }
    } catch (RuntimeException e) {
      report(partition, record.offset(), record.offset() + 1, e);
    }
  }

  private void report(int partition, long offset, long next, RuntimeException damage) {
    Long before = logged.put(partition, Math.max(next, logged.getOrDefault(partition, 0L)));
    if (before == null || before < next) {
      log.error(
          "Skipping records {} to {} of {}-{}, which are invalid or were written by a"
              + " newer version: the remote segments that they describe may never be deleted",
          offset,
          next - 1,
          MetadataTopic.NAME,
          partition,
          damage);
    }
  }
}
