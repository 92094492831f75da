package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The choice of the best log when no replica is known to have all committed records: the unclean
 * recovery of KIP-966.
 *
 * <p>Each candidate had all committed records and may have lost some at the end. Candidates diverge
 * only after the committed records, so the last leader epoch and then the end offset find the best
 * of them. Any other replica may still have a deposed leader's records in a newer epoch, so it wins
 * only if its log continues that of the best candidate, or if a record of such an epoch is
 * committed. The candidate was then restored from a backup.
 */
final class LogSelection {
  private static final Comparator<LogReport> BY_RECORDS =
      Comparator.comparingInt(LogReport::lastEpoch)
          .thenComparingLong(LogReport::endOffset)
          .thenComparingLong(report -> -report.damagedOffsets());

  private LogSelection() {}

  /**
   * The best log; empty without reports.
   *
   * @param reports of equal logs the first one wins
   * @param uncleanEpoch see {@link PartitionRecovery}; what was committed before it proves nothing
   */
  static Optional<LogReport> best(
      List<LogReport> reports, List<BrokerId> candidates, int uncleanEpoch) {
    // Whatever ends before a log start offset lacks records that were committed and then deleted.
    List<LogReport> usable =
        reports.stream()
            .filter(report -> report.endOffset() >= startOffset(reports))
            .filter(report -> !isLongerOnlyBehindHole(report, reports, candidates))
            .filter(report -> !isNewerOnlyByDoubtfulEpoch(report, reports, candidates))
            .toList();
    Optional<LogReport> base =
        longest(usable.stream().filter(report -> candidates.contains(report.broker())));
    return longest(
        usable.stream()
            .filter(report -> base.isEmpty() || mayReplace(report, base.get(), uncleanEpoch)));
  }

  /**
   * Whether a log is damaged just where all others end, and nothing says that later records were
   * committed. No follower could copy such a log, and what lies behind the damage may be another
   * partition's records. The replica sets it aside when it follows the winner.
   */
  private static boolean isLongerOnlyBehindHole(
      LogReport log, List<LogReport> reports, List<BrokerId> candidates) {
    List<LogReport> others = reports.stream().filter(other -> !other.equals(log)).toList();
    long end = others.stream().mapToLong(LogReport::endOffset).max().orElse(0);
    return log.damaged().stream().anyMatch(range -> range.from() <= end && end < range.to())
        && log.highWatermark() <= end
        && log.knowsWhatIsCommitted()
        && others.stream().allMatch(other -> log.continues(other) && other.requiredEnd() <= end)
        && others.stream().anyMatch(other -> candidates.contains(other.broker()));
  }

  /**
   * Whether nothing confirms the last epoch of a log, and another candidate has more records in the
   * epoch before. Without its journal, a replica takes the epochs from its batches, where no
   * checksum covers them. A damaged log may only seem longer, so it beats no intact one.
   */
  private static boolean isNewerOnlyByDoubtfulEpoch(
      LogReport log, List<LogReport> reports, List<BrokerId> candidates) {
    int epochs = log.epochs().size();
    if (!log.isShort() || log.lostEnd() != null || epochs < 2) {
      return false;
    }
    int epochBefore = log.epochs().get(epochs - 2).leaderEpoch();
    List<LogReport> others = reports.stream().filter(other -> !other.equals(log)).toList();
    return !log.hasCommittedAfter(epochBefore)
        && others.stream().noneMatch(other -> other.confirms(log.lastEpoch()))
        && others.stream()
            .filter(other -> candidates.contains(other.broker()))
            .filter(other -> log.isDamaged() || !other.isDamaged())
            .anyMatch(
                other -> other.lastEpoch() == epochBefore && other.endOffset() > log.endOffset());
  }

  private static boolean mayReplace(LogReport report, LogReport candidate, int uncleanEpoch) {
    // A log whose records are all deleted has no epoch that could expose another history.
    boolean isComparable =
        !candidate.epochs().isEmpty()
            || report.mayHaveRecordsLostBy(candidate)
            || report.highWatermark() >= candidate.endOffset();
    return isComparable
        && (report.continues(candidate)
            || report.hasCommittedAfter(Math.max(candidate.lastEpoch(), uncleanEpoch - 1)));
  }

  /** The offset before which any of the replicas has deleted the records. */
  static long startOffset(List<LogReport> reports) {
    return reports.stream().mapToLong(LogReport::startOffset).max().orElse(0);
  }

  /**
   * Whether the best log may have lost its end, or lacks records that another one has lost or has
   * behind damage.
   *
   * @param isCandidate if not, its uncommitted records may be others than the lost ones
   */
  static boolean mayLackRecords(LogReport best, boolean isCandidate, List<LogReport> reports) {
    boolean isEndConfirmed =
        reports.stream().anyMatch(one -> !one.isShort() && one.endOffset() >= best.endOffset());
    return !isEndConfirmed
        || lostUpTo(reports) > (isCandidate ? best.endOffset() : best.highWatermark())
        || reports.stream()
            .anyMatch(other ->
                other.isDamaged() && other.endOffset() > best.endOffset() && other.continues(best));
  }

  /**
   * The offsets that a replica is known to have had, and at which the best log has no records or
   * others; null if none.
   *
   * @param isCandidate if so, the records that it lacks before its end were never committed
   */
  static @Nullable OffsetRange missingFrom(
      LogReport best, boolean isCandidate, List<LogReport> reports) {
    long from =
        reports.stream()
            .filter(other -> !isCandidate && best.hasOlderRecordsThanLostBy(other))
            .mapToLong(other -> Math.max(other.endOffset(), best.highWatermark()))
            .reduce(best.endOffset(), Math::min);
    long required = lostUpTo(reports);
    return required > from ? new OffsetRange(from, required) : null;
  }

  private static long lostUpTo(List<LogReport> reports) {
    return reports.stream()
        .filter(report -> report.lostEnd() != null)
        .mapToLong(LogReport::requiredEnd)
        .max()
        .orElse(0);
  }

  private static Optional<LogReport> longest(Stream<LogReport> reports) {
    return reports.reduce((first, next) -> BY_RECORDS.compare(next, first) > 0 ? next : first);
  }
}
