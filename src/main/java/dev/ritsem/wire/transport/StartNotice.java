package dev.ritsem.wire.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * How a node that cannot start tells commands why. It has no metadata, and so cannot authenticate
 * anyone; the exchange is plain text on any listener. Kafka's clients only see the connection
 * close.
 */
public final class StartNotice {
  /** As a Kafka request it has a negative length. */
  private static final byte[] QUESTION = {-1, 'W', 'H', 'Y'};

  private static final String PREFIX = "Ritsem: ";
  private static final int LIMIT_MS = 1_000;
  private static final int BYTES_MAX = 1_000;

  private StartNotice() {}

  /** Responds if the peer asks, and closes the channel in any case. */
  public static void offer(Channel channel, String notice) {
    Future<?> limit =
        channel.eventLoop().schedule(() -> close(channel), LIMIT_MS, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(closed -> limit.cancel(false));
    channel
        .pipeline()
        .addLast(
            new SimpleChannelInboundHandler<ByteBuf>() {
              @Override
              protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                boolean isAsked = bytes.equals(Unpooled.wrappedBuffer(QUESTION));
                context
                    .writeAndFlush(Unpooled.copiedBuffer(isAsked ? PREFIX + notice : "", UTF_8))
                    .addListener(ChannelFutureListener.CLOSE);
              }

              @Override
              public void exceptionCaught(ChannelHandlerContext context, Throwable peerHasGone) {
                close(channel);
              }
            });
    channel.config().setAutoRead(true);
  }

  private static void close(Channel channel) {
    var _ = channel.close();
  }

  /** Empty if the node has nothing to say, or cannot be reached. Blocks for two seconds at most. */
  public static Optional<String> ask(String host, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), LIMIT_MS);
      socket.setSoTimeout(LIMIT_MS);
      socket.getOutputStream().write(QUESTION);
      return Optional.of(new String(socket.getInputStream().readNBytes(BYTES_MAX), UTF_8))
          .filter(text -> text.startsWith(PREFIX))
          .map(text -> text.substring(PREFIX.length()).replaceAll("\\p{Cntrl}", " "));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
