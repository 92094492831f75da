package dev.ritsem.simulation;

import java.nio.file.Path;
import java.util.Set;

/** The {@linkplain Exclusion exclusions} that depend on which files a fault changes. */
final class SparedFiles {
  private final Cluster cluster;

  SparedFiles(Cluster cluster) {
    this.cluster = cluster;
  }

  boolean excludes(DamageTrial damage) {
    return (Exclusion.FAILED_DIRECTORY.applies() && replacesLogDirectoryInUse(damage))
        || (Exclusion.GAPS_WITHOUT_MANIFEST.applies() && mayHideGaps(damage));
  }

  static boolean mayHaveIoErrors(Path file) {
    return !(Exclusion.FAILED_DIRECTORY.applies() && file.startsWith(BrokerProcess.METADATA));
  }

  private boolean replacesLogDirectoryInUse(DamageTrial damage) {
    return !isOfFiles(damage)
        && cluster.scenario().logDirectories().stream()
            .map(directory -> directory.resolve(LogDirectoryRemedies.META_PROPERTIES))
            .anyMatch(damage::unlinks);
  }

  /** Without its manifest a compacted log cannot tell missing segments from Apache Kafka's gaps. */
  private boolean mayHideGaps(DamageTrial damage) {
    Set<Fault> faults = cluster.scenario().faults();
    return damage.changes(BrokerProcess.JOURNAL)
        && damage.after().files().stream().anyMatch(SegmentScanner::isSegment)
        && Set.of(Fault.LOST_FILE, Fault.CUT_FILE, Fault.LOST_WRITE).stream()
            .anyMatch(faults::contains)
        && cluster.observer().partitions().stream().anyMatch(one -> one.log().isCompacted());
  }

  private static boolean isOfFiles(DamageTrial damage) {
    return damage.fault().changesContent() || damage.fault() == Fault.LOST_FILE;
  }
}
