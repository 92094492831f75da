package dev.ritsem.broker.tier;

import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.atomic.AtomicBoolean;

/** Record batches in memory that is used for others after the release. */
final class HeldRecordsSlice implements RecordsSlice {
  private final ByteBuffer bytes;
  private final MemoryRecordsSlice slice;
  private final Runnable onRelease;
  private final AtomicBoolean released = new AtomicBoolean();

  HeldRecordsSlice(ByteBuffer bytes, Runnable onRelease) {
    this.bytes = bytes;
    this.slice = new MemoryRecordsSlice(bytes);
    this.onRelease = onRelease;
  }

  @Override
  public int sizeInBytes() {
    return slice.sizeInBytes();
  }

  @Override
  public boolean isInMemory() {
    return true;
  }

  @Override
  public long transferTo(WritableByteChannel channel, long position) throws IOException {
    return slice.transferTo(channel, position);
  }

  @Override
  public ByteBuffer toByteBuffer() {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  @Override
  public void copyTo(ByteBuffer target, int from) {
    slice.copyTo(target, from);
  }

  @Override
  public RecordsSlice first(int count) {
    return new HeldRecordsSlice(bytes.slice(0, count), this::release);
  }

  @Override
  public void release() {
    if (released.compareAndSet(false, true)) {
      onRelease.run();
    }
  }
}
