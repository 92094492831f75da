package dev.ritsem.broker.server;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.EventLoops;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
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
 * The socket of a listener. It hands each connection to the event loop for which the fewest wait,
 * and only a few at a time; the next ones wait in the kernel's queue. So that a flood does not fill
 * that queue, it resets the connections of {@link FloodingAddresses} while all loops are behind,
 * before anything is built for them.
 *
 * <p>Its state belongs to its own event loop, which does nothing but accept.
 */
final class ListenerChannel extends NioServerSocketChannel {
  private static final Logger log = LoggerFactory.getLogger(ListenerChannel.class);

  /** Connections that may wait for their set-up on one loop. More would make its rounds long. */
  private static final int WAITING_MAX = 32;

  /** While so many wait for each loop, addresses that flood are reset. */
  private static final int WAITING_MAX_IN_FLOOD = 4;

  /** A rate limit takes effect at the set-up, so only this part of a second's worth may wait. */
  private static final int RATE_PART = 16;

  private static final long SUMMARY_SECONDS = 10;

  private final String name;
  private final IntSupplier perSecond;
  private final FloodingAddresses flooding;

  /** By loop: the connections that wait for their set-up. */
  private final int[] waiting;

  /** It got the last connection. Loops that are equally free take turns. */
  private int lastLoop;

  /** Since the last summary. */
  private long resets;

  /** It also makes room if Netty closes it before its set-up, as when a socket option fails. */
  private final class AcceptedChannel extends NioSocketChannel implements EventLoops.Placed {
    private final ClientNetwork client;
    private final int loop;
    private final AtomicBoolean isWaiting = new AtomicBoolean(true);

    AcceptedChannel(SocketChannel socket, ClientNetwork client, int loop) {
      super(ListenerChannel.this, socket);
      this.client = client;
      this.loop = loop;
    }

    @Override
    public int loopIndex() {
      return loop;
    }

    void stopWaiting() {
      if (isWaiting.getAndSet(false)) {
        tellListener(() -> makeRoom(loop));
      }
    }

    void loggedIn() {
      tellListener(() -> flooding.loggedIn(client));
    }

    @Override
    protected void doClose() throws Exception {
      stopWaiting();
      tellListener(() -> flooding.ended(client));
      super.doClose();
    }
  }

  /**
   * @param loops the number of event loops that serve connections
   * @param perSecond the current limit for new connections
   */
  ListenerChannel(String name, int loops, IntSupplier perSecond, Clock clock) {
    this.name = name;
    this.perSecond = perSecond;
    this.flooding = new FloodingAddresses(clock);
    this.waiting = new int[loops];
    this.lastLoop = loops - 1;
  }

  /** An event loop has set a connection up, or refused it. Called by any thread. */
  static void arrived(Channel connection) {
    if (connection instanceof AcceptedChannel accepted) {
      accepted.stopWaiting();
    }
  }

  /** The client of a connection is known. Called by any thread. */
  static void loggedIn(Channel connection) {
    if (connection instanceof AcceptedChannel accepted) {
      accepted.loggedIn();
    }
  }

  /** Connections outlive the listener, and may outlive its event loop. */
  private void tellListener(Runnable change) {
    if (isOpen()) {
      eventLoop().execute(change);
    }
  }

  private void makeRoom(int loop) {
    waiting[loop]--;
    if (isActive() && config().isAutoRead()) {
      read();
    }
  }

  private int freestLoop() {
    int freest = (lastLoop + 1) % waiting.length;
    for (int step = 2; step <= waiting.length; step++) {
      int loop = (lastLoop + step) % waiting.length;
      if (waiting[loop] < waiting[freest]) {
        freest = loop;
      }
    }
    return freest;
  }

  private boolean isFull() {
    int byRate = perSecond.getAsInt() / RATE_PART / waiting.length;
    return waiting[freestLoop()] >= Math.max(1, Math.min(WAITING_MAX, byRate));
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
      int loop = freestLoop();
      if (waiting[loop] >= WAITING_MAX_IN_FLOOD && flooding.contains(client)) {
        reset(socket, client);
      } else {
        accepted.add(new AcceptedChannel(socket, client, loop));
        flooding.accepted(client);
        waiting[loop]++;
        lastLoop = loop;
      }
    } catch (IOException | RuntimeException e) {
      log.debug("A connection to listener {} failed as it was accepted", name, e);
      socket.close();
    }
    return 1;
  }

  private void reset(SocketChannel socket, ClientNetwork client) throws IOException {
    socket.setOption(StandardSocketOptions.SO_LINGER, 0);
    socket.close();
    flooding.ended(client);
    if (resets++ == 0) {
      ScheduledFuture<?> _ =
          eventLoop().schedule(() -> summarize(client), SUMMARY_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void summarize(ClientNetwork first) {
    log.info(
        "Reset {} new connections to listener {} in {} s, the first from {}: the node is busy, and"
            + " their addresses have opened many without a login, or over 1,000 per second",
        resets,
        name,
        SUMMARY_SECONDS,
        first);
    resets = 0;
  }
}
