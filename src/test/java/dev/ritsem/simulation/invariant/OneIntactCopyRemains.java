package dev.ritsem.simulation.invariant;

import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import java.util.BitSet;
import java.util.List;

/**
 * Some replica's disk has an intact copy of each committed record. Injected faults never destroy
 * the last copy, so only a broker can have done that.
 */
public final class OneIntactCopyRemains implements Invariant {
  @Override
  public void disks(
      CommittedLog log, PartitionRegistration registration, List<ReplicaSight> replicas) {
    BitSet intact = new BitSet();
    replicas.forEach(replica -> intact.or(replica.files().intact()));
    int missing = log.firstMissingIn(intact);
    if (missing >= 0) {
      throw new Violation(
          OneIntactCopyRemains.class,
          "no replica of %s has offset %d: %s".formatted(log, missing, replicas));
    }
  }
}
