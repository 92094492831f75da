package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.ManifestMark;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.segment.GapMark;
import dev.ritsem.broker.log.segment.IndexChecksums;
import dev.ritsem.broker.log.segment.Segment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What {@link LogLoader} found and repaired.
 *
 * @param segments oldest first, at least one; the last is ready for appends
 * @param activeFile the last segment's file, open for writing
 * @param hasDoubtfulEnd see {@link SegmentRecovery#hasDoubtfulEnd}
 * @param closedUpTo base of a segment; those before it are on the disk with all that belongs to
 *     them
 * @param replayFrom see {@link LogManifest}
 * @param state that which was given, without what an outdated journal has contributed
 */
public record LoadedLog(
    List<Segment> segments,
    DiskFile activeFile,
    ProducerStates producers,
    LeaderEpochs epochs,
    long logStartOffset,
    long highWatermark,
    long logEndOffset,
    boolean hasDoubtfulEnd,
    long recoveryPoint,
    long closedUpTo,
    IndexChecksums indexChecksums,
    long replayFrom,
    SetAsideRecords setAside,
    PurgeMarkFile purgeMarkFile,
    GapMark gapMark,
    List<String> copyMarkNames,
    ManifestMark manifestMark,
    OpenState state) {

  /** Whether the log has records, and has crashed or may contain an old copy of a segment. */
  public boolean needsComparison() {
    return logEndOffset > logStartOffset && (!state.cleanShutdown() || hasGrownSegment());
  }

  /** A copy from before a compaction is valid in itself, and only larger than it should be. */
  private boolean hasGrownSegment() {
    Map<Long, Integer> sealedBytes = new HashMap<>();
    state
        .manifest()
        .segments()
        .forEach(one -> sealedBytes.put(one.baseOffset(), one.sizeInBytes()));
    return segments.stream()
        .anyMatch(one ->
            one.sizeInBytes() > sealedBytes.getOrDefault(one.baseOffset(), Integer.MAX_VALUE));
  }

  /**
   * Whether such a copy has taken the place of an intact segment. A repair can enlarge a damaged
   * one, and a merge that the journal has missed also moves the end.
   */
  public boolean hasOutdatedSegment() {
    Map<Long, Segment> byBaseOffset = new HashMap<>();
    segments.forEach(one -> byBaseOffset.put(one.baseOffset(), one));
    LogManifest manifest = state.manifest();
    for (SealedSegment sealed : manifest.segments()) {
      Segment found = byBaseOffset.get(sealed.baseOffset());
      if (found != null
          && found.sizeInBytes() > sealed.sizeInBytes()
          && byBaseOffset.containsKey(sealed.endOffset())
          && !manifest.damagedSegments().contains(sealed.baseOffset())) {
        return true;
      }
    }
    return false;
  }
}
