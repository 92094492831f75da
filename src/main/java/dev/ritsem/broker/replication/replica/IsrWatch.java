package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The led partitions whose followers have to be checked: one lags, or may join the ISR. The others
 * cost nothing. Thread-safe: leaders add and remove themselves, {@link IsrProposals} triggers the
 * checks.
 */
public final class IsrWatch {
  private final Set<ReplicaHandle> unsettled = ConcurrentHashMap.newKeySet();

  /** {@link IsrProposals} checks periodically; false only while it is empty. */
  private final AtomicBoolean watching = new AtomicBoolean();

  private final ActorRef<IsrProposals.Command> proposals;

  public IsrWatch(ActorRef<IsrProposals.Command> proposals) {
    this.proposals = proposals;
  }

  void add(ReplicaHandle partition) {
    unsettled.add(partition);
    if (watching.compareAndSet(false, true)) {
      proposals.tell(new IsrProposals.WatchBegun(this));
    }
  }

  void remove(ReplicaHandle partition) {
    unsettled.remove(partition);
  }

  void propose(IsrProposal proposal, Consumer<LogOwnerCommand.IsrAnswered> replyTo) {
    proposals.tell(new IsrProposals.Propose(proposal, replyTo));
  }

  /** Lets each leader check its followers and the lease. */
  public void checkNow() {
    for (ReplicaHandle partition : unsettled) {
      partition.checkFollowers();
    }
  }

  /**
   * As {@link #checkNow}, periodically.
   *
   * @return whether to call it again
   */
  boolean checkAll() {
    checkNow();
    if (!unsettled.isEmpty()) {
      return true;
    }
    watching.set(false);
    return !unsettled.isEmpty() && watching.compareAndSet(false, true);
  }
}
