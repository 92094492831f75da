package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@linkplain Exclusion exclusions} that depend on which files a fault changes. */
final class SparedFiles {
  private final Cluster cluster;
  private final Set<BrokerId> withDamagedJournal = new HashSet<>();

  /** The brokers that have lost a segment of a compacted log, or its end. */
  private final Set<BrokerId> withMissingSegment = new HashSet<>();

  SparedFiles(Cluster cluster) {
    this.cluster = cluster;
  }

  boolean excludes(DamageTrial damage) {
    return (Exclusion.FAILED_DIRECTORY.applies() && replacesLogDirectoryInUse(damage))
        || (Exclusion.FAILED_DIRECTORY.applies() && losesNoteOfFailedFlush(damage))
        || (Exclusion.PAGE_CACHE.applies() && forgesFirstBatch(damage))
        || (Exclusion.GAPS_WITHOUT_MANIFEST.applies() && mayHideGaps(damage))
        || (Exclusion.GAPS_WITHOUT_MANIFEST.applies() && hidesReplacedRecords(damage));
  }

  /** The damage is about to happen. */
  void take(DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    if (damage.changes(BrokerProcess.JOURNAL)) {
      withDamagedJournal.add(victim);
    }
    if (shortensCompactedLog(damage)) {
      withMissingSegment.add(victim);
    }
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

  /** Without its manifest a compacted log cannot tell missing segments from Apache Kafka's gaps. */
  private boolean mayHideGaps(DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    if (!damage.changes(BrokerProcess.JOURNAL)) {
      return withDamagedJournal.contains(victim) && shortensCompactedLog(damage);
    }
    return damage.after().files().stream().anyMatch(SegmentScanner::isSegment)
        && (withMissingSegment.contains(victim)
            || compactedLogs(victim).anyMatch(log -> log.hasCutSegment(damage.after())));
  }

  private boolean shortensCompactedLog(DamageTrial damage) {
    return Set.of(Fault.LOST_FILE, Fault.CUT_FILE, Fault.LOST_WRITE).contains(damage.fault())
        && compactedLogs(damage.victim().id())
            .flatMap(log -> log.segments(damage.before()).stream())
            .anyMatch(damage::changes);
  }

  private Stream<SegmentScanner> compactedLogs(BrokerId broker) {
    return cluster.observer().partitions().stream()
        .filter(partition -> partition.log().isCompacted())
        .map(partition -> partition.scanner(broker));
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
            .anyMatch(
                partition ->
                    partition.files(damage.victim().id()).uncommitted().stream()
                        .anyMatch(batch -> batch.baseOffset() < partition.log().endOffset()));
  }

  private static boolean isOfFiles(DamageTrial damage) {
    return damage.fault().changesContent() || damage.fault() == Fault.LOST_FILE;
  }
}
