package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.metadata.topic.IsrMember;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.replication.role.IsrCandidates;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.LeaderRole;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an idle leader does: it brings followers that have all its records back into the ISR. It
 * removes none, because no member can fall behind a log that does not grow. Thread-safe.
 *
 * <p>A proposal may be committed at any time until it is refused, or the metadata have a newer
 * registration. If the replica starts before that, its role takes over the {@link #proposal}: else
 * it could acknowledge records that a member of the ISR lacks.
 */
final class IdleLeader implements IdleRole {
  private final ReplicaHandle partition;
  private final long logEndOffset;
  private final LeaderRole.Node node;
  private final IsrWatch watch;

  // Guarded by this.
  private LeaderAndIsr committed;
  private @Nullable IsrProposal proposal;
  private boolean paused;

  IdleLeader(
      ReplicaHandle partition,
      long logEndOffset,
      LeaderAndIsr committed,
      LeaderRole.Node node,
      IsrWatch watch) {
    this.partition = partition;
    this.logEndOffset = logEndOffset;
    this.committed = committed;
    this.node = node;
    this.watch = watch;
  }

  @Override
  public synchronized LeaderEpoch leaderEpoch() {
    return committed.leaderEpoch();
  }

  /** The registration in the newest image, of the same leader epoch. */
  synchronized void registered(LeaderAndIsr newest) {
    if (newest.partitionEpoch() > committed.partitionEpoch()) {
      committed = newest;
      proposal = null;
    }
    checkFollowers();
  }

  /** The proposal whose result is not known yet; null if there is none. */
  synchronized @Nullable IsrProposal proposal() {
    return proposal;
  }

  /** Proposes the followers that may join. For those that may not yet, it is called again. */
  synchronized void checkFollowers() {
    if (paused) {
      return;
    }
    List<IsrMember> joining = new ArrayList<>();
    boolean someWait = false;
    for (BrokerId replica : committed.replicas()) {
      long brokerEpoch = brokerEpochAtEnd(replica);
      if (brokerEpoch != IsrCandidates.NO_EPOCH && !committed.isr().contains(replica)) {
        someWait = true;
        if (node.candidates().mayJoin(replica, brokerEpoch)
            && partition.comparer().mayRejoin(partition, replica, brokerEpoch)) {
          joining.add(new IsrMember(replica, brokerEpoch));
        }
      }
    }
    if (someWait) {
      watch.add(partition);
    } else {
      watch.remove(partition);
    }
    if (proposal == null && !joining.isEmpty()) {
      propose(joining);
    }
  }

  private long brokerEpochAtEnd(BrokerId follower) {
    return partition.fetchTarget().brokerEpochAt(follower, committed.leaderEpoch(), logEndOffset);
  }

  private void propose(List<IsrMember> joining) {
    List<IsrMember> isr = new ArrayList<>(joining);
    committed.isr().forEach(member -> isr.add(new IsrMember(member, brokerEpochOf(member))));
    isr.sort((one, other) -> one.id().compareTo(other.id()));
    IsrProposal proposed =
        new IsrProposal(
            partition.id().topicId(),
            partition.id().partition(),
            committed.leaderEpoch().value(),
            committed.partitionEpoch(),
            isr);
    proposal = proposed;
    watch.propose(proposed, this::answered);
  }

  private long brokerEpochOf(BrokerId member) {
    if (member.equals(node.self())) {
      return node.brokerEpoch().getAsLong();
    }
    long fetched = brokerEpochAtEnd(member);
    return fetched == IsrCandidates.NO_EPOCH ? node.candidates().brokerEpoch(member) : fetched;
  }

  /** A success counts when the image has it: the replica would start with that registration. */
  private synchronized void answered(LogOwnerCommand.IsrAnswered answer) {
    ErrorCode error = answer.result().error();
    boolean refused = error == ErrorCode.INELIGIBLE_REPLICA || error == ErrorCode.INVALID_REQUEST;
    if (refused && answer.proposal().equals(proposal)) {
      proposal = null;
    }
  }

  @Override
  public synchronized void pause() {
    if (!paused) {
      paused = true;
      watch.remove(partition);
    }
  }

  @Override
  public void end() {
    pause();
  }
}
