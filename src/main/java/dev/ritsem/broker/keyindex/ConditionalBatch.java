package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.calls.KeyCondition;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The conditions of a batch for a topic with a key index. */
public final class ConditionalBatch {
  /** Bounds the heap that a batch takes whenever the broker reads it, whatever the topic allows. */
  private static final int BATCH_BYTES_MAX = 64 << 20;

  /** Encoding a page takes several times the size of its records. */
  private static final int RECORD_BYTES_MAX = 8 << 20;

  /** For all headers of a record together. JSON can take six bytes for each character. */
  private static final int HEADER_NAME_CHARS_MAX = 1 << 16;

  private static final int MALFORMED_NAMED_MAX = 100;

  private static final String MALFORMED =
      "A record of a topic with %s=true needs a key of at most %s bytes, and one header %s with the key's last sequence number in decimal digits (0 for a new key). A record with the header %s needs a positive number there, and no value"
          .formatted(
              KeySequences.TOPIC_CONFIG,
              KeySequences.KEY_BYTES_MAX,
              KeySequences.EXPECTED_HEADER,
              KeySequences.ERASED_HEADER);

  private static final String NOT_CONSECUTIVE =
      "The records of one key in a batch must expect consecutive sequence numbers";

  private final List<KeyHash> keyOfRecord = new ArrayList<>();
  private final Map<KeyHash, Advance> advances = new LinkedHashMap<>();
  private boolean erases;

  /** The last sequence number of a key before and after the batch. */
  public record Advance(long expected, long last) {}

  private ConditionalBatch() {}

  /**
   * Reads the conditions. A transaction marker has none: a client can add any partition to its
   * transaction, and the coordinator must be able to end it.
   *
   * @param heldBytesMax the most that the heap allows for a stored batch, a block of Snappy or a
   *     decompressed record
   * @param isErasable whether erasure may compress a part of the batch again. Its producer may have
   *     compressed it far better, so only the size without compression bounds the result
   * @throws BatchRejected if a record could not be checked, or not be read by its key
   */
  public static ConditionalBatch of(
      ValidatedBatches batches, long heldBytesMax, boolean isErasable) {
    checkRecordCount(batches);
    ConditionalBatch conditions = new ConditionalBatch();
    for (RecordBatch batch : BatchIterator.over(batches.buffer())) {
      if (!batch.isControl()) {
        conditions.add(batch, heldBytesMax, isErasable);
      }
    }
    return conditions;
  }

  /** Rejects a batch with too many records, without reading them. */
  static void checkRecordCount(ValidatedBatches batches) {
    if (batches.recordCount() > KeySequences.BATCH_RECORDS_MAX) {
      throw tooLarge("%s records".formatted(KeySequences.BATCH_RECORDS_MAX));
    }
  }

  private void add(RecordBatch batch, long heldBytesMax, boolean isErasable) {
    if (batch.isTransactional()) {
      throw new BatchRejected(
          ErrorCode.INVALID_RECORD,
          "A topic with %s=true does not support transactions"
              .formatted(KeySequences.TOPIC_CONFIG));
    }
    if (Compression.inflatedAtOnce(batch) > heldBytesMax) {
      throw tooLarge(
          "%s bytes for a block of Snappy and its records together, unless the node gets more heap"
              .formatted(heldBytesMax));
    }
    List<RecordError> errors = new ArrayList<>();
    long bytes = 0;
    int readBytesMax = (int) Math.min(RECORD_BYTES_MAX, heldBytesMax);
    try (RecordIterator records = RecordIterator.bounded(batch, readBytesMax)) {
      while (records.hasNext()) {
        LogRecord record = records.next();
        long recordBytes = records.isCut() ? readBytesMax + 1L : record.bytesInMemory();
        bytes += recordBytes;
        if (recordBytes > RECORD_BYTES_MAX
            || Math.max(bytes, batch.sizeInBytes()) > BATCH_BYTES_MAX) {
          throw tooLarge(
              "%s MB, or %s MB per record, after decompression"
                  .formatted(BATCH_BYTES_MAX >> 20, RECORD_BYTES_MAX >> 20));
        }
        if (Math.max(recordBytes, batch.sizeInBytes()) > heldBytesMax) {
          throw tooLarge(
              "%s bytes, or as many per record after decompression, unless the node gets more heap"
                  .formatted(heldBytesMax));
        }
        if (isErasable && records.readBytes() > heldBytesMax) {
          throw tooLarge(
              "%s bytes after decompression if its records can be erased, unless the node gets more heap"
                  .formatted(heldBytesMax));
        }
        if (recordBytes > HEADER_NAME_CHARS_MAX
            && record.headers().stream().mapToInt(header -> header.key().length()).sum()
                > HEADER_NAME_CHARS_MAX) {
          throw tooLarge(
              "%s characters of header names per record".formatted(HEADER_NAME_CHARS_MAX));
        }
        add(record, errors);
      }
    }
    if (!errors.isEmpty()) {
      throw BatchRejected.ofRecords(
          BatchRejected.Fault.OTHER,
          errors.size(),
          errors.stream().limit(MALFORMED_NAMED_MAX).toList());
    }
  }

  private void add(LogRecord record, List<RecordError> errors) {
    KeyCondition condition = KeyCondition.of(record);
    KeyHash key =
        KeyHash.of(Objects.requireNonNullElseGet(record.key(), () -> ByteBuffer.allocate(0)));
    Advance earlier = advances.get(key);
    if (condition == null) {
      errors.add(new RecordError(keyOfRecord.size(), MALFORMED));
    } else if (earlier != null && earlier.last() != condition.expected()) {
      errors.add(new RecordError(keyOfRecord.size(), NOT_CONSECUTIVE));
    } else {
      erases |= condition.isMarker();
      advances.put(
          key,
          new Advance(
              earlier == null ? condition.expected() : earlier.expected(), condition.last()));
    }
    keyOfRecord.add(key);
  }

  /** Whether the batch has an erasure marker. */
  boolean erases() {
    return erases;
  }

  private static BatchRejected tooLarge(String limit) {
    return new BatchRejected(
        ErrorCode.RECORD_LIST_TOO_LARGE,
        "A batch for a topic with %s=true must not exceed %s"
            .formatted(KeySequences.TOPIC_CONFIG, limit));
  }

  public Map<KeyHash, Advance> advances() {
    return advances;
  }

  /** The rejection that names all records of the keys that have these other sequence numbers. */
  public BatchRejected conflictsWith(Map<KeyHash, Long> lastSequences) {
    Map<Long, String> sharedMessages = new HashMap<>();
    List<RecordError> errors = new ArrayList<>();
    for (int i = 0; i < keyOfRecord.size(); i++) {
      Long last = lastSequences.get(keyOfRecord.get(i));
      if (last != null) {
        errors.add(
            new RecordError(i, sharedMessages.computeIfAbsent(last, KeySequences::conflict)));
      }
    }
    return BatchRejected.ofRecords(BatchRejected.Fault.OTHER, errors.size(), errors);
  }
}
