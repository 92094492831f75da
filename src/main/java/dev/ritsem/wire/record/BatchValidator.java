package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a batch before a leader appends it, and prepares it for the log; the only source of {@link
 * ValidatedBatches}.
 *
 * <p>Checked: that there is one whole batch of format v2, its size, its checksum, that its counts
 * agree with each other and with the records in it, its producer fields, each record's structure,
 * key and timestamp. Set: the newest timestamp, the log append time if the topic wants it.
 * Rewritten: records in another codec than the topic's, and records without consecutive offsets.
 * The errors are those of Kafka 4's broker, except that unknown codecs and undecodable records get
 * a specific error.
 *
 * <p>Works in place and without an object per record; of compressed records it holds one window of
 * some kilobytes. How far a batch may inflate is bounded by {@link #DECOMPRESSED_BYTES_MAX}.
 */
public final class BatchValidator {
  /**
   * Maximum decompressed size of a client's batch, unless it is larger as sent. Kafka has no such
   * limit; without it, a megabyte can expand to gigabytes.
   */
  public static final int DECOMPRESSED_BYTES_MAX = 128 * 1024 * 1024;

  /** The first version of a produce request in which zstd may be used (KIP-110). */
  private static final short ZSTD_SINCE_PRODUCE_VERSION = 7;

  /** The minimum length of a batch in any format. */
  private static final int LENGTH_MIN = 14;

  private static final int BYTES_UP_TO_MAGIC = RecordBatch.MAGIC_AT + 1;

  private BatchValidator() {}

  /**
   * Checks what does not depend on the partition: that there is one batch of format v2 in a codec
   * that this version of the request supports. Reads headers only.
   *
   * @throws BatchRejected with the error for the client
   */
  public static void checkForm(ByteBuffer records, short produceVersion) {
    RecordBatch batch = firstBatch(records);
    if (produceVersion < ZSTD_SINCE_PRODUCE_VERSION
        && batch.compressionId() == Compression.ZSTD.id()) {
      throw new BatchRejected(
          ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
          "Produce requests with version %s are not allowed to use ZStandard compression"
              .formatted(produceVersion));
    }
    requireNoOther(records, batch);
  }

  /**
   * Checks one batch, from the buffer's position to its limit, and prepares it for the append.
   *
   * @param records big-endian and writable, direct or on the heap: header fields are changed in
   *     place; bytes of an incomplete batch behind the first are left out, as Kafka leaves them out
   * @throws BatchRejected with the error for the client
   */
  public static ValidatedBatches validate(
      ByteBuffer records, BatchRules rules, long nowMs, Origin origin) {
    return validate(
        records,
        rules,
        nowMs,
        origin,
        new DecompressedBytes(),
        CompressionTime.UNLIMITED,
        PeakMemory.uncharged(),
        null);
  }

  /**
   * The same for one of several batches in a request.
   *
   * @param decompressed receives the size of compressed records
   * @param time for compressing it with the topic's codec
   * @param schemas decides about the schemas of the records; null if they need none
   * @throws SchemasNotKnown if it cannot decide yet
   * @throws PeakMemory.NoMemoryNow if the batch needs large buffers, and others hold too many
   */
  public static ValidatedBatches validate(
      ByteBuffer records,
      BatchRules rules,
      long nowMs,
      Origin origin,
      DecompressedBytes decompressed,
      CompressionTime time,
      PeakMemory memory,
      @Nullable SchemaScan schemas) {
    RecordBatch batch = onlyBatch(records);
    checkHeader(batch, rules, origin);
    Compression source = compressionOf(batch);
    memory.hold(PeakMemory.Buffer.INFLATED, Compression.inflatedAtOnce(batch));
    RecordsCheck check = new RecordsCheck(batch, rules, nowMs, schemas);
    try {
      if (source == Compression.ZSTD && origin == Origin.CLIENT) {
        ZstdBlocks.check(batch.recordsBytes());
      }
      long recordBytes =
          checkRecords(batch, source, check, decompressedMax(batch, rules, origin), decompressed);
      check.throwIfRejected();
      boolean logAppendTime = rules.timestampType() == TimestampType.LOG_APPEND_TIME;
      long maxTimestamp = logAppendTime ? nowMs : check.maxTimestamp();
      Compression target = targetOf(batch, source, rules);
      boolean isKept = target == source && check.offsetsInOrder();
      RecordBatch storable =
          isKept
              ? batch
              : new BatchRewriter(batch, source, target, rules)
                  .rewrite(check.offsetsInOrder(), recordBytes, time, memory);
      storable.setMaxTimestamp(rules.timestampType(), maxTimestamp);
      return new ValidatedBatches(
          bytesOf(storable),
          1,
          storable.recordsCount(),
          recordBytes,
          maxTimestamp,
          logAppendTime ? nowMs : RecordBatch.NO_TIMESTAMP,
          !isKept);
    } catch (MalformedRecordsException e) {
      throw new BatchRejected(ErrorCode.INVALID_RECORD, "Invalid records: " + e.getMessage());
    } catch (UncheckedIOException e) {
      throw undecodable(source, e);
    } catch (IOException e) {
      throw undecodable(source, e);
    }
  }

  /** Returns their size without compression. */
  private static long checkRecords(
      RecordBatch batch,
      Compression source,
      RecordsCheck check,
      long decompressedMax,
      DecompressedBytes decompressed)
      throws IOException {
    if (source == Compression.NONE) {
      check.run(RecordCursor.over(batch.recordsBytes()), batch.recordsCount());
      return batch.sizeInBytes();
    }
    // Snappy with large blocks may grow to this size when it is rewritten.
    long bytesMax =
        source == Compression.SNAPPY
            ? Math.min(decompressedMax, OperationLimit.INFLATED_BATCH.bytes())
            : decompressedMax;
    OperationLimit held =
        source == Compression.SNAPPY ? OperationLimit.SNAPPY_BLOCK : OperationLimit.ZSTD_WINDOW;
    try (InputStream records = source.decompress(batch.recordsBytes(), bytesMax, held.bytes())) {
      RecordCursor cursor = RecordCursor.over(records);
      try {
        check.runCompressed(cursor, batch.recordsCount());
        return cursor.consumed();
      } finally {
        decompressed.add(cursor.consumed());
      }
    }
  }

  /**
   * A client may choose its topic's rules, so they must not raise its limit. The broker's own
   * batches may hold delayed records, which are acknowledged already.
   */
  private static long decompressedMax(RecordBatch batch, BatchRules rules, Origin origin) {
    return Math.max(
        DECOMPRESSED_BYTES_MAX,
        origin == Origin.CLIENT ? batch.sizeInBytes() : rules.maxMessageBytes());
  }

  /** Control records are not rewritten; others get the topic's codec. */
  private static Compression targetOf(RecordBatch batch, Compression source, BatchRules rules) {
    return batch.isControl() ? source : rules.compression().orElse(source);
  }

  private static ByteBuffer bytesOf(RecordBatch batch) {
    return batch
        .buffer()
        .duplicate()
        .position(batch.position())
        .limit(batch.position() + batch.sizeInBytes());
  }

  private static RecordBatch onlyBatch(ByteBuffer records) {
    RecordBatch batch = firstBatch(records);
    requireNoOther(records, batch);
    return batch;
  }

  private static RecordBatch firstBatch(ByteBuffer records) {
    ByteBuffer view = records.duplicate();
    int first = wholeBatchBytes(view, view.position());
    if (first == 0) {
      throw invalid("Produce requests must have at least one record batch per partition");
    }
    RecordBatch batch = RecordBatch.at(view, view.position());
    if (batch.magic() != RecordBatch.MAGIC_V2) {
      throw invalid(
          "Produce requests are only allowed to contain record batches with magic version 2");
    }
    if (first < RecordBatch.HEADER_BYTES) {
      throw new BatchRejected(
          ErrorCode.CORRUPT_MESSAGE,
          "Record batch is corrupt (the size %s is smaller than the minimum allowed overhead %s)"
              .formatted(first, RecordBatch.HEADER_BYTES));
    }
    return batch;
  }

  private static void requireNoOther(ByteBuffer records, RecordBatch first) {
    ByteBuffer view = records.duplicate();
    if (wholeBatchBytes(view, view.position() + first.sizeInBytes()) != 0) {
      throw invalid(
          "Produce requests are only allowed to contain exactly one record batch per partition");
    }
  }

  /** The size of the batch at a position, of any format; 0 if no whole batch is there. */
  private static int wholeBatchBytes(ByteBuffer view, int at) {
    int available = view.limit() - at;
    if (available < RecordBatch.LOG_OVERHEAD_BYTES) {
      return 0;
    }
    int length = view.getInt(at + RecordBatch.LENGTH_AT);
    if (length < LENGTH_MIN) {
      throw new BatchRejected(
          ErrorCode.CORRUPT_MESSAGE,
          "Record size %s is less than the minimum record overhead (%s)"
              .formatted(length, LENGTH_MIN));
    }
    if (available < BYTES_UP_TO_MAGIC) {
      return 0;
    }
    byte magic = view.get(at + RecordBatch.MAGIC_AT);
    if (magic < 0 || magic > RecordBatch.MAGIC_V2) {
      throw new BatchRejected(ErrorCode.CORRUPT_MESSAGE, "Invalid magic found in record: " + magic);
    }
    boolean whole = length <= available - RecordBatch.LOG_OVERHEAD_BYTES;
    return whole ? RecordBatch.LOG_OVERHEAD_BYTES + length : 0;
  }

  private static void checkHeader(RecordBatch batch, BatchRules rules, Origin origin) {
    if (origin == Origin.CLIENT && batch.baseOffset() != 0) {
      throw outOfOrder(
          "The baseOffset of the record batch should be 0, but it is " + batch.baseOffset());
    }
    if (batch.sizeInBytes() > rules.maxMessageBytes()) {
      throw tooLarge(batch.sizeInBytes(), rules);
    }
    long computedCrc = batch.computedCrc();
    if (batch.storedCrc() != computedCrc) {
      throw new BatchRejected(
          ErrorCode.CORRUPT_MESSAGE,
          BatchRejected.Fault.CHECKSUM,
          "Record is corrupt (stored crc = %s, computed crc = %s)"
              .formatted(batch.storedCrc(), computedCrc),
          List.of());
    }
    checkCounts(batch);
    if (origin == Origin.CLIENT) {
      checkProducer(batch);
    }
  }

  private static void checkCounts(RecordBatch batch) {
    int count = batch.recordsCount();
    if (batch.lastOffsetDelta() < 0) {
      throw outOfOrder("Batch has an invalid offset range: last delta " + batch.lastOffsetDelta());
    }
    if (count <= 0) {
      throw outOfOrder("Invalid reported count for record batch: " + count);
    }
    if (batch.lastOffsetDelta() != count - 1) {
      throw outOfOrder(
          "Inconsistent batch offset range (last delta %s) and count of records %s"
              .formatted(batch.lastOffsetDelta(), count));
    }
  }

  private static void checkProducer(RecordBatch batch) {
    if (batch.isControl()) {
      throw invalid("Clients are not allowed to write control records");
    }
    if (batch.isDelivered()) {
      throw invalid("Producer epoch %s is reserved for brokers".formatted(batch.producerEpoch()));
    }
    if (batch.hasProducerId() && batch.baseSequence() < 0) {
      throw outOfOrder(
          "Invalid sequence number %s in record batch with producerId %s"
              .formatted(batch.baseSequence(), batch.producerId()));
    }
    if (batch.hasProducerId() && batch.producerEpoch() < 0) {
      throw invalid(
          "Invalid epoch %s in record batch with producerId %s"
              .formatted(batch.producerEpoch(), batch.producerId()));
    }
    if (batch.isTransactional() && !batch.hasProducerId()) {
      throw invalid("A transactional record batch needs a producer id");
    }
  }

  private static Compression compressionOf(RecordBatch batch) {
    return Compression.ofId(batch.compressionId())
        .orElseThrow(() ->
            new BatchRejected(
                ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                "Unknown compression type id: " + batch.compressionId()));
  }

  static BatchRejected tooLarge(long sizeInBytes, BatchRules rules) {
    return new BatchRejected(
        ErrorCode.MESSAGE_TOO_LARGE,
        "The record batch size is %s bytes which exceeds the maximum configured value of %s"
            .formatted(sizeInBytes, rules.maxMessageBytes()));
  }

  private static BatchRejected undecodable(Compression source, Exception failure) {
    Throwable cause = failure instanceof UncheckedIOException ? failure.getCause() : failure;
    String codec = LetterCase.upper(source.wireName());
    // "Too large" and not "invalid": a producer then splits the batch and tries its parts.
    return cause instanceof DecompressionLimitException
        ? new BatchRejected(ErrorCode.MESSAGE_TOO_LARGE, codec + ": " + failure.getMessage())
        : new BatchRejected(
            ErrorCode.INVALID_RECORD,
            "Records cannot be decompressed as %s: %s".formatted(codec, failure.getMessage()));
  }

  private static BatchRejected outOfOrder(String message) {
    return new BatchRejected(
        ErrorCode.INVALID_RECORD, BatchRejected.Fault.OFFSETS_OR_SEQUENCE, message, List.of());
  }

  private static BatchRejected invalid(String message) {
    return new BatchRejected(ErrorCode.INVALID_RECORD, message);
  }
}
