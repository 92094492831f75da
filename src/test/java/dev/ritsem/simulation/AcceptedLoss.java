package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * An unclean election from beginning to end. A follower is down while the others commit records.
 * They fail, the follower returns, and the operator elects it. When the others are in sync again,
 * the leader fails once more, so that one of them has to serve what has survived.
 *
 * <p>The partition's clients are replaced, as applications must be restarted after such a loss.
 */
final class AcceptedLoss {
  private static final int LOOK_MS = 50;
  private static final int BEHIND_MS_MIN = 2_000;
  private static final int BEHIND_MS_MAX = 5_000;
  private static final int DOWN_MS_MAX = 2_000;

  /** Longer than any message is in flight. */
  private static final int DRAINED_MS = 500;

  private final Cluster cluster;
  private final Workload workload;
  private final ObservedPartition partition;
  private final Runnable elect;
  private final BooleanSupplier over;
  private final BrokerId survivor;
  private final List<BrokerId> others;

  /**
   * @param elect requests the unclean election
   * @param over whether the faults have ended, which starts all brokers and clients
   */
  AcceptedLoss(
      Cluster cluster,
      Workload workload,
      ObservedPartition partition,
      Runnable elect,
      BooleanSupplier over) {
    this.cluster = cluster;
    this.workload = workload;
    this.partition = partition;
    this.elect = elect;
    this.over = over;
    List<BrokerId> replicas = registration().replicas();
    this.survivor = replicas.get(cluster.random().nextInt(replicas.size()));
    this.others = replicas.stream().filter(broker -> !broker.equals(survivor)).toList();
  }

  void start() {
    cluster.kill(survivor);
    after(
        cluster.random().nextInt(BEHIND_MS_MIN, BEHIND_MS_MAX),
        () -> {
          workload.suspend(partition.id());
          others.forEach(cluster::kill);
          cluster.start(survivor);
          after(DRAINED_MS, this::electSurvivor);
        });
  }

  private void electSurvivor() {
    if (registration().isLedBy(survivor)) {
      others.forEach(cluster::start);
      failOverOnceInSync();
    } else {
      elect.run();
      after(LOOK_MS, this::electSurvivor);
    }
  }

  private void failOverOnceInSync() {
    if (registration().isr().containsAll(others)) {
      cluster.kill(survivor);
      after(
          cluster.random().nextInt(DOWN_MS_MAX),
          () -> {
            cluster.start(survivor);
            workload.resume(partition.id());
          });
    } else {
      after(LOOK_MS, this::failOverOnceInSync);
    }
  }

  private PartitionRegistration registration() {
    return cluster.observer().registration(partition);
  }

  private void after(int delayMs, Runnable step) {
    cluster
        .scheduler()
        .afterMs(
            delayMs,
            () -> {
              if (!over.getAsBoolean()) {
                step.run();
              }
            });
  }
}
