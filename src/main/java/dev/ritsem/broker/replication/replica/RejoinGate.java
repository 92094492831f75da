package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps a follower that has caught up out of the ISR until its records were compared with the
 * leader's. The wait is bounded, because a comparison may be impossible or queued behind thousands
 * of others, and a partition with too few in-sync replicas accepts no writes. Only a follower with
 * a different digest waits for as long as it takes. Thread-safe.
 */
public final class RejoinGate {
  /** After this time a follower joins although it was not compared. */
  public static final Duration WAIT_MAX = Duration.ofSeconds(5);

  /** For how long the follower may then join. Its proposal may have to be repeated. */
  static final Duration OPEN_MAX = Duration.ofSeconds(5);

  /**
   * The state of a follower, which may join from a time on unless it differs.
   *
   * @param leaderEpoch in which it has last been caught up
   */
  private record Entry(int leaderEpoch, long brokerEpoch, long opensNanos, boolean differs) {
    Entry with(long nextOpensNanos, boolean nextDiffers) {
      return new Entry(leaderEpoch, brokerEpoch, nextOpensNanos, nextDiffers);
    }

    boolean isWaiting(long nowNanos) {
      return differs || nowNanos - opensNanos < 0;
    }
  }

  // Guarded by this.
  private final Map<BrokerId, Entry> followers = new TreeMap<>();

  /**
   * Whether a follower that has caught up may join now.
   *
   * @param compare is run when the follower begins to wait
   */
  public synchronized boolean admits(
      BrokerId follower, long brokerEpoch, int leaderEpoch, long nowNanos, Runnable compare) {
    Entry entry = followers.get(follower);
    if (entry == null
        || (!entry.differs()
            && (entry.brokerEpoch() != brokerEpoch
                || nowNanos - entry.opensNanos() > OPEN_MAX.toNanos()))) {
      followers.put(
          follower, new Entry(leaderEpoch, brokerEpoch, nowNanos + WAIT_MAX.toNanos(), false));
      compare.run();
      return false;
    }
    if (entry.leaderEpoch() != leaderEpoch && entry.isWaiting(nowNanos)) {
      followers.put(
          follower,
          new Entry(leaderEpoch, entry.brokerEpoch(), entry.opensNanos(), entry.differs()));
      compare.run();
    }
    return !entry.isWaiting(nowNanos);
  }

  /**
   * The followers that wait for a comparison. One that had caught up in another epoch may have
   * records that it must still truncate.
   */
  public synchronized List<BrokerId> waiting(int leaderEpoch, long nowNanos) {
    return followers.entrySet().stream()
        .filter(one ->
            one.getValue().leaderEpoch() == leaderEpoch && one.getValue().isWaiting(nowNanos))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The digests differ, so these followers wait until they are let in or turned away. */
  public synchronized void hold(List<BrokerId> compared) {
    for (BrokerId follower : compared) {
      followers.computeIfPresent(follower, (id, entry) -> entry.with(entry.opensNanos(), true));
    }
  }

  /** These followers may join now. */
  public synchronized void letIn(List<BrokerId> compared, long nowNanos) {
    for (BrokerId follower : compared) {
      followers.computeIfPresent(follower, (id, entry) -> entry.with(nowNanos, false));
    }
  }

  /** Followers that are still held need another comparison when they ask again. */
  public synchronized void turnAwayHeld() {
    followers.values().removeIf(Entry::differs);
  }
}
