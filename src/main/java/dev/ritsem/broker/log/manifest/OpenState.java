package dev.ritsem.broker.log.manifest;

import dev.ritsem.broker.log.epoch.LeaderEpochs;

/**
 * The checkpoints of a partition when its log is opened.
 *
 * @param cleanShutdown the log was closed cleanly, so the recovery scans nothing
 * @param recoveryPoint everything below this offset was flushed
 * @param logStartOffset the first readable offset, if delete-records moved it beyond the first
 *     segment's base
 * @param highWatermark the last high watermark in the checkpoint
 * @param manifest what the replica has journaled about the log
 * @param leaderEpochMax the leader epoch of the replica's last role, which no batch can exceed
 */
public record OpenState(
    boolean cleanShutdown,
    long recoveryPoint,
    long logStartOffset,
    long highWatermark,
    LogManifest manifest,
    int leaderEpochMax) {
  /** The state of a partition without checkpoints. */
  public static final OpenState UNKNOWN = new OpenState(false, 0, 0, 0);

  /** The checkpoints alone. */
  public OpenState(
      boolean cleanShutdown, long recoveryPoint, long logStartOffset, long highWatermark) {
    this(
        cleanShutdown,
        recoveryPoint,
        logStartOffset,
        highWatermark,
        LogManifest.EMPTY,
        Integer.MAX_VALUE);
  }

  /**
   * The same checkpoints with what the replica has journaled.
   *
   * @param leaderEpoch of its last role; negative if it has had none
   */
  public OpenState with(LogManifest journaled, int leaderEpoch) {
    return new OpenState(
        cleanShutdown,
        recoveryPoint,
        Math.max(logStartOffset, journaled.logStartOffset()),
        highWatermark,
        journaled,
        leaderEpoch < 0 ? Integer.MAX_VALUE : leaderEpoch);
  }

  /** The same state of a log whose last records may be incomplete. */
  public OpenState afterCrash() {
    return new OpenState(
        false, recoveryPoint, logStartOffset, highWatermark, manifest, leaderEpochMax);
  }

  /**
   * Whether all files of a log with this end are on the disk. The mark of a clean shutdown does not
   * prove that alone, because a backup can bring back an old one.
   */
  public boolean isFlushedUpTo(long logEndOffset) {
    return cleanShutdown && recoveryPoint >= logEndOffset;
  }

  /** Whether the journal knows that the replica has been a leader or a follower. */
  public boolean hasHadRole() {
    return leaderEpochMax != Integer.MAX_VALUE;
  }

  /** Damage below this offset is never the torn end of an interrupted write. */
  public long flushedOffset() {
    return Math.max(recoveryPoint, manifest.flushedOffset());
  }

  /** The records below this offset were flushed or committed, so a recovery keeps them all. */
  public long keptOffset() {
    return Math.max(flushedOffset(), Math.max(highWatermark, logStartOffset));
  }

  /** Whether the log ended at {@link #keptOffset}: two files say so, after a clean shutdown. */
  public boolean isEndCertain() {
    return cleanShutdown
        && recoveryPoint > 0
        && recoveryPoint == manifest.flushedOffset()
        && recoveryPoint == keptOffset();
  }

  /** The end offset that the log is known to have had. */
  public long requiredEnd() {
    return isEndUnknown() ? keptOffset() : Math.max(keptOffset(), manifest.requiredEnd());
  }

  /** The journaled leader epoch of the record before {@link #requiredEnd}; 0 if it is unknown. */
  public int requiredEpoch() {
    return requiredEnd() == manifest.requiredEnd()
        ? manifest.requiredEpoch()
        : Math.max(0, LeaderEpochs.ofStarts(manifest.epochs()).epochAt(requiredEnd() - 1));
  }

  /** Whether the journal knows of records, flushed or not, that followed deleted ones. */
  public boolean hadRecordsAfterDeletion() {
    return logStartOffset > 0 && !manifest.epochs().isEmpty();
  }

  /** The record at the log start offset had this leader epoch or a later one. */
  public int firstEpoch() {
    return Math.max(0, LeaderEpochs.ofStarts(manifest.epochs()).epochAt(logStartOffset));
  }

  /** Whether the log may have had records beyond {@link #requiredEnd}. */
  public boolean isEndUnknown() {
    return manifest.requiredEnd() == LogManifest.UNKNOWN_END;
  }
}
