package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads ahead of a compaction to find the aborted transactions by their markers. Compaction deletes
 * records for good, so unlike Kafka's it does not rely on the transaction index. Each step reads a
 * bounded number of bytes.
 *
 * <p>One long transaction can make it read past millions of aborted ones. It then stops noting
 * those that are not asked for yet, and reads that part again later.
 */
final class MarkerScan {
  private static final int ABORTED_MAX = 100_000;

  private final int abortedMax;
  private final PublishedView view;
  private final ByteBuffer buffer;

  /** The first offset of each producer's open transaction, the oldest first. */
  private final Map<Long, Long> open = new LinkedHashMap<>();

  /** The producers whose open transaction has records. */
  private final Set<Long> withRecords = new HashSet<>();

  private final List<AbortedTransaction> aborted = new ArrayList<>();

  /** The segment that is being read, or the next one. */
  private int index;

  private @Nullable SegmentReading reading;

  /** The batches below this offset were read. */
  private long nextOffset;

  /** Where reading has begun in the segment, unless that is its start. */
  private long fromOffset;

  /** The aborted transactions that begin before it were noted before a rewind. */
  private long notedBefore = Long.MIN_VALUE;

  private @Nullable Rewind rewind;

  /**
   * The state at the first batch after which aborted transactions were left out.
   *
   * @param leftOutFrom those that begin before this offset were still noted
   */
  private record Rewind(
      long leftOutFrom, int index, long offset, Map<Long, Long> open, Set<Long> withRecords) {}

  MarkerScan(PublishedView view, long fromOffset, ByteBuffer buffer) {
    this(view, fromOffset, buffer, ABORTED_MAX);
  }

  MarkerScan(PublishedView view, long fromOffset, ByteBuffer buffer, int abortedMax) {
    this.view = view;
    this.fromOffset = fromOffset;
    this.buffer = buffer;
    this.abortedMax = abortedMax;
    this.index = view.floor(fromOffset);
    this.nextOffset = fromOffset;
  }

  /** Whether the outcome of each record below an offset is known. */
  boolean hasDecided(long upToOffset) {
    return nextOffset >= upToOffset
        && firstOpen(Long.MAX_VALUE) >= upToOffset
        && (rewind == null || upToOffset <= rewind.leftOutFrom());
  }

  /**
   * Reads on until it {@link #hasDecided}, or has read enough for one step.
   *
   * @return the number of read bytes
   * @throws WireException CORRUPT_MESSAGE if the log is damaged, or lacks a marker
   */
  long run(long upToOffset, long bytesMax) throws IOException {
    if (rewind != null && upToOffset > rewind.leftOutFrom()) {
      restore(rewind);
    }
    long bytes = 0;
    while (bytes < bytesMax && !hasDecided(upToOffset)) {
      if (nextOffset >= view.highWatermark()) {
        endOfCommitted(upToOffset);
        break;
      }
      if (reading == null) {
        reading = SegmentReading.from(view, index, fromOffset, buffer);
      }
      RecordBatch batch = reading.nextHeader();
      if (batch == null) {
        close();
        nextOffset = view.endOffsetOf(index++);
      } else {
        if (rewind == null && aborted.size() >= abortedMax && batch.baseOffset() >= upToOffset) {
          rewind =
              new Rewind(
                  upToOffset,
                  index,
                  batch.baseOffset(),
                  new LinkedHashMap<>(open),
                  HashedCopy.of(withRecords));
        }
        note(batch);
        bytes += batch.sizeInBytes();
      }
    }
    return bytes;
  }

  private void restore(Rewind to) {
    close();
    rewind = null;
    notedBefore = to.leftOutFrom();
    index = to.index();
    fromOffset = to.offset();
    nextOffset = to.offset();
    open.clear();
    open.putAll(to.open());
    withRecords.clear();
    withRecords.addAll(to.withRecords());
  }

  /** A batch without records needs no marker. Any other is neither kept nor removed on a guess. */
  private void endOfCommitted(long upToOffset) {
    open.keySet().retainAll(withRecords);
    if (!hasDecided(upToOffset)) {
      throw new WireException(
          ErrorCode.CORRUPT_MESSAGE,
          "The transaction at offset %s of partition %s has no committed marker"
              .formatted(firstOpen(nextOffset), view.source().name()));
    }
  }

  /** The aborted transactions that begin before an offset, and were not taken yet. */
  List<AbortedTransaction> takeAborted(long upToOffset) {
    List<AbortedTransaction> found =
        aborted.stream().filter(one -> one.firstOffset() < upToOffset).toList();
    aborted.removeIf(one -> one.firstOffset() < upToOffset);
    return found;
  }

  void close() {
    if (reading != null) {
      reading.close();
      reading = null;
    }
  }

  private void note(RecordBatch batch) {
    nextOffset = batch.nextOffset();
    long producerId = batch.producerId();
    if (batch.isControl()) {
      EndTransactionMarker marker = EndTransactionMarker.in(batch);
      if (marker != null) {
        end(producerId, marker.outcome(), batch.lastOffset());
      }
    } else if (batch.isTransactional()) {
      open.putIfAbsent(producerId, batch.baseOffset());
      if (!batch.isEmpty()) {
        withRecords.add(producerId);
      }
    }
  }

  private void end(long producerId, ControlRecordType outcome, long markerOffset) {
    withRecords.remove(producerId);
    Long firstOffset = open.remove(producerId);
    if (firstOffset != null
        && (firstOffset < notedBefore || (rewind != null && firstOffset >= rewind.leftOutFrom()))) {
      return;
    }
    if (firstOffset != null && outcome == ControlRecordType.ABORT) {
      aborted.add(
          new AbortedTransaction(
              producerId, firstOffset, markerOffset, firstOpen(markerOffset + 1)));
    }
  }

  private long firstOpen(long otherwise) {
    return open.isEmpty() ? otherwise : open.values().iterator().next();
  }
}
