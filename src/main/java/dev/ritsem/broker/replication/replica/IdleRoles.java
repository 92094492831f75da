package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.replica.ReplicaState.Assignment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives idle replicas the roles of the metadata. Nothing is journaled: an idle replica changes no
 * record, and journals its role when it starts. For one thread.
 */
public final class IdleRoles {
  /** Runs a task later, on any thread. */
  public interface Timer {
    void after(Duration delay, Runnable task);
  }

  private final ReplicaEntity.Node node;
  private final Timer timer;

  public IdleRoles(ReplicaEntity.Node node, Timer timer) {
    this.node = node;
    this.timer = timer;
  }

  /**
   * Begins a role, or goes on with the one of the same leader epoch.
   *
   * @param assignment null for no role
   */
  public void assign(ReplicaHandle partition, IdleState idle, @Nullable Assignment assignment) {
    IdleState.View before = idle.view();
    BrokerId leader = assignment == null ? null : assignment.leader();
    if (assignment == null || leader == null) {
      partition.assignedToLead(LeaderEpoch.NONE);
      idle.standDown();
    } else if (leader.equals(node.self())) {
      lead(partition, idle, assignment);
    } else {
      follow(partition, idle, assignment.leaderEpoch(), leader);
    }
    if (!Objects.equals(idle.view(), before)) {
      partition.waiters().fireAll();
    }
  }

  private void lead(ReplicaHandle partition, IdleState idle, Assignment assignment) {
    partition.assignedToLead(assignment.leaderEpoch());
    partition.logMemory().leads(node.self(), assignment.leaderAndIsr());
    idle.show(Role.LEADER, assignment.leaderEpoch(), assignment.replicas());
    if (assignment.replicas().size() == 1) {
      idle.take(null);
      return;
    }
    if (!(idle.dutyIn(assignment.leaderEpoch()) instanceof IdleLeader)) {
      idle.take(
          new IdleLeader(
              partition,
              idle.log().logEndOffset(),
              assignment.leaderAndIsr(),
              node.leading(),
              node.isrWatch()));
    }
    if (idle.duty() instanceof IdleLeader leader) {
      leader.registered(assignment.leaderAndIsr());
    }
  }

  private void follow(ReplicaHandle partition, IdleState idle, LeaderEpoch epoch, BrokerId leader) {
    partition.assignedToLead(LeaderEpoch.NONE);
    partition.logMemory().leadsNot();
    idle.show(Role.FOLLOWER, epoch, List.of());
    if (!(idle.dutyIn(epoch) instanceof IdleFollower)) {
      IdleFollower follower = new IdleFollower(idle.log(), epoch, idle::need, timer);
      idle.take(follower);
      follower.follow(node.links().link(leader));
    }
  }
}
