package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.ReplicaEntity;
import java.util.function.Function;

/** Replicas as children of the node's supervisor. */
final class SpawnedReplicas extends ReplicaHost {
  private final int wakingMax;

  SpawnedReplicas(int wakingMax) {
    this.wakingMax = wakingMax;
  }

  @Override
  int wakingMax() {
    return wakingMax;
  }

  @Override
  Function<String, RecipientRef<ReplicaEntity.Command>> start(
      ActorContext<?> supervisor, BrokerId self, Factory replicas) {
    return entityId ->
        supervisor.spawnAnonymous(
            replicas.of(entityId, actor -> actor.tell(new ReplicaEntity.Stop())),
            ActorDispatchers.replicas());
  }

  @Override
  boolean isShutOut(ActorSystem<?> system) {
    return false;
  }
}
