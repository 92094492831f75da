package dev.ritsem.replication.hosting;

import akka.actor.typed.ActorRef;
import dev.ritsem.replication.PartitionHandle;
import dev.ritsem.replication.PartitionReplica;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The supervisor's reference to a replica. Keeps commands until the replica's actor has started.
 */
final class HostedReplica {
  private final PartitionHandle partition;
  private final List<PartitionReplica.Command> early = new ArrayList<>();
  private @Nullable ActorRef<PartitionReplica.Command> actor;

  HostedReplica(PartitionHandle partition) {
    this.partition = partition;
  }

  PartitionHandle partition() {
    return partition;
  }

  boolean isStarted() {
    return actor != null;
  }

  void tell(PartitionReplica.Command command) {
    if (actor != null) {
      actor.tell(command);
    } else {
      early.add(command);
    }
  }

  void started(ActorRef<PartitionReplica.Command> startedActor) {
    actor = startedActor;
    early.forEach(startedActor::tell);
    early.clear();
  }
}
