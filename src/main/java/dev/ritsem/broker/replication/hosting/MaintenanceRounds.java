package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.Dispatchers;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.Maintenance;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Gives periodic work to one log of an event loop after the other, each behind all else that the
 * loop has to do. If all got it at once, a partition's requests would wait until thousands of other
 * logs have written their files. Used on the supervisor's thread.
 */
final class MaintenanceRounds {
  private final Dispatchers dispatchers;
  private final int eventLoops;
  private final Set<Maintenance> running = EnumSet.noneOf(Maintenance.class);
  private final Set<Maintenance> dueAgain = EnumSet.noneOf(Maintenance.class);

  MaintenanceRounds(Dispatchers dispatchers, int eventLoops) {
    this.dispatchers = dispatchers;
    this.eventLoops = eventLoops;
  }

  /** Whether a round that is due has to wait, because the last one has not {@link #ended}. */
  boolean defer(Maintenance task) {
    if (running.contains(task)) {
      dueAgain.add(task);
    }
    return running.contains(task);
  }

  /** Completes when all replicas have been told. */
  CompletionStage<Void> begin(Maintenance task, Collection<ReplicaEntityRef> replicas) {
    running.add(task);
    Map<Executor, CompletableFuture<Void>> lastByLoop = new HashMap<>();
    for (ReplicaEntityRef replica : replicas) {
      ReplicaHandle partition = replica.partition();
      Executor loop = dispatchers.lookup(ActorDispatchers.eventLoopOf(partition.id(), eventLoops));
      CompletableFuture<Void> last =
          lastByLoop.getOrDefault(loop, CompletableFuture.completedFuture(null));
      lastByLoop.put(loop, last.thenRunAsync(() -> partition.maintain(task), loop));
    }
    return CompletableFuture.allOf(lastByLoop.values().toArray(CompletableFuture<?>[]::new));
  }

  /** Returns whether the next round is due already. */
  boolean ended(Maintenance task) {
    running.remove(task);
    return dueAgain.remove(task);
  }
}
