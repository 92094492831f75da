package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.topic.ContentDifference;
import dev.ritsem.broker.metadata.topic.ElectionType;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import dev.ritsem.simulation.invariant.ScannedReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the operator does when replicas differ and too few of them can vote: makes an intact replica
 * the leader, and decides for its records. Where a majority is possible, the cluster gets no help.
 */
final class DifferenceRemedy {
  private static final int LOOK_MS = 500;
  private static final int VOTERS_MIN = 3;

  private DifferenceRemedy() {}

  static void watch(Cluster cluster) {
    cluster.observer().partitions().forEach(partition -> decide(cluster, partition));
    cluster.scheduler().afterMs(LOOK_MS, () -> watch(cluster));
  }

  /** Whether a replica has copied records that no comparison has confirmed yet. */
  static boolean hasCopies(Cluster cluster, ObservedPartition partition) {
    return voters(cluster.observer().registration(partition)).stream()
        .anyMatch(broker ->
            remembersCopies(cluster, partition, broker) || hasMark(cluster, partition, broker));
  }

  /**
   * The brokers with a mark that a backup has brought back, and that counts from their next start.
   */
  static Stream<BrokerId> withUnreadMark(Cluster cluster, ObservedPartition partition) {
    return voters(cluster.observer().registration(partition)).stream()
        .filter(broker ->
            !remembersCopies(cluster, partition, broker) && hasMark(cluster, partition, broker));
  }

  private static boolean hasMark(Cluster cluster, ObservedPartition partition, BrokerId broker) {
    SimulatedDisk disk = cluster.machine(broker).disk();
    return partition.scanner(broker).directories(disk).stream()
        .flatMap(directory -> disk.filesBelow(directory).stream())
        .anyMatch(file -> file.toString().endsWith(".copied"));
  }

  private static List<BrokerId> voters(PartitionRegistration registration) {
    return registration.replicas().stream()
        .filter(broker -> !registration.addingReplicas().contains(broker))
        .toList();
  }

  /** A fault may have removed the file. */
  private static boolean remembersCopies(
      Cluster cluster, ObservedPartition partition, BrokerId broker) {
    Log log = PageCache.openLog(cluster, partition, broker);
    return log != null && log.copyMark().exists();
  }

  private static void decide(Cluster cluster, ObservedPartition partition) {
    PartitionRegistration now = cluster.observer().registration(partition);
    ContentDifference difference = now.recovery().difference();
    if (difference == null
        || difference.outvoted()
        || (voters(now).size() >= VOTERS_MIN && !hasCopies(cluster, partition))) {
      return;
    }
    List<BrokerId> intact =
        now.replicas().stream()
            .filter(broker -> isIntact(partition, partition.sight(broker).files()))
            .toList();
    intact.stream()
        .filter(now.isr()::contains)
        .findFirst()
        .ifPresentOrElse(
            inSync -> decideFor(cluster, partition, inSync),
            () -> removeOtherLogs(cluster, partition, intact));
  }

  /** No election chooses a replica that is out of sync, unless the others have lost their logs. */
  private static void removeOtherLogs(
      Cluster cluster, ObservedPartition partition, List<BrokerId> intact) {
    PartitionRegistration now = cluster.observer().registration(partition);
    List<BrokerId> others = new ArrayList<>(now.replicas());
    if (others.removeAll(intact)
        && others.stream()
            .allMatch(broker ->
                now.isr().contains(broker) || !partition.files(broker).uncommitted().isEmpty())) {
      others.forEach(cluster::kill);
      for (BrokerId broker : others) {
        SimulatedDisk disk = cluster.machine(broker).disk();
        cluster
            .trace()
            .fault("the operator removes %s of broker %s".formatted(partition.log(), broker));
        partition.harm(broker);
        partition.scanner(broker).directories(disk).forEach(disk::loseDirectory);
      }
      others.forEach(cluster::start);
    }
  }

  private static boolean isIntact(ObservedPartition partition, ScannedReplica files) {
    return files.uncommitted().isEmpty()
        && partition.defect(files, partition.log().deletableBefore()) == null;
  }

  private static void decideFor(Cluster cluster, ObservedPartition partition, BrokerId intact) {
    PartitionRegistration now = cluster.observer().registration(partition);
    if (now.isLedBy(intact) || now.preferredLeader().equals(intact)) {
      ElectionType type = now.isLedBy(intact) ? ElectionType.UNCLEAN : ElectionType.PREFERRED;
      Operator.ask(cluster, new ElectLeaders(type, List.of(partition.id().topicPartition())));
    } else {
      Operator.reassign(
          cluster,
          partition,
          Stream.concat(Stream.of(intact), now.replicas().stream()).distinct().toList());
    }
  }
}
