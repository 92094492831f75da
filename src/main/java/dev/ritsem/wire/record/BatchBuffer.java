package dev.ritsem.wire.record;

import dev.ritsem.base.limit.OperationLimit;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * The heap buffer that a batch is written to; grows up to a bound. Beyond the bound it drops what
 * is written and remembers the overflow, so that a codec can finish its stream.
 */
final class BatchBuffer extends ByteBufferOutputStream {
  private static final int INITIAL_BYTES_MIN = 512;

  private static final long REWRITTEN_BYTES_MAX = OperationLimit.REWRITTEN_BATCH.bytes();

  private final int bytesMax;
  private boolean overflowed;

  /** Creates a buffer with space for a batch's header before its position. */
  BatchBuffer(int initialBytes, int bytesMax) {
    super(Math.max(INITIAL_BYTES_MIN, Math.min(initialBytes, bytesMax)));
    this.bytesMax = bytesMax;
    position(RecordBatch.HEADER_BYTES);
  }

  /**
   * How large a batch may get when a broker rewrites it. Its producer chooses how well it is
   * compressed, and may choose the topic's codec too.
   */
  static int rewrittenBytesMax(RecordBatch batch) {
    long bytes = Math.max(REWRITTEN_BYTES_MAX, batch.sizeInBytes() + batch.sizeInBytes() / 4L);
    return (int) Math.min(bytes, Integer.MAX_VALUE - Long.BYTES);
  }

  boolean overflowed() {
    return overflowed;
  }

  @Override
  public void write(int value) {
    if (hasRoomFor(1)) {
      super.write(value);
    }
  }

  @Override
  public void write(byte[] source, int offset, int length) {
    if (hasRoomFor(length)) {
      super.write(source, offset, length);
    }
  }

  @Override
  public void write(ByteBuffer source) {
    if (hasRoomFor(source.remaining())) {
      super.write(source);
    }
  }

  /** Doubles the buffer; the superclass grows by a tenth, which needs more copies. */
  private boolean hasRoomFor(int length) {
    int left = bytesMax - position();
    overflowed |= length > left;
    if (!overflowed && length > remaining()) {
      ensureRemaining(Math.max(length, Math.min(left, position())));
    }
    return !overflowed;
  }
}
