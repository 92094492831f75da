package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The brokers whose heartbeats wait for the controller. A starting or stopping broker sends ten a
 * second, and those of a rack would fill the queue of a busy controller. Not thread-safe.
 */
final class PendingDecisions {
  /** After that, a request may have been lost in a restart of the controller. */
  static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Map<BrokerId, Long> askedAtNanos = new HashMap<>();

  /** Whether to pass a heartbeat to the controller; if so, {@link #end} must follow. */
  boolean tryBegin(BrokerId broker, long nowNanos) {
    Long askedAt = askedAtNanos.get(broker);
    if (askedAt != null && nowNanos - askedAt < PATIENCE.toNanos()) {
      return false;
    }
    askedAtNanos.put(broker, nowNanos);
    return true;
  }

  /** Ends the wait that began at this time, unless a later one has replaced it. */
  void end(BrokerId broker, long beganNanos) {
    askedAtNanos.remove(broker, beganNanos);
  }
}
