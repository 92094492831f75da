package dev.ritsem.broker.replication.role;

/**
 * When a follower is no longer in sync. Times in ms.
 *
 * @param lagMaxMs replica.lag.time.max.ms: how long it may lack something that the leader has
 * @param deadLinkMaxMs how long ago its last fetch request may be once its connection is lost: it
 *     is down, not slow
 * @param silenceMaxMs the same for one that has not fetched since the leader's role began
 * @param aloneAfterMs how long a leader whose followers are all disconnected or lagging waits
 *     before it continues alone. The controller removes followers that are down or stalled sooner;
 *     if it is the leader that is cut off or stalled, they must stay in the ISR to be elected
 * @param retryMs how long to wait after the controller has refused a proposal
 */
public record IsrRules(
    long lagMaxMs, long deadLinkMaxMs, long silenceMaxMs, long aloneAfterMs, long retryMs) {
  private static final long DEAD_LINK_MAX_MS = 2_000L;
  private static final long SILENCE_MAX_MS = 6_000L;
  private static final long ALONE_AFTER_MS = 10_000L;
  private static final long RETRY_MS = 500L;

  /** The rules for a configured lag; only the time until a leader is alone can be longer. */
  public static IsrRules of(long lagMaxMs) {
    return new IsrRules(
        lagMaxMs,
        Math.min(lagMaxMs, DEAD_LINK_MAX_MS),
        Math.min(lagMaxMs, SILENCE_MAX_MS),
        ALONE_AFTER_MS,
        RETRY_MS);
  }
}
