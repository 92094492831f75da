package dev.ritsem.broker.liveness.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.ClusterEvent.MemberJoined;
import akka.cluster.ClusterEvent.ReachableMember;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import dev.ritsem.broker.akkainternal.VoterMajority;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import scala.concurrent.duration.FiniteDuration;

/**
 * The parent of Akka's Split Brain Resolver, which also carries out Akka Cluster's periodic tasks
 * on demand. Akka's own timers run rarely, to keep idle nodes cheap. This actor drives {@link
 * MemberMonitor}, and spreads each change as {@link GossipCore} decides. While membership changes,
 * it triggers leader actions and the resolver ten times a second.
 */
final class MembershipTickScheduler extends AbstractActorWithTimers {
  private static final Duration STABLE_INTERVAL = Duration.ofMillis(250);
  private static final Duration CHANGING_INTERVAL = Duration.ofMillis(100);
  private static final Object CHECK = "check";

  /**
   * What this actor needs to know about its node.
   *
   * @param voters recognizes the current ones
   * @param isStarting whether the node does not serve clients yet
   */
  record Parts(Supplier<Predicate<Member>> voters, BooleanSupplier isStarting, Clock clock) {
    long nowMs() {
      return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
  }

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final ClusterInternals internals = new ClusterInternals(getContext().getSystem());
  private final GossipCore<Address> gossip = new GossipCore<>();

  private final ActorRef resolver;
  private final Parts parts;
  private final MemberMonitor monitor;
  private boolean changing;
  private boolean awaitsState;

  static Props props(FiniteDuration stableAfter, VoterMajority strategy, Parts parts) {
    return Props.create(
        MembershipTickScheduler.class,
        () -> new MembershipTickScheduler(ClusterInternals.resolver(stableAfter, strategy), parts));
  }

  private MembershipTickScheduler(Props resolver, Parts parts) {
    this.parts = parts;
    this.monitor = new MemberMonitor(cluster, internals, parts, getSelf());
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
        .match(CurrentClusterState.class, this::onState)
        .match(ClusterDomainEvent.class, this::onMembershipEvent)
        .matchAny(other ->
            ClusterInternals.responder(other)
                .ifPresent(from -> monitor.responded(from, members(cluster.state()))))
        .build();
  }

  /** One change is many events, and {@link Cluster#state} may not show it yet. */
  private void onMembershipEvent(ClusterDomainEvent event) {
    Address leader = cluster.state().getLeader();
    if (leader != null && !ClusterInternals.isOnlySeen(event)) {
      gossip.hurry(leader);
    }
    if (event instanceof ReachableMember again) {
      gossip.hurry(again.member().address());
    } else if (event instanceof MemberJoined joined) {
      monitor.joined(joined.member());
    }
    setChanging(true);
    if (!awaitsState) {
      awaitsState = true;
      cluster.sendCurrentClusterState(getSelf());
    }
  }

  private void onState(CurrentClusterState state) {
    awaitsState = false;
    spread(state);
    // A downed member counts leader actions, to give its last gossip time to spread.
    if (!hasFailures(state)) {
      internals.runLeaderActions();
    }
  }

  private void check() {
    CurrentClusterState state = cluster.state();
    boolean stable = monitor.check(members(state)) && isStable(state);
    spread(state);
    if (!stable) {
      internals.markUnreachable();
      internals.runLeaderActions();
      ClusterInternals.decide(resolver);
    }
    setChanging(!stable);
  }

  private void spread(CurrentClusterState state) {
    Address leader = state.getLeader();
    if (leader == null) {
      return;
    }
    GossipCore.View<Address> view =
        new GossipCore.View<>(
            cluster.selfAddress(),
            parts.voters().get().test(cluster.selfMember()),
            leader,
            addresses(members(state)),
            addresses(state.getUnreachable()),
            state.getSeenBy(),
            !areAllUp(state));
    gossip.due(view, parts.nowMs()).forEach(internals::gossipTo);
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

  private static Set<Address> addresses(Collection<Member> members) {
    return members.stream().map(Member::address).collect(Collectors.toSet());
  }

  private static boolean hasFailures(CurrentClusterState state) {
    return !state.getUnreachable().isEmpty() || members(state).stream().anyMatch(WatchRule::isDown);
  }

  private static boolean isStable(CurrentClusterState state) {
    return state.getUnreachable().isEmpty() && areAllUp(state);
  }

  private static boolean areAllUp(CurrentClusterState state) {
    return members(state).stream().allMatch(member -> member.status().equals(MemberStatus.up()));
  }
}
