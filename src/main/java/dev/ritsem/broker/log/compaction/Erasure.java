package dev.ritsem.broker.log.compaction;

import dev.ritsem.wire.calls.KeyCondition;
import dev.ritsem.wire.record.BatchFilter;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Objects;

/**
 * The rule of compaction for a topic whose records can be erased. Its {@link OffsetMap} has, for
 * each key, the highest number of the erasure markers that were scanned. The marker with that
 * number stays forever, because it may be all that is left of the key's last sequence number.
 */
final class Erasure {
  private Erasure() {}

  /**
   * How far the markers of a batch were noted.
   *
   * @param readBytes without compression
   */
  record Noted(boolean isMapFull, long readBytes) {}

  /** Tells each marker's key and number to the map. */
  static Noted note(RecordBatch batch, OffsetMap erased) {
    try (RecordIterator records = RecordIterator.bounded(batch)) {
      boolean fits = true;
      while (fits && records.hasNext()) {
        LogRecord record = records.next();
        KeyCondition condition = KeyCondition.of(record);
        if (condition != null && condition.isMarker() && record.offset() > erased.latestOffset()) {
          ByteBuffer key = Objects.requireNonNull(record.key());
          fits = erased.put(key, Math.max(erased.get(key), condition.erasedTo()), record.offset());
        }
      }
      return new Noted(!fits, records.readBytes());
    }
  }

  /** Retains all records of a batch that are not erased. */
  static BatchFilter filter(RecordBatch batch, OffsetMap erased) {
    BitSet removed = new BitSet();
    try (RecordIterator records = RecordIterator.bounded(batch)) {
      records.forEachRemaining(record -> {
        KeyCondition condition = KeyCondition.of(record);
        if (condition != null
            && condition.isErasedBy(erased.get(Objects.requireNonNull(record.key())))) {
          removed.set((int) (record.offset() - batch.baseOffset()));
        }
      });
    }
    return BatchFilter.apply(
        batch, (offset, key, tombstone) -> !removed.get((int) (offset - batch.baseOffset())));
  }
}
