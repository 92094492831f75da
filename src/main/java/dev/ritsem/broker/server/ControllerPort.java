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
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port of the controller listener, which other nodes and admin clients ({@code
 * bootstrap.controllers}, KIP-919) share. Nodes are relayed to Akka's remoting on loopback, and
 * clients are handed to the {@link SocketServer}. It runs beside the event loops that carry
 * records, and stays open until they end, because a node needs remoting to leave its cluster.
 */
public final class ControllerPort {
  private static final Logger log = LoggerFactory.getLogger(ControllerPort.class);

  /** Connections that have not shown yet what they are. Far more than the nodes of a cluster. */
  static final int SILENT_MAX = 200;

  private static final long SILENT_SECONDS_MAX = 10;

  private final SocketServer clients;
  private final EventLoops loops;
  private final InetSocketAddress remoting;
  private final SharedBudget<ClientNetwork> silent = new SharedBudget<>(SILENT_MAX);

  private ControllerPort(SocketServer clients, EventLoops loops, InetSocketAddress remoting) {
    this.clients = clients;
    this.loops = loops;
    this.remoting = remoting;
  }

  /**
   * Binds the port.
   *
   * @return the free address on loopback that Akka's remoting has to bind
   * @throws IOException if the port cannot be bound
   */
  public static InetSocketAddress open(
      InetSocketAddress address, SocketServer clients, EventLoops loops) throws IOException {
    ControllerPort port = new ControllerPort(clients, loops, freeAddress());
    ChannelFuture bound =
        clients
            .bootstrap(loops.aside())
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
    return port.remoting;
  }

  /** Akka does not tell which port it has bound if it is left to choose one. */
  private static InetSocketAddress freeAddress() throws IOException {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return (InetSocketAddress) probe.getLocalSocketAddress();
    }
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
          silent.claim(ClientNetwork.of(channel.remoteAddress().getAddress()), 1, this::close);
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
      channel.config().setAutoRead(false);
      received.retain();
      context.pipeline().remove(this);
      if (peer == FirstBytes.NODE) {
        RemotingRelay.connect(channel, received, remoting);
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
