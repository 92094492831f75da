package dev.ritsem.log;

import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.model.FileFaults;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the batches of a segment and finds those that are damaged. A batch's checksum leaves out
 * its base offset, length and leader epoch, so these are checked against the neighbouring batches,
 * the leader epochs of the log and the checksum of the segment. Blocks.
 */
final class SegmentVerifier {
  private static final int NO_POSITION = -1;

  /** The limit of the checksums that searches compute in vain, in sizes of the segment. */
  private static final long SEARCHED_SIZES_MAX = 4;

  private final Segment segment;
  private final Bounds bounds;
  private final List<Damage> damage = new ArrayList<>();

  private int position;
  private long nextOffset;
  private long checksum = Segment.EMPTY_CHECKSUM;

  /** Where the last batch begins if offsets are missing before it: its base offset may be wrong. */
  private int positionAfterGap = NO_POSITION;

  private long offsetBeforeGap;

  /** Record values can be full of forged headers, each of which claims the rest of the segment. */
  private long searchedBytes;

  /**
   * What is known about a segment's batches.
   *
   * @param sizeInBytes the size that the file should have
   * @param endOffset no batch ends after it
   * @param epochsEnd the leader epochs are known to be right below this offset
   */
  record Bounds(int sizeInBytes, long endOffset, LeaderEpochs epochs, long epochsEnd) {}

  SegmentVerifier(Segment segment, Bounds bounds) {
    this.segment = segment;
    this.bounds = bounds;
    this.nextOffset = segment.baseOffset();
  }

  /** Verifies a whole segment. */
  static List<Damage> damageOf(Segment segment, Bounds bounds) throws IOException {
    SegmentVerifier verifier = new SegmentVerifier(segment, bounds);
    verifier.verify(Integer.MAX_VALUE);
    return verifier.damage();
  }

  boolean isDone() {
    return position >= bounds.sizeInBytes();
  }

  /** What was found so far, in order. */
  List<Damage> damage() {
    return List.copyOf(damage);
  }

  /** The checksum of an intact segment that was read to its end. */
  long checksum() {
    return checksum;
  }

  /**
   * Verifies the next batches. An unreadable or missing file counts as damage.
   *
   * @param bytes about how much to read
   * @return how much was read
   * @throws IOException if the process lacks file handles or memory
   */
  int verify(int bytes) throws IOException {
    int start = position;
    long until = Math.min(bounds.sizeInBytes(), (long) start + bytes);
    try {
      segment.file().requireExists();
      verifyUpTo(until);
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      skipTo(bounds.sizeInBytes(), bounds.endOffset());
    }
    if (isDone() && damage.isEmpty() && segment.contradicts(checksum, position)) {
      damage.add(
          new Damage(new OffsetRange(segment.baseOffset(), bounds.endOffset()), 0, position));
    }
    return position - start;
  }

  private void verifyUpTo(long until) throws IOException {
    ByteBuffer buffer = ScanBuffer.ofThisThread();
    DiskFile file = segment.file().acquire();
    try {
      int end = (int) Math.min(bounds.sizeInBytes(), file.size());
      while (position < until) {
        BatchScanner batches = new BatchScanner(file, position, end, buffer);
        if (!acceptUpTo(batches, until)) {
          skipDamage(file, end, buffer);
        }
      }
    } finally {
      segment.file().release();
    }
  }

  /**
   * Verifies the batches from an intact one on, and one more, which confirms the offsets of the
   * last.
   *
   * @param from the position of a batch; {@code firstOffset} is the lowest base offset that it can
   *     have
   * @return the offset after the last confirmed batch; -1 if a batch is damaged
   */
  long verifyWindow(DiskFile file, int from, long firstOffset, long until) throws IOException {
    position = from;
    nextOffset = firstOffset;
    // A scanner fills its buffer, and a read by key needs only one batch.
    ByteBuffer buffer = ScanBuffer.ofThisThread().clear();
    long readBytes = Math.max(0, until - from) + BatchScanner.HEADERS_BUFFER_BYTES;
    BatchScanner batches =
        new BatchScanner(
            file,
            from,
            bounds.sizeInBytes(),
            buffer.slice(0, (int) Math.min(buffer.capacity(), readBytes)));
    boolean intact = acceptUpTo(batches, Math.min(until, bounds.sizeInBytes()));
    long confirmed = nextOffset;
    intact =
        intact
            && (isDone() || positionAfterGap == NO_POSITION || acceptUpTo(batches, position + 1L));
    return !intact ? -1 : isDone() ? bounds.endOffset() : confirmed;
  }

