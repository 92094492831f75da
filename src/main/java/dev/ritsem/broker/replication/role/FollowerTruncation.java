package dev.ritsem.broker.replication.role;

import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;

/**
 * Decides to which offset a follower truncates its log before it continues from the leader's
 * (KIP-101, KIP-279). This depends on leader epochs, not on high watermarks: the records of an
 * epoch are equal in all logs up to the end of the epoch in each.
 */
final class FollowerTruncation {
  private FollowerTruncation() {}

  /** What to do with the log before the next fetch request. */
  sealed interface Repair {
    /** Remove everything from the offset on; never beyond the log end. */
    record TruncateTo(long offset) implements Repair {}

    /** Remove everything, and go on at the log end or beyond it. */
    record StartAt(long offset) implements Repair {}
  }

  /**
   * @param log the follower's
   */
  static Repair repair(LogView log, FollowerFetchResponse.Diverging answer) {
    long end = log.logEndOffset();
    if (answer.epoch() == LeaderEpoch.NONE.value()) {
      // The leader's log begins at or after the end of this one, or ends before it.
      return answer.endOffset() >= end
          ? new Repair.StartAt(answer.endOffset())
          : new Repair.TruncateTo(answer.endOffset());
    }
    OffsetAndEpoch mine = log.endOffsetFor(answer.epoch());
    if (mine.leaderEpoch() == answer.epoch()) {
      return new Repair.TruncateTo(Math.min(end, Math.min(mine.offset(), answer.endOffset())));
    }
    if (mine.leaderEpoch() == LeaderEpoch.NONE.value()) {
      return new Repair.TruncateTo(Math.min(end, answer.endOffset()));
    }
    // This log has no records of that epoch: continue with the previous epoch.
    return new Repair.TruncateTo(Math.min(end, mine.offset()));
  }
}
