package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a replica tells the controller about its log. A replica reports while its log is suspect,
 * and while its partition {@linkplain PartitionRecovery#comparing compares logs} to elect a leader.
 *
 * @param brokerEpoch the broker's registration that made the report
 * @param leaderEpoch the partition's leader epoch when the log was in this state
 * @param startOffset the log start offset
 * @param highWatermark as far as the replica knows it
 * @param endOffset the log end offset
 * @param epochs the newest leader epochs that have records, each with its first offset, oldest
 *     first
 * @param requiredEnd the end offset that the log is known to have had; {@code Long.MAX_VALUE} if
 *     the replica cannot tell whether it has lost records
 * @param requiredEpoch the last record that the log has lost had this leader epoch or a later one,
 *     and so had all if their end is unknown
 * @param damaged the offsets before the end that cannot be read
 * @param diverged committed offsets that the leader does not have; the replica refuses to truncate
 *     them
 * @param lossAccepted set by the controller: an operator has given up the damaged and diverged
 *     offsets
 */
public record LogReport(
    @Stored("b") BrokerId broker,
    @Stored("i") long brokerEpoch,
    @Stored("l") int leaderEpoch,
    @Stored(value = "s", omittedIfEmpty = true) long startOffset,
    @Stored(value = "h", omittedIfEmpty = true) long highWatermark,
    @Stored("n") long endOffset,
    @Stored(value = "e", omittedIfEmpty = true) List<OffsetAndEpoch> epochs,
    @Stored(value = "r", omittedIfEmpty = true) long requiredEnd,
    @Stored(value = "q", omittedIfEmpty = true) int requiredEpoch,
    @Stored(value = "d", omittedIfEmpty = true) List<OffsetRange> damaged,
    @Stored("v") @Nullable OffsetRange diverged,
    @Stored(value = "a", omittedIfEmpty = true) boolean lossAccepted) {

  /** The maximum number of leader epochs, and of damaged ranges, in a report. */
  public static final int ENTRIES_MAX = 8;

  private static final int STORED_BYTES_MAX = 136;
  private static final int ENTRY_BYTES_MAX = 36;

  public LogReport {
    epochs = List.copyOf(epochs);
    damaged = List.copyOf(damaged);
  }

  /** Whether the log has lost its newest records, or may have. */
  public boolean isShort() {
    return endOffset < requiredEnd;
  }

  /** The offsets that the log is known to have lost at its end; null if there are none. */
  public @Nullable OffsetRange lostEnd() {
    OffsetRange lost = isShort() ? new OffsetRange(endOffset, requiredEnd) : null;
    return lost == null || lost.isOpenEnded() ? null : lost;
  }

  /** False if the replica may have lost both its journal and its checkpoints. */
  boolean knowsWhatIsCommitted() {
    return !isShort() || lostEnd() != null || highWatermark > startOffset;
  }

  public boolean isDamaged() {
    return !damaged.isEmpty();
  }

  /** Whether the log has committed records that the leader lacks, with no loss accepted. */
  boolean keepsLastCopy() {
    return diverged != null && !lossAccepted;
  }

  /** Whether something is wrong with the log. */
  public boolean isSuspect() {
    return isShort() || isDamaged() || diverged != null;
  }

  /** Whether both reports name the same defects. The end of a follower's log changes constantly. */
  public boolean hasSameDefects(LogReport other) {
    return isShort() == other.isShort()
        && damaged.equals(other.damaged)
        && Objects.equals(diverged, other.diverged);
  }

  /** Whether this report is short, and already accounts for a log that now ends at the offset. */
  public boolean covers(long reportingEpoch, long logEndOffset) {
    return isShort() && brokerEpoch == reportingEpoch && endOffset <= logEndOffset;
  }

  /** The leader epoch of the last record; -1 for an empty log. */
  int lastEpoch() {
    return epochs.isEmpty() ? -1 : epochs.getLast().leaderEpoch();
  }

  /**
   * Whether the other log is a prefix of this one. Two logs with the same leader epoch at an offset
   * are equal up to there (KIP-101). A log that ends before all reported epochs counts as a prefix.
   */
  boolean continues(LogReport other) {
    int epochThere = other.lastEpoch();
    for (OffsetAndEpoch start : epochs) {
      epochThere = start.offset() < other.endOffset ? start.leaderEpoch() : epochThere;
    }
    return endOffset >= other.endOffset
        && (other.epochs.isEmpty() || epochThere == other.lastEpoch());
  }

  /**
   * Whether the log has a deposed leader's record in place of the last one that another has lost.
   */
  boolean hasOlderRecordsThanLostBy(LogReport other) {
    return other.lostEnd() != null
        && other.requiredEnd > highWatermark
        && epochs.stream()
            .noneMatch(start ->
                start.leaderEpoch() >= other.requiredEpoch && start.offset() < other.requiredEnd)
        && !epochs.isEmpty()
        && epochs.get(0).offset() < other.requiredEnd;
  }

  /** Whether the log may have records that another one has lost at its end. */
  boolean mayHaveRecordsLostBy(LogReport other) {
    int epochThere = other.requiredEpoch;
    for (OffsetAndEpoch start : epochs) {
      epochThere = start.offset() <= other.endOffset ? start.leaderEpoch() : epochThere;
    }
    return other.lostEnd() != null || (other.isShort() && epochThere >= other.requiredEpoch);
  }

  /** Whether the log has records of a leader epoch, or may have lost some. */
  boolean confirms(int epoch) {
    return requiredEpoch >= epoch
        || epochs.stream().anyMatch(start -> start.leaderEpoch() == epoch);
  }

  /** Whether the log has a committed record of a later leader epoch than the given one. */
  boolean hasCommittedAfter(int epoch) {
    return epochs.stream()
        .anyMatch(start -> start.leaderEpoch() > epoch && start.offset() < highWatermark);
  }

  long damagedOffsets() {
    return damaged.stream().mapToLong(OffsetRange::size).sum();
  }

  LogReport withLossAccepted(boolean accepted) {
    return new LogReport(
        broker,
        brokerEpoch,
        leaderEpoch,
        startOffset,
        highWatermark,
        endOffset,
        epochs,
        requiredEnd,
        requiredEpoch,
        damaged,
        diverged,
        accepted);
  }

  long storedBytesMax() {
    return STORED_BYTES_MAX + (long) ENTRY_BYTES_MAX * (epochs.size() + damaged.size());
  }
}
