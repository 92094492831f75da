package dev.ritsem.broker.server;

import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.ClientNetwork;
import java.net.InetAddress;

/**
 * Tells which addresses flood a listener: those whose connections rarely log in, and those that
 * replace their connections faster than any real client does. Not thread-safe.
 */
final class FloodingAddresses {
  private static final int WITHOUT_LOGIN_MAX = 500;
  private static final int WITHOUT_LOGIN_PER_SECOND = 10;
  private static final int ENDED_MAX = 2_000;
  private static final int ENDED_PER_SECOND = 1_000;
  private static final int ADDRESSES_MAX = 1_024;

  private final Clock clock;
  private final LruCache<InetAddress, History> addresses = new LruCache<>(ADDRESSES_MAX);

  /**
   * @param withoutLogin the accepted connections, less those that have logged in
   * @param ended the connections that were closed or reset
   */
  private record History(FadingCount withoutLogin, FadingCount ended) {}

  /** It stays between zero and twice its limit, so a flood is forgiven soon after its end. */
  private final class FadingCount {
    private final int limit;
    private final long nanosEach;
    private long count;
    private long fadedUntil = clock.nanoTime();

    FadingCount(int limit, int fadingPerSecond) {
      this.limit = limit;
      this.nanosEach = 1_000_000_000L / fadingPerSecond;
    }

    /** Returns the new count. */
    long add(int connections) {
      long faded = (clock.nanoTime() - fadedUntil) / nanosEach;
      fadedUntil += faded * nanosEach;
      count = Math.max(0, Math.min(2L * limit, Math.max(0, count - faded) + connections));
      return count;
    }

    boolean isAtLimit() {
      return add(0) >= limit;
    }
  }

  FloodingAddresses(Clock clock) {
    this.clock = clock;
  }

  void accepted(ClientNetwork client) {
    of(client).withoutLogin().add(1);
  }

  void loggedIn(ClientNetwork client) {
    of(client).withoutLogin().add(-1);
  }

  void ended(ClientNetwork client) {
    of(client).ended().add(1);
  }

  boolean contains(ClientNetwork client) {
    History history = of(client);
    return history.withoutLogin().isAtLimit() || history.ended().isAtLimit();
  }

  private History of(ClientNetwork client) {
    return addresses.findOrAdd(
        client.first(),
        () ->
            new History(
                new FadingCount(WITHOUT_LOGIN_MAX, WITHOUT_LOGIN_PER_SECOND),
                new FadingCount(ENDED_MAX, ENDED_PER_SECOND)));
  }
}
