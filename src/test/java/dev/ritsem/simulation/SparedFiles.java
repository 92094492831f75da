package dev.ritsem.simulation;

import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;

/** The {@linkplain Exclusion exclusions} that depend on which files a fault changes. */
final class SparedFiles {
  private final Cluster cluster;

  SparedFiles(Cluster cluster) {
    this.cluster = cluster;
  }

  boolean excludes(DamageTrial damage) {
    return (Exclusion.FAILED_DIRECTORY.applies() && replacesLogDirectoryInUse(damage))
        || (Exclusion.GAPS_WITHOUT_MANIFEST.applies() && mayHideGaps(damage))
        || (Exclusion.REPLICA_JOURNAL.applies() && breaksJournal(damage))
        || (Exclusion.OPEN_FILES.applies() && losesOpenFiles(damage));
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

  private static boolean breaksJournal(DamageTrial damage) {
    return isUnchecked(damage, file -> file.startsWith(BrokerProcess.JOURNAL))
        || (damage.changes(BrokerProcess.JOURNAL)
            && damage.changed().stream().allMatch(file -> file.startsWith(BrokerProcess.JOURNAL))
            && (!isOfFiles(damage) || damage.changes(BrokerProcess.JOURNAL.resolve("snapshots"))));
  }

  private static boolean isUnchecked(DamageTrial damage, Predicate<Path> kind) {
    return damage.changed().stream().anyMatch(kind)
        && (damage.hitsRunningBroker()
            || (isOfFiles(damage)
                && !Set.of(Fault.FLIPPED_BIT, Fault.CUT_FILE, Fault.LOST_FILE)
                    .contains(damage.fault())));
  }

  private boolean losesOpenFiles(DamageTrial damage) {
    return damage.hitsRunningBroker()
        && ((!isOfFiles(damage) && !damage.target().startsWith(BrokerProcess.METADATA))
            || cluster.observer().partitions().stream()
                .anyMatch(partition -> partition.losesActiveSegment(damage)));
  }

  private static boolean isOfFiles(DamageTrial damage) {
    return damage.fault().changesContent() || damage.fault() == Fault.LOST_FILE;
  }
}
