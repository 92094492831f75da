package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the records of a batch. Keys and values of an uncompressed batch are slices of its
 * buffer; of a compressed one they are copies. Must be closed, because a codec may hold native
 * memory, and used on one thread.
 *
 * <p>The caller checks the checksum ({@link RecordBatch#hasValidCrc}), once per batch. Invalid
 * records cause a {@link WireException} with CORRUPT_MESSAGE.
 */
public final class RecordIterator implements Iterator<LogRecord>, AutoCloseable {
  /** What a broker reads of a key or header, and how many headers. */
  public static final int OUTLINE_BYTES_MAX = 64 * 1024;

  private static final int OUTLINE_HEADERS_MAX = 1_000;

  /** The size up to which {@link #bounded} returns a record whole. */
  public static final int BOUNDED_BYTES_MAX = 16 * 1024 * 1024;

  /** The number of headers up to which {@link #bounded} returns a record whole. */
  public static final int BOUNDED_HEADERS_MAX = BOUNDED_BYTES_MAX / LogRecord.OBJECT_BYTES;

  /** The same for the names of a record's headers together, which take more once decoded. */
  public static final int BOUNDED_NAME_BYTES_MAX = 2 * 1024 * 1024;

  /** The limit for all headers of a record together; later headers are left out. */
  private static final int OUTLINE_HEADER_BYTES_MAX = 2 * 1024 * 1024;

  private final boolean outline;
  private final int valueBytesMax;
  private final int recordBytesMax;
  private final RecordBatch batch;
  private final @Nullable InputStream stream;
  private final RecordCursor records;
  private final int count;
  private int index;

  /** Whether a part of the last record was left out. */
  private boolean isCut;

  private RecordIterator(
      RecordBatch batch,
      @Nullable InputStream stream,
      RecordCursor records,
      int valueBytesMax,
      int recordBytesMax) {
    this.recordBytesMax = recordBytesMax;
    this.outline = valueBytesMax < Integer.MAX_VALUE;
    this.valueBytesMax = valueBytesMax;
    this.batch = batch;
    this.stream = stream;
    this.records = records;
    this.count = batch.recordsCount();
  }

  /**
   * Over a batch whose magic is 2.
   *
   * @throws WireException CORRUPT_MESSAGE if its codec is unknown or its records do not begin as
   *     the codec demands
   */
  public static RecordIterator over(RecordBatch batch) {
    return over(batch, Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  /**
   * The same for brokers that need whole records. One that would take more than 16 MB of memory,
   * and more than its batch, or that has huge headers, comes without key, value and headers: see
   * {@link #isCut}.
   */
  public static RecordIterator bounded(RecordBatch batch) {
    return bounded(batch, Math.max(BOUNDED_BYTES_MAX, batch.sizeInBytes()));
  }

  /**
   * The same with another limit for a record, and for the objects of its headers. A lower one is
   * only for new batches, because it also cuts records that brokers must be able to read.
   */
  public static RecordIterator bounded(RecordBatch batch, int recordBytesMax) {
    return over(batch, Integer.MAX_VALUE, recordBytesMax);
  }

  /**
   * The same without values, and without the ends of long keys and headers. For brokers, which read
   * batches on behalf of others: a few kilobytes can hold a record with gigabytes of headers.
   */
  public static RecordIterator outlines(RecordBatch batch) {
    return outlines(batch, 0);
  }

  /** The same with the beginnings of values. */
  public static RecordIterator outlines(RecordBatch batch, int valueBytesMax) {
    return over(batch, valueBytesMax, Integer.MAX_VALUE);
  }

  private static RecordIterator over(RecordBatch batch, int valueBytesMax, int recordBytesMax) {
    ByteBuffer bytes = batch.recordsBytes();
    if (!batch.isCompressed()) {
      return new RecordIterator(
          batch, null, RecordCursor.over(bytes), valueBytesMax, recordBytesMax);
    }
    Compression codec =
        Compression.ofId(batch.compressionId())
            .orElseThrow(() -> corrupt(batch, "unknown codec " + batch.compressionId()));
    try {
      InputStream stream = codec.decompress(bytes, Long.MAX_VALUE);
      return new RecordIterator(
          batch, stream, RecordCursor.over(stream), valueBytesMax, recordBytesMax);
    } catch (IOException e) {
      throw corrupt(batch, e.getMessage());
    }
  }

  /** All records of a batch, in a list that does not share the codec's memory. */
  public static List<LogRecord> toList(RecordBatch batch) {
    List<LogRecord> all = new ArrayList<>();
    try (RecordIterator records = over(batch)) {
      records.forEachRemaining(all::add);
    }
    return all;
  }

  /** The size of the records that were read, without compression. */
  public long readBytes() {
    return records.consumed();
  }

  /** Whether the last record lacks a part, which an outline or a bound leaves out. */
  public boolean isCut() {
    return isCut;
  }

  @Override
  public boolean hasNext() {
    return index < count;
  }

  @Override
  public LogRecord next() {
    return next(length -> {});
  }

  /**
   * Like {@link #next()}.
   *
   * @param beforeReading gets the record's size, unless the record exceeds the bound. With a bound,
   *     it gets the size again with the objects of the headers, before these are read
   */
  public LogRecord next(IntConsumer beforeReading) {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    try {
      LogRecord record = readRecord(beforeReading);
      index++;
      if (index == count && !records.atEnd()) {
        throw new MalformedRecordsException("the batch has trailing bytes after its last record");
      }
      return record;
    } catch (MalformedRecordsException | UncheckedIOException e) {
      throw corrupt(batch, e.getMessage());
    }
  }

  /** Skips records without parsing them, until the next one has this index in the batch. */
  public void skipTo(int nextIndex) {
    try {
      for (; index < Math.min(nextIndex, count); index++) {
        records.skip(records.readVarint());
      }
    } catch (MalformedRecordsException | UncheckedIOException e) {
      throw corrupt(batch, e.getMessage());
    }
  }

  /**
   * Skips records before an offset without parsing them. If compaction has left gaps after the
   * offset, some records before it remain.
   */
  public void skipTowards(long offset) {
    long fromEnd = Math.max(0, batch.nextOffset() - offset);
    skipTo((int) Math.max(0, count - fromEnd));
  }

  @Override
  public void close() {
    if (stream != null) {
      try {
        stream.close();
      } catch (IOException e) {
        throw corrupt(batch, e.getMessage());
      }
    }
  }

  private LogRecord readRecord(IntConsumer beforeReading) {
    isCut = false;
    int length = records.readVarint();
    long end = records.consumed() + length;
    records.readByte();
    long timestampDelta = records.readVarlong();
    long offset = batch.baseOffset() + records.readVarint();
    long timestamp =
        batch.hasLogAppendTime() ? batch.maxTimestamp() : batch.baseTimestamp() + timestampDelta;
    if (length > recordBytesMax) {
      return skipRecord(offset, timestamp, end);
    }
    beforeReading.accept(length);
    ByteBuffer key = readBytes(partMax());
    ByteBuffer value = readBytes(valueBytesMax);
    int headerCount = records.readVarint();
    List<RecordHeader> headers = readHeaders(headerCount, length, beforeReading);
    if (headers == null) {
      return skipRecord(offset, timestamp, end);
    }
    if (records.consumed() != end) {
      throw new MalformedRecordsException(
          "record %s does not match its declared length".formatted(index));
    }
    return new LogRecord(offset, timestamp, key, value, headers);
  }

  private LogRecord skipRecord(long offset, long timestamp, long end) {
    isCut = true;
    records.skip((int) (end - records.consumed()));
    return new LogRecord(offset, timestamp, null, null, List.of());
  }

  private int partMax() {
    return outline ? OUTLINE_BYTES_MAX : Integer.MAX_VALUE;
  }

  private @Nullable ByteBuffer readBytes(int bytesMax) {
    int length = records.readVarint();
    return length < 0 ? null : read(length, bytesMax);
  }

  private ByteBuffer read(int length, int bytesMax) {
    isCut |= length > bytesMax;
    ByteBuffer start = records.read(Math.min(length, bytesMax));
    records.skip(length - start.remaining());
    return start;
  }

  /** Null if they exceed a bound; the rest of the record is then unread. */
  private @Nullable List<RecordHeader> readHeaders(
      int headerCount, int length, IntConsumer beforeReading) {
    if (headerCount == 0) {
      return List.of();
    }
    if (headerCount < 0) {
      throw new MalformedRecordsException("invalid header count " + headerCount);
    }
    boolean isBounded = recordBytesMax < Integer.MAX_VALUE;
    if (isBounded) {
      long objectBytes = (long) headerCount * LogRecord.OBJECT_BYTES;
      if (headerCount > BOUNDED_HEADERS_MAX || objectBytes > recordBytesMax) {
        return null;
      }
      beforeReading.accept((int) Math.min(Integer.MAX_VALUE, length + objectBytes));
    }
    List<RecordHeader> headers = new ArrayList<>();
    long keptBytes = 0;
    long nameBytes = 0;
    for (int i = 0; i < headerCount; i++) {
      int keyLength = records.readVarint();
      if (keyLength < 0) {
        throw new MalformedRecordsException("invalid header key length " + keyLength);
      }
      nameBytes += keyLength;
      if (isBounded && nameBytes > BOUNDED_NAME_BYTES_MAX) {
        return null;
      }
      if (outline && (i >= OUTLINE_HEADERS_MAX || keptBytes >= OUTLINE_HEADER_BYTES_MAX)) {
        isCut = true;
        records.skip(keyLength);
        records.skip(records.readVarint());
        continue;
      }
      String key = text(read(keyLength, partMax()));
      ByteBuffer value = readBytes(partMax());
      headers.add(new RecordHeader(key, value));
      keptBytes += key.length() + (value == null ? 0 : value.remaining());
    }
    return List.copyOf(headers);
  }

  /** Avoids {@code Charset.decode}, which looks up a decoder and copies the text twice. */
  private static String text(ByteBuffer utf8) {
    byte[] bytes = new byte[utf8.remaining()];
    utf8.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static WireException corrupt(RecordBatch batch, @Nullable String reason) {
    return new WireException(
        ErrorCode.CORRUPT_MESSAGE,
        "The batch at offset %s cannot be read: %s".formatted(batch.baseOffset(), reason));
  }
}
