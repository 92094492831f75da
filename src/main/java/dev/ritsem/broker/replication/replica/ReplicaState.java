package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The journaled state of a replica: its role, and what its log must contain. Each role is a type
 * with the fields that it needs. Immutable; changes only by {@link ReplicaCore#replay}.
 *
 * @param role the current role
 * @param partitionEpoch the version of the controller's registration with which the role began; -1
 *     before the first one; never decreases
 * @param log the manifest of the log
 */
public record ReplicaState(RoleState role, int partitionEpoch, LogManifest log) {
  public static final ReplicaState INITIAL =
      new ReplicaState(new Offline(LeaderEpoch.NONE), /* partitionEpoch= */ -1, 0L);

  /** The state of a replica whose log must contain no records. */
  public ReplicaState(RoleState role, int partitionEpoch, long logStartOffset) {
    this(role, partitionEpoch, LogManifest.startingAt(logStartOffset));
  }

  public LeaderEpoch leaderEpoch() {
    return role.leaderEpoch();
  }

  public long logStartOffset() {
    return log.logStartOffset();
  }

  /** Whether the replica has ever been given a role on this broker. */
  public boolean hadRole() {
    return partitionEpoch >= 0;
  }

  /** One of {@link Offline}, {@link Follower}, {@link Leader}. */
  public sealed interface RoleState {
    /** The leader epoch of the role; NONE before the first. */
    LeaderEpoch leaderEpoch();
  }

  /** The partition has no leader, or this replica has had no role yet. */
  record Offline(LeaderEpoch leaderEpoch) implements RoleState {}

  /** Copies {@code leader}. */
  public record Follower(LeaderEpoch leaderEpoch, BrokerId leader) implements RoleState {}

  /**
   * Leads.
   *
   * @param isr the in-sync replicas when it began to, this broker among them
   */
  public record Leader(LeaderEpoch leaderEpoch, List<BrokerId> isr) implements RoleState {
    public Leader {
      isr = List.copyOf(isr);
    }
  }

  /**
   * The controller's registration of this replica's partition.
   *
   * @param leader the leader, or null if there is none
   * @param replicas the replicas of the partition
   */
  public record Assignment(
      @Nullable BrokerId leader,
      LeaderEpoch leaderEpoch,
      int partitionEpoch,
      List<BrokerId> replicas,
      List<BrokerId> isr,
      boolean hasEligibleLeaders,
      boolean lacksRacks,
      PartitionRecovery recovery) {
    public Assignment {
      replicas = List.copyOf(replicas);
      isr = List.copyOf(isr);
    }

    public static Assignment of(PartitionRegistration registration) {
      return new Assignment(
          registration.leader(),
          new LeaderEpoch(registration.leaderEpoch()),
          registration.partitionEpoch(),
          registration.replicas(),
          registration.isr(),
          !registration.eligibleLeaders().isEmpty(),
          registration.lacksRacks(),
          registration.recovery());
    }

    /** The same for a leader. */
    LeaderAndIsr leaderAndIsr() {
      return new LeaderAndIsr(
          leaderEpoch, partitionEpoch, replicas, isr, hasEligibleLeaders, lacksRacks);
    }
  }
}
