package dev.ritsem.broker.liveness.membership;

import akka.event.EventStream;
import akka.remote.FailureDetector;
import com.typesafe.config.Config;
import dev.ritsem.base.time.SystemClock;
import java.util.function.LongSupplier;

/**
 * The failure detector of one member for Akka Cluster: the member is unreachable after a time
 * without heartbeats or when its process is known to have ended. Thread-safe. Akka creates it by
 * its name in the configuration.
 *
 * <p>A pause of this process is no evidence against the member, whose messages may be waiting in a
 * socket. {@link MembershipTickScheduler} calls {@link #isAvailable} several times a second, so a
 * longer time between two calls is such a pause, and counts only as {@link #QUIET}.
 */
public final class MemberDetector implements FailureDetector {
  /** The time without a heartbeat after which a member is unreachable. */
  static final String SILENCE = "silence";

  /** The time without a heartbeat after which one is requested. */
  static final String QUIET = "quiet";

  private final LongSupplier nanoTime;
  private final long silenceNanos;
  private final long quietNanos;

  /** The time since the last heartbeat, up to {@link #observedAt} and without pauses. */
  private long silentNanos;

  /** The value of {@link #silentNanos} at which the next heartbeat is requested. */
  private long requestAtNanos;

  private long observedAt;
  private boolean monitored;
  private boolean ended;

  public MemberDetector(Config config, EventStream events) {
    this(config, SystemClock.INSTANCE::nanoTime);
  }

  MemberDetector(Config config, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.silenceNanos = config.getDuration(SILENCE).toNanos();
    this.quietNanos = config.getDuration(QUIET).toNanos();
  }

  @Override
  public synchronized boolean isAvailable() {
    return !monitored || (!ended && observeSilence() < silenceNanos);
  }

  /** Whether a heartbeat was ever received. */
  @Override
  public synchronized boolean isMonitoring() {
    return monitored;
  }

  /** Records any message of the member as a heartbeat; this overrides {@link #end}. */
  @Override
  public synchronized void heartbeat() {
    observedAt = nanoTime.getAsLong();
    silentNanos = 0;
    requestAtNanos = quietNanos;
    ended = false;
    monitored = true;
  }

  /**
   * Whether to request a heartbeat now. Requests are at least half of {@link #QUIET} apart, because
   * a silent member may be overloaded.
   */
  synchronized boolean takeRequest() {
    if (!monitored || observeSilence() < requestAtNanos) {
      return false;
    }
    requestAtNanos = silentNanos + quietNanos / 2;
    return true;
  }

  /** Records that the member has ended: its process has exited, or it was downed. */
  synchronized void end() {
    ended = true;
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  private long observeSilence() {
    long now = nanoTime.getAsLong();
    silentNanos += Math.min(now - observedAt, quietNanos);
    observedAt = now;
    return silentNanos;
  }
}
