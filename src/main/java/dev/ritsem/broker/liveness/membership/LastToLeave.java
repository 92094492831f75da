package dev.ritsem.broker.liveness.membership;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import dev.ritsem.broker.akkainternal.ShardingInternals;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;

/**
 * Ends the membership of a stopping node at once if no other node stays. Akka would wait for the
 * agreement of nodes that are stopping, too, or have gone.
 */
public final class LastToLeave {
  private static final Set<MemberStatus> STAYING =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

  /** A downed member ends after so many leader actions, even if the others have not seen it. */
  private static final int TICKS_UNTIL_END = 6;

  private LastToLeave() {}

  /** Watches the other members while this one leaves. */
  public static void watchWhenLeaving(ActorSystem<?> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterExiting(),
            "end the membership if no other node stays",
            () -> {
              // No other node takes over its state, and it may wait for a hand-off that is over.
              ShardingInternals.stopCoordinators(system.classicSystem());
              watch(system);
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  private static void watch(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    ActorRef<ClusterDomainEvent> watch =
        system.systemActorOf(
            Behaviors.setup(context -> endIfAlone(system)), "last-to-leave", Props.empty());
    cluster.subscriptions().tell(new Subscribe<>(watch, ClusterDomainEvent.class));
  }

  private static Behavior<ClusterDomainEvent> endIfAlone(ActorSystem<?> system) {
    if (!isAlone(Cluster.get(system))) {
      return Behaviors.receiveMessage(event -> endIfAlone(system));
    }
    end(system.classicSystem());
    return Behaviors.ignore();
  }

  private static boolean isAlone(Cluster cluster) {
    CurrentClusterState state = cluster.state();
    Member self = cluster.selfMember();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> !member.uniqueAddress().equals(self.uniqueAddress()))
        .filter(member -> STAYING.contains(member.status()))
        .allMatch(member -> state.getUnreachable().contains(member));
  }

  private static void end(akka.actor.ActorSystem system) {
    akka.cluster.Cluster cluster = akka.cluster.Cluster.get(system);
    if (!cluster.isTerminated()) {
      cluster.down(cluster.selfAddress());
    }
    ClusterInternals internals = new ClusterInternals(system);
    for (int i = 0; i < TICKS_UNTIL_END; i++) {
      internals.runLeaderActions();
    }
  }
}
