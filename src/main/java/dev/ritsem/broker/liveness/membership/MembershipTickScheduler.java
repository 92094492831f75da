package dev.ritsem.broker.liveness.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import dev.ritsem.broker.akkainternal.VoterMajority;
import java.time.Duration;
import java.util.stream.StreamSupport;
import scala.concurrent.duration.FiniteDuration;

/**
 * The parent of Akka's Split Brain Resolver, which also triggers Akka Cluster's periodic tasks on
 * demand. In a stable cluster Akka's own timers run rarely, to keep idle nodes cheap, and {@link
 * MemberDetectorUpdates} replaces heartbeats; they are requested only if a member is quiet. While
 * membership changes, this actor triggers gossip, leader actions and the resolver ten times a
 * second, because a new controller cannot start before the members agree that the old one is lost.
 */
final class MembershipTickScheduler extends AbstractActorWithTimers {

  private static final Duration STABLE_INTERVAL = Duration.ofMillis(250);
  private static final Duration CHANGING_INTERVAL = Duration.ofMillis(100);
  private static final Object CHECK = "check";

  /**
   * The first checks after a membership event all send gossip and heartbeats; after this number,
   * only every nth check does.
   */
  private static final int GOSSIP_CHECKS = 5;

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final WatchedMembers watched = WatchedMembers.of(cluster);
  private final ClusterInternals internals = new ClusterInternals(getContext().getSystem());
  private final ActorRef resolver;
  private boolean changing;
  private int checksSinceEvent;

  static Props props(FiniteDuration stableAfter, VoterMajority strategy) {
    return Props.create(
        MembershipTickScheduler.class,
        () -> new MembershipTickScheduler(ClusterInternals.resolver(stableAfter, strategy)));
  }

  private MembershipTickScheduler(Props resolver) {
    this.resolver =
        getContext()
            .actorOf(resolver.withDispatcher(getContext().props().dispatcher()), "resolver");
  }

  @Override
  public void preStart() {
    cluster.subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), ClusterDomainEvent.class);
    checkEvery(STABLE_INTERVAL);
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(CHECK, check -> check())
        .match(ClusterDomainEvent.class, event -> onMembershipEvent())
        .build();
  }

  private void onMembershipEvent() {
    checksSinceEvent = 0;
    setChanging(true);
    if (hasNoFailures(cluster.state())) {
      // A join or a leave takes several rounds of gossip. Each round causes an event, until all
      // members have seen the same state.
      internals.runLeaderActions();
      internals.gossip();
    }
  }

  /** A downed member counts leader actions, to give its last gossip time to spread. */
  private static boolean hasNoFailures(CurrentClusterState state) {
    return state.getUnreachable().isEmpty()
        && StreamSupport.stream(state.getMembers().spliterator(), false)
            .noneMatch(member -> member.status().equals(MemberStatus.down()));
  }

  private void check() {
    boolean sendsGossip = checksSinceEvent < GOSSIP_CHECKS || checksSinceEvent % GOSSIP_CHECKS == 0;
    checksSinceEvent++;
    CurrentClusterState state = cluster.state();
    boolean stable = isStable(state);
    boolean quiet = false;
    for (Member member : state.getMembers()) {
      MemberDetector detector = watched.detectorOf(member.address());
      if (detector != null) {
        if (member.status().equals(MemberStatus.down())) {
          // Akka removes it only when it is unreachable, and a slow member may respond again.
          detector.end();
        }
        stable &= detector.isAvailable();
        quiet |= detector.isQuiet();
      } else {
        // A new member is monitored after its first heartbeat.
        quiet |= changing && !member.address().equals(cluster.selfAddress());
      }
    }
    if (quiet && (sendsGossip || !changing)) {
      internals.sendHeartbeats();
    }
    if (!stable) {
      internals.markUnreachable();
      internals.runLeaderActions();
      if (sendsGossip) {
        internals.gossip();
      }
      ClusterInternals.decide(resolver);
    }
    setChanging(!stable);
  }

  private void setChanging(boolean now) {
    if (now != changing) {
      changing = now;
      checkEvery(now ? CHANGING_INTERVAL : STABLE_INTERVAL);
    }
  }

  private void checkEvery(Duration interval) {
    getTimers().startTimerWithFixedDelay(CHECK, CHECK, interval);
  }

  private static boolean isStable(CurrentClusterState state) {
    for (Member member : state.getMembers()) {
      if (!member.status().equals(MemberStatus.up())) {
        return false;
      }
    }
    return state.getUnreachable().isEmpty();
  }
}
