package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compacts a group of adjacent segments into one: writes the batches that a {@link BatchCleaner}
 * retains to files with a temporary name. Each step copies a bounded number of bytes.
 */
final class SegmentCopy {
  private final PublishedView view;
  private final List<Segment> sources;
  private final BatchCleaner cleaner;
  private final MarkerScan markers;
  private final ByteBuffer readBuffer;
  private final ByteBuffer writeBuffer;
  private final long batchBytesMax;
  private final PeakMemory memory;
  private final int indexIntervalBytes;
  private final Segment target;
  private final DiskFile file;

  private int index;
  private @Nullable SegmentReading reading;
  private boolean changed;
  private boolean open = true;

  private SegmentCopy(
      PublishedView view,
      List<Segment> sources,
      BatchCleaner cleaner,
      MarkerScan markers,
      Buffers buffers,
      int indexIntervalBytes,
      Segment target)
      throws IOException {
    this.view = view;
    this.sources = sources;
    this.cleaner = cleaner;
    this.markers = markers;
    this.readBuffer = buffers.read();
    this.writeBuffer = buffers.write().clear();
    this.batchBytesMax = buffers.batchBytesMax();
    this.memory = buffers.memory();
    this.indexIntervalBytes = indexIntervalBytes;
    this.target = target;
    this.file = target.openForAppends();
    this.changed = sources.size() > 1;
  }

  /**
   * The buffers of a compaction; one is for its {@link MarkerScan}.
   *
   * @param batchBytesMax of the buffer that a larger batch gets for itself
   * @param memory is charged with that buffer
   */
  record Buffers(
      ByteBuffer read,
      ByteBuffer readAhead,
      ByteBuffer write,
      long batchBytesMax,
      PeakMemory memory) {}

  static SegmentCopy begin(
      PublishedView view,
      List<Segment> sources,
      BatchCleaner cleaner,
      MarkerScan markers,
      Buffers buffers,
      int indexIntervalBytes,
      Segment target)
      throws IOException {
    return new SegmentCopy(view, sources, cleaner, markers, buffers, indexIntervalBytes, target);
  }

  Segment target() {
    return target;
  }

  List<Segment> sources() {
    return sources;
  }

  /** Whether the result differs from the sources. */
  boolean hasChanged() {
    return changed;
  }

  /**
   * The offset after the last tombstone or marker that this copy has purged; 0 if there is none.
   */
  long purgedBefore() {
    return cleaner.purgedBefore() > target.baseOffset() ? cleaner.purgedBefore() : 0;
  }

  boolean isFinished() {
    return index == sources.size();
  }

  /**
   * Copies the next part.
   *
   * @return about how many bytes were read, without compression, and written
   */
  long run(long bytesMax, BooleanSupplier isTimeUp) throws IOException {
    long bytes = 0;
    while (bytes < bytesMax && !isFinished() && (bytes == 0 || !isTimeUp.getAsBoolean())) {
      if (reading == null) {
        bytes += beginSource(bytesMax - bytes);
      } else {
        bytes += copyNext(reading);
      }
    }
    return bytes;
  }

  private long copyNext(SegmentReading source) throws IOException {
    try {
      RecordBatch batch = source.next(batchBytesMax, memory);
      if (batch == null) {
        endSource();
        return 0;
      }
      long inflated = cleaner.inflatedBytes();
      long bytes = (long) batch.sizeInBytes() + copy(batch, source.isAtEnd());
      return bytes + cleaner.inflatedBytes() - inflated;
    } catch (PeakMemory.NoMemoryNow e) {
      source.repeat();
      throw e;
    }
  }

  /** Makes the files survive a crash of the machine. */
  void force() throws IOException {
    flush();
    target.writeIndexes();
    target.setLastModifiedMs(sources.getLast().lastModifiedMs());
    target.force(true);
    close();
    target.unloadIndexes();
  }

  void close() {
    if (reading != null) {
      reading.close();
      reading = null;
    }
    if (open) {
      open = false;
      target.file().endAppends();
      target.file().release();
    }
  }

  /** Opens the next source once its transactions are decided; returns the bytes read for that. */
  private long beginSource(long bytesMax) throws IOException {
    long baseOffset = sources.get(index).baseOffset();
    int inView = view.floor(baseOffset);
    long bytes = markers.run(view.endOffsetOf(inView), bytesMax);
    if (markers.hasDecided(view.endOffsetOf(inView))) {
      cleaner.expect(markers.takeAborted(view.endOffsetOf(inView)));
      reading = SegmentReading.from(view, inView, baseOffset, readBuffer);
    }
    return bytes;
  }

  private void endSource() {
    if (reading != null) {
      reading.close();
      reading = null;
    }
    index++;
  }

  private int copy(RecordBatch batch, boolean endsSource) throws IOException {
    boolean endsTarget = endsSource && index == sources.size() - 1;
    RecordBatch cleaned = cleaner.clean(batch, endsTarget, aborted -> indexAborted(aborted));
    changed |= cleaned != batch;
    if (cleaned == null) {
      return 0;
    }
    write(cleaned);
    return cleaned.sizeInBytes();
  }

  private void indexAborted(AbortedTransaction aborted) {
    try {
      target.transactionIndex().append(aborted);
    } catch (IOException e) {
      throw new LogIoException("write", target.transactionIndex().file().path(), e);
    }
  }

  private void write(RecordBatch batch) throws IOException {
    int size = batch.sizeInBytes();
    ByteBuffer bytes = batch.buffer().slice(batch.position(), size);
    if (size > writeBuffer.remaining()) {
      flush();
    }
    if (size > writeBuffer.capacity()) {
      append(bytes);
    } else {
      writeBuffer.put(bytes);
    }
  }

  private void flush() throws IOException {
    writeBuffer.flip();
    if (writeBuffer.hasRemaining()) {
      append(writeBuffer);
    }
    writeBuffer.clear();
  }

  private void append(ByteBuffer batches) throws IOException {
    if (!target.fits(batches.remaining(), target.baseOffset())) {
      throw new IOException("the cleaned data exceeds the maximum segment size");
    }
    target.append(batches, file);
    target.appended(batches, indexIntervalBytes);
  }
}
