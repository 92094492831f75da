package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import java.util.List;

/**
 * The committed registration of a partition that this broker leads.
 *
 * @param partitionEpoch version of the registration: a proposal names the one that it is based on
 * @param replicas all replicas
 * @param isr the in-sync replicas, this broker among them
 * @param hasEligibleLeaders whether the controller may elect replicas outside of the ISR, for the
 *     records that are committed so far
 * @param lacksRacks whether the ISR spans fewer racks than ritsem.min.insync.racks
 */
public record LeaderAndIsr(
    LeaderEpoch leaderEpoch,
    int partitionEpoch,
    List<BrokerId> replicas,
    List<BrokerId> isr,
    boolean hasEligibleLeaders,
    boolean lacksRacks) {
  public LeaderAndIsr {
    replicas = List.copyOf(replicas);
    isr = List.copyOf(isr);
  }

  /** Without eligible leaders, and in enough racks. */
  public LeaderAndIsr(
      LeaderEpoch leaderEpoch, int partitionEpoch, List<BrokerId> replicas, List<BrokerId> isr) {
    this(
        leaderEpoch,
        partitionEpoch,
        replicas,
        isr,
        /* hasEligibleLeaders= */ false,
        /* lacksRacks= */ false);
  }

  public static LeaderAndIsr of(PartitionRegistration committed) {
    return new LeaderAndIsr(
        new LeaderEpoch(committed.leaderEpoch()),
        committed.partitionEpoch(),
        committed.replicas(),
        committed.isr(),
        !committed.eligibleLeaders().isEmpty(),
        committed.lacksRacks());
  }
}
