package dev.ritsem.broker.log.read;

import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.SegmentFile;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.atomic.AtomicBoolean;

/** Batches in a segment file, which stays open until the slice is released. */
final class FileRecordsSlice implements RecordsSlice {
  private final SegmentFile file;
  private final DiskFile open;
  private final int position;
  private final int sizeInBytes;
  private final AtomicBoolean released = new AtomicBoolean();

  /**
   * @param open what {@link SegmentFile#acquire} returned; this slice releases it
   */
  FileRecordsSlice(SegmentFile file, DiskFile open, int position, int sizeInBytes) {
    this.file = file;
    this.open = open;
    this.position = position;
    this.sizeInBytes = sizeInBytes;
  }

  @Override
  public int sizeInBytes() {
    return sizeInBytes;
  }

  @Override
  public boolean isInMemory() {
    return false;
  }

  @Override
  public long transferTo(WritableByteChannel channel, long from) throws IOException {
    long remaining = sizeInBytes - from;
    if (remaining <= 0) {
      return 0;
    }
    requireUncut();
    long at = position + from;
    long sent = open.transferTo(at, remaining, channel);
    if (sent == 0 && open.size() <= at) {
      throw new EOFException(
          "%s ends at position %s; expected data starting at position %s"
              .formatted(file.path(), open.size(), at));
    }
    return sent;
  }

  @Override
  public ByteBuffer toByteBuffer() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(sizeInBytes);
    copyTo(bytes, 0);
    return bytes.flip();
  }

  @Override
  public void copyTo(ByteBuffer target, int from) throws IOException {
    int wanted = Math.min(target.remaining(), sizeInBytes - from);
    ByteBuffer bytes = target.slice(target.position(), wanted);
    int read = open.read(bytes, position + from);
    if (read < wanted) {
      throw new EOFException(
          "%s contains only %s of the %s bytes expected at position %s"
              .formatted(file.path(), read, wanted, position + from));
    }
    requireUncut();
    target.position(target.position() + wanted);
  }

  /** A slice can wait for a slow consumer until other records have taken its place. */
  private void requireUncut() throws EOFException {
    if (file.isCutBefore(position + sizeInBytes)) {
      throw new EOFException(file.path() + " was truncated after its records were read");
    }
  }

  @Override
  public RecordsSlice first(int bytes) {
    return new FileRecordsSlice(file, open, position, bytes);
  }

  @Override
  public void release() {
    if (released.compareAndSet(false, true)) {
      file.release();
    }
  }
}
