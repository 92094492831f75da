package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the controller knows about a partition's logs after crashes, disk faults and deletions: the
 * part of a {@link PartitionRegistration} that is empty in a healthy cluster.
 *
 * @param candidates replicas that had all committed records before they crashed or lost some, the
 *     most recent first; Kafka's last known ELR (KIP-966). An election compares at least their logs
 * @param emptied how many of the last {@code min.insync.replicas} replicas with all committed
 *     records have got new disks. They are no candidates, and no earlier one takes their place
 * @param comparing whether no replica is known to have all committed records, not even the one in
 *     the ISR. The partition then has no leader until the replicas have reported their logs
 * @param reports at most one per replica
 * @param uncleanEpoch the leader epoch that began with the last unclean election; 0 if there was
 *     none. Followers may truncate committed records of earlier epochs
 * @param deletedBefore the log start offset of another replica, if the winner of the last
 *     comparison had a lower one; else 0. A leader deletes the records before it
 * @param lost offsets that a replica once had, and that none had at the last comparison; until an
 *     operator accepts the loss. New records use these offsets again
 * @param difference replicas whose records differ from those of the others; null if none is known
 * @param deletion null unless the topic has ever been deleted
 */
public record PartitionRecovery(
    @Stored(value = "c", omittedIfEmpty = true) List<BrokerId> candidates,
    @Stored(value = "e", omittedIfEmpty = true) int emptied,
    @Stored(value = "w", omittedIfEmpty = true) boolean comparing,
    @Stored(value = "r", omittedIfEmpty = true) List<LogReport> reports,
    @Stored(value = "u", omittedIfEmpty = true) int uncleanEpoch,
    @Stored(value = "s", omittedIfEmpty = true) long deletedBefore,
    @Stored("l") @Nullable OffsetRange lost,
    @Stored("d") @Nullable ContentDifference difference,
    @Stored("t") @Nullable PartitionDeletion deletion) {

  public static final PartitionRecovery NONE =
      new PartitionRecovery(List.of(), 0, false, List.of(), 0, 0, null, null, null);

  private static final int STORED_BYTES_MAX = 69;

  public PartitionRecovery {
    candidates = List.copyOf(candidates);
    reports = List.copyOf(reports);
  }

  /** The last report of a replica; null if it has none. */
  public @Nullable LogReport reportOf(BrokerId replica) {
    for (LogReport report : reports) {
      if (report.broker().equals(replica)) {
        return report;
      }
    }
    return null;
  }

  /** Whether a replica has reported offsets that it cannot read. */
  public boolean isDamaged(BrokerId replica) {
    LogReport report = reportOf(replica);
    return report != null && report.isDamaged();
  }

  /** Whether a replica is known to have other records than the majority, or else the leader. */
  public boolean differs(BrokerId replica) {
    return difference != null && difference.differing().contains(replica);
  }

  /**
   * Whether the ISR may lack committed records that another replica has, so that an election by the
   * ISR alone could destroy them.
   */
  public boolean isIsrInDoubt() {
    return comparing || reports.stream().anyMatch(LogReport::keepsLastCopy);
  }

  /** Whether there is a loss that an operator can accept. */
  boolean hasUnacceptedLoss() {
    return lost != null
        || (difference != null && !difference.outvoted())
        || reports.stream()
            .anyMatch(report ->
                !report.lossAccepted() && (report.isDamaged() || report.diverged() != null));
  }

  PartitionRecovery with(PartitionDeletion next) {
    return new PartitionRecovery(
        candidates,
        emptied,
        comparing,
        reports,
        uncleanEpoch,
        deletedBefore,
        lost,
        difference,
        next);
  }

  long storedBytesMax() {
    return STORED_BYTES_MAX
        + (deletion == null ? 0 : deletion.storedBytesMax())
        + (difference == null ? 0 : difference.storedBytesMax())
        + (long) CborFields.NUMBER_BYTES_MAX * candidates.size()
        + reports.stream().mapToLong(LogReport::storedBytesMax).sum();
  }
}
