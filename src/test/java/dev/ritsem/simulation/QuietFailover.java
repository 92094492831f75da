package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;

/**
 * A failover without clients, after which all records are deleted. The old leader returns with an
 * outdated high watermark, and its fetch request waits in an epoch that has no records.
 */
final class QuietFailover {

  private static final int LOOK_MS = 20;
  private static final int DELETED_MS = 300;

  private final Cluster cluster;
  private final Workload workload;
  private final ObservedPartition partition;
  private final Runnable deleteAll;

  QuietFailover(
      Cluster cluster, Workload workload, ObservedPartition partition, Runnable deleteAll) {
    this.cluster = cluster;
    this.workload = workload;
    this.partition = partition;
    this.deleteAll = deleteAll;
  }

  /** Does nothing if the partition is not ready for it. */
  void start() {
    BrokerId leader = registration().leader();
    if (leader == null
        || workload.isSuspended(partition.id())
        || partition.log().endOffset() == partition.deletedBefore()) {
      return;
    }
    workload.suspend(partition.id());
    cluster.kill(leader);
    cluster.start(leader);
    deleteOnceInSync(leader, registration().leaderEpoch());
  }

  private void deleteOnceInSync(BrokerId restarted, int oldEpoch) {
    if (registration().leaderEpoch() > oldEpoch && registration().isr().contains(restarted)) {
      deleteAll.run();
      cluster.scheduler().afterMs(DELETED_MS, () -> workload.resume(partition.id()));
    } else {
      cluster.scheduler().afterMs(LOOK_MS, () -> deleteOnceInSync(restarted, oldEpoch));
    }
  }

  private PartitionRegistration registration() {
    return cluster.observer().registration(partition);
  }
}
