package dev.ritsem.node.internal.cluster;

import akka.actor.Address;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.UnreachableMember;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import dev.ritsem.broker.liveness.ClusterRoles;
import dev.ritsem.broker.metadata.quorum.AkkaHosts;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.StreamSupport;

/** The links of a real node. Used only by its {@link ClusterFormation}. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
final class AkkaFormationLinks implements FormationLinks {
  private final ActorContext<ClusterFormation.Command> context;
  private final Cluster cluster;

  AkkaFormationLinks(ActorContext<ClusterFormation.Command> context) {
    this.context = context;
    this.cluster = Cluster.get(context.getSystem());
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(SelfUp.class, up -> new ClusterFormation.BecameUp()),
                SelfUp.class));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    UnreachableMember.class, lost -> new ClusterFormation.GreetAgain()),
                UnreachableMember.class));
  }

  @Override
  public MemberStatus status() {
    return cluster.selfMember().status();
  }

  @Override
  public List<MembershipView.Member> others() {
    ClusterEvent.CurrentClusterState state = cluster.state();
    Set<Member> unreachable = state.getUnreachable();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(other -> !other.uniqueAddress().equals(cluster.selfMember().uniqueAddress()))
        .filter(other -> !ClusterFormation.isLeaving(other.status()))
        .map(other -> member(other, !unreachable.contains(other)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<MembershipView.Member> member(Member member, boolean reachable) {
    return ClusterRoles.broker(member.getRoles())
        .map(id ->
            new MembershipView.Member(
                id,
                new NodeAddress(
                    AkkaHosts.plain(member.address().host().get()),
                    (Integer) member.address().port().get()),
                Long.toString(member.uniqueAddress().longUid()),
                reachable));
  }

  @Override
  public void found() {
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
  }

  @Override
  public void join(NodeAddress member) {
    cluster
        .manager()
        .tell(
            Join.create(
                new Address(
                    "akka", context.getSystem().name(), member.hostForAkka(), member.port())));
  }

  @Override
  public void down() {
    cluster.manager().tell(new Down(cluster.selfMember().address()));
  }

  @Override
  public void send(NodeAddress node, ClusterFormation.Greeting greeting) {
    ClusterFormation.actorAt(context.getSystem(), node)
        .tell(greeting, akka.actor.ActorRef.noSender());
  }

  @Override
  public CompletionStage<?> probe(NodeAddress node, Duration limit) {
    return ClusterFormation.actorAt(context.getSystem(), node).resolveOne(limit);
  }

  @Override
  public void release() {
    SupervisionTree.of(context.getSystem()).release(context.getSelf());
  }
}
