package dev.ritsem.wire.transport;

import dev.ritsem.wire.record.RecordsSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a connection sends: frames, laid one after another into pooled buffers, so that all of one
 * turn of the event loop leave with one system call. Long runs of records go between, straight from
 * their file. Used on the event loop only.
 */
public final class FrameSender {
  /** Room for a few dozen small frames. */
  private static final int BUFFER_BYTES = 4_096;

  /** Less is not measured: the charge for the connection itself covers it. */
  private static final int MEASURED_BYTES = 16_384;

  /** The objects of a slice, and of the bytes before it, in the channel's queue. */
  private static final int SLICE_BYTES = 400;

  /** More leaves before the end of the turn. */
  private static final int UNFLUSHED_BYTES_MAX = 262_144;

  private final Channel channel;
  private final ConnectionMemory memory;
  private final Runnable flushTask = this::flush;

  /** Bytes that were not handed to the channel yet; null if there is no buffer. */
  private @Nullable ByteBuf pending;

  /** Whether {@link #flush} is certain to be called later in this turn. */
  private boolean flushComes;

  /** Bytes in memory that the system had not taken when that was last known. */
  private long unsentBytes;

  /** The same for slices of files, and their size. */
  private long unsentFileSlices;

  private long unsentFileBytes;

  private long chargedFileSlices;
  private long unflushedBytes;

  /** Whether many bytes or a file have gone to the channel since the last {@link #flush}. */
  private boolean isChargeDue;

  /** Whether {@link #unsentBytes} will be corrected when the system has taken some. */
  private boolean measuring;

  FrameSender(Channel channel, ConnectionMemory memory) {
    this.channel = channel;
    this.memory = memory;
  }

  /** Ensures a {@link #flush} at the end of this turn of the event loop. */
  void flushComes() {
    flushComes = true;
  }

  /**
   * Writes a frame, to be flushed later in this turn.
   *
   * @param bytesMax how many bytes the frame may take
   * @param frame puts them, from the buffer's position on
   */
  public void write(int bytesMax, Consumer<ByteBuffer> frame) {
    ByteBuffer view = space(bytesMax);
    int start = view.position();
    frame.accept(view);
    written(view.position() - start);
  }

  /** A buffer for that many bytes; {@link #written} then sets the number of bytes to send. */
  public ByteBuffer space(int bytes) {
    ByteBuf buffer = pending;
    if (buffer != null && buffer.writableBytes() < bytes) {
      handOver();
      buffer = null;
    }
    if (buffer == null) {
      buffer = channel.alloc().directBuffer(Math.max(BUFFER_BYTES, bytes));
      pending = buffer;
    }
    return buffer.nioBuffer(buffer.writerIndex(), bytes);
  }

  /** The next bytes of the {@link #space} are to be sent. */
  public void written(int bytes) {
    ByteBuf buffer = pending;
    if (buffer == null) {
      throw new IllegalStateException("bytes were written without reserving buffer space");
    }
    buffer.writerIndex(buffer.writerIndex() + bytes);
    flushLater();
  }

  /** Sends records from where they lie, and takes them over. */
  public void transfer(RecordsSlice records) {
    ByteBuf buffer = pending;
    if (buffer != null && buffer.isReadable()) {
      int bytes = buffer.readableBytes();
      write(buffer.readRetainedSlice(bytes), bytes);
    }
    unsentBytes += SLICE_BYTES;
    if (records.isInMemory()) {
      write(new SliceRegion(records), records.sizeInBytes());
    } else {
      unsentFileSlices++;
      unsentFileBytes += records.sizeInBytes();
      isChargeDue = true;
      write(new SliceRegion(records), 0);
    }
    flushLater();
  }

  /** Done when the system has taken all that was written so far, or the connection has ended. */
  ChannelFuture handedToSystem() {
    handOver();
    flushLater();
    return channel.write(Unpooled.EMPTY_BUFFER);
  }

  /**
   * Between frames: a large one is charged to its connection at once, not at the end of the turn.
   */
  public void flushIfLarge() {
    if (isChargeDue || (pending != null && pending.readableBytes() > UNFLUSHED_BYTES_MAX)) {
      flush();
    }
  }

  /** Hands everything to the socket. */
  void flush() {
    flushComes = false;
    handOver();
    unflushedBytes = 0;
    isChargeDue = false;
    if (isWorthMeasuring() && !measuring) {
      measure();
    }
    channel.flush();
    if (measuring) {
      charge();
    }
  }

  private boolean isWorthMeasuring() {
    return unsentBytes > MEASURED_BYTES || unsentFileSlices > 0;
  }

  private void charge() {
    long encrypted =
        unsentFileBytes == 0 ? 0 : Math.min(unsentFileBytes, SliceChunks.bytesMax(channel));
    memory.unread(unsentBytes + encrypted);
    long more = unsentFileSlices - chargedFileSlices;
    chargedFileSlices = unsentFileSlices;
    memory.fileSlices(more);
  }

  private void measure() {
    measuring = true;
    long bytes = unsentBytes;
    long fileSlices = unsentFileSlices;
    long fileBytes = unsentFileBytes;
    channel
        .write(Unpooled.EMPTY_BUFFER)
        .addListener(taken -> {
          measuring = false;
          unsentBytes -= bytes;
          unsentFileSlices -= fileSlices;
          unsentFileBytes -= fileBytes;
          charge();
          if (isWorthMeasuring()) {
            flushLater();
          }
        });
  }

  /** Releases data that was not written. */
  void close() {
    if (pending != null) {
      pending.release();
      pending = null;
    }
  }

  private void flushLater() {
    if (!flushComes) {
      flushComes = true;
      channel.eventLoop().execute(flushTask);
    }
  }

  private void handOver() {
    ByteBuf buffer = pending;
    if (buffer != null) {
      pending = null;
      // A frame keeps all that its buffer takes.
      unsentBytes += DirectPool.bytesTaken(buffer.capacity()) - buffer.writerIndex();
      if (buffer.isReadable()) {
        write(buffer, buffer.readableBytes());
      } else {
        buffer.release();
      }
    }
  }

  /** A failed write closes the channel, so no listener is needed for a single one. */
  private void write(Object message, int bytes) {
    unsentBytes += bytes;
    unflushedBytes += bytes;
    var _ = channel.write(message, channel.voidPromise());
    if (unflushedBytes > UNFLUSHED_BYTES_MAX) {
      // With TLS only flushed bytes show that the client does not read.
      unflushedBytes = 0;
      isChargeDue = true;
      channel.flush();
    }
  }
}
