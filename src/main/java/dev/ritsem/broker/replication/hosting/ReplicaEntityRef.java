package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.RecipientRef;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import dev.ritsem.broker.replication.replica.ReplicaHandle;

/** The supervisor's reference to a replica, from before its actor starts until that has stopped. */
final class ReplicaEntityRef {
  private final ReplicaHandle partition;
  private final String entityId;
  private final RecipientRef<ReplicaEntity.Command> entity;
  private boolean isPassivating;

  ReplicaEntityRef(
      ReplicaHandle partition, String entityId, RecipientRef<ReplicaEntity.Command> entity) {
    this.partition = partition;
    this.entityId = entityId;
    this.entity = entity;
  }

  ReplicaHandle partition() {
    return partition;
  }

  String entityId() {
    return entityId;
  }

  /**
   * Drops the command if the replica is passivating; the supervisor gives the next one its role.
   */
  void tell(ReplicaEntity.Command command) {
    if (!isPassivating) {
      entity.tell(command);
    }
  }

  /** Sends the last command. A later one would start the entity again. */
  void passivate() {
    tell(new ReplicaEntity.Passivate());
    isPassivating = true;
  }

  boolean isPassivating() {
    return isPassivating;
  }
}
