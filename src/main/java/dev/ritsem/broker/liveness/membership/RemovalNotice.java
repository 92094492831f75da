package dev.ritsem.broker.liveness.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.broker.supervision.SupervisionTree;

/**
 * The notice to a downed member that it was removed. Akka sends no gossip to an unreachable member,
 * and answers its heartbeats for another five seconds, so a node that continues after a pause would
 * need up to nine seconds to find out. The notice is Artery's message about a quarantine: it names
 * the incarnation, waits in the paused node's socket, and makes its Split Brain Resolver down it.
 */
public final class RemovalNotice {
  private static final String NAME = "removal-notice";

  private RemovalNotice() {}

  /** Notifies each downed member that is removed from now on. */
  public static void sendToDownedMembers(ActorSystem<?> system) {
    ActorRef<MemberRemoved> notices =
        SupervisionTree.of(system).spawn(Supervised.resuming(NAME, notifying(system)), NAME);
    Cluster.get(system).subscriptions().tell(Subscribe.create(notices, MemberRemoved.class));
  }

  private static Behavior<MemberRemoved> notifying(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    return Behaviors.receiveMessage(removed -> {
      // A node whose own membership ends receives this event about all members.
      if (removed.previousStatus().equals(MemberStatus.down())
          && !cluster.isTerminated()
          && !removed.member().address().equals(cluster.selfMember().address())) {
        new ClusterInternals(system).sendQuarantined(removed.member().uniqueAddress());
      }
      return Behaviors.same();
    });
  }
}
