package dev.ritsem.wire.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Splits the received bytes of a connection into frames: a 4-byte length and that many bytes.
 *
 * <p>A frame that is complete in a read buffer is a view of it. Any other is assembled in a
 * separate buffer, into which the socket is read directly ({@link #bufferForReading}). This buffer
 * grows with the received bytes, at most fourfold at a time: an announced length reserves at most
 * {@value #FIRST_BYTES} bytes.
 *
 * <p>Used on the connection's event loop only.
 */
public final class FrameAssembler {
  /** What to do with a frame. */
  public interface Receiver {
    /**
     * Takes one frame.
     *
     * @param holder the buffer in which it lies; retain it to use the bytes later
     * @param start where in the holder it begins
     * @param length how long it is
     */
    void onFrame(ByteBuf holder, int start, int length);

    /**
     * Whether another frame is welcome now. If not, {@link FrameAssembler#resume} is called later.
     */
    boolean wantsFrames();

    /**
     * Whether so many more bytes may be reserved. If not, {@link FrameAssembler#resume} is called
     * later.
     */
    boolean hasMemory(int more);
  }

  /** A frame whose length is not allowed, or not at present. */
  public static final class FrameLengthException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FrameLengthException(String message) {
      super(message, null, false, false);
    }
  }

  private static final int LENGTH_BYTES = 4;

  /** The first four bytes of an HTTP response, taken for a length. */
  public static final int HTTP = 0x4854_5450;

  public static final String NOT_KAFKA =
      "this port serves HTTP; use the port of a Kafka listener, by default 9092";

  /** What a TLS connection begins with: a handshake record of version 3. */
  private static final int TLS_HANDSHAKE = 0x1603;

  /** First capacity of a frame's own buffer. */
  private static final int FIRST_BYTES = 65_536;

  /** What a connection's earlier frames can earn it as a first capacity. */
  private static final int PROVEN_BYTES_MAX = 1_048_576;

  /** The least by which a buffer grows while memory is short. */
  private static final int SHORT_STEP_BYTES_MIN = 8_192;

  /**
   * The old buffer is not charged while it is copied, so that of such a frame grows to a quarter of
   * its length, and then at once to all of it.
   */
  private static final int HUGE_FRAME_BYTES = 16 << 20;

  private static final int READ_BYTES_MIN = 2_048;
  private static final int READ_BYTES_MAX = 32_768;

  /**
   * The read size after a large frame. It is small, so that nearly all of the next large frame is
   * read directly into its own buffer and not copied.
   */
  private static final int LARGE_FRAME_BYTES = 32_768;

  private static final int READ_BYTES_AFTER_LARGE_FRAME = 1_024;

  private int frameBytesMax;
  private final ConnectionMemory memory;
  private final Receiver receiver;

  /** First capacity of the next frame's own buffer. */
  private int firstBytes = FIRST_BYTES;

  /** How much the next read of an unknown frame takes. */
  private int readBytes = READ_BYTES_MIN;

  /** Bytes that have been read, and wait for memory or until frames are welcome again. */
  private @Nullable ByteBuf backlog;

  /** The frame that is being assembled, without its length; else null. */
  private @Nullable ByteBuf partial;

  /** Full length of {@link #partial}. */
  private int partialLength;

  /** The first bytes of a length, and how many; 0 to 3. */
  private int lengthPrefix;

  private int lengthPrefixBytes;

  public FrameAssembler(int frameBytesMax, ConnectionMemory memory, Receiver receiver) {
    this.frameBytesMax = frameBytesMax;
    this.memory = memory;
    this.receiver = receiver;
  }

  /** Allows frames of another length from the next one on. */
  public void allow(int bytesMax) {
    frameBytesMax = bytesMax;
  }

  /** Whether a frame has begun and is not complete. */
  public boolean midFrame() {
    return partial != null || lengthPrefixBytes > 0;
  }

  /** How long the frame that is being assembled will be; 0 if there is none. */
  public int lengthInProgress() {
    return partial == null ? 0 : partialLength;
  }

  /** Whether bytes wait that could not be taken. */
  public boolean hasBacklog() {
    return backlog != null;
  }

  /** The buffer into which the socket is read next; one reference goes to the reader. */
  ByteBuf bufferForReading(ByteBufAllocator allocator) {
    if (partial == null || backlog != null || !mayFill(partial)) {
      return allocator.directBuffer(readBytes);
    }
    ByteBuf frame = withRoom(partial);
    return frame.retain();
  }

  /** Takes over the read buffer, with its reference. */
  @SuppressWarnings("ReferenceEquality") // Whether it is the very buffer that was handed out.
  public void onBytes(ByteBuf bytes) {
    try {
      if (bytes == partial) {
        finishIfComplete();
        return;
      }
      adaptReadSize(bytes);
      if (backlog != null) {
        appendToBacklog(bytes);
      } else {
        cut(bytes);
      }
    } finally {
      bytes.release();
    }
  }

  /** Passes on complete frames as long as the receiver accepts them. */
  public void resume() {
    ByteBuf waiting = backlog;
    if (waiting == null) {
      return;
    }
    backlog = null;
    try {
      cut(waiting);
    } finally {
      waiting.release();
      chargeBacklog();
    }
  }

  /** Releases bytes that are not a complete frame. */
  public void close() {
    if (backlog != null) {
      backlog.release();
      backlog = null;
    }
    if (partial != null) {
      memory.releaseIncomplete();
      partial.release();
      partial = null;
    }
  }

  private void cut(ByteBuf bytes) {
    while (bytes.isReadable()) {
      if (!receiver.wantsFrames() || !mayTakeFrom(bytes)) {
        backlog = bytes.retain();
        chargeBacklog();
        return;
      }
      if (partial != null) {
        fillPartial(bytes);
      } else if (lengthPrefixBytes > 0 || bytes.readableBytes() < LENGTH_BYTES) {
        readLengthByte(bytes);
      } else {
        int length = bytes.readInt();
        if (bytes.readableBytes() >= length) {
          int start = bytes.readerIndex();
          bytes.skipBytes(length);
          receiver.onFrame(bytes, start, length);
        } else {
          startPartial(length, bytes);
        }
      }
    }
  }

  /** Whether there is memory for the next step of {@link #cut}. Checks the length of a frame. */
  private boolean mayTakeFrom(ByteBuf bytes) {
    if (partial != null) {
      return mayFill(partial);
    }
    int arrived = bytes.readableBytes() - LENGTH_BYTES;
    if (lengthPrefixBytes > 0 || arrived < 0) {
      return receiver.hasMemory(READ_BYTES_MIN);
    }
    int length = checkLength(bytes.getInt(bytes.readerIndex()));
    return receiver.hasMemory(length <= arrived ? length : Math.min(length, READ_BYTES_MIN));
  }

  private boolean mayFill(ByteBuf frame) {
    int capacity = frame.capacity();
    return frame.isWritable() || receiver.hasMemory(growth(capacity, capacityAfter(capacity)));
  }

  private static int growth(int capacity, int larger) {
    return DirectPool.bytesTaken(larger) - DirectPool.bytesTaken(capacity);
  }

  private void readLengthByte(ByteBuf bytes) {
    lengthPrefix = (lengthPrefix << 8) | bytes.readUnsignedByte();
    lengthPrefixBytes++;
    if (lengthPrefixBytes == LENGTH_BYTES) {
      int length = checkLength(lengthPrefix);
      lengthPrefix = 0;
      lengthPrefixBytes = 0;
      startPartial(length, bytes);
      finishIfComplete();
    }
  }

  private int checkLength(int length) {
    if (length < 0 || length > frameBytesMax) {
      if (length >>> Short.SIZE == TLS_HANDSHAKE) {
        throw new FrameLengthException("the peer uses TLS, but this listener does not");
      }
      if (length == HTTP) {
        throw new FrameLengthException(NOT_KAFKA);
      }
      throw new FrameLengthException(
          "invalid frame size of %s bytes; the maximum is %s".formatted(length, frameBytesMax));
    }
    return length;
  }

  private void startPartial(int length, ByteBuf bytes) {
    if (length >= LARGE_FRAME_BYTES) {
      readBytes = READ_BYTES_AFTER_LARGE_FRAME;
    }
    int capacity = Math.min(length, memory.isShort() ? READ_BYTES_MIN : firstBytes);
    int taken = DirectPool.bytesTaken(capacity);
    checkRoom(taken);
    ByteBuf frame = bytes.alloc().directBuffer(capacity, length);
    memory.reserveIncomplete(taken);
    partial = frame;
    partialLength = length;
  }

  private void fillPartial(ByteBuf bytes) {
    ByteBuf frame = withRoom(partial);
    int count = Math.min(frame.writableBytes(), bytes.readableBytes());
    frame.writeBytes(bytes, count);
    finishIfComplete();
  }

  private void finishIfComplete() {
    ByteBuf frame = partial;
    if (frame == null || frame.readableBytes() < partialLength) {
      return;
    }
    partial = null;
    memory.releaseIncomplete();
    firstBytes = Math.max(firstBytes, Math.min(partialLength, PROVEN_BYTES_MAX));
    try {
      receiver.onFrame(frame, 0, partialLength);
    } finally {
      frame.release();
    }
  }

  /** The same frame, in a larger buffer if it has filled its own. */
  private ByteBuf withRoom(@Nullable ByteBuf frame) {
    if (frame == null) {
      throw new IllegalStateException("no frame is being assembled");
    }
    if (frame.isWritable()) {
      return frame;
    }
    int capacity = capacityAfter(frame.capacity());
    int taken = growth(frame.capacity(), capacity);
    checkRoom(taken);
    memory.reserveIncomplete(taken);
    ByteBuf larger = frame.alloc().directBuffer(capacity, partialLength);
    larger.writeBytes(frame);
    frame.release();
    partial = larger;
    return larger;
  }

  private int capacityAfter(int capacity) {
    // A connection that was not reading when memory became short gets here once more.
    long next =
        capacity
            + (memory.isShort() ? Math.max(SHORT_STEP_BYTES_MIN, capacity / 4) : 3L * capacity);
    if (partialLength < HUGE_FRAME_BYTES) {
      return (int) Math.min(partialLength, next);
    }
    int quarter = partialLength / 4;
    return capacity < quarter ? (int) Math.min(quarter, next) : partialLength;
  }

  private void checkRoom(int more) {
    if (memory.crowdsOutOthers(more)) {
      throw new FrameLengthException(ConnectionMemory.CROWDS_OUT_OTHERS);
    }
  }

  private void appendToBacklog(ByteBuf bytes) {
    ByteBuf waiting = backlog;
    if (waiting == null) {
      throw new IllegalStateException("there is no backlog");
    }
    ByteBuf both = bytes.alloc().directBuffer(waiting.readableBytes() + bytes.readableBytes());
    both.writeBytes(waiting).writeBytes(bytes);
    waiting.release();
    backlog = both;
    chargeBacklog();
  }

  private void chargeBacklog() {
    memory.backlog(backlog == null ? 0 : backlog.capacity());
  }

  private void adaptReadSize(ByteBuf bytes) {
    int read = bytes.readableBytes();
    if (!bytes.isWritable()) {
      readBytes = Math.min(READ_BYTES_MAX, 4 * readBytes);
    } else if (read < readBytes / 4 || readBytes < READ_BYTES_MIN) {
      readBytes = Math.max(READ_BYTES_MIN, readBytes / 2);
    }
  }
}
