package dev.ritsem.wire.record;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * The heap buffer that a batch is written to; grows up to a bound. Beyond the bound it drops what
 * is written and remembers the overflow, so that a codec can finish its stream.
 */
final class BatchBuffer extends ByteBufferOutputStream {
  private static final int INITIAL_BYTES_MIN = 512;

  private static final long REWRITTEN_BYTES_MAX = OperationLimit.REWRITTEN_BATCH.bytes();

  /** Beyond this, a buffer for rewriting does not grow: it would be on the heap twice meanwhile. */
  private static final int GROWN_BYTES_MAX = PeakMemory.ORDINARY_BYTES_MAX;

  private final int heldBytesMax;
  private final int bytesMax;
  private long droppedBytes;

  /** Writes the records of a batch, the same ones at each call. */
  interface Content<E extends Exception> {
    void writeTo(BatchBuffer buffer) throws E;
  }

  /** Creates a buffer with space for a batch's header before its position. */
  BatchBuffer(int initialBytes, int bytesMax) {
    this(initialBytes, bytesMax, bytesMax);
  }

  private BatchBuffer(int initialBytes, int heldBytesMax, int bytesMax) {
    super(Math.max(INITIAL_BYTES_MIN, Math.min(initialBytes, heldBytesMax)));
    this.heldBytesMax = heldBytesMax;
    this.bytesMax = bytesMax;
    position(RecordBatch.HEADER_BYTES);
  }

  /**
   * A buffer with the new records of a batch, unless it has {@link #overflowed}. Large records that
   * outgrow the batch are only measured at first, and then written to a buffer of their size.
   */
  static <E extends Exception> BatchBuffer rewriting(
      RecordBatch batch, int bytesMax, PeakMemory memory, Content<E> content) throws E {
    int heldBytesMax = Math.min(bytesMax, Math.max(GROWN_BYTES_MAX, batch.sizeInBytes()));
    memory.hold(PeakMemory.Buffer.REWRITTEN, heldBytesMax);
    BatchBuffer first = new BatchBuffer(batch.sizeInBytes(), heldBytesMax, bytesMax);
    content.writeTo(first);
    if (first.droppedBytes == 0 || first.overflowed()) {
      return first;
    }
    memory.hold(PeakMemory.Buffer.REWRITTEN, heldBytesMax + first.writtenBytes());
    BatchBuffer exact = new BatchBuffer((int) first.writtenBytes(), bytesMax);
    content.writeTo(exact);
    return exact;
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
    return writtenBytes() > bytesMax;
  }

  private long writtenBytes() {
    return position() + droppedBytes;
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

  private boolean hasRoomFor(int length) {
    if (droppedBytes > 0 || length > heldBytesMax - position()) {
      droppedBytes += length;
      return false;
    }
    reserve(length);
    return true;
  }

  /**
   * Makes room for so many bytes, within the bound. Doubles the buffer at least; the superclass
   * grows by a tenth, which needs more copies.
   */
  void reserve(long length) {
    if (length > remaining()) {
      ensureRemaining((int) Math.min(heldBytesMax - position(), Math.max(length, position())));
    }
  }
}
