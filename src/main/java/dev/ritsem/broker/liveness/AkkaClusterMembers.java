package dev.ritsem.broker.liveness;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.ReachabilityEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Subscribe;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.AkkaHosts;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.supervision.Supervised;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The {@link ClusterMembers} according to Akka Cluster's gossip. */
public final class AkkaClusterMembers implements ClusterMembers {
  private final Cluster cluster;

  public AkkaClusterMembers(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
  }

  @Override
  public long selfUid() {
    return cluster.selfMember().uniqueAddress().longUid();
  }

  @Override
  public void downSelf() {
    cluster.manager().tell(new Down(cluster.selfMember().address()));
  }

  @Override
  public List<Node> all() {
    CurrentClusterState state = cluster.state();
    List<Node> nodes = new ArrayList<>();
    for (Member member : state.getMembers()) {
      nodeOf(member, !state.getUnreachable().contains(member)).ifPresent(nodes::add);
    }
    return nodes;
  }

  @Override
  public void watch(ActorContext<?> owner, Listener listener) {
    Supervised.child(owner, watching(listener), "members");
  }

  private Behavior<ClusterDomainEvent> watching(Listener listener) {
    return Behaviors.setup(context -> {
      cluster.subscriptions().tell(Subscribe.create(context.getSelf(), ClusterDomainEvent.class));
      return Behaviors.receiveMessage(event -> {
        if (event instanceof ClusterEvent.ClusterShuttingDown$) {
          // A member that leaves is told that all others are removed.
          return Behaviors.ignore();
        }
        report(event, listener);
        return Behaviors.same();
      });
    });
  }

  private void report(ClusterDomainEvent event, Listener listener) {
    if (event instanceof ReachabilityEvent change) {
      nodeOf(change.member(), change instanceof ClusterEvent.ReachableMember)
          .ifPresent(listener::changed);
    } else if (event instanceof MemberEvent change && !isGone(cluster.selfMember())) {
      Member member = change.member();
      if (isGone(member)) {
        listener.removed(member.uniqueAddress().longUid());
      } else {
        nodeOf(member, !cluster.state().getUnreachable().contains(member))
            .ifPresent(listener::changed);
      }
    }
  }

  private static Optional<Node> nodeOf(Member member, boolean reachable) {
    return ClusterRoles.broker(member.getRoles())
        .filter(id -> !isGone(member))
        .map(id ->
            new Node(
                member.uniqueAddress().longUid(),
                id,
                member.status().equals(MemberStatus.up()),
                reachable,
                member.hasRole(ClusterRoles.VOTER) ? voter(id, member.address()) : null));
  }

  private static Voter voter(BrokerId id, Address address) {
    return new Voter(id, AkkaHosts.restore(address.host().get()), (Integer) address.port().get());
  }

  private static boolean isGone(Member member) {
    return member.status().equals(MemberStatus.down())
        || member.status().equals(MemberStatus.removed());
  }
}
