package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment batch by batch and verifies each checksum, so that compaction does not copy
 * damaged records with a valid checksum. Holds the file open.
 */
public final class SegmentReading implements AutoCloseable {
  private final Segment segment;
  private final BatchScanner batches;
  private final long endOffset;

  private long nextOffset;

  /** The checksum of the batches so far; 0 unless all of them are read. */
  private long checksum;

  /** The same two before the last batch, for {@link #repeat}. */
  private long offsetBefore;

  private long checksumBefore;
  private boolean isRepeated;

  private SegmentReading(Segment segment, BatchScanner batches, long endOffset, boolean isWhole) {
    this.endOffset = endOffset;
    this.checksum = isWhole ? Segment.EMPTY_CHECKSUM : 0;
    this.segment = segment;
    this.nextOffset = segment.baseOffset();
    this.batches = batches;
  }

  /**
   * From the batch on that holds an offset, or from the beginning if the segment begins after it.
   *
   * @param buffer to read into, until this is closed
   */
  public static SegmentReading from(PublishedView view, int index, long offset, ByteBuffer buffer)
      throws IOException {
    Segment segment = view.segments().get(index);
    DiskFile file = segment.file().acquire();
    int bytes = view.bytesOf(index);
    try {
      int found =
          offset <= segment.baseOffset()
              ? 0
              : SegmentLookup.positionOf(segment, file, offset, bytes);
      int start = found == SegmentLookup.NOT_FOUND ? bytes : found;
      // No replica repairs what lies below the log start offset.
      List<Damage> deleted =
          segment.health().damage().stream()
              .filter(damage -> damage.offsets().to() <= view.logStartOffset())
              .toList();
      return new SegmentReading(
          segment,
          new BatchScanner(file, start, bytes, buffer).skipping(deleted),
          view.endOffsetOf(index),
          /* isWhole= */ start == 0 && deleted.isEmpty());
    } catch (IOException | RuntimeException e) {
      segment.file().release();
      throw e;
    }
  }

  /**
   * The next batch, valid until the next call; null at the end.
   *
   * @throws WireException CORRUPT_MESSAGE if it is damaged
   */
  public @Nullable RecordBatch next() throws IOException {
    return next(Integer.MAX_VALUE, PeakMemory.uncharged());
  }

  /**
   * Like {@link #next()}.
   *
   * @throws WireException MESSAGE_TOO_LARGE if the batch has more bytes
   * @throws PeakMemory.NoMemoryNow after which {@link #repeat} lets the reading go on
   */
  @Nullable RecordBatch next(long bytesMax, PeakMemory memory) throws IOException {
    if (!isRepeated && !advance()) {
      return null;
    }
    isRepeated = false;
    offsetBefore = nextOffset;
    checksumBefore = checksum;
    if (batches.batch().sizeInBytes() > bytesMax) {
      RecordBatch header = checkedHeader();
      throw new WireException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "The batch at offset %s of %s has %s bytes, too many to compact with this heap. Increase it"
              .formatted(header.baseOffset(), segment, header.sizeInBytes()));
    }
    memory.hold(PeakMemory.Buffer.STORED, batches.batch().sizeInBytes());
    RecordBatch batch = batches.inMemory();
    memory.hold(PeakMemory.Buffer.INFLATED, Compression.inflatedAtOnce(batch));
    return checked(batch, batch.hasValidCrc());
  }

  /** Makes {@link #next} read the batch of its last call again. */
  void repeat() {
    isRepeated = true;
    nextOffset = offsetBefore;
    checksum = checksumBefore;
  }

  /** Like {@link #next()}, but only a control batch is sure to have more than its header. */
  @Nullable RecordBatch nextHeader() throws IOException {
    if (!advance()) {
      return null;
    }
    RecordBatch header = checkedHeader();
    return header.isControl() ? batches.inMemory() : header;
  }

  private boolean advance() throws IOException {
    if (batches.next()) {
      return true;
    }
    if (!batches.isAtEnd()
        || (checksum != 0 && segment.contradicts(checksum, batches.endPosition()))) {
      throw damaged("after position " + batches.endPosition());
    }
    return false;
  }

  private RecordBatch checkedHeader() throws IOException {
    boolean hasValidCrc = batches.hasValidChecksum();
    return checked(batches.batch(), hasValidCrc);
  }

  private RecordBatch checked(RecordBatch batch, boolean hasValidCrc) {
    if (!hasValidCrc || batch.baseOffset() < nextOffset || batch.nextOffset() > endOffset) {
      throw damaged("at offset " + batch.baseOffset());
    }
    nextOffset = batch.nextOffset();
    checksum = checksum == 0 ? 0 : Segment.checksumAfter(checksum, batch);
    return batch;
  }

  /** Whether the batch of the last call ends the segment. */
  boolean isAtEnd() {
    return batches.isAtEnd();
  }

  @Override
  public void close() {
    segment.file().release();
  }

  private WireException damaged(String where) {
    segment.health().suspect();
    return new WireException(
        ErrorCode.CORRUPT_MESSAGE, "%s is damaged %s".formatted(segment, where));
  }
}
