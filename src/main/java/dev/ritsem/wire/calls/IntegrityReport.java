package dev.ritsem.wire.calls;

import dev.ritsem.base.OffsetRange;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a broker knows about damage in the partitions of which it has a replica; a part of {@link
 * StorageReport}.
 *
 * @param repairs damaged offsets that this broker has recently replaced with an intact copy
 * @param unreadableRemote offsets of the partitions that it leads that are damaged in the remote
 *     storage, and not on its disk
 * @param uncompared partitions whose replicas it has been unable to compare for long
 * @param journalRepaired whether it has recently repaired its replica journal
 */
public record IntegrityReport(
    List<SuspectPartition> suspects,
    List<Offsets> repairs,
    List<Offsets> unreadableRemote,
    List<Uncompared> uncompared,
    boolean journalRepaired) {
  public static final IntegrityReport NONE =
      new IntegrityReport(List.of(), List.of(), List.of(), List.of(), false);

  /** For how long a repair counts as recent. */
  public static final Duration RECENT = Duration.ofHours(24);

  public IntegrityReport {
    suspects = List.copyOf(suspects);
    repairs = List.copyOf(repairs);
    unreadableRemote = List.copyOf(unreadableRemote);
    uncompared = List.copyOf(uncompared);
  }

  /**
   * A partition that has a suspect log, compares its logs, or has lost records.
   *
   * @param partitionEpoch tells which of two brokers has the newer state
   * @param comparing whether the replicas compare their logs to elect a leader
   * @param awaited the replicas whose reports the comparison needs
   * @param lost offsets that no replica has any more, until an operator accepts the loss
   * @param tieredEnd the broker's records before this offset have a copy in the remote storage
   */
  public record SuspectPartition(
      String topic,
      int partition,
      int partitionEpoch,
      List<ReplicaLog> logs,
      boolean comparing,
      List<Integer> awaited,
      @Nullable OffsetRange lost,
      long tieredEnd,
      @Nullable Difference difference) {}

  /**
   * Replicas whose records differ from those of the others.
   *
   * @param offsets the difference is somewhere among them
   * @param outvoted whether these replicas copy the log again. If not, there is no majority, and
   *     they differ from the leader
   */
  public record Difference(OffsetRange offsets, List<Integer> differing, boolean outvoted) {}

  /** What a replica has reported about its log. */
  public record ReplicaLog(
      int broker,
      long endOffset,
      long requiredEnd,
      List<OffsetRange> damaged,
      @Nullable OffsetRange diverged) {
    /** The offsets that a short log has lost; null if it is not short. */
    public @Nullable OffsetRange missingEnd() {
      return endOffset < requiredEnd ? new OffsetRange(endOffset, requiredEnd) : null;
    }
  }

  /** A partition whose replicas are in sync, but could not be compared. */
  public record Uncompared(String topic, int partition, String reason) {}

  /** Some offsets of a partition. */
  public record Offsets(String topic, int partition, OffsetRange offsets) {}
}
