package dev.ritsem.broker.akkainternal;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.Address;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterHeartbeatReceiver;
import akka.cluster.ClusterHeartbeatSender.Heartbeat;
import akka.cluster.ClusterHeartbeatSender.HeartbeatRsp;
import akka.cluster.InternalClusterAction.LeaderActionsTick$;
import akka.cluster.InternalClusterAction.ReapUnreachableTick$;
import akka.cluster.InternalClusterAction.SendGossipTo;
import akka.cluster.UniqueAddress;
import akka.cluster.sbr.SplitBrainResolver;
import akka.remote.DefaultFailureDetectorRegistry;
import akka.remote.FailureDetector;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.Quarantined;
import java.util.Optional;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.OptionConverters;

/** Akka Cluster's periodic tasks, run on demand, and its failure detectors. Thread-safe. */
public final class ClusterInternals {
  private static final String MEMBERSHIP = "/system/cluster/core/daemon";

  private final Cluster cluster;
  private final ActorSelection membership;

  public ClusterInternals(ClassicActorSystemProvider system) {
    this.cluster = Cluster.get(system);
    this.membership = system.classicSystem().actorSelection(MEMBERSHIP);
  }

  /** Asks a member for a sign of life. {@link #responder} reads the response. */
  public void sendHeartbeat(Address member, ActorRef replyTo) {
    cluster
        .system()
        .actorSelection(ClusterHeartbeatReceiver.path(member))
        .tell(new Heartbeat(cluster.selfAddress(), 0, 0), replyTo);
  }

  /** The sender of a response to a heartbeat; empty for other messages. */
  public static Optional<UniqueAddress> responder(Object message) {
    return message instanceof HeartbeatRsp response
        ? Optional.of(response.from())
        : Optional.empty();
  }

  /** Sends the membership to a member, unless this node misses it. */
  public void gossipTo(Address member) {
    membership.tell(new SendGossipTo(member), ActorRef.noSender());
  }

  /** Whether an event says only who has seen the membership. */
  public static boolean isOnlySeen(ClusterEvent.ClusterDomainEvent event) {
    return event instanceof ClusterEvent.SeenChanged;
  }

  /** Marks the members as unreachable that the failure detectors suspect. */
  public void markUnreachable() {
    membership.tell(ReapUnreachableTick$.MODULE$, ActorRef.noSender());
  }

  /**
   * Moves members to their next status, if this node is the leader and the gossip has converged.
   */
  public void runLeaderActions() {
    membership.tell(LeaderActionsTick$.MODULE$, ActorRef.noSender());
  }

  /** The failure detector of a member; empty if this node does not monitor it. */
  public Optional<FailureDetector> failureDetector(Address member) {
    return OptionConverters.toJava(
        ((DefaultFailureDetectorRegistry<Address>) cluster.failureDetector())
            .failureDetector(member));
  }

  /** Starts the failure detector of a member, or counts a heartbeat for it. */
  public void monitor(Address member) {
    cluster.failureDetector().heartbeat(member);
  }

  /** Removes the failure detector of a member, which then counts as reachable. */
  public void stopMonitoring(Address member) {
    cluster.failureDetector().remove(member);
  }

  /** Tells a member that this node has quarantined it, which makes its resolver down it. */
  public void sendQuarantined(UniqueAddress member) {
    ArteryTransport artery =
        (ArteryTransport) ((RemoteActorRefProvider) cluster.system().provider()).transport();
    artery.sendControl(
        member.address(),
        new Quarantined(
            artery.localAddress(),
            new akka.remote.UniqueAddress(member.address(), member.longUid())));
  }

  /** Akka's Split Brain Resolver with this strategy. */
  public static Props resolver(FiniteDuration stableAfter, VoterMajority strategy) {
    return SplitBrainResolver.props(stableAfter, strategy);
  }

  /** Makes a {@link #resolver} check now whether to down members. */
  public static void decide(ActorRef resolver) {
    resolver.tell(SplitBrainResolver.Tick$.MODULE$, ActorRef.noSender());
  }
}
