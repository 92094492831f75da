package dev.ritsem.replication.role;

import dev.ritsem.model.BrokerId;
import dev.ritsem.model.LeaderEpoch;
import java.util.List;

/**
 * The committed registration of a partition that this broker leads.
 *
 * @param partitionEpoch version of the registration: a proposal names the one that it is based on
 * @param replicas all replicas
 * @param isr the in-sync replicas, this broker among them
 */
public record LeaderAndIsr(
    LeaderEpoch leaderEpoch, int partitionEpoch, List<BrokerId> replicas, List<BrokerId> isr) {
  public LeaderAndIsr {
    replicas = List.copyOf(replicas);
    isr = List.copyOf(isr);
  }
}
