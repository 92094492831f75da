package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairPlaces;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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

  /** Connections that have not been passed on yet. Far more than the nodes of a cluster. */
  static final int WAITING_MAX = 200;

  /** A connection counts once more for each so many bytes in its buffer. */
  private static final int PLACE_BYTES = 16_384;

  /** Connections that remoting, or the event loops, have been given and have yet to take. */
  private static final int PASSING_MAX = 32;

  static final int PASSING_OF_ADDRESS_MAX = 4;

  private static final Duration WAIT_LIMIT = Duration.ofSeconds(10);

  /** The turn of an address that floods lasts this part of the limit longer. */
  private static final int FLOOD_PAUSE_PART = 10;

  private final SocketServer clients;
  private final EventLoops loops;
  private final Duration waitLimit;
  private final BoundedLog refusals;
  private final SharedBudget<ClientNetwork> waiting = new SharedBudget<>(WAITING_MAX);
  private final FairPlaces toRemoting = new FairPlaces(PASSING_MAX, PASSING_OF_ADDRESS_MAX);
  private final FairPlaces toLoops = new FairPlaces(PASSING_MAX, PASSING_OF_ADDRESS_MAX);

  /** Used only by the port's event loop, like the next two. */
  private final FloodingAddresses flooding;

  private final RemotingRooms rooms;
  private final Map<String, RemotingStream> streamsByHeader = new HashMap<>();

  private volatile @Nullable InetSocketAddress address;
  private volatile @Nullable InetSocketAddress remoting;

  private ControllerPort(SocketServer clients, EventLoops loops, Clock clock, Duration waitLimit) {
    this.clients = clients;
    this.loops = loops;
    this.waitLimit = waitLimit;
    this.refusals = new BoundedLog(log, clock);
    this.flooding = new FloodingAddresses(clock);
    this.rooms = new RemotingRooms(OperationLimit.REMOTING_FRAMES.bytes(), clock);
    for (String header : RemotingStream.HEADERS) {
      streamsByHeader.put(header, new RemotingStream(header, loops.aside(), this::dialRemoting));
    }
  }

  private ChannelFuture dialRemoting(ChannelHandler handler) {
    return RemotingRelay.dial(
        loops.aside(), loops.allocator(), handler, Objects.requireNonNull(remoting), waitLimit);
  }

  /**
   * Binds the port.
   *
   * @throws IOException if the port cannot be bound
   */
  public static ControllerPort open(
      InetSocketAddress address, SocketServer clients, EventLoops loops, Clock clock)
      throws IOException {
    return open(address, clients, loops, clock, WAIT_LIMIT);
  }

  /**
   * @param waitLimit until a connection is passed on, and again until remoting has accepted it
   */
  static ControllerPort open(
      InetSocketAddress address,
      SocketServer clients,
      EventLoops loops,
      Clock clock,
      Duration waitLimit)
      throws IOException {
    ControllerPort port = new ControllerPort(clients, loops, clock, waitLimit);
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
    port.address = (InetSocketAddress) bound.channel().localAddress();
    return port;
  }

  InetSocketAddress address() {
    return Objects.requireNonNull(address);
  }

  /** Remoting has started at this address. Until now, nodes were disconnected. */
  public void relayTo(InetSocketAddress address) {
    remoting = address;
  }

  /** Reads the first bytes of a connection, and passes it on with them when it has its turn. */
  private final class Router extends ChannelInboundHandlerAdapter {
    private final SocketChannel channel;
    private final ClientNetwork client;
    private final ByteBuf received = Unpooled.buffer();
    private final SharedBudget<ClientNetwork>.Claim place;
    private final ScheduledFuture<?> limit;

    /** Only while the connection waits for it. */
    private FairPlaces.@Nullable Place turn;

    Router(SocketChannel channel) {
      this.channel = channel;
      this.client = ClientNetwork.of(channel.remoteAddress().getAddress());
      this.place = waiting.claimBeforeLogin(client, 1, this::close);
      this.limit =
          channel.eventLoop().schedule(this::close, waitLimit.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void close() {
      var _ = channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      received.writeBytes(bytes);
      bytes.release();
      place.resize(1 + received.capacity() / PLACE_BYTES);
      FirstBytes peer = FirstBytes.of(received);
      if (peer == FirstBytes.INCOMPLETE || turn != null) {
        return;
      }
      InetSocketAddress target = remoting;
      // A TLS hello without our protocol fails in Akka, which tells the peer why.
      if (peer == FirstBytes.CLIENT && clients.hasControllerListener()) {
        waitForTurn(toLoops, this::moveToLoops);
      } else if (target == null) {
        close();
      } else if (FirstBytes.isTls(received)) {
        waitForTurn(toRemoting, () -> relay(target));
      } else {
        joinStream();
      }
    }

    /** Needs no turn, because remoting gets no connection for it. */
    private void joinStream() {
      RemotingStream stream =
          streamsByHeader.get(
              received.readString(RemotingStream.HEADER_BYTES, StandardCharsets.US_ASCII));
      if (stream == null) {
        close();
        return;
      }
      received.retain();
      channel
          .pipeline()
          .remove(this)
          .addLast(new RemotingFrames(channel, client, stream, rooms, refusals))
          .fireChannelRead(received);
    }

    private void waitForTurn(FairPlaces turns, Supplier<Future<?>> passage) {
      channel.config().setAutoRead(false);
      turn = turns.place(client, () -> loops.aside().execute(() -> passOn(passage)));
      if (turn.enter()) {
        passOn(passage);
      }
    }

    /** The turn lasts until the connection has been taken. */
    private void passOn(Supplier<Future<?>> passage) {
      FairPlaces.Place own = turn;
      if (own != null && channel.isOpen()) {
        turn = null;
        received.retain();
        channel.pipeline().remove(this);
        passage.get().addListener(taken -> own.finish(1));
      }
    }

    /**
     * Remoting keeps only the newest handshakes, whatever their addresses. So a flood gets long
     * turns here, and leaves those of nodes time to finish.
     */
    private Future<?> relay(InetSocketAddress target) {
      flooding.accepted(client);
      long pauseMs = flooding.contains(client) ? waitLimit.toMillis() / FLOOD_PAUSE_PART : 0;
      Promise<Void> over = loops.aside().newPromise();
      Runnable end = () -> over.setSuccess(null);
      RemotingRelay.connect(channel, client, received, target, waitLimit)
          .addListener(dialled -> {
            var _ = loops.aside().schedule(end, pauseMs, TimeUnit.MILLISECONDS);
          });
      return over;
    }

    private Future<?> moveToLoops() {
      Promise<Void> served = loops.aside().newPromise();
      channel
          .deregister()
          .addListener(left -> loops.group().register(channel).addListener(moved -> serve(served)));
      return served;
    }

    /** On the channel's new event loop. */
    private void serve(Promise<Void> served) {
      served.setSuccess(null);
      channel.config().setAutoRead(true);
      clients.acceptAtControllerListener(channel);
      channel.pipeline().fireChannelRead(received).fireChannelReadComplete();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      place.release();
      limit.cancel(false);
      received.release();
      if (turn != null) {
        turn.leave();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      log.debug("The connection from {} failed", channel.remoteAddress(), cause);
      close();
    }
  }
}
