package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import java.util.List;

/**
 * Each in-sync replica and each eligible leader has all committed records on its disk, unless an
 * injected fault has harmed that disk.
 */
public final class InSyncReplicasAgree implements Invariant {
  @Override
  public void disks(
      CommittedLog log, PartitionRegistration registration, List<ReplicaSight> replicas) {
    for (ReplicaSight replica : replicas) {
      int missing = log.firstMissingIn(replica.files().intact());
      if (missing >= 0
          && registration.isComplete(replica.broker())
          && !replica.harmed()
          && !mayCopyAgain(replica.broker(), registration)) {
        throw new Violation(
            InSyncReplicasAgree.class,
            "%s is committed in %s; broker %s, complete in %s, has %s"
                .formatted(log.at(missing), log, replica.broker(), registration, replica.files()));
      }
    }
  }

  /**
   * A fault can leave valid batches that do not fit together. Outside of the ISR, a replica that
   * has reported such damage may set its log aside.
   */
  private static boolean mayCopyAgain(BrokerId broker, PartitionRegistration registration) {
    LogReport report = registration.recovery().reportOf(broker);
    return report != null && report.isDamaged() && !registration.isr().contains(broker);
  }
}
