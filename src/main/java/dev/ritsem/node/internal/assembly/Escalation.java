package dev.ritsem.node.internal.assembly;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a node when an actor has stopped without which it cannot work. It ends as in a crash,
 * because an orderly stop would need that actor, and because recovery trusts nothing that was in
 * memory.
 */
final class Escalation {
  private static final Logger logger = LoggerFactory.getLogger("Node");

  /** Actors also stop when the cluster removes the node, of which this class may learn later. */
  private static final Duration DELAY = Duration.ofMillis(250);

  private final ActorSystem<?> system;
  private final Restarts restarts;
  private final NodeShutdown shutdown;
  private final boolean clustered;
  private final CompletableFuture<String> first = new CompletableFuture<>();
  private final CompletableFuture<String> cause = new CompletableFuture<>();

  private Escalation(
      ActorSystem<?> system, Restarts restarts, NodeShutdown shutdown, boolean clustered) {
    this.clustered = clustered;
    this.system = system;
    this.restarts = restarts;
    this.shutdown = shutdown;
  }

  /**
   * Connects a node to its supervision tree.
   *
   * @return completes with the name of the actor before the node is ended because of it
   */
  static CompletionStage<String> install(
      ActorSystem<?> system, Restarts restarts, NodeShutdown shutdown, boolean clustered) {
    Escalation escalation = new Escalation(system, restarts, shutdown, clustered);
    SupervisionTree.of(system).reportTo(restarts, escalation::onStop);
    return escalation.cause;
  }

  private void onStop(String actor) {
    if (!shutdown.hasBegun() && first.complete(actor)) {
      Cancellable _ =
          system.scheduler().scheduleOnce(DELAY, () -> escalate(actor), system.executionContext());
    }
  }

  private void escalate(String actor) {
    if (!shutdown.hasBegun() && !isRemoved()) {
      logger.error("Ending the node, because the actor {} has stopped. This is a bug", actor);
      restarts.ofNode(actor);
      cause.complete(actor);
      shutdown.kill();
    }
  }

  private boolean isRemoved() {
    if (!clustered) {
      return false;
    }
    Cluster cluster = Cluster.get(system);
    return cluster.isTerminated()
        || Set.of(MemberStatus.down(), MemberStatus.leaving(), MemberStatus.exiting())
            .contains(cluster.selfMember().status());
  }
}
