package dev.ritsem.broker.coordinator.group.modern;

/**
 * The heartbeat intervals of a group's members. Members learn of a change only from the response to
 * a heartbeat, so the interval determines how long a rebalance takes and how many heartbeats it
 * costs.
 *
 * <p>During a rebalance the interval is {@link #SHORTEST_MS}. Afterwards it is a quarter of the
 * time since the last change, up to the interval of a stable group. So a change costs each member
 * some fifteen extra heartbeats.
 *
 * <p>Clients that send heartbeats in the background have theirs held. Such a client restarts its
 * timer when the interval changes, and learns of no change until it is over. So it gets only two
 * values: the shortest one during a rebalance, and that of a stable group after {@link
 * #SETTLED_MS}.
 *
 * <p>The interval of a stable group is the configured one, but in a small group at most {@link
 * #NOTICE_MS}, which bounds the delay until a member learns of a rebalance. For clients with held
 * heartbeats it is {@link #HELD_MS}, which bounds the delay of their LeaveGroup. In a large group
 * it grows with the number of members, so that these limits cost at most {@link
 * #HEARTBEATS_PER_SECOND}.
 */
public final class HeartbeatIntervals {
  /** The interval during a rebalance, in ms. */
  public static final int SHORTEST_MS = 200;

  /** The maximum delay until a member of a small, stable group learns of a change, in ms. */
  public static final int NOTICE_MS = 2_000;

  /** The interval of a member with held heartbeats in a small, stable group, in ms. */
  public static final int HELD_MS = 1_000;

  /** Maximum rate of heartbeats that these limits may cause in a stable group. */
  static final int HEARTBEATS_PER_SECOND = 50;

  /**
   * Time without changes after which members with held heartbeats get the interval of a stable
   * group, in ms.
   */
  public static final int SETTLED_MS = 1_000;

  private static final long NEVER = Long.MIN_VALUE / 2;

  private long changedMs = NEVER;
  private long changes;

  /** The group or one of its members changed. */
  public void changed(long nowMs) {
    changedMs = nowMs;
    changes++;
  }

  /** The number of changes. */
  public long changes() {
    return changes;
  }

  /**
   * The interval for a response, in ms.
   *
   * @param configuredMs the configured interval; never exceeded
   * @param mayHold whether the member's heartbeats may be held
   */
  public int intervalMs(int configuredMs, int members, boolean mayHold, long nowMs) {
    long atRest = Math.max(mayHold ? HELD_MS : NOTICE_MS, members * 1_000L / HEARTBEATS_PER_SECOND);
    long sinceChange = Math.max(0, nowMs - changedMs);
    long grown = mayHold ? (sinceChange < SETTLED_MS ? 0 : atRest) : sinceChange / 4;
    long wanted = Math.max(SHORTEST_MS, Math.min(atRest, grown));
    return (int) Math.min(configuredMs, wanted);
  }
}
