package dev.ritsem.broker.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the complete frames of all connections without TLS that have one stream ID to remoting,
 * over a single link. Akka merges them anyway, but would first buffer 16 frames for each
 * connection. Used only by the port's event loop.
 */
final class RemotingStream {
  private static final Logger log = LoggerFactory.getLogger(RemotingStream.class);

  /** How connections begin: for control messages, and for ordinary ones. Nodes use no others. */
  static final List<String> HEADERS = List.of("AKKA\1", "AKKA\2");

  static final int HEADER_BYTES = 5;

  /** Remoting that requires TLS ends every link, and counts each as an unfinished handshake. */
  static final Duration REDIAL_PAUSE = Duration.ofSeconds(1);

  static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final String header;
  private final EventLoop loop;
  private final Function<ChannelHandler, ChannelFuture> dialler;
  private final Set<RemotingFrames> members = new LinkedHashSet<>();

  /** The members with complete frames, in the order of their turns. */
  private final Set<RemotingFrames> waiting = new LinkedHashSet<>();

  /** Not null from the dialling until the pause after its end. */
  private @Nullable Channel link;

  /** The links that have ended since the last warning. */
  private int endedLinks;

  private boolean mayWarn = true;

  /**
   * @param dialler connects to remoting, on that event loop
   */
  RemotingStream(String header, EventLoop loop, Function<ChannelHandler, ChannelFuture> dialler) {
    this.header = header;
    this.loop = loop;
    this.dialler = dialler;
  }

  boolean isControl() {
    return header.equals(HEADERS.get(0));
  }

  void join(RemotingFrames member) {
    members.add(member);
    dialIfNeeded();
  }

  void offer(RemotingFrames member) {
    waiting.add(member);
    pass();
  }

  void leave(RemotingFrames member) {
    members.remove(member);
    waiting.remove(member);
  }

  private void dialIfNeeded() {
    if (link == null && !members.isEmpty()) {
      ChannelFuture dialling = dialler.apply(new Link());
      link = dialling.channel();
      dialling.addListener(result -> {
        if (result.isSuccess()) {
          warnOfEndedLinks();
          dialling
              .channel()
              .closeFuture()
              .addListener(closed -> {
                endedLinks++;
                ended();
              });
          write(dialling.channel(), Unpooled.copiedBuffer(header, StandardCharsets.US_ASCII));
          pass();
        } else {
          log.debug("Cannot connect to remoting", result.cause());
          // Without a socket, Netty calls from another thread.
          loop.execute(this::ended);
        }
      });
    }
  }

  /** Only once remoting answers again, because a node that stops also ends its links. */
  private void warnOfEndedLinks() {
    if (endedLinks > 0 && mayWarn) {
      log.warn(
          "Remoting has ended the link for {} messages {} time(s), which closed all inter-node"
              + " connections without TLS that used it. Either this node requires TLS, or a peer"
              + " sent an invalid message. Check who can reach the inter-node port",
          isControl() ? "control" : "ordinary",
          endedLinks);
      endedLinks = 0;
      mayWarn = false;
      Runnable allow = () -> mayWarn = true;
      var _ = loop.schedule(allow, WARNING_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Frames may be lost, so the senders must notice. */
  private void ended() {
    List.copyOf(members).forEach(member -> member.close("remoting has closed the link"));
    Runnable redial =
        () -> {
          link = null;
          dialIfNeeded();
        };
    var _ = loop.schedule(redial, REDIAL_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void pass() {
    while (link != null && link.isActive() && link.isWritable() && !waiting.isEmpty()) {
      RemotingFrames next = waiting.iterator().next();
      waiting.remove(next);
      write(link, next.take());
    }
  }

  private static void write(Channel link, ByteBuf bytes) {
    link.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private final class Link extends ChannelInboundHandlerAdapter {
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      pass();
    }

    /** Remoting sends nothing but the alerts of TLS. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object alert) {
      ReferenceCountUtil.release(alert);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      log.debug("The link to remoting failed", cause);
      var _ = context.close();
    }
  }
}
