package dev.ritsem.broker.server;

import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of a listener. It hands only a few connections at a time to the event loops, and the
 * next ones wait in the kernel's queue. So that a flood does not fill that queue, it resets the
 * connections of an address that rarely logs in while the loops are behind, before anything is
 * built for them.
 *
 * <p>Its state belongs to its own event loop, which does nothing but accept.
 */
final class ListenerChannel extends NioServerSocketChannel {
  private static final Logger log = LoggerFactory.getLogger(ListenerChannel.class);

  /** Connections that may wait for their set-up. More would make the rounds of a loop long. */
  private static final int WAITING_MAX = 32;

  /** While so many wait, addresses that flood are reset. */
  private static final int WAITING_MAX_IN_FLOOD = 4;

  /** A rate limit takes effect at the set-up, so only this part of a second's worth may wait. */
  private static final int RATE_PART = 16;

  /** An address floods from this many connections without a login. */
  private static final int FLOOD = 500;

  /** One of them is forgotten in this time. */
  private static final long FORGET_NANOS = 100_000_000;

  private static final int ADDRESSES_MAX = 1_024;
  private static final long SUMMARY_SECONDS = 10;

  private final String name;
  private final IntSupplier perSecond;
  private final Clock clock;
  private final LruCache<InetAddress, WithoutLogin> addresses = new LruCache<>(ADDRESSES_MAX);
  private int waiting;

  /** Since the last summary. */
  private long resets;

  /** The connections that an address has handed to the loops, less those that have logged in. */
  private final class WithoutLogin {
    private long count;
    private long forgottenUntil = clock.nanoTime();

    boolean isFlood() {
      long forgotten = (clock.nanoTime() - forgottenUntil) / FORGET_NANOS;
      forgottenUntil += forgotten * FORGET_NANOS;
      add(-forgotten);
      return count >= FLOOD;
    }

    void add(long connections) {
      count = Math.max(0, Math.min(2 * FLOOD, count + connections));
    }
  }

  /** It also makes room if Netty closes it before its set-up, as when a socket option fails. */
  private final class AcceptedChannel extends NioSocketChannel {
    private final AtomicBoolean isWaiting = new AtomicBoolean(true);

    AcceptedChannel(SocketChannel socket) {
      super(ListenerChannel.this, socket);
    }

    void stopWaiting() {
      if (isWaiting.getAndSet(false)) {
        ListenerChannel.this.eventLoop().execute(ListenerChannel.this::makeRoom);
      }
    }

    @Override
    protected void doClose() throws Exception {
      try {
        super.doClose();
      } finally {
        stopWaiting();
      }
    }
  }

  /**
   * @param perSecond the current limit for new connections
   */
  ListenerChannel(String name, IntSupplier perSecond, Clock clock) {
    this.name = name;
    this.perSecond = perSecond;
    this.clock = clock;
  }

  /** An event loop has set a connection up, or refused it. Called by any thread. */
  static void arrived(Channel connection) {
    if (connection instanceof AcceptedChannel accepted) {
      accepted.stopWaiting();
    }
  }

  /** The client of a connection is known. Called by any thread. */
  static void loggedIn(Channel connection, ClientNetwork client) {
    if (connection.parent() instanceof ListenerChannel listener) {
      listener.eventLoop().execute(() -> listener.of(client).add(-1));
    }
  }

  private WithoutLogin of(ClientNetwork client) {
    return addresses.findOrAdd(client.first(), WithoutLogin::new);
  }

  private void makeRoom() {
    waiting--;
    if (isActive() && config().isAutoRead()) {
      read();
    }
  }

  private boolean isFull() {
    return waiting >= Math.max(1, Math.min(WAITING_MAX, perSecond.getAsInt() / RATE_PART));
  }

  @Override
  protected void doBeginRead() throws Exception {
    if (isFull()) {
      clearReadPending();
    } else {
      super.doBeginRead();
    }
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws IOException {
    SocketChannel socket = isFull() ? null : javaChannel().accept();
    if (socket == null) {
      return 0;
    }
    try {
      ClientNetwork client = ClientNetwork.of(socket.socket().getInetAddress());
      WithoutLogin connections = of(client);
      if (connections.isFlood() && waiting >= WAITING_MAX_IN_FLOOD) {
        socket.setOption(StandardSocketOptions.SO_LINGER, 0);
        socket.close();
        countReset(client);
      } else {
        accepted.add(new AcceptedChannel(socket));
        connections.add(1);
        waiting++;
      }
    } catch (IOException | RuntimeException e) {
      log.debug("A connection to listener {} failed as it was accepted", name, e);
      socket.close();
    }
    return 1;
  }

  private void countReset(ClientNetwork client) {
    if (resets++ == 0) {
      ScheduledFuture<?> unused =
          eventLoop().schedule(() -> summarize(client), SUMMARY_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void summarize(ClientNetwork first) {
    log.info(
        "Reset {} new connections to listener {} in {} s, the first from {}: the node is busy, and"
            + " their addresses have opened many without a login",
        resets,
        name,
        SUMMARY_SECONDS,
        first);
    resets = 0;
  }
}
