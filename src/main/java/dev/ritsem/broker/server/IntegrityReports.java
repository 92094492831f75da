package dev.ritsem.broker.server;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.ContentDifference;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.wire.calls.IntegrityReport;
import dev.ritsem.wire.calls.IntegrityReport.Offsets;
import dev.ritsem.wire.calls.IntegrityReport.ReplicaLog;
import dev.ritsem.wire.calls.IntegrityReport.SuspectPartition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects what a broker knows about damage. */
final class IntegrityReports {
  private static final int RANGES_MAX = 100;

  private IntegrityReports() {}

  /** The report of a broker. Goes through all partitions of the cluster. */
  static IntegrityReport of(BrokerId self, ClusterImage image, Replicas replicas, long nowMs) {
    List<SuspectPartition> suspects = new ArrayList<>();
    List<Offsets> unreadableRemote = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionRegistration partition = topic.partitions().get(number);
        if (isSuspect(partition.recovery()) && partition.hasReplica(self)) {
          suspects.add(suspect(image, topic, number, replicas.find(topic.id(), number)));
        }
        if (partition.isLedBy(self) && TopicImage.isTiered(topic)) {
          addUnreadable(replicas.find(topic.id(), number), unreadableRemote);
        }
      }
    }
    return new IntegrityReport(
        suspects,
        replicas.repairMetrics().recent(nowMs).stream()
            .map(one ->
                new Offsets(one.partition().topic(), one.partition().partition(), one.offsets()))
            .toList(),
        unreadableRemote,
        replicas.repairMetrics().uncompared().stream().limit(RANGES_MAX).toList(),
        replicas.repairMetrics().hasRepairedJournal(nowMs));
  }

  private static void addUnreadable(@Nullable Partition leader, List<Offsets> unreadable) {
    LogView log = leader == null ? null : leader.view().log();
    if (leader != null && log != null) {
      long localStart = log.localLogStartOffset();
      log.remote().state().damaged().stream()
          .filter(range -> range.from() < localStart)
          .limit(RANGES_MAX)
          .map(range -> new OffsetRange(range.from(), Math.min(range.to(), localStart)))
          .forEach(range ->
              unreadable.add(new Offsets(leader.id().topic(), leader.id().partition(), range)));
    }
  }

  private static boolean isSuspect(PartitionRecovery recovery) {
    return recovery.comparing()
        || recovery.lost() != null
        || recovery.difference() != null
        || !recovery.reports().isEmpty();
  }

  private static SuspectPartition suspect(
      ClusterImage image, TopicImage topic, int number, @Nullable Partition replica) {
    PartitionRegistration partition = topic.partitions().get(number);
    PartitionRecovery recovery = partition.recovery();
    LogView log = replica == null ? null : replica.view().log();
    return new SuspectPartition(
        topic.name(),
        number,
        partition.partitionEpoch(),
        recovery.reports().stream()
            .map(one ->
                new ReplicaLog(
                    one.broker().value(),
                    one.endOffset(),
                    one.requiredEnd(),
                    one.damaged(),
                    one.diverged()))
            .toList(),
        recovery.comparing(),
        partition.awaitedReplicas(image).stream().map(BrokerId::value).toList(),
        recovery.lost(),
        log == null ? 0 : log.remote().endOffset(),
        difference(recovery.difference()));
  }

  private static IntegrityReport.@Nullable Difference difference(
      @Nullable ContentDifference known) {
    return known == null
        ? null
        : new IntegrityReport.Difference(
            known.offsets(),
            known.differing().stream().map(BrokerId::value).toList(),
            known.outvoted());
  }
}
