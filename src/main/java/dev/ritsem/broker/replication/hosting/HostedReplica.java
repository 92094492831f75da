package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.RecipientRef;
import dev.ritsem.broker.replication.replica.PartitionHandle;
import dev.ritsem.broker.replication.replica.PartitionReplica;

/** The supervisor's reference to a replica, from before its actor starts until that has stopped. */
final class HostedReplica {
  private final PartitionHandle partition;
  private final String entityId;
  private final RecipientRef<PartitionReplica.Command> entity;
  private boolean isPassivating;

  HostedReplica(
      PartitionHandle partition, String entityId, RecipientRef<PartitionReplica.Command> entity) {
    this.partition = partition;
    this.entityId = entityId;
    this.entity = entity;
  }

  PartitionHandle partition() {
    return partition;
  }

  String entityId() {
    return entityId;
  }

  /**
   * Drops the command if the replica is passivating; the supervisor gives the next one its role.
   */
  void tell(PartitionReplica.Command command) {
    if (!isPassivating) {
      entity.tell(command);
    }
  }

  /** Sends the last command. A later one would start the entity again. */
  void passivate() {
    tell(new PartitionReplica.Passivate());
    isPassivating = true;
  }

  boolean isPassivating() {
    return isPassivating;
  }
}
