package dev.ritsem.broker.replication.fetch;

import dev.ritsem.broker.log.digest.DigestScope;

/** One replica's request for the digest of another, as a part of a {@link FollowerFetchRequest}. */
public record DigestRequest(Occasion occasion, DigestScope scope) {
  /** Why replicas are compared. Each occasion has its own queue, so that none delays another. */
  public enum Occasion {
    /** A follower is about to join the ISR. Only the newest records are compared. */
    REJOIN(4),
    /** An operator, a reassignment or a repair waits for the result. */
    VERIFICATION(2),
    /**
     * In the background: logs are read at the rate of the scrubber. A digest covers only the keys
     * that fit into memory at once, because the log is not compacted while it is read.
     */
    SCRUB(1);

    private final int runningMax;

    Occasion(int runningMax) {
      this.runningMax = runningMax;
    }

    /** How many digests a broker computes at once for this occasion. */
    public int runningMax() {
      return runningMax;
    }
  }
}
