package dev.ritsem.broker.server;

import dev.ritsem.base.limit.Limiter;
import java.net.InetAddress;

/**
 * Counts connections against the limits that settings state; {@link ConnectionSlots} shares what
 * they leave open. Thread-safe: connections come on one loop and go on another.
 */
final class ConnectionCount {
  private ConnectionLimits limits;

  private final Limiter<InetAddress> byAddress = new Limiter<>();
  private final Limiter<String> byListener = new Limiter<>();

  ConnectionCount(ConnectionLimits limits) {
    this.limits = limits;
  }

  /** Applies to new connections. */
  synchronized void limit(ConnectionLimits changed) {
    limits = changed;
  }

  synchronized ConnectionLimits limits() {
    return limits;
  }

  /**
   * Takes a place for a connection; false if there is none left.
   *
   * @param ofBrokers whether the listener is that of other nodes alone. They replicate also if
   *     clients have all connections of the node
   */
  synchronized boolean enter(InetAddress address, String listener, boolean ofBrokers) {
    long limit = ofBrokers || limits.isShared() ? Long.MAX_VALUE : limits.total();
    if (byListener.heldBy(listener) >= limits.of(listener).total()
        || !byAddress.tryAcquire(address, 1, limit, limits.allowedFor(address))) {
      return false;
    }
    byListener.acquire(listener, 1);
    return true;
  }

  /** Releases a place that {@link #enter} took. */
  synchronized void leave(InetAddress address, String listener) {
    byListener.release(listener, 1);
    byAddress.release(address, 1);
  }

  int total() {
    return (int) byAddress.total();
  }
}
