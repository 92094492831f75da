package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;

/** A leader's state of one follower. Owned by {@link LeaderCore}; times in ms of its clock. */
final class FollowerProgress {
  static final long UNKNOWN = -1L;

  /** A follower that was caught up this recently is only a few round trips behind. */
  private static final long KEEPS_UP_MS = 1_000;

  private final BrokerId id;

  /** Broker epoch of the last fetch request. */
  private long brokerEpoch = UNKNOWN;

  /** The follower has everything before it; {@link #UNKNOWN} until its first fetch request. */
  private long end = UNKNOWN;

  /** The last time at which the follower had all records of the leader; never decreases. */
  private long caughtUpMs;

  /** Whether {@link #caughtUpMs} is more than the grace that a new follower gets. */
  private boolean hasCaughtUp;

  private long lastPullMs;

  /** The leader's log end at {@link #goalMs}: a follower that gets there was caught up then. */
  private long goal = Long.MAX_VALUE;

  private long goalMs;

  private boolean linked;

  /** The log start offset that it has journaled, if it reports one. */
  private long logStart = Long.MAX_VALUE;

  /** Whether it is in the committed ISR, as {@link LeaderCore} knows it. */
  private boolean member;

  /** Whether the high watermark waits for it, so that it can join the ISR. */
  private boolean awaited;

  /**
   * @param sinceMs when the leadership began
   */
  FollowerProgress(BrokerId id, long sinceMs) {
    this.id = id;
    this.caughtUpMs = sinceMs;
  }

  BrokerId id() {
    return id;
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  long end() {
    return end;
  }

  void startsAt(long offset) {
    logStart = offset;
  }

  /** The offset before which it is known to have deleted all records. */
  long logStart() {
    return isKnown() ? logStart : 0;
  }

  boolean isMember() {
    return member;
  }

  void member(boolean isIt) {
    member = isIt;
  }

  boolean isAwaited() {
    return awaited;
  }

  void awaited(boolean isIt) {
    awaited = isIt;
  }

  /** Whether it is connected, and lacks only records that may be on their way. */
  boolean keepsUp(long nowMs) {
    return linked && hasCaughtUp && nowMs - caughtUpMs <= KEEPS_UP_MS;
  }

  /** Whether it seems to be connected. */
  boolean isLinked() {
    return linked;
  }

  /** Whether it has fetched. */
  boolean isKnown() {
    return end != UNKNOWN;
  }

  /**
   * Processes a fetch request or a confirmation. Behind a busy leader, a follower never has the
   * newest records. So it counts as caught up, as of then, when it reaches the leader's log end of
   * an earlier request.
   */
  void followerFetched(long pullingEpoch, long itsEnd, long leaderEnd, long nowMs) {
    brokerEpoch = pullingEpoch;
    end = itsEnd;
    hasCaughtUp |= itsEnd >= Math.min(leaderEnd, goal);
    if (itsEnd >= leaderEnd) {
      caughtUpMs = nowMs;
    } else if (itsEnd >= goal) {
      caughtUpMs = Math.max(caughtUpMs, goalMs);
    }
    if (itsEnd >= goal || leaderEnd <= goal) {
      goal = leaderEnd;
      goalMs = nowMs;
    }
    lastPullMs = nowMs;
    linked = true;
  }

  /** The leader appends: a follower with all records was caught up until now. */
  void leaderAppends(long leaderEndBefore, long nowMs) {
    if (end >= leaderEndBefore) {
      caughtUpMs = nowMs;
      lastPullMs = nowMs;
      goal = leaderEndBefore;
      goalMs = nowMs;
    }
  }

  void linkLost() {
    linked = false;
  }

  /** Whether it has all records and all deletions. */
  boolean hasAll(long leaderStart, long leaderEnd) {
    return end >= leaderEnd && logStart() >= leaderStart;
  }

  /** Whether it has lacked something for longer than replica.lag.time.max.ms. */
  boolean lags(long leaderStart, long leaderEnd, IsrRules rules, long nowMs) {
    return !hasAll(leaderStart, leaderEnd) && nowMs - caughtUpMs > rules.lagMaxMs();
  }

  /** Whether it has lagged for longer than the rules allow. */
  boolean isOutOfSync(
      long leaderStart, long leaderEnd, IsrRules rules, boolean areAllLost, long nowMs) {
    if (hasAll(leaderStart, leaderEnd)
        || (areAllLost && nowMs - caughtUpMs < rules.aloneAfterMs())) {
      return false;
    }
    if (lags(leaderStart, leaderEnd, rules, nowMs)) {
      return true;
    }
    if (linked) {
      return false;
    }
    return isKnown()
        ? nowMs - Math.max(lastPullMs, caughtUpMs) >= rules.deadLinkMaxMs()
        : nowMs - caughtUpMs >= rules.silenceMaxMs();
  }
}
