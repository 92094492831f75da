package dev.ritsem.broker.log.damage;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.ScanBuffer;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentHealth;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads the batches of a segment in order, as long as they are intact. A batch's checksum leaves
 * out its base offset, length and leader epoch, so these are checked against the neighbouring
 * batches, the leader epochs of the log and the checksum of the segment. If anything is wrong, a
 * {@link DamageMap} locates the damage. Blocks.
 */
public final class SegmentVerifier {
  /** How many batches a window may read beyond its end to confirm its offsets. */
  private static final int CONFIRMING_BATCHES_MAX = 8;

  private final Segment segment;
  private final SegmentBounds bounds;
  private final SegmentHealth.Findings findingsAtStart;
  private List<Damage> damage = List.of();

  private int position;
  private long nextOffset;
  private long checksum = Segment.EMPTY_CHECKSUM;

  /** Whether offsets are missing before the last batch, so that its base offset may be wrong. */
  private boolean isAfterGap;

  public SegmentVerifier(Segment segment, SegmentBounds bounds) {
    this.segment = segment;
    this.bounds = bounds;
    this.findingsAtStart = segment.health().findings();
    this.nextOffset = segment.baseOffset();
  }

  /** Verifies a whole segment. */
  public static List<Damage> damageOf(Segment segment, SegmentBounds bounds) throws IOException {
    SegmentVerifier verifier = new SegmentVerifier(segment, bounds);
    verifier.verify(Integer.MAX_VALUE);
    return verifier.damage();
  }

  public SegmentHealth.Findings findingsAtStart() {
    return findingsAtStart;
  }

  public boolean isDone() {
    return position >= bounds.sizeInBytes();
  }

  /** What was found so far, in order. */
  public List<Damage> damage() {
    return damage;
  }

  /** The checksum of an intact segment that was read to its end. */
  public long checksum() {
    return checksum;
  }

  /**
   * Verifies the next batches. An unreadable or missing file counts as damage.
   *
   * @param bytes about how much to read
   * @return how much was read
   * @throws IOException if the process lacks file handles or memory
   */
  public int verify(int bytes) throws IOException {
    int start = position;
    long until = Math.min(bounds.sizeInBytes(), (long) start + bytes);
    try {
      segment.file().requireExists();
      verifyUpTo(until);
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      damagedFrom(nextOffset, position);
    }
    boolean hasReadAll = isDone() && damage.stream().allMatch(one -> one.position() >= position);
    if (hasReadAll && segment.contradicts(checksum, position)) {
      damagedFrom(segment.baseOffset(), 0);
    }
    return position - start;
  }

  private void verifyUpTo(long until) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      int end = (int) Math.min(bounds.sizeInBytes(), file.size());
      if (!acceptUpTo(new BatchScanner(file, position, end, ScanBuffer.ofThisThread()), until)) {
        damage =
            DamageMap.of(file, segment.baseOffset(), endsEarly() ? bounds.withoutGaps() : bounds)
                .damage();
        position = bounds.sizeInBytes();
      } else if (isDone() && segment.isSealedAt(position) && file.size() > position) {
        int fileBytes = (int) Math.min(Integer.MAX_VALUE, file.size());
        OffsetRange none = new OffsetRange(bounds.endOffset(), bounds.endOffset());
        damage = List.of(new Damage(none, position, fileBytes));
      }
    } finally {
      segment.file().release();
    }
  }

  /**
   * Whether the batches have used up all offsets before the size that the segment is known to have
   * had. One of the gaps before them cannot be real then.
   */
  private boolean endsEarly() {
    return nextOffset == bounds.endOffset()
        && segment.checksum() != Segment.UNKNOWN_CHECKSUM
        && segment.isSizeKnown();
  }

  /**
   * Verifies the batches from an intact one on, and after a gap a few more, which confirm the
   * offsets of the last.
   *
   * @param from the position of a batch; {@code firstOffset} is the lowest base offset that it can
   *     have
   * @return the offset after the last confirmed batch; -1 if a batch is damaged
   */
  public long verifyWindow(DiskFile file, int from, long firstOffset, long until)
      throws IOException {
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
    int confirming = bounds.compacted() ? 1 : CONFIRMING_BATCHES_MAX;
    for (; intact && isAfterGap && !isDone() && confirming > 0; confirming--) {
      intact = acceptUpTo(batches, position + 1L);
    }
    return !intact ? -1 : isDone() ? bounds.endOffset() : confirmed;
  }

  /**
   * Whether the offsets of the window that was just verified are right. Where gaps are usual, a
   * batch can move without contradicting a neighbor. May read all headers of the segment.
   */
  public boolean confirmsOffsets(DiskFile file, int from) throws IOException {
    return !bounds.compacted() || segment.mayHaveHeaders(file, from, position);
  }

  /** Whether all batches up to a position are intact. */
  private boolean acceptUpTo(BatchScanner batches, long until) throws IOException {
    while (position < until) {
      if (!batches.next()
          || batches.batch().baseOffset() < nextOffset
          || !bounds.allow(batches.batch(), segment.baseOffset())
          || !batches.hasValidChecksum()) {
        return false;
      }
      RecordBatch batch = batches.batch();
      isAfterGap = batch.baseOffset() > nextOffset;
      checksum = Segment.checksumAfter(checksum, batch);
      position = batches.endPosition();
      nextOffset = batch.nextOffset();
    }
    return true;
  }

  /** The rest of the segment is one damaged range. */
  private void damagedFrom(long offset, int from) {
    damage =
        List.of(
            new Damage(new OffsetRange(offset, bounds.endOffset()), from, bounds.sizeInBytes()));
    position = bounds.sizeInBytes();
  }
}
