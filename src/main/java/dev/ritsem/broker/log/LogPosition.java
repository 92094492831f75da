package dev.ritsem.broker.log;

import dev.ritsem.base.OffsetAndEpoch;
import java.util.List;

/**
 * How far a log has come: enough to compare it with the logs of other replicas.
 *
 * @param epochs each leader epoch that has records, with its first offset, oldest first
 */
public record LogPosition(
    long startOffset, long highWatermark, long endOffset, List<OffsetAndEpoch> epochs) {
  /**
   * The epochs without those that the partition has never had. Without a journal, a log takes the
   * epoch of its last batch from a header that has no checksum.
   */
  public List<OffsetAndEpoch> epochsUpTo(int leaderEpoch) {
    return epochs.stream().filter(start -> start.leaderEpoch() <= leaderEpoch).toList();
  }
}
