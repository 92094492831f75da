package dev.ritsem.server;

import dev.ritsem.log.LogView;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.topic.LogReport;
import dev.ritsem.metadata.topic.PartitionRecovery;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.replication.Partition;
import dev.ritsem.replication.Replicas;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a broker knows about damage in the partitions of which it has a replica; a part of {@link
 * LogDirectoryDetails}.
 *
 * @param repairs damaged offsets that this broker has recently replaced with an intact copy
 * @param unreadableRemote offsets of the partitions that it leads that are damaged in the remote
 *     storage, and not on its disk
 */
public record IntegrityReport(
    List<SuspectPartition> suspects, List<Offsets> repairs, List<Offsets> unreadableRemote) {
  public static final IntegrityReport NONE = new IntegrityReport(List.of(), List.of(), List.of());

  private static final int RANGES_MAX = 100;

  public IntegrityReport {
    suspects = List.copyOf(suspects);
    repairs = List.copyOf(repairs);
    unreadableRemote = List.copyOf(unreadableRemote);
  }

  /**
   * A partition that has a suspect log, compares its logs, or has lost records.
   *
   * @param partitionEpoch tells which of two brokers has the newer state
   * @param comparing see {@link PartitionRecovery#comparing}
   * @param awaited the replicas whose reports the comparison needs
   * @param lost see {@link PartitionRecovery#lost}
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
      long tieredEnd) {}

  /** The operator's part of a {@link LogReport}. */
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

  /** Some offsets of a partition. */
  public record Offsets(String topic, int partition, OffsetRange offsets) {}

  /** The report of a broker. Goes through all partitions of the cluster. */
  public static IntegrityReport of(
      BrokerId self, ClusterImage image, Replicas replicas, long nowMs) {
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
            .map(
                one ->
                    new Offsets(
                        one.partition().topic(), one.partition().partition(), one.offsets()))
            .toList(),
        unreadableRemote);
  }

  private static void addUnreadable(@Nullable Partition leader, List<Offsets> unreadable) {
    LogView log = leader == null ? null : leader.view().log();
    if (leader != null && log != null) {
      long localStart = log.localLogStartOffset();
      log.remote().state().damaged().stream()
          .filter(range -> range.from() < localStart)
          .limit(RANGES_MAX)
          .map(range -> new OffsetRange(range.from(), Math.min(range.to(), localStart)))
          .forEach(
              range ->
                  unreadable.add(new Offsets(leader.id().topic(), leader.id().partition(), range)));
    }
  }

  private static boolean isSuspect(PartitionRecovery recovery) {
    return recovery.comparing() || recovery.lost() != null || !recovery.reports().isEmpty();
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
            .map(
                one ->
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
        log == null ? 0 : log.remote().endOffset());
  }
}
