package dev.ritsem.broker.replication.hosting;

import akka.Done;
import dev.ritsem.broker.replication.hosting.ReplicaSupervisor.AwaitImage;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The replicas that have not applied their last role yet, and the requests that wait for them. */
final class SettlingReplicas {
  /** A replica gets no further role commands while it has so many. */
  private static final int OPEN_MAX = 4;

  /** Number of role commands that a replica has not applied yet; at least 1. */
  private final Map<ReplicaHandle, Integer> open = new HashMap<>();

  /** Replicas from which a change was held back. */
  private final Set<ReplicaHandle> behind = new HashSet<>();

  private final List<AwaitImage> waiting = new ArrayList<>();

  void begin(ReplicaHandle partition) {
    open.merge(partition, 1, Integer::sum);
  }

  /** Whether a change must be held back, because clients make them faster than it applies them. */
  boolean holdsBack(ReplicaHandle partition) {
    boolean isBehind = open.getOrDefault(partition, 0) >= OPEN_MAX;
    if (isBehind) {
      behind.add(partition);
    }
    return isBehind;
  }

  /** Returns whether a change was held back, so that the replica needs its newest role now. */
  boolean settled(ReplicaHandle partition) {
    open.computeIfPresent(partition, (key, commands) -> commands == 1 ? null : commands - 1);
    return behind.remove(partition);
  }

  /** The replica will apply nothing more. */
  void remove(ReplicaHandle partition) {
    open.remove(partition);
    behind.remove(partition);
  }

  boolean contains(ReplicaHandle partition) {
    return open.containsKey(partition);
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
