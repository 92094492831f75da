package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the records of a batch without an object per record: their lengths, keys and
 * timestamps. Also finds the newest timestamp and whether the offsets are consecutive, for the
 * validator.
 *
 * <p>Malformed records cause a {@link MalformedRecordsException}; records that break a rule are
 * collected.
 */
final class RecordsCheck {
  /** Maximum number of records in the error of a batch. */
  static final int RECORD_ERRORS_MAX = 100;

  /**
   * Maximum number of records and headers in a compressed batch. A kilobyte can hold millions, and
   * those who read them need an object for each.
   */
  static final int COMPRESSED_PARTS_MAX = 1_000_000;

  private final BatchRules rules;
  private final boolean createTime;
  private final boolean isTimestampTypeRefused;
  private final long baseTimestamp;
  private final long oldestMs;
  private final long newestMs;

  /** Null if records need no schemas. */
  private final @Nullable SchemaScan schemas;

  private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
  private boolean offsetsInOrder = true;
  private @Nullable List<RecordError> errors;
  private int errorCount;
  private boolean timestampError;
  private boolean schemaError;
  private long headerCount;

  RecordsCheck(RecordBatch batch, BatchRules rules, long nowMs, @Nullable SchemaScan schemas) {
    this.schemas = schemas;
    this.rules = rules;
    this.createTime = rules.timestampType() == TimestampType.CREATE_TIME;
    this.isTimestampTypeRefused =
        batch.hasLogAppendTime()
            && (!createTime || batch.maxTimestamp() == RecordBatch.NO_TIMESTAMP);
    this.baseTimestamp = batch.baseTimestamp();
    this.oldestMs = saturatedSubtract(nowMs, rules.timestampBeforeMaxMs());
    this.newestMs = saturatedAdd(nowMs, rules.timestampAfterMaxMs());
  }

  /** The newest timestamp seen, -1 if no record has one. */
  long maxTimestamp() {
    return maxTimestamp;
  }

  /** Whether the offset deltas were 0, 1, 2 and so on. */
  boolean offsetsInOrder() {
    return offsetsInOrder;
  }

