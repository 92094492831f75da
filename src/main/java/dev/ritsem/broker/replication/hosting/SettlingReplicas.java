package dev.ritsem.broker.replication.hosting;

import akka.Done;
import dev.ritsem.broker.replication.hosting.ReplicaSupervisor.AwaitImage;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The replicas that have not applied their last role yet, and the requests that wait for them. */
final class SettlingReplicas {
  /** Number of role commands that a replica has not applied yet; at least 1. */
  private final Map<ReplicaHandle, Integer> open = new HashMap<>();

  private final List<AwaitImage> waiting = new ArrayList<>();

  void begin(ReplicaHandle partition) {
    open.merge(partition, 1, Integer::sum);
  }

  void settled(ReplicaHandle partition) {
    open.computeIfPresent(partition, (key, commands) -> commands == 1 ? null : commands - 1);
  }

  /** The replica will apply nothing more. */
  void remove(ReplicaHandle partition) {
    open.remove(partition);
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  void await(AwaitImage request) {
    waiting.add(request);
  }

  /** All replicas have the roles of this version. */
  void completeUpTo(long version) {
    waiting.stream()
        .filter(request -> request.version() <= version)
        .forEach(request -> request.done().complete(Done.getInstance()));
    waiting.removeIf(request -> request.done().isDone());
  }

  void abandon() {
    waiting.forEach(
        request ->
            request
                .done()
                .completeExceptionally(new IllegalStateException("the node is stopping")));
  }
}
