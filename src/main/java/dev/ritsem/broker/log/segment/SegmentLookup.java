package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.index.TimeIndex;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds positions in segment files: the index gives the neighbourhood, a few headers the exact
 * place. No entry is trusted before the batch that it points to has confirmed it. Any thread; each
 * has one small buffer for headers.
 */
public final class SegmentLookup {
  public static final int NOT_FOUND = -1;

  private static final ThreadLocal<ByteBuffer> HEADERS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BatchScanner.HEADERS_BUFFER_BYTES));

  /** Read at once in a lookup: what mostly lies between two entries of an index, and a bit more. */
  private static final int LOOKUP_BYTES = 6 * 1024;

  private static final int HEADER_BYTES = RecordBatch.HEADER_BYTES;

  /**
   * The position of the batch that holds an offset, or of the next batch if no batch holds it.
   *
   * @param limit the bytes of the file that count
   * @return {@link #NOT_FOUND} if every batch before the limit ends before the offset
   */
  public static int positionOf(Segment segment, DiskFile file, long offset, int limit)
      throws IOException {
    OffsetIndex.Entry floor = segment.offsetIndex().floor(offset);
    OffsetIndex.Entry next = segment.offsetIndex().higher(offset);
    int start = floor == null ? 0 : floor.position();
    if (next != null
        && next.position() - start > LOOKUP_BYTES - HEADER_BYTES
        && segment.health().damage().isEmpty()
        && holds(file, next.position(), offset, limit)) {
      // The batches are large, so the offset most likely lies in the one that has the next entry.
      return next.position();
    }
    if (floor == null) {
      return scan(segment, scanner(segment, file, 0, limit), segment.baseOffset(), offset);
    }
    ByteBuffer neighbourhood = HEADERS.get().clear().slice(0, LOOKUP_BYTES);
    BatchScanner batches = segment.scanner(file, start, limit, neighbourhood);
    if (start < 0
        || start >= limit
        || !batches.next()
        || (batches.position() == start && batches.batch().lastOffset() != floor.lastOffset())) {
      segment.indexIsDamaged();
      return scan(segment, scanner(segment, file, 0, limit), segment.baseOffset(), offset);
    }
    return batches.batch().lastOffset() >= offset
        ? batches.position()
        : scan(segment, batches, batches.batch().nextOffset(), offset);
  }

  /**
   * Where the last batch begins that is in the index and begins after a position, but not beyond
   * another.
   *
   * @return null if there is none
   */
  public static OffsetIndex.@Nullable Entry indexedBoundary(
      Segment segment, DiskFile file, int after, long upTo) throws IOException {
    OffsetIndex.Entry entry = segment.offsetIndex().floorByPosition(upTo);
    return entry != null
            && entry.position() > after
            && entry.position() <= upTo
            && confirms(segment, file, entry)
        ? entry
        : null;
  }

  /** Whether an offset entry points to its batch; if not, the index is marked as damaged. */
  public static boolean confirms(Segment segment, DiskFile file, OffsetIndex.Entry entry)
      throws IOException {
    ByteBuffer header = entry.position() < 0 ? null : header(file, entry.position());
    if (header == null || RecordBatch.at(header, 0).lastOffset() != entry.lastOffset()) {
      segment.indexIsDamaged();
      return false;
    }
    return true;
  }

  /** Whether the batch that a time entry is about has the entry's timestamp. */
  public static boolean confirms(Segment segment, DiskFile file, TimeIndex.Entry entry, int limit)
      throws IOException {
    int position = positionOf(segment, file, entry.offset(), limit);
    if (position == NOT_FOUND) {
      return false;
    }
    ByteBuffer header = header(file, position);
    return header != null
        && RecordBatch.at(header, 0).lastOffset() == entry.offset()
        && RecordBatch.at(header, 0).newestRecordTimestamp() == entry.timestampMs();
  }

  /** The base offset of the batch at a position. */
  public static long baseOffset(DiskFile file, int position) throws IOException {
    ByteBuffer header = HEADERS.get().clear().limit(Long.BYTES);
    file.read(header, position);
    return header.getLong(RecordBatch.BASE_OFFSET_AT);
  }

  /**
   * The end of a batch.
   *
   * @param offset higher than all offsets before it
   */
  public record Boundary(int position, long offset) {}

  /** The end of the batch at a position. */
  public static Boundary firstBoundary(DiskFile file, int position) throws IOException {
    ByteBuffer header = HEADERS.get().clear().limit(HEADER_BYTES);
    file.read(header, position);
    RecordBatch batch = RecordBatch.at(header, 0);
    return new Boundary(position + batch.sizeInBytes(), batch.nextOffset());
  }

  /** The end of the last batch that begins at or after a boundary and ends before a limit. */
  public static Boundary lastBoundary(DiskFile file, Boundary from, int limit) throws IOException {
    BatchScanner batches = scanner(file, from.position(), limit);
    int position = from.position();
    long offset = from.offset();
    while (batches.next()) {
      position = batches.endPosition();
      offset = Math.max(offset, batches.batch().nextOffset());
    }
    return new Boundary(position, offset);
  }

  /** Goes over batches with this thread's buffer. */
  public static BatchScanner scanner(DiskFile file, int start, int end) {
    return new BatchScanner(file, start, end, HEADERS.get());
  }

  /** The same, but it passes over the known damage of the segment. */
  public static BatchScanner scanner(Segment segment, DiskFile file, int start, int end) {
    return segment.scanner(file, start, end, HEADERS.get());
  }

  private static boolean holds(DiskFile file, int position, long offset, int limit)
      throws IOException {
    if (position < 0 || limit - position < HEADER_BYTES) {
      return false;
    }
    ByteBuffer header = header(file, position);
    return header != null
        && RecordBatch.at(header, 0).baseOffset() <= offset
        && RecordBatch.at(header, 0).lastOffset() >= offset;
  }

  /** The header of the batch at a position; null if none can begin there. */
  private static @Nullable ByteBuffer header(DiskFile file, int position) throws IOException {
    ByteBuffer header = HEADERS.get().clear().limit(HEADER_BYTES);
    return BadSectors.read(file, header, position) == HEADER_BYTES
            && RecordBatch.at(header, 0).magic() == RecordBatch.MAGIC_V2
        ? header
        : null;
  }

  /**
   * @param fromOffset where the scanner's next batch begins unless there is a gap
   */
  private static int scan(Segment segment, BatchScanner batches, long fromOffset, long offset)
      throws IOException {
    long expectedOffset = fromOffset;
    while (batches.next()) {
      if (batches.batch().lastOffset() >= offset) {
        return batches.batch().baseOffset() <= expectedOffset
            ? batches.position()
            : positionAfterGap(segment, batches);
      }
      expectedOffset = batches.batch().nextOffset();
    }
    if (!batches.isAtEnd()) {
      segment.health().suspect();
    }
    return NOT_FOUND;
  }

  /**
   * A damaged base offset looks like a gap, until the next batch turns out to be older. If that one
   * is unreadable, nothing confirms the gap, and the segment becomes suspect.
   */
  private static int positionAfterGap(Segment segment, BatchScanner batches) throws IOException {
    int position = batches.position();
    long nextOffset = batches.batch().nextOffset();
    boolean hasNext = batches.next();
    boolean isContradicted = hasNext && batches.batch().baseOffset() < nextOffset;
    if (isContradicted || (!hasNext && !batches.isAtEnd())) {
      segment.health().suspect();
    }
    return isContradicted ? NOT_FOUND : position;
  }

  private SegmentLookup() {}
}