  /** Walks over exactly this many records, after which the bytes must end. */
  void run(RecordCursor records, int count) {
    run(records, count, Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  /**
   * The same for compressed records.
   *
   * @throws DecompressionLimitException if there are too many, with their headers
   */
  void runCompressed(RecordCursor records, int count) throws DecompressionLimitException {
    run(records, count, COMPRESSED_PARTS_MAX - (long) count, rules.decompressedRecordBytesMax());
    if (count + headerCount > COMPRESSED_PARTS_MAX) {
      throw new DecompressionLimitException(COMPRESSED_PARTS_MAX, "records and headers");
    }
  }

  private void run(RecordCursor records, int count, long headersMax, int recordBytesMax) {
    if (headersMax < 0) {
      return;
    }
    for (int index = 0; index < count; index++) {
      int length = records.readVarint();
      if (length > recordBytesMax) {
        throw new MalformedRecordsException(
            "record %s has %s bytes, more than the maximum of %s for decompressed records"
                .formatted(index, length, recordBytesMax));
      }
      long end = records.consumed() + length;
      records.readByte();
      long timestampDelta = records.readVarlong();
      offsetsInOrder &= records.readVarint() == index;
      boolean hasKey = skipKeyAndValue(records);
      skipHeaders(records);
      if (headerCount > headersMax) {
        return;
      }
      if (records.consumed() != end) {
        throw new MalformedRecordsException(
            "record %s declares %s bytes but has %s"
                .formatted(index, length, length + records.consumed() - end));
      }
      apply(index, timestampDelta, hasKey);
    }
    if (!records.atEnd()) {
      throw new MalformedRecordsException("the batch has trailing bytes after its last record");
    }
  }

  private boolean skipKeyAndValue(RecordCursor records) {
    if (schemas != null) {
      return schemas.readKeyAndValue(records);
    }
    int keyLength = records.readVarint();
    records.skip(keyLength);
    records.skip(records.readVarint());
    return keyLength >= 0;
  }

  private void skipHeaders(RecordCursor records) {
    int count = records.readVarint();
    if (count < 0) {
      throw new MalformedRecordsException("invalid header count " + count);
    }
    if (rules.boundsHeaders() && count > BatchRules.BOUNDED_HEADERS_MAX) {
      throw new MalformedRecordsException(
          "a record has %s headers, more than the maximum of %s"
              .formatted(count, BatchRules.BOUNDED_HEADERS_MAX));
    }
    headerCount += count;
    long nameBytes = 0;
    // Each header takes bytes, so a huge count ends where the bytes end.
    for (int i = 0; i < count; i++) {
      int keyLength = records.readVarint();
      if (keyLength < 0) {
        throw new MalformedRecordsException("invalid header key length " + keyLength);
      }
      nameBytes += keyLength;
      if (rules.boundsHeaders() && nameBytes > RecordIterator.BOUNDED_NAME_BYTES_MAX) {
        throw new MalformedRecordsException(
            "the names of a record's headers exceed the maximum of %s bytes"
                .formatted(RecordIterator.BOUNDED_NAME_BYTES_MAX));
      }
      if (schemas != null) {
        schemas.readHeader(records, keyLength);
      } else {
        records.skip(keyLength);
        records.skip(records.readVarint());
      }
    }
  }

  private void apply(int index, long timestampDelta, boolean hasKey) {
    // Also if the batch claims the broker's time: it is stored without that claim.
    long timestamp = baseTimestamp + timestampDelta;
    if (rules.compacted() && !hasKey) {
      reject(index, "Compacted topic cannot accept message without key");
    } else if (isTimestampTypeRefused) {
      timestampError = true;
      reject(index, "Producer should not set timestamp type to LogAppendTime");
    } else if (createTime && timestamp != RecordBatch.NO_TIMESTAMP) {
      if (timestamp < oldestMs || timestamp > newestMs) {
        timestampError = true;
        reject(index, errorCount < RECORD_ERRORS_MAX ? outOfRange(index, timestamp) : "");
      }
    }
    if (schemas != null && schemas.isOpen()) {
      checkSchemas(index, schemas.problem());
    }
    maxTimestamp = Math.max(maxTimestamp, timestamp);
  }

  private String outOfRange(int index, long timestamp) {
    return "Timestamp %s of message with offset delta %s is out of range. The timestamp should be within [%s, %s]"
        .formatted(timestamp, index, oldestMs, newestMs);
  }

  private void checkSchemas(int index, String problem) {
    if (!problem.isEmpty()) {
      schemaError = true;
      reject(index, problem);
    }
  }

  private void reject(int index, String message) {
    errorCount++;
    if (errors == null) {
      errors = new ArrayList<>();
    }
    if (errors.size() < RECORD_ERRORS_MAX) {
      errors.add(new RecordError(index, message));
    }
  }

  /**
   * Throws the error if a record broke a rule: a timestamp out of range has priority over a missing
   * key.
   *
   * @throws SchemasNotKnown if there is no error yet, but schemas have to be looked up
   */
  void throwIfRejected() {
    if (errors == null) {
      if (schemas != null) {
        schemas.finish();
      }
      return;
    }
    if (timestampError) {
      throw new BatchRejected(
          ErrorCode.INVALID_TIMESTAMP,
          BatchRejected.Fault.OTHER,
          "One or more records have been rejected due to invalid timestamp",
          errors);
    }
    throw BatchRejected.ofRecords(
        schemaError ? BatchRejected.Fault.SCHEMAS : BatchRejected.Fault.MISSING_KEYS,
        errorCount,
        errors);
  }

  private static long saturatedAdd(long left, long right) {
    long sum = left + right;
    return ((left ^ sum) & (right ^ sum)) < 0 ? (left < 0 ? Long.MIN_VALUE : Long.MAX_VALUE) : sum;
  }

  private static long saturatedSubtract(long left, long right) {
    return right == Long.MIN_VALUE ? Long.MAX_VALUE : saturatedAdd(left, -right);
  }
}
