package dev.ritsem.broker.log.manifest;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.recovery.CopyMark;
import java.util.List;

/**
 * What a log must contain. Its replica journals the manifest, and the files are checked against it
 * when the log is opened. A manifest gains records only after they are flushed, and loses old
 * segments before their files are removed.
 *
 * @param logStartOffset the first offset that may be read
 * @param localStartOffset the first offset that must be on the local disk
 * @param flushedOffset everything below this offset was flushed
 * @param requiredEnd of a short log: the end offset that it has had, or {@link #UNKNOWN_END};
 *     otherwise 0
 * @param requiredEpoch the last record that a short log has lost had this leader epoch or a later
 *     one, and so had all if their end is unknown; otherwise 0
 * @param epochs the leader epochs with records, each with its first offset. Unlike the rest, they
 *     include unflushed records, whose headers nothing else could confirm
 * @param segments those that end after the local start offset, oldest first
 * @param damagedSegments the base offsets of segments with damage, which are verified at the next
 *     start
 * @param replayFrom the base offset of a damaged segment across which the state of producers and
 *     transactions was computed, so that it must be computed again after the repair; or {@link
 *     #NO_REPLAY}
 * @param copiedFrom see {@link CopyMark#from}
 * @param generation grows with each change of the other fields; see {@link ManifestMark}
 */
public record LogManifest(
    long logStartOffset,
    long localStartOffset,
    long flushedOffset,
    long requiredEnd,
    int requiredEpoch,
    List<OffsetAndEpoch> epochs,
    List<SealedSegment> segments,
    List<Long> damagedSegments,
    long replayFrom,
    long copiedFrom,
    long generation) {

  public static final long NO_REPLAY = Long.MAX_VALUE;

  /** The required end of a log that may have lost any number of records, or none. */
  public static final long UNKNOWN_END = Long.MAX_VALUE;

  private static final long REPLAY_ALL = -1;
  private static final long RESTARTING = -2;

  /** The manifest of a log about which nothing is known: whatever is found counts as complete. */
  public static final LogManifest EMPTY = startingAt(0);

  public LogManifest {
    epochs = List.copyOf(epochs);
    segments = List.copyOf(segments);
    damagedSegments = List.copyOf(damagedSegments);
  }

  /** A manifest of generation 0, without copied records. */
  public LogManifest(
      long logStartOffset,
      long localStartOffset,
      long flushedOffset,
      long requiredEnd,
      List<OffsetAndEpoch> epochs,
      List<SealedSegment> segments,
      List<Long> damagedSegments,
      long replayFrom) {
    this(
        logStartOffset,
        localStartOffset,
        flushedOffset,
        requiredEnd,
        /* requiredEpoch= */ 0,
        epochs,
        segments,
        damagedSegments,
        replayFrom,
        LogDigest.NOT_COPIED,
        0);
  }

  /** A manifest that requires no records. */
  public static LogManifest startingAt(long logStartOffset) {
    return new LogManifest(
        logStartOffset, logStartOffset, 0, 0, List.of(), List.of(), List.of(), NO_REPLAY);
  }

  /** The leader epochs are known below this offset. A newer one may have begun at any later. */
  public long epochsEnd() {
    return Math.max(flushedOffset, epochs.isEmpty() ? 0 : epochs.getLast().offset() + 1);
  }

  /** Where the segments begin that are not sealed yet. */
  public long sealedEnd() {
    return segments.isEmpty() ? localStartOffset : segments.getLast().endOffset();
  }

  /**
   * Stands for a manifest that the journal has lost. The log is verified, computes the state of its
   * producers again, and counts as short until it has been compared with the other replicas.
   *
   * @param logStartOffset the last one that is known
   */
  public static LogManifest lost(long logStartOffset) {
    return new LogManifest(
        logStartOffset,
        logStartOffset,
        0,
        UNKNOWN_END,
        List.of(),
        List.of(),
        List.of(),
        REPLAY_ALL);
  }

  /**
   * The manifest of a log that is about to remove all records and to begin again at an offset.
   * Their producers must not outlive them, because they may be of an abandoned history.
   */
  public static LogManifest restartingAt(long offset, long requiredEnd, int requiredEpoch) {
    return new LogManifest(
        offset,
        offset,
        0,
        requiredEnd,
        requiredEpoch,
        List.of(),
        List.of(),
        List.of(),
        RESTARTING,
        LogDigest.NOT_COPIED,
        0);
  }

  /** See {@link #restartingAt}. */
  public boolean isRestarting() {
    return replayFrom == RESTARTING;
  }

  public boolean isLost() {
    return replayFrom == REPLAY_ALL;
  }

  public LogManifest withSegments(List<SealedSegment> other) {
    return with(other, generation);
  }

  public LogManifest withGeneration(long other) {
    return with(segments, other);
  }

  private LogManifest with(List<SealedSegment> otherSegments, long otherGeneration) {
    return new LogManifest(
        logStartOffset,
        localStartOffset,
        flushedOffset,
        requiredEnd,
        requiredEpoch,
        epochs,
        otherSegments,
        damagedSegments,
        replayFrom,
        copiedFrom,
        otherGeneration);
  }

  /**
   * This manifest as the successor of another one. It is equal to that one if nothing has changed.
   */
  public LogManifest following(LogManifest earlier) {
    return withGeneration(earlier.generation).equals(earlier)
        ? earlier
        : withGeneration(earlier.generation + 1);
  }

  public boolean requiresNothing() {
    return withGeneration(0).equals(startingAt(logStartOffset));
  }
}
