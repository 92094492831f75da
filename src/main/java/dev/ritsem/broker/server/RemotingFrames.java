package dev.ritsem.broker.server;

import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the frames of one connection without TLS for its {@link RemotingStream}, and reads no
 * more while complete ones wait. Each frame begins with its length, little-endian. A frame that
 * fails the check of {@link RemotingEnvelope} closes the connection.
 */
final class RemotingFrames extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(RemotingFrames.class);

  /** Akka's {@code maximum-frame-size}, which only senders observe. */
  static final int FRAME_BYTES_MAX = 2 << 20;

  /** For the first frame, and for each later one from its first byte until remoting takes it. */
  static final Duration FRAME_LIMIT = Duration.ofSeconds(30);

  private final Channel channel;
  private final ClientNetwork client;
  private final RemotingStream stream;
  private final RemotingRooms.Seat seat;
  private final BoundedLog refusals;

  /** Begins with a frame. Its capacity is charged to the seat. */
  private ByteBuf received = Unpooled.buffer(0);

  /** So much of {@link #received} consists of complete frames. */
  private int completeBytes;

  /** Null between frames. */
  private @Nullable ScheduledFuture<?> limit;

  /**
   * @param channel its connection header has been read
   */
  RemotingFrames(
      Channel channel,
      ClientNetwork client,
      RemotingStream stream,
      RemotingRooms rooms,
      BoundedLog refusals) {
    this.channel = channel;
    this.client = client;
    this.stream = stream;
    this.refusals = refusals;
    this.seat = rooms.new Seat(client, () -> close("connections without TLS hold too much"));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    startLimit();
    stream.join(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    received.writeBytes(bytes);
    bytes.release();
    startLimit();
    seat.hold(received.capacity());
    while (received.writerIndex() - completeBytes >= Integer.BYTES) {
      long length = received.getUnsignedIntLE(completeBytes);
      if (length > FRAME_BYTES_MAX) {
        refuse(length + " bytes");
        return;
      }
      if (received.writerIndex() - completeBytes - Integer.BYTES < length) {
        break;
      }
      Optional<String> fault =
          RemotingEnvelope.fault(
              received.slice(completeBytes + Integer.BYTES, (int) length), stream.isControl());
      if (fault.isPresent()) {
        refuse(fault.get());
        return;
      }
      completeBytes += Integer.BYTES + (int) length;
    }
    if (completeBytes > 0) {
      channel.config().setAutoRead(false);
      stream.offer(this);
    }
  }

  private void refuse(String fault) {
    refusals.warn(
        "Refused a frame with %s from %s at the inter-node port".formatted(fault, client));
    close("a frame has " + fault);
  }

  /** Hands over the complete frames, and goes on reading. */
  ByteBuf take() {
    ByteBuf frames = received.readSlice(completeBytes);
    received = received.copy();
    completeBytes = 0;
    cancelLimit();
    if (received.isReadable()) {
      startLimit();
    }
    seat.delivered();
    seat.hold(received.capacity());
    channel.config().setAutoRead(true);
    return frames;
  }

  private void startLimit() {
    if (limit == null) {
      limit =
          channel
              .eventLoop()
              .schedule(
                  () -> close("a frame took too long"),
                  FRAME_LIMIT.toMillis(),
                  TimeUnit.MILLISECONDS);
    }
  }

  private void cancelLimit() {
    if (limit != null) {
      limit.cancel(false);
      limit = null;
    }
  }

  void close(String reason) {
    log.debug("Closing the connection from {} to the inter-node port: {}", client, reason);
    discard();
    var _ = channel.close();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    discard();
  }

  /** Netty removes the handler only after it has read all other connections. */
  private void discard() {
    stream.leave(this);
    seat.leave();
    cancelLimit();
    received.release();
    received = Unpooled.buffer(0);
    completeBytes = 0;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(cause.toString());
  }
}
