package dev.ritsem.replication;

import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.model.BrokerId;
import dev.ritsem.replication.ReplicaState.Assignment;
import java.util.Optional;

/**
 * A replica's journaled decisions without its actor, for the simulation. They survive its process.
 */
public final class ReplicaDecisions {
  private final ReplicaCore core;
  private ReplicaState state = ReplicaState.INITIAL;

  public ReplicaDecisions(BrokerId self) {
    this.core = new ReplicaCore(self);
  }

  /** Whether the registration is not older than the previous decision. */
  public boolean follow(PartitionRegistration registration) {
    Assignment assignment = Assignment.of(registration);
    Optional<ReplicaEvent> event = core.follow(state, assignment);
    event.ifPresent(decided -> state = core.replay(state, decided));
    return core.isOfRole(state, assignment);
  }
}
