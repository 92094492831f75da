package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogAttachment;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of a log by key and sequence number. It is derived data: it is built only by reading
 * committed records from the log, and each query first catches up with the high watermark. Appends
 * never touch it.
 *
 * <p>Thread-safe. All methods but {@link #isDue} block, for a bounded amount of work. Queries fail
 * with a {@link WireException} whose error is retriable.
 */
public final class KeyIndex implements LogAttachment {
  private static final Logger logger = LoggerFactory.getLogger(KeyIndex.class);

  /** So many records make a run, which bounds the heap. */
  static final int RUN_RECORDS = 8192;

  /** So many bytes of the log make a run, which bounds what a new leader has to read. */
  private static final int RUN_BYTES_MAX = 4 << 20;

  private static final int READ_BYTES = 256 << 10;

  /** A query that would have to read more from the log fails, and {@link #maintain} continues. */
  static final int QUERY_RUNS_MAX = 4;

  /** An operation begins no further batch after so many bytes, stored or decompressed. */
  private static final int STEP_BYTES_MAX = QUERY_RUNS_MAX * RUN_BYTES_MAX;

  /** A lookup searches so many pairs of a key and a run, and leaves further keys to the next. */
  private static final int STEP_SEARCHES_MAX = 2048;

  static final int PAGE_RECORDS_MAX = 1000;

  private static final long RETRY_MS = 5_000;

  private final Log log;

  // Guarded by this.
  private final KeyRuns runs;
  private long tailBytes;
  private long spillNotBeforeMs;

  /** Set at the end of each operation. */
  private volatile Due due;

  /**
   * When {@link #maintain} has work: at a high watermark, or at a size of the log.
   *
   * @param notBeforeMs 0 unless the last operation has failed
   */
  private record Due(long highWatermark, long logBytes, long notBeforeMs) {}

  private interface Operation<T> {
    T on(LogView view) throws IOException;
  }

  /** Opens the index of a log that was just opened. */
  static KeyIndex open(Log log) throws IOException {
    LogView view = log.view();
    return new KeyIndex(
        log, KeyRuns.open(log.disk(), log.directory(), view.logEndOffset(), view::epochAt));
  }

  /** The index that is attached to a log. */
  public static KeyIndex of(Log log) {
    return (KeyIndex) Objects.requireNonNull(log.attachment());
  }

  private KeyIndex(Log log, KeyRuns runs) {
    this.log = log;
    this.runs = runs;
    this.due = new Due(runs.endOffset() + RUN_RECORDS, runBytes(), 0);
  }

  /** Whether {@link #maintain} should be called. Does not block. */
  public boolean isDue() {
    Due next = due;
    LogView view = log.view();
    return (view.highWatermark() >= next.highWatermark() || view.sizeInBytes() >= next.logBytes())
        && log.isOpen()
        && log.nowMs() >= next.notBeforeMs();
  }

  /** Indexes the records of one run, and does a step of a merge. Fails like a query. */
  public void maintain() {
    run(view -> {
      runs.merge();
      return catchUp(view, 1);
    });
  }

  /** The number of entries on the heap. */
  public synchronized long tailSize() {
    return runs.endOffset() - runs.runsEndOffset();
  }

  /** Frees the heap by writing a run early. If that fails, the entries are discarded instead. */
  public synchronized void spillTail() {
    if (log.nowMs() < spillNotBeforeMs) {
      discardTail();
      return;
    }
    try {
      run(view -> {
        // A tail beyond the high watermark is about to be truncated.
        if (tailSize() > 0 && runs.endOffset() <= view.highWatermark()) {
          writeTail(view);
        }
        return true;
      });
    } catch (WireException closedOrLogged) {
      spillNotBeforeMs = log.nowMs() + RETRY_MS;
      discardTail();
    }
  }

  /** Frees the heap without I/O. The next operation reads the entries from the log again. */
  public synchronized void discardTail() {
    runs.discardTail();
  }

  /**
   * The sequence numbers of the first keys' last committed records; 0 for a key without records.
   * The result covers at least one key. The caller asks again for the rest.
   */
  public long[] lastSequencesOfFirst(List<KeyHash> keys) {
    return query(view -> {
      int keysMax = Math.max(1, STEP_SEARCHES_MAX / runs.parts());
      List<KeyHash> first = keys.subList(0, Math.min(keys.size(), keysMax));
      long[] erased = erasedTo(first);
      long[] last = runs.lastSequences(first);
      Arrays.setAll(last, i -> Math.max(last[i], erased[i]));
      return last;
    });
  }

  private long[] erasedTo(List<KeyHash> keys) throws IOException {
    return log.config().erases() ? runs.erasedTo(keys) : new long[keys.size()];
  }

  /** Locates a page of a key's committed records. */
  public LocatedPage locate(KeyRead read) {
    return query(view -> locate(read, view));
  }

  private LocatedPage locate(KeyRead read, LogView view) throws IOException {
    KeyHash key = KeyHash.of(ByteBuffer.wrap(read.key()));
    long erasedTo = erasedTo(List.of(key))[0];
    long last = Math.max(erasedTo, runs.lastSequences(List.of(key))[0]);
    long from = Math.max(erasedTo + 1, read.fromSequence());
    long to = Math.max(0, Math.min(last, read.toSequence()));
    long count = Math.min(to - from + 1, Math.min(read.maxRecords(), PAGE_RECORDS_MAX));
    if (count <= 0) {
      return new LocatedPage(log, view, last, erasedTo, 0, List.of());
    }
    long lowest = read.newestFirst() ? to - count + 1 : from;
    List<KeyEntry> entries = runs.entries(key, lowest, lowest + count - 1);
    if (!read.newestFirst()) {
      Collections.reverse(entries);
    }
    long first = read.newestFirst() ? to : from;
    int consecutive = 0;
    while (consecutive < entries.size()
        && Math.abs(entries.get(consecutive).sequence() - first) == consecutive) {
      consecutive++;
    }
    return new LocatedPage(log, view, last, erasedTo, first, entries.subList(0, consecutive));
  }

  private <T> T query(Operation<T> query) {
    Optional<T> result =
        run(view -> catchUp(view, QUERY_RUNS_MAX) ? Optional.of(query.on(view)) : Optional.empty());
    return result.orElseThrow(() ->
        new WireException(
            ErrorCode.OFFSET_NOT_AVAILABLE,
            "The key index of %s is being rebuilt".formatted(log.id().topicPartition())));
  }

  private synchronized <T> T run(Operation<T> operation) {
    if (!log.isOpen()) {
      throw new WireException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The partition was closed");
    }
    LogView view = log.view();
    try {
      T result = operation.on(view);
      due =
          runs.isMerging() || runs.endOffset() < view.highWatermark()
              ? new Due(0, 0, 0)
              : new Due(runs.endOffset() + RUN_RECORDS, view.sizeInBytes() + runBytes(), 0);
      return result;
    } catch (IOException e) {
      try {
        runs.recoverFrom(e);
      } catch (IOException next) {
        e.addSuppressed(next);
      }
      throw failed(e);
    } catch (WireException | LogIoException | UncheckedIOException e) {
      throw failed(e);
    } catch (RuntimeException bug) {
      due = new Due(0, 0, log.nowMs() + RETRY_MS);
      throw bug;
    }
  }

  private WireException failed(Exception cause) {
    if (due.notBeforeMs() == 0) {
      logger.warn(
          "{}: the key index failed, and will be rebuilt from offset {}: {}",
          log.id().topicPartition(),
          runs.endOffset(),
          cause.getMessage());
    }
    due = new Due(0, 0, log.nowMs() + RETRY_MS);
    return new WireException(
        ErrorCode.KAFKA_STORAGE_ERROR,
        "The key index of %s is unavailable; see the broker's log"
            .formatted(log.id().topicPartition()));
  }

  /** Returns whether the index ends at the high watermark. */
  private boolean catchUp(LogView view, int runsMax) throws IOException {
    int written = 0;
    long read = 0;
    while (runs.endOffset() < view.highWatermark() && written < runsMax && read < STEP_BYTES_MAX) {
      if (isTailFull(0)) {
        writeTail(view);
        written++;
      } else {
        read += addNextBatches(view);
      }
    }
    return runs.endOffset() == view.highWatermark();
  }

  private void writeTail(LogView view) throws IOException {
    runs.writeTail(view.epochAt(runs.endOffset() - 1));
    runs.merge();
  }

  /** Returns their bytes, stored or decompressed, whichever is more for each. */
  private long addNextBatches(LogView view) throws IOException {
    if (tailSize() == 0) {
      tailBytes = 0;
    }
    List<KeyEntry> entries = new ArrayList<>();
    if (view.isGap(new OffsetRange(runs.endOffset(), view.highWatermark()))) {
      addBlanks(entries, Math.min(view.highWatermark(), runs.endOffset() + RUN_RECORDS));
      runs.add(entries);
      return 0;
    }
    long bytesBefore = tailBytes;
    for (RecordBatch batch : LocatedPage.batchesAt(log, view, runs.endOffset(), READ_BYTES)) {
      addEntries(batch, entries);
      if (isTailFull(entries.size())) {
        break;
      }
    }
    runs.add(entries);
    return tailBytes - bytesBefore;
  }

  private void addEntries(RecordBatch batch, List<KeyEntry> entries) {
    long next = runs.endOffset() + entries.size();
    if (next >= batch.nextOffset()
        || !(batch.isEmpty() ? reaches(batch, next) : fits(batch, next))) {
      throw LocatedPage.damaged(log, next);
    }
    // An empty batch replaces any number of erased records, or of those whose loss was accepted.
    long firstRecord = batch.isEmpty() ? batch.nextOffset() : batch.baseOffset();
    addBlanks(entries, Math.min(firstRecord, next + RUN_RECORDS));
    if (!batch.isEmpty() && firstRecord <= next + RUN_RECORDS) {
      try (RecordIterator records = RecordIterator.bounded(batch)) {
        records.forEachRemaining(record -> {
          addBlanks(entries, record.offset());
          entries.add(KeyEntry.of(record));
        });
        tailBytes += Math.max(batch.sizeInBytes(), RecordBatch.HEADER_BYTES + records.readBytes());
      }
      addBlanks(entries, batch.nextOffset());
    }
  }

  /** Only erasure leaves gaps between batches. */
  private boolean reaches(RecordBatch batch, long next) {
    return batch.baseOffset() <= next || log.config().erases();
  }

  private boolean fits(RecordBatch batch, long next) {
    return log.config().erases()
        ? batch.baseOffset() >= next
        : batch.baseOffset() == next && batch.nextOffset() == next + batch.recordsCount();
  }

  private void addBlanks(List<KeyEntry> entries, long endOffset) {
    for (long offset = runs.endOffset() + entries.size(); offset < endOffset; offset++) {
      entries.add(KeyEntry.blank(offset));
    }
  }

  private boolean isTailFull(int added) {
    long records = tailSize() + added;
    return records >= RUN_RECORDS || (records > 0 && tailBytes >= runBytes());
  }

  private int runBytes() {
    return Math.min(RUN_BYTES_MAX, log.config().segmentBytes());
  }

  @Override
  public synchronized void truncateTo(long offset) throws IOException {
    runs.truncateTo(offset);
    due = new Due(0, 0, 0);
  }

  @Override
  public synchronized void close() {
    due = new Due(Long.MAX_VALUE, Long.MAX_VALUE, 0);
  }
}
