package dev.ritsem.broker.server;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port at which a node of a cluster listens for the others. They are relayed to Akka's remoting
 * on loopback. If it is the port of the controller listener, admin clients ({@code
 * bootstrap.controllers}, KIP-919) share it, and are handed to the {@link SocketServer}. It runs
 * beside the event loops that carry records, and stays open until they end, because a node needs
 * remoting to leave its cluster.
 */
public final class ControllerPort {
  private static final Logger log = LoggerFactory.getLogger(ControllerPort.class);

  /** Connections that have not shown yet what they are. Far more than the nodes of a cluster. */
  static final int SILENT_MAX = 200;

  private static final long SILENT_SECONDS_MAX = 10;

  private final SocketServer clients;
  private final EventLoops loops;
  private final SharedBudget<ClientNetwork> silent = new SharedBudget<>(SILENT_MAX);

  private volatile @Nullable InetSocketAddress remoting;

  private ControllerPort(SocketServer clients, EventLoops loops) {
    this.clients = clients;
    this.loops = loops;
  }

  /**
   * Binds the port.
   *
   * @throws IOException if the port cannot be bound
   */
  public static ControllerPort open(
      InetSocketAddress address, SocketServer clients, EventLoops loops) throws IOException {
    ControllerPort port = new ControllerPort(clients, loops);
    ChannelFuture bound =
        clients
            .bootstrap()
            .group(loops.aside())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.AUTO_READ, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    channel.pipeline().addLast(port.new Router(channel));
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    return port;
  }

  /** Remoting has started at this address. Until now, nodes were disconnected. */
  public void relayTo(InetSocketAddress address) {
    remoting = address;
  }

  /** Reads the first bytes of a connection, and passes it on with them. */
  private final class Router extends ChannelInboundHandlerAdapter {
    private final SocketChannel channel;
    private final ByteBuf received = Unpooled.buffer();
    private final SharedBudget<ClientNetwork>.Claim place;
    private final ScheduledFuture<?> limit;

    Router(SocketChannel channel) {
      this.channel = channel;
      this.place =
          silent.claimBeforeLogin(
              ClientNetwork.of(channel.remoteAddress().getAddress()), 1, this::close);
      this.limit = channel.eventLoop().schedule(this::close, SILENT_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void close() {
      ChannelFuture unused = channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      received.writeBytes(bytes);
      bytes.release();
      FirstBytes peer = FirstBytes.of(received);
      if (peer == FirstBytes.INCOMPLETE) {
        return;
      }
      InetSocketAddress target = remoting;
      // A TLS hello without our protocol fails in Akka, which tells the peer why.
      boolean isClient = peer == FirstBytes.CLIENT && clients.hasControllerListener();
      if (target == null && !isClient) {
        close();
        return;
      }
      channel.config().setAutoRead(false);
      received.retain();
      context.pipeline().remove(this);
      if (!isClient) {
        RemotingRelay.connect(channel, received, Objects.requireNonNull(target));
      } else {
        channel
            .deregister()
            .addListener(left -> loops.group().register(channel).addListener(moved -> serve()));
      }
    }

    /** On the channel's new event loop. */
    private void serve() {
      channel.config().setAutoRead(true);
      clients.acceptAtControllerListener(channel);
      channel.pipeline().fireChannelRead(received).fireChannelReadComplete();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      place.release();
      limit.cancel(false);
      received.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      log.debug("The connection from {} failed", channel.remoteAddress(), cause);
      close();
    }
  }
}
