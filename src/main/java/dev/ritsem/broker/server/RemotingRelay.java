package dev.ritsem.broker.server;

import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies what one channel receives to another one, and reads no faster than that one writes. */
final class RemotingRelay extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(RemotingRelay.class);

  private final Channel to;

  private RemotingRelay(Channel to) {
    this.to = to;
  }

  /**
   * Connects an accepted channel with TLS to an address, in both directions, until either side
   * closes.
   *
   * @param accepted does not read at the moment
   * @param received what it has read before
   * @return done when the address has accepted the connection, or has failed to
   */
  static ChannelFuture connect(
      Channel accepted,
      ClientNetwork client,
      ByteBuf received,
      InetSocketAddress target,
      Duration timeout) {
    ChannelFuture dialling =
        dial(accepted.eventLoop(), accepted.alloc(), new RemotingRelay(accepted), target, timeout);
    Channel dialled = dialling.channel();
    return dialling.addListener(result -> {
      if (result.isSuccess() && accepted.isActive()) {
        dialled.write(RelayHeader.of(client)).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        accepted.pipeline().addLast(new RemotingRelay(dialled)).fireChannelRead(received);
        accepted.config().setAutoRead(true);
      } else {
        received.release();
        closeWhenWritten(accepted);
        closeWhenWritten(dialled);
      }
    });
  }

  static ChannelFuture dial(
      EventLoop loop,
      ByteBufAllocator allocator,
      ChannelHandler handler,
      InetSocketAddress target,
      Duration timeout) {
    return new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.ALLOCATOR, allocator)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
        .handler(handler)
        .connect(target);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    to.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    context.channel().config().setAutoRead(to.isWritable());
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    to.config().setAutoRead(context.channel().isWritable());
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    closeWhenWritten(to);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.debug("The connection with {} failed", context.channel().remoteAddress(), cause);
    var _ = context.close();
  }

  private static void closeWhenWritten(Channel channel) {
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }
}
