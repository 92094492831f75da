package dev.ritsem.simulation.invariant;

import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A batch in a log, as far as it matters whether two are the same.
 *
 * @param nextOffset the offset after the batch; compaction does not change it
 * @param leaderEpoch under which it was first stored
 * @param crc of everything that the producer wrote
 */
public record StoredBatch(
    long baseOffset,
    long nextOffset,
    int leaderEpoch,
    Kind kind,
    long producerId,
    short producerEpoch,
    int baseSequence,
    long crc,
    int sizeInBytes,
    long timestampMs,
    List<StoredRecord> records) {

  /** The part of a batch in a transaction. */
  public enum Kind {
    PLAIN,
    TRANSACTIONAL,
    COMMIT_MARKER,
    ABORT_MARKER
  }

  /** A record, which compaction may remove from its batch. */
  public record StoredRecord(long offset, String key, String value, boolean tombstone) {}

  /** The batch at a position; null if the bytes there are not a batch with a valid checksum. */
  public static @Nullable StoredBatch at(ByteBuffer bytes, int position) {
    if (!RecordBatch.fits(bytes, position)) {
      return null;
    }
    RecordBatch batch = RecordBatch.at(bytes, position);
    return batch.magic() == RecordBatch.MAGIC_V2 && batch.hasValidCrc() ? of(batch) : null;
  }

  public static StoredBatch of(RecordBatch batch) {
    List<StoredRecord> records = new ArrayList<>();
    for (LogRecord record : RecordIterator.toList(batch)) {
      records.add(
          new StoredRecord(
              record.offset(), text(record.key()), text(record.value()), record.value() == null));
    }
    return new StoredBatch(
        batch.baseOffset(),
        batch.nextOffset(),
        batch.partitionLeaderEpoch(),
        kindOf(batch),
        batch.producerId(),
        batch.producerEpoch(),
        batch.baseSequence(),
        batch.storedCrc(),
        batch.sizeInBytes(),
        batch.maxTimestamp(),
        records);
  }

  private static Kind kindOf(RecordBatch batch) {
    EndTransactionMarker marker = batch.isControl() ? EndTransactionMarker.in(batch) : null;
    if (marker == null) {
      return batch.isTransactional() ? Kind.TRANSACTIONAL : Kind.PLAIN;
    }
    return marker.outcome() == ControlRecordType.COMMIT ? Kind.COMMIT_MARKER : Kind.ABORT_MARKER;
  }

  boolean isMarker() {
    return kind == Kind.COMMIT_MARKER || kind == Kind.ABORT_MARKER;
  }

  private static String text(@Nullable ByteBuffer bytes) {
    byte[] copy = new byte[bytes == null ? 0 : bytes.remaining()];
    if (bytes != null) {
      bytes.get(bytes.position(), copy);
    }
    return new String(copy, StandardCharsets.ISO_8859_1);
  }

  /** Whether both are the same batch of the same producer, at the same offsets. */
  public boolean isAppendOf(StoredBatch other) {
    return baseOffset == other.baseOffset
        && nextOffset == other.nextOffset
        && producerId == other.producerId
        && producerEpoch == other.producerEpoch
        && baseSequence == other.baseSequence;
  }

  @Override
  public String toString() {
    return "[offsets %d-%d, epoch %d, %s of producer %d/%d, sequence %d, %d records]"
        .formatted(
            baseOffset,
            nextOffset - 1,
            leaderEpoch,
            kind,
            producerId,
            producerEpoch,
            baseSequence,
            records.size());
  }
}
