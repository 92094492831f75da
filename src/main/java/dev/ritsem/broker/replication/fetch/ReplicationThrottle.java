package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.TokenBucket;
import java.time.Duration;

/**
 * Limits the rate at which replicas are copied that an operator has named (KIP-73): all of them
 * together get so many bytes per second on this side of the connections. A replica that is in sync
 * is never delayed.
 *
 * <p>Thread-safe. One for all connections on which this broker is the leader, and one for those on
 * which it is the follower.
 */
public final class ReplicationThrottle {
  /** Delays nothing. */
  public static final ReplicationThrottle NONE = new ReplicationThrottle(new NoRules());

  /** Pause of a throttled replica before its next attempt. */
  static final long AGAIN_MS = 100;

  private final Rules rules;

  private final TokenBucket bucket = new TokenBucket(Duration.ofSeconds(1));

  /** The current throttle settings. Thread-safe. */
  public interface Rules {
    /** {@link Long#MAX_VALUE} for no limit. */
    long bytesPerSecond();

    /** Whether the copy of this follower is named, and not in sync. */
    boolean names(TopicId topicId, int partition, BrokerId follower);
  }

  private record NoRules() implements Rules {
    @Override
    public long bytesPerSecond() {
      return Long.MAX_VALUE;
    }

    @Override
    public boolean names(TopicId topicId, int partition, BrokerId follower) {
      return false;
    }
  }

  public ReplicationThrottle(Rules rules) {
    this.rules = rules;
  }

  /**
   * How many bytes of this copy may go now: {@link Long#MAX_VALUE} if it is not limited; 0 to ask
   * again after {@link #AGAIN_MS}. A batch that is larger goes whole.
   */
  long allowedBytes(TopicId topicId, int partition, BrokerId follower, long nowNanos) {
    long rate = rules.bytesPerSecond();
    if (rate == Long.MAX_VALUE || !rules.names(topicId, partition, follower)) {
      return Long.MAX_VALUE;
    }
    return bucket.available((double) rate, nowNanos);
  }

  /** Counts replicated bytes. */
  void copied(TopicId topicId, int partition, BrokerId follower, int bytes, long nowNanos) {
    long rate = rules.bytesPerSecond();
    if (rate != Long.MAX_VALUE && rules.names(topicId, partition, follower)) {
      bucket.take(bytes, (double) rate, nowNanos);
    }
  }
}
