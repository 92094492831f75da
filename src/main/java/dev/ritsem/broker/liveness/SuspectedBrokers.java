package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The brokers that have just fallen silent: their leases have expired or their connections ended,
 * and the controller has not yet elected leaders in their place. Metadata names no leader there, so
 * that a client asks again soon instead of waiting for another time-out. A broker that is silent
 * for long without being fenced is only cut off from this node, and counts as present again.
 *
 * <p>On a voter that is about every broker, elsewhere about the voters. Thread-safe.
 */
public final class SuspectedBrokers {
  /** In sessions: by then the controller has decided, even if it had to be replaced first. */
  private static final int DECIDED_AFTER = 2;

  private final long leaseNanos;
  private final long decidedNanos;
  private final Clock clock;

  /** The time from which a broker without new messages is suspected. */
  private final Map<BrokerId, Long> silentFrom = new ConcurrentHashMap<>();

  public SuspectedBrokers(ClusterTimings timings, Clock clock) {
    this.leaseNanos = timings.lease().toNanos();
    this.decidedNanos = timings.session().toNanos() * DECIDED_AFTER - leaseNanos;
    this.clock = clock;
  }

  /** A heartbeat or a response of a broker has arrived. */
  public void received(BrokerId broker) {
    silentFrom.put(broker, clock.nanoTime() + leaseNanos);
  }

  /** The last connection of a broker ended, and this node did not close it. */
  public void disconnected(BrokerId broker) {
    silentFrom.put(broker, clock.nanoTime() - 1);
  }

  public boolean contains(BrokerId broker) {
    Long from = silentFrom.get(broker);
    if (from == null) {
      return false;
    }
    long silence = clock.nanoTime() - from;
    return silence > 0 && silence < decidedNanos;
  }
}