  /**
   * Whether all batches up to a position are intact; if not, the position is that of the damage.
   */
  private boolean acceptUpTo(BatchScanner batches, long until) throws IOException {
    while (position < until) {
      if (!batches.next() || !isIntact(batches, nextOffset)) {
        blameGapIfOverlapping(batches);
        return false;
      }
      RecordBatch batch = batches.batch();
      positionAfterGap = batch.baseOffset() > nextOffset ? position : NO_POSITION;
      offsetBeforeGap = nextOffset;
      checksum = Segment.checksumAfter(checksum, batch);
      position = batches.endPosition();
      nextOffset = batch.nextOffset();
    }
    return true;
  }

  /** A batch that fits into the gap before its predecessor shows that the predecessor has moved. */
  private void blameGapIfOverlapping(BatchScanner batches) throws IOException {
    if (positionAfterGap != NO_POSITION
        && batches.endPosition() > position
        && isIntact(batches, offsetBeforeGap + 1)) {
      position = positionAfterGap;
      nextOffset = offsetBeforeGap;
    }
  }

  private boolean isIntact(BatchScanner batches, long baseOffsetMin) throws IOException {
    return isPlausible(batches.batch(), baseOffsetMin) && batches.hasValidChecksum();
  }

  private boolean isPlausible(RecordBatch batch, long baseOffsetMin) {
    return batch.baseOffset() >= baseOffsetMin
        && batch.lastOffset() - segment.baseOffset() <= Integer.MAX_VALUE
        && batch.lastOffset() >= batch.baseOffset()
        && batch.lastOffset() < bounds.endOffset()
        && (batch.baseOffset() >= bounds.epochsEnd() || bounds.epochs().agreeWith(batch));
  }

  /** Continues at the next intact batch, or at the end of the segment. */
  private void skipDamage(DiskFile file, int end, ByteBuffer buffer) throws IOException {
    // The stated length comes first: a record's value can contain bytes that look like a batch.
    BatchScanner damaged = new BatchScanner(file, position, end, buffer);
    if (damaged.next()
        && (damaged.endPosition() == bounds.sizeInBytes()
            && bounds.endOffset() - nextOffset == damaged.batch().lastOffsetDelta() + 1L)) {
      skipTo(bounds.sizeInBytes(), bounds.endOffset());
      return;
    }
    if (damaged.endPosition() > position
        && resumeAt(new BatchScanner(file, damaged.endPosition(), end, buffer))) {
      return;
    }
    BatchScanner search = new BatchScanner(file, position, end, buffer);
    DamagedBatch first = new DamagedBatch(file, position, nextOffset);
    long searchedMax = SEARCHED_SIZES_MAX * bounds.sizeInBytes();
    for (int at = position + 1;
        at <= end - RecordBatch.HEADER_BYTES && searchedBytes <= searchedMax;
        at++) {
      if (search.movedTo(at).next()
          && isPlausible(search.batch(), nextOffset + 1)
          && first.mayEndAt(at)) {
        if (resumeAt(search.movedTo(at))) {
          return;
        }
        searchedBytes += search.endPosition() - at;
      }
    }
    skipTo(bounds.sizeInBytes(), bounds.endOffset());
  }

  private boolean resumeAt(BatchScanner batches) throws IOException {
    // The damaged bytes had at least one offset. Zeroes can also cover the next base offset.
    boolean intact = batches.next() && isIntact(batches, nextOffset + 1);
    if (intact) {
      skipTo(batches.position(), batches.batch().baseOffset());
    }
    return intact;
  }

  private void skipTo(int endPosition, long endOffset) {
    Damage last = damage.isEmpty() ? null : damage.get(damage.size() - 1);
    if (last != null && last.endPosition() == position) {
      damage.remove(damage.size() - 1);
      position = last.position();
      nextOffset = last.offsets().from();
    }
    damage.add(new Damage(new OffsetRange(nextOffset, endOffset), position, endPosition));
    position = endPosition;
    nextOffset = endOffset;
    positionAfterGap = NO_POSITION;
  }
}
