package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.replication.replica.PartitionReplica;
import java.util.function.Function;

/** Replicas as children of the node's supervisor. */
final class SpawnedReplicas extends ReplicaHost {
  @Override
  Function<String, RecipientRef<PartitionReplica.Command>> start(
      ActorContext<?> supervisor, BrokerId self, Factory replicas) {
    return entityId ->
        supervisor.spawnAnonymous(
            replicas.of(entityId, actor -> actor.tell(new PartitionReplica.Stop())));
  }

  @Override
  boolean isShutOut(ActorSystem<?> system) {
    return false;
  }
}
