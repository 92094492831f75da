package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.quorum.VoterFiles;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.simulation.invariant.ScannedReplica;
import dev.ritsem.simulation.invariant.ScannedReplica.Garbage;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a cluster must reach by itself after the last fault: all clients have finished,
 * all replicas are in sync, and each disk has exactly the committed batches, intact.
 */
final class Convergence {
  /** Each replica has other segment borders, so a new leader uploads some records again. */
  private static final int TIER_COPIES_MAX = 3;

  private final Cluster cluster;
  private final Workload workload;

  Convergence(Cluster cluster, Workload workload) {
    this.cluster = cluster;
    this.workload = workload;
  }

  /** The first thing that is not as it must be; null if there is none. */
  @Nullable String obstacle() {
    for (BrokerId broker : cluster.brokers()) {
      if (!cluster.isRunning(broker)) {
        return "broker " + broker + " has not started, or does not stop";
      }
    }
    for (ObservedPartition partition : cluster.observer().partitions()) {
      String obstacle = obstacle(partition);
      if (obstacle != null) {
        return partition.log() + ": " + obstacle;
      }
    }
    if (cluster.tier().copies().stream()
        .anyMatch(copy -> cluster.observer().partitionOf(copy) == null)) {
      return "the tier has objects of a deleted topic";
    }
    return cluster.observer().clientPartitions().isEmpty()
        ? "there is no topic"
        : cluster.mutation().obstacle(cluster);
  }

  /** The first voter that does not count, or lacks an entry; null if there is none. */
  @Nullable VoterFiles brokenVoter() {
    List<VoterFiles> voters =
        cluster.brokers().stream()
            .map(id -> VoterFiles.read(id, cluster.machine(id).disk(), BrokerProcess.METADATA))
            .toList();
    return voters.stream()
        .filter(voter ->
            !voters.stream().allMatch(other -> voter.isMemberFor(other) && voter.hasLogOf(other)))
        .findFirst()
        .orElse(null);
  }

  private @Nullable String obstacle(ObservedPartition partition) {
    PartitionRegistration registration = cluster.observer().registration(partition);
    if (registration.leader() == null) {
      return "there is no leader";
    }
    if (registration.reassigning() || !registration.isr().containsAll(registration.replicas())) {
      return "not all replicas are in sync: "
          + registration.replicas().stream().map(broker -> describe(partition, broker)).toList();
    }
    if (registration.recovery().difference() != null) {
      return "the replicas differ: " + registration.recovery().difference();
    }
    for (BrokerId broker : registration.replicas()) {
      String defect = defect(partition, broker);
      if (defect != null) {
        return "on broker " + broker + " " + defect;
      }
    }
    long committedBytes =
        partition.log().batches().stream().mapToLong(StoredBatch::sizeInBytes).sum();
    if (partition.tierBytes() > TIER_COPIES_MAX * committedBytes + partition.abandonedTierBytes()) {
      return "the tier has %d bytes of a log with %d"
          .formatted(partition.tierBytes(), committedBytes);
    }
    return partition.isInternal() ? null : workload.unfinished(partition.log());
  }

  private String describe(ObservedPartition partition, BrokerId broker) {
    Partition replica =
        cluster
            .process(broker)
            .replicas()
            .find(partition.id().topicId(), partition.id().partition());
    LogView view = replica == null ? null : replica.view().log();
    return replica == null || view == null
        ? broker + " is offline"
        : "%s has offsets %d-%d in epoch %d%s"
            .formatted(
                broker,
                view.logStartOffset(),
                view.logEndOffset() - 1,
                replica.view().leaderEpoch(),
                replica.isSuspect() ? " and is suspect" : "");
  }

  private @Nullable String defect(ObservedPartition partition, BrokerId broker) {
    Partition replica =
        cluster
            .process(broker)
            .replicas()
            .find(partition.id().topicId(), partition.id().partition());
    LogView view = replica == null ? null : replica.view().log();
    if (view == null) {
      return "the replica is offline";
    }
    if (view.logEndOffset() != partition.log().endOffset()) {
      return "the log ends at offset " + view.logEndOffset();
    }
    if (view.logStartOffset() < partition.deletedBefore()) {
      return "the log starts at offset " + view.logStartOffset();
    }
    if (!partition.log().hasOpenTransaction() && view.lastStableOffset() < view.highWatermark()) {
      return "a transaction without a marker begins at offset " + view.lastStableOffset();
    }
    ScannedReplica files = partition.files(broker);
    if (cluster.scenario().faults().contains(Fault.APPENDED_GARBAGE)) {
      // These bytes are not part of the log, and the next append overwrites them.
      files.garbage().removeIf(garbage -> garbage.afterOffset() == view.logEndOffset());
    }
    // A misplaced copy of later batches can hide that garbage lies among deleted records.
    SimulatedDisk disk = cluster.machine(broker).disk();
    for (Path file : files.garbage().stream().map(Garbage::file).distinct().toList()) {
      List<StoredBatch> tail = partition.scanner(broker).intactTail(disk, file);
      if (!tail.isEmpty() && tail.get(0).baseOffset() <= view.logStartOffset()) {
        files.garbage().removeIf(garbage -> garbage.file().equals(file));
        tail.stream()
            .filter(partition.log()::contains)
            .flatMap(batch -> batch.records().stream())
            .forEach(record -> files.intact().set((int) record.offset()));
      }
    }
    // Like garbage, a damaged base offset is not repaired below the log start offset.
    return files.uncommitted().stream()
            .anyMatch(batch -> batch.nextOffset() > view.logStartOffset())
        ? "a batch is not a committed one"
        : partition.defect(files, Math.max(view.logStartOffset(), view.localLogStartOffset()));
  }
}
