package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The records of a key that a {@link KeyIndex} has located. Reading them needs no lock. */
public final class LocatedPage {
  /** A page ends with the record that reaches this size. */
  static final int PAGE_BYTES = 1 << 20;

  /** A page also ends after this many bytes of batches, which may mostly contain other keys. */
  private static final int BATCH_BYTES = 16 << 20;

  /** An entry, its hash and the reference to it. */
  private static final int ENTRY_BYTES = 68;

  private final Log log;
  private final LogView view;
  private final long lastSequence;
  private final long erasedTo;

  /** The sequence number with which the page must begin; 0 if it must be empty. */
  private final long firstSequence;

  /** In the order of the page. */
  private final List<KeyEntry> entries;

  LocatedPage(
      Log log,
      LogView view,
      long lastSequence,
      long erasedTo,
      long firstSequence,
      List<KeyEntry> entries) {
    this.log = log;
    this.view = view;
    this.lastSequence = lastSequence;
    this.erasedTo = erasedTo;
    this.firstSequence = firstSequence;
    this.entries = entries;
  }

  long bytesInMemory() {
    return (long) ENTRY_BYTES * entries.size();
  }

  /**
   * Reads the records. Blocks.
   *
   * @throws WireException KAFKA_STORAGE_ERROR; OFFSET_OUT_OF_RANGE if the first record is lost
   */
  public KeyPage read() {
    if (firstSequence > 0 && entries.isEmpty()) {
      throw new WireException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "Record %s of the key was lost when an operator discarded damaged records of %s"
              .formatted(firstSequence, log.id().topicPartition()));
    }
    try {
      return new KeyPage(lastSequence, erasedTo, view.highWatermark(), readRecords());
    } catch (IOException | UncheckedIOException | LogIoException | WireException e) {
      throw new WireException(
          ErrorCode.KAFKA_STORAGE_ERROR, "The key's records cannot be read: " + e.getMessage());
    }
  }

  private List<KeyPage.KeyRecord> readRecords() throws IOException {
    List<KeyPage.KeyRecord> page = new ArrayList<>();
    Map<Long, LogRecord> ofBatch = new HashMap<>();
    long pageBytes = 0;
    long batchBytes = 0;
    for (KeyEntry entry : entries) {
      if (pageBytes >= PAGE_BYTES || (ofBatch.isEmpty() && batchBytes >= BATCH_BYTES)) {
        break;
      }
      if (ofBatch.isEmpty()) {
        batchBytes += readBatch(page.size(), ofBatch);
      }
      LogRecord record = ofBatch.remove(entry.offset());
      if (record == null || !KeyEntry.of(record).equals(entry)) {
        throw damaged(log, entry.offset());
      }
      pageBytes += record.bytesInMemory();
      page.add(
          new KeyPage.KeyRecord(
              entry.sequence(),
              entry.offset(),
              record.timestamp(),
              copyOf(record.value()),
              record.headers().stream()
                  .map(header -> new KeyPage.KeyHeader(header.key(), copyOf(header.value())))
                  .toList()));
    }
    return page;
  }

  /** Adds the page's records that are in the batch of one entry, and returns the bytes read. */
  private long readBatch(int entry, Map<Long, LogRecord> found) throws IOException {
    RecordBatch batch = batchesAt(log, view, entries.get(entry).offset(), 1).get(0);
    long[] offsets =
        entries.subList(entry, entries.size()).stream()
            .mapToLong(KeyEntry::offset)
            .takeWhile(offset -> offset >= batch.baseOffset() && offset < batch.nextOffset())
            .sorted()
            .toArray();
    boolean isNewestFirst = entries.get(entry).offset() != offsets[0];
    Deque<LogRecord> wanted = new ArrayDeque<>();
    long wantedBytes = 0;
    try (RecordIterator records = RecordIterator.bounded(batch)) {
      // A record has moved forward by at most the number of erased ones.
      long erased = batch.nextOffset() - batch.baseOffset() - batch.recordsCount();
      for (long offset : offsets) {
        records.skipTo((int) (offset - batch.baseOffset() - erased));
        LogRecord record;
        do {
          if (!records.hasNext()) {
            throw damaged(log, offset);
          }
          record = records.next();
        } while (record.offset() < offset);
        wanted.add(record);
        wantedBytes += record.bytesInMemory();
        // A batch can inflate to many pages.
        if (!isNewestFirst && wantedBytes >= PAGE_BYTES) {
          break;
        }
        while (wantedBytes - wanted.element().bytesInMemory() >= PAGE_BYTES) {
          wantedBytes -= wanted.remove().bytesInMemory();
        }
      }
      wanted.forEach(record -> found.put(record.offset(), record));
      return Math.max(batch.sizeInBytes(), records.readBytes());
    }
  }

  private static byte @Nullable [] copyOf(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(bytes.position(), copy);
    return copy;
  }

  /** At least one committed batch. Unlike a fetch, it never trusts the page cache. */
  static List<RecordBatch> batchesAt(Log log, LogView view, long offset, int maxBytes)
      throws IOException {
    RecordsSlice slice =
        view.read(offset, maxBytes, /* atLeastOneBatch= */ true, view.highWatermark()).records();
    List<RecordBatch> batches = new ArrayList<>();
    try {
      BatchIterator.over(slice.toByteBuffer()).forEach(batches::add);
    } finally {
      slice.release();
    }
    if (batches.isEmpty() || !batches.stream().allMatch(RecordBatch::hasValidCrc)) {
      throw damaged(log, offset);
    }
    return batches;
  }

  /** Has the segment verified, which leads to its repair. */
  static WireException damaged(Log log, long offset) {
    log.integrity().suspect(offset);
    return log.published().damaged(offset, offset + 1);
  }
}
