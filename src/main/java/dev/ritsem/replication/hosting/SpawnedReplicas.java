package dev.ritsem.replication.hosting;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.replication.PartitionReplica;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Replicas as children of the node's supervisor. */
final class SpawnedReplicas extends ReplicaHost {
  private @Nullable ActorContext<?> supervisor;
  private @Nullable Function<String, Behavior<PartitionReplica.Command>> replicas;
  private int started;

  @Override
  void begin(
      ActorContext<?> parent, Function<String, Behavior<PartitionReplica.Command>> behaviors) {
    supervisor = parent;
    replicas = behaviors;
  }

  @Override
  void start(String entityId) {
    // The number makes names unique: a topic may be created again while its old replica still
    // stops.
    started++;
    Objects.requireNonNull(supervisor)
        .spawn(Objects.requireNonNull(replicas).apply(entityId), "replica-" + started);
  }
}
