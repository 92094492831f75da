package dev.ritsem.simulation;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The {@linkplain Exclusion exclusions} that depend on which files a fault changes. */
final class SparedFiles {
  private final Cluster cluster;

  SparedFiles(Cluster cluster) {
    this.cluster = cluster;
  }

  boolean excludes(DamageTrial damage) {
    return (Exclusion.FAILED_DIRECTORY.applies() && replacesLogDirectoryInUse(damage))
        || (Exclusion.FAILED_DIRECTORY.applies() && losesNoteOfFailedFlush(damage))
        || (Exclusion.PAGE_CACHE.applies() && forgesFirstBatch(damage))
        || (Exclusion.GAPS_WITHOUT_MANIFEST.applies() && hidesReplacedRecords(damage));
  }

  static boolean mayHaveIoErrors(Path file) {
    return !(Exclusion.FAILED_DIRECTORY.applies() && file.startsWith(BrokerProcess.METADATA));
  }

  private static boolean losesNoteOfFailedFlush(DamageTrial damage) {
    return damage.fault() == Fault.LOST_FILE && damage.target().endsWith("flush-failed");
  }

  private boolean replacesLogDirectoryInUse(DamageTrial damage) {
    return !isOfFiles(damage)
        && cluster.scenario().logDirectories().stream()
            .map(directory -> directory.resolve(LogDirectoryRemedies.META_PROPERTIES))
            .anyMatch(damage::unlinks);
  }

  /**
   * Whether a segment gets the first batch of another log, with the right offset and leader epoch.
   * Only a comparison with the other replicas is sure to find that.
   */
  private static boolean forgesFirstBatch(DamageTrial damage) {
    Path file = damage.changed().get(0);
    // A lost write can bring back the file of a deleted topic with the same name.
    boolean isLostWrite = damage.fault() == Fault.LOST_WRITE;
    if (!(isLostWrite || damage.fault() == Fault.MISDIRECTED_WRITE)
        || !SegmentScanner.isSegment(file)) {
      return false;
    }
    StoredBatch original = firstBatch(damage.before(), file);
    StoredBatch forged = firstBatch(damage.after(), file);
    return original != null
        && forged != null
        && forged.crc() != original.crc()
        && !(isLostWrite && forged.isAppendOf(original))
        && forged.baseOffset() == original.baseOffset()
        && forged.leaderEpoch() == original.leaderEpoch();
  }

  private static @Nullable StoredBatch firstBatch(SimulatedDisk disk, Path file) {
    return StoredBatch.at(ByteBuffer.wrap(SegmentScanner.content(disk, file)), 0);
  }

  /**
   * Only the journal shows that a later leader epoch has replaced the end of a restored log. By a
   * newer high watermark checkpoint, these records are committed.
   */
  private boolean hidesReplacedRecords(DamageTrial damage) {
    return damage.fault() == Fault.RESTORED_BACKUP
        && damage.changes(BrokerProcess.JOURNAL)
        && damage.changed().stream().noneMatch(SegmentScanner::isSegment)
        && cluster.observer().partitions().stream()
            .anyMatch(partition ->
                partition.files(damage.victim().id()).uncommitted().stream()
                    .anyMatch(batch -> batch.baseOffset() < partition.log().endOffset()));
  }

  private static boolean isOfFiles(DamageTrial damage) {
    return damage.fault().changesContent() || damage.fault() == Fault.LOST_FILE;
  }
}
