package dev.ritsem.broker.coordinator.group.modern;

/**
 * The pause of a large group after it has computed an assignment, several times as long as the
 * computation. It holds whatever interval the group has set, and also if the result is dropped for
 * lack of memory or refused by the log. Not logged.
 */
public final class AssignmentPause {
  /** Smaller assignments take a few milliseconds, and need no pause. */
  private static final long SIZE_MIN = 10_000;

  private static final long SIZE_PER_MS = 60;
  private static final long PAUSE_MS_MAX = 5_000;

  private long startMs;
  private long pauseMs;

  /**
   * An assignment is computed.
   *
   * @param size how many members, subscribed topics and partitions or tasks it covers
   */
  public void begin(long size, long nowMs) {
    startMs = nowMs;
    pauseMs = size < SIZE_MIN ? 0 : Math.min(PAUSE_MS_MAX, size / SIZE_PER_MS);
  }

  /** How long the next assignment has to wait; 0 if the clock was set back. */
  public long remainingMs(long nowMs) {
    return nowMs < startMs ? 0 : Math.max(0, startMs + pauseMs - nowMs);
  }
}
