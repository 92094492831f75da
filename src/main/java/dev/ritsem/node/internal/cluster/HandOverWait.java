package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * How long a stopping node waits for its leaderships to move. Without a majority of the voters no
 * other broker can take them.
 */
final class HandOverWait {
  static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /** Voters that do not respond may only be slow. */
  private static final int CHECKS_WITHOUT_LEASE = 20;

  /** Voters that stop still decide for a moment. */
  private static final int CHECKS_AFTER_STOPS = 2;

  /** The result of a check. */
  enum Verdict {
    WAIT,
    MAJORITY_HAS_STOPPED,
    MAJORITY_IS_UNREACHABLE
  }

  private final Predicate<BrokerId> stays;
  private int withoutLease;
  private int afterStops;

  /**
   * @param stays whether a node stays in the cluster. Its registration does not say that: it may
   *     have started again, or be a voter that is no broker any more
   */
  HandOverWait(Predicate<BrokerId> stays) {
    this.stays = stays;
  }

  /** To be called once in each {@link #CHECK_INTERVAL}. */
  Verdict check(boolean holdsLease, Collection<BrokerId> voters, BrokersImage brokers) {
    long stopped =
        voters.stream()
            .filter(stays.negate())
            .map(brokers::find)
            .filter(Objects::nonNull)
            .filter(BrokerRegistration::fenced)
            .filter(BrokerRegistration::inControlledShutdown)
            .count();
    afterStops = 2 * stopped >= voters.size() ? afterStops + 1 : 0;
    withoutLease = holdsLease ? 0 : withoutLease + 1;
    if (afterStops > CHECKS_AFTER_STOPS) {
      return Verdict.MAJORITY_HAS_STOPPED;
    }
    return withoutLease > CHECKS_WITHOUT_LEASE ? Verdict.MAJORITY_IS_UNREACHABLE : Verdict.WAIT;
  }
}
