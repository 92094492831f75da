package dev.ritsem.broker.log.damage;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.ScanBuffer;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Finds all batches with a valid checksum in a segment's file, also behind damaged bytes. Blocks.
 *
 * <p>A producer can put valid batches into a record's value. So batches within the stated length of
 * a damaged one count only if something that a producer cannot arrange disproves that length.
 */
final class BatchSearch {
  /** The limit of the checksums that are computed in vain, in sizes of the segment. */
  private static final long SEARCHED_SIZES_MAX = 4;

  private static final int NONE = -1;

  private final DiskFile file;
  private final SegmentBounds bounds;
  private final int end;
  private final BatchScanner batches;
  private final BatchRuns runs;

  /** Record values can be full of forged headers, each of which claims the rest of the segment. */
  private long searchedBytes;

  /** No byte is searched twice for the end of a batch, so that the effort stays linear. */
  private int triedUpTo;

  private BatchSearch(DiskFile file, long segmentBase, SegmentBounds bounds) throws IOException {
    this.file = file;
    this.bounds = bounds;
    this.end = (int) Math.min(bounds.sizeInBytes(), file.size());
    this.batches = new BatchScanner(file, 0, end, ScanBuffer.ofThisThread());
    this.runs = new BatchRuns(segmentBase, bounds);
  }

  /** The runs that the bounds allow, in the order of their positions. */
  static List<BatchRun> runsIn(DiskFile file, long segmentBase, SegmentBounds bounds)
      throws IOException {
    BatchSearch search = new BatchSearch(file, segmentBase, bounds);
    for (int position = 0; position < search.end && !search.runs.isFull(); ) {
      position = search.pass(position);
    }
    return search.runs.list();
  }

  /** Passes the batch or the damage at a position; returns where the next batch may begin. */
  private int pass(int position) throws IOException {
    if (!isBatchAt(position)) {
      return passDamage(position);
    }
    runs.visit(batches.batch(), position);
    runs.add(batches.batch(), position);
    return batches.endPosition();
  }

  private int passDamage(int position) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    BadSectors.read(file, bytes, position);
    RecordBatch header = RecordBatch.at(bytes.clear(), 0);
    long expectedOffset = runs.visit(header, position);
    long statedEnd =
        (long) position + RecordBatch.LOG_OVERHEAD_BYTES + bytes.getInt(RecordBatch.LENGTH_AT);
    boolean hasLength =
        statedEnd >= (long) position + RecordBatch.HEADER_BYTES
            && (statedEnd <= end || statedEnd - position <= bounds.batchBytesMax())
            && ((header.magic() == RecordBatch.MAGIC_V2 && header.baseOffset() == expectedOffset)
                || statedEnd == end
                || (statedEnd < end && isBatchAt((int) statedEnd)));
    int next =
        hasLength
            ? endOfDamaged(header, position, statedEnd, expectedOffset)
            : nextBatch(position + 1, end);
    runs.addDamaged(
        header, (hasLength && next == statedEnd) || endByChecksum(header, position, next) == next);
    return next;
  }

  /** The stated end of a damaged batch, or the first batch before it if the length is wrong. */
  private int endOfDamaged(RecordBatch header, int position, long statedEnd, long baseOffset)
      throws IOException {
    int limit = (int) Math.min(statedEnd, end);
    int first = nextBatch(position + 1, limit);
    long kept = bounds.keptOffset();
    if (first == limit) {
      return hasReasonToEndAt(header, statedEnd) ? limit : endBeyond(header, position, limit);
    }
    // A producer can give a prefix the checksum of the whole batch, and then wait for a fault.
    int checked =
        hasReasonToEndAt(header, statedEnd) ? NONE : endByChecksum(header, position, first);
    if (checked != NONE) {
      return checked;
    }
    // The file cannot be torn within this batch if it has later batches that were complete.
    boolean isComplete = baseOffset < kept && !InterruptedWrite.mayEndAt(end);
    for (int at = first; at < limit; at = nextBatch(batches.endPosition(), limit)) {
      if (batches.endPosition() > statedEnd
          || (statedEnd > end && isComplete && batches.batch().nextOffset() >= kept)) {
        return first;
      }
    }
    int at = nextBatch(first, limit);
    while (at < limit && !runs.addEnclosed(batches.batch(), at)) {
      at = nextBatch(batches.endPosition(), limit);
    }
    return limit;
  }

  /** Where a batch ends whose length is too small, by its checksum; else its stated end. */
  private int endBeyond(RecordBatch header, int position, int statedEnd) throws IOException {
    if (statedEnd < triedUpTo) {
      return statedEnd;
    }
    triedUpTo = nextBatch(statedEnd, end);
    return endByChecksum(header, position, triedUpTo) == triedUpTo ? triedUpTo : statedEnd;
  }

  /**
   * Moves to the first batch that begins between two positions; returns the second if none does.
   */
  private int nextBatch(int from, int limit) throws IOException {
    for (int at = from; at < limit && searchedBytes <= SEARCHED_SIZES_MAX * end; at++) {
      if (isBatchAt(at)) {
        return at;
      }
    }
    return limit;
  }

  /** Whether the log continues or ends where a header says, or a crash may have cut it before. */
  private boolean hasReasonToEndAt(RecordBatch header, long statedEnd) throws IOException {
    if (statedEnd > end) {
      return bounds.keptOffset() < bounds.endOffset() && InterruptedWrite.mayEndAt(end);
    }
    ByteBuffer next = ByteBuffer.allocate(Long.BYTES);
    BadSectors.read(file, next, statedEnd);
    return header.nextOffset() == (statedEnd == end ? bounds.keptOffset() : next.getLong(0));
  }

  private boolean isBatchAt(int position) throws IOException {
    if (!batches.movedTo(position).next()) {
      return false;
    }
    boolean isValid = batches.hasValidChecksum();
    searchedBytes += isValid ? 0 : batches.endPosition() - position;
    return isValid;
  }

  /**
   * The first position up to a limit at which a batch has its stored checksum, or {@link #NONE}.
   */
  private int endByChecksum(RecordBatch header, int position, int limit) throws IOException {
    CRC32C checksum = new CRC32C();
    ByteBuffer bytes = ByteBuffer.allocate(BatchScanner.HEADERS_BUFFER_BYTES).limit(0);
    for (int at = position + RecordBatch.ATTRIBUTES_AT; at < limit; ) {
      if (!bytes.hasRemaining()) {
        BadSectors.read(file, bytes.clear().limit(Math.min(bytes.capacity(), limit - at)), at);
        bytes.rewind();
      }
      checksum.update(bytes.get());
      at++;
      if (checksum.getValue() == header.storedCrc() && at - position >= RecordBatch.HEADER_BYTES) {
        return at;
      }
    }
    return NONE;
  }
}
