package dev.ritsem.wire.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * TLS that keeps an incomplete record in one buffer of its size, and charges the connection for it.
 * Netty's handler keeps every read buffer that has a byte of the record, so a client that sends
 * single bytes makes it hold hundreds of times as much. Only what is left at the end of a batch of
 * reads is copied. Used on the connection's event loop.
 */
public class CompactingSslHandler extends SslHandler {
  private final LongConsumer memory;
  private final ShortRecordLimit shortRecords = new ShortRecordLimit();
  private int chargedBytes;
  private BooleanSupplier isLimited = () -> false;
  private Consumer<String> faults = reason -> {};

  /** Whether the connection was closed because of its short records. */
  private boolean isRefused;

  /**
   * Creates the handler of one connection.
   *
   * @param tasks runs the slow steps of the handshake
   * @param memory holds so many more bytes, or fewer if it is negative
   */
  @SuppressWarnings("this-escape") // Netty's setter only stores its argument.
  public CompactingSslHandler(SSLEngine engine, Executor tasks, LongConsumer memory) {
    super(engine, tasks);
    this.memory = memory;
    setCumulator(CompactingSslHandler::cumulate);
  }

  /**
   * Closes the connection at its {@link ShortRecordLimit}.
   *
   * @param isLimited is asked before each record
   * @param faults gets the reason after the connection was closed
   */
  public void limitShortRecords(BooleanSupplier isLimited, Consumer<String> faults) {
    this.isLimited = isLimited;
    this.faults = faults;
  }

  /** An empty read is the only way for a subclass to replace the buffer that Netty keeps. */
  private static ByteBuf cumulate(ByteBufAllocator buffers, ByteBuf kept, ByteBuf read) {
    if (read.isReadable() || !kept.isReadable()) {
      return COMPOSITE_CUMULATOR.cumulate(buffers, kept, read);
    }
    ByteBuf copy = buffers.directBuffer(kept.readableBytes()).writeBytes(kept);
    kept.release();
    read.release();
    return copy;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    // Netty also goes on with an empty read, after a task of the handshake.
    boolean isEmpty = message instanceof ByteBuf bytes && !bytes.isReadable();
    super.channelRead(context, message);
    if (isEmpty) {
      charge();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (actualReadableBytes() > 0) {
      super.channelRead(context, Unpooled.EMPTY_BUFFER);
    }
    charge();
    super.channelReadComplete(context);
  }

  /**
   * Takes one record at most. Netty would keep all that follows the peer's close_notify alert,
   * without a limit.
   */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out)
      throws SSLException {
    if (sslCloseFuture().isSuccess() || isRefused) {
      bytes.skipBytes(bytes.readableBytes());
    } else if (!isLimited.getAsBoolean()) {
      super.decode(context, bytes, out);
    } else if (shortRecords.isReached()) {
      isRefused = true;
      bytes.skipBytes(bytes.readableBytes());
      var _ = context.close();
      faults.accept(ShortRecordLimit.REASON);
    } else {
      int before = bytes.readableBytes();
      super.decode(context, bytes, out);
      shortRecords.count(before - bytes.readableBytes());
    }
  }

  private void charge() {
    int more = internalBuffer().capacity() - chargedBytes;
    if (more != 0) {
      chargedBytes += more;
      memory.accept(more);
    }
  }
}
