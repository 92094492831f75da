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
import akka.cluster.UniqueAddress;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import dev.ritsem.broker.akkainternal.VoterMajority;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
  private static final Object SPREAD = "spread";

  /**
   * The first checks after a membership event all send gossip; after this number, only every nth
   * check does.
   */
  private static final int GOSSIP_CHECKS = 5;

  /**
   * The messages that may be sent faster than that, which suffice for a join or a leave. Gossip
   * causes events, so without a limit it would swamp members that are slow to respond.
   */
  private static final int GOSSIP_BURST = 20;

  /**
   * After so many checks as a member, half a minute or more, a starting node monitors like any
   * other, because a lost member may be what it is waiting for.
   */
  private static final int STARTING_CHECKS = 300;

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final WatchedMembers watched = WatchedMembers.of(cluster);
  private final ClusterInternals internals = new ClusterInternals(getContext().getSystem());
  private final ActorRef resolver;
  private final Supplier<Predicate<Member>> voters;
  private final BooleanSupplier isStarting;
  private boolean changing;
  private boolean spreading;
  private int checksSinceEvent;

  /** In checks. */
  private int gossipCredit = GOSSIP_BURST * GOSSIP_CHECKS;

  private int checksAsMember;

  /**
   * @param voters recognizes the current ones
   * @param isStarting whether this node does not serve clients yet
   */
  static Props props(
      FiniteDuration stableAfter,
      VoterMajority strategy,
      Supplier<Predicate<Member>> voters,
      BooleanSupplier isStarting) {
    return Props.create(
        MembershipTickScheduler.class,
        () ->
            new MembershipTickScheduler(
                ClusterInternals.resolver(stableAfter, strategy), voters, isStarting));
  }

  private MembershipTickScheduler(
      Props resolver, Supplier<Predicate<Member>> voters, BooleanSupplier isStarting) {
    this.voters = voters;
    this.isStarting = isStarting;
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
        .matchEquals(SPREAD, spread -> spread())
        .match(ClusterDomainEvent.class, event -> onMembershipEvent())
        .matchAny(other -> ClusterInternals.responder(other).ifPresent(this::onResponse))
        .build();
  }

  /** One change of the gossip is many events, up to one for each member. */
  private void onMembershipEvent() {
    setChanging(true);
    checksSinceEvent = 0;
    if (!spreading) {
      spreading = true;
      getSelf().tell(SPREAD, getSelf());
    }
  }

  /**
   * A join or a leave takes several rounds of gossip. Each round causes an event, until all members
   * have seen the same state.
   */
  private void spread() {
    spreading = false;
    if (hasNoFailures(cluster.state())) {
      internals.runLeaderActions();
      gossip();
    }
  }

  private void gossip() {
    if (gossipCredit >= GOSSIP_CHECKS) {
      gossipCredit -= GOSSIP_CHECKS;
      internals.gossip();
    }
  }

  /** A new process at the address of a member is no sign of that member's life. */
  private void onResponse(UniqueAddress from) {
    MemberDetector detector = watched.detectorOf(from.address());
    if (detector != null
        && members(cluster.state()).stream().anyMatch(one -> one.uniqueAddress().equals(from))) {
      detector.heartbeat();
    }
  }

  /** A downed member counts leader actions, to give its last gossip time to spread. */
  private static boolean hasNoFailures(CurrentClusterState state) {
    return state.getUnreachable().isEmpty()
        && members(state).stream().noneMatch(member -> member.status().equals(MemberStatus.down()));
  }

  private void check() {
    boolean sendsGossip = checksSinceEvent < GOSSIP_CHECKS || checksSinceEvent % GOSSIP_CHECKS == 0;
    checksSinceEvent++;
    gossipCredit = Math.min(gossipCredit + 1, GOSSIP_BURST * GOSSIP_CHECKS);
    CurrentClusterState state = cluster.state();
    boolean stable = isStable(state);
    for (Member member : updateWatched(members(state))) {
      stable &= checkOn(member);
    }
    if (!stable) {
      internals.markUnreachable();
      internals.runLeaderActions();
      if (sendsGossip) {
        gossip();
      }
      ClusterInternals.decide(resolver);
    }
    setChanging(!stable);
  }

  /** Stops monitoring the members that {@link WatchRule} does not name, and returns the others. */
  private List<Member> updateWatched(List<Member> members) {
    Member self = cluster.selfMember();
    Predicate<Member> isVoter = voters.get();
    checksAsMember = members.isEmpty() ? 0 : Math.min(checksAsMember + 1, STARTING_CHECKS);
    List<Member> wanted =
        isStarting.getAsBoolean() && checksAsMember < STARTING_CHECKS
            ? WatchRule.watchedAtStartBy(self, members, isVoter)
            : WatchRule.watchedBy(
                self, members, isVoter, member -> watched.isAvailable(member.address()));
    Set<Member> kept = Set.copyOf(wanted);
    for (Member member : members) {
      if (!kept.contains(member) && watched.detectorOf(member.address()) != null) {
        internals.stopMonitoring(member.address());
      }
    }
    return wanted;
  }

  /** Monitors a member, and returns whether it is available. */
  private boolean checkOn(Member member) {
    MemberDetector detector = watched.detectorOf(member.address());
    if (detector == null) {
      internals.monitor(member.address());
      internals.sendHeartbeat(member.address(), getSelf());
      return true;
    }
    if (member.status().equals(MemberStatus.down())) {
      // Akka removes it only when it is unreachable, and a slow member may respond again.
      detector.end();
    } else if (detector.takeRequest()) {
      internals.sendHeartbeat(member.address(), getSelf());
    }
    return detector.isAvailable();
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

  private static List<Member> members(CurrentClusterState state) {
    return StreamSupport.stream(state.getMembers().spliterator(), false).toList();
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
