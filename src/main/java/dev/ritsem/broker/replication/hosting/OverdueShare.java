package dev.ritsem.broker.replication.hosting;

/**
 * Divides the cleaner's time equally between the overdue logs and the others. Erasures must not
 * wait for all dirty logs, and a user whose logs are always overdue must not stop compaction. Not
 * thread-safe.
 */
final class OverdueShare {
  /** How much more time the overdue logs have had since both kinds wait. */
  private long aheadNanos;

  /** 1 while an overdue log is compacted, -1 for another, and 0 for none. */
  private int served;

  private long sinceNanos;

  /** Whether overdue logs go first. To be called whenever the cleaner can begin a compaction. */
  boolean isNext(boolean overdueWait, boolean othersWait, long nowNanos) {
    aheadNanos += served * (nowNanos - sinceNanos);
    sinceNanos = nowNanos;
    if (overdueWait && othersWait) {
      served = aheadNanos <= 0 ? 1 : -1;
    } else {
      aheadNanos = 0;
      served = Boolean.compare(overdueWait, othersWait);
    }
    return served > 0;
  }
}
