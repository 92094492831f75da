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
import akka.cluster.UniqueAddress;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import dev.ritsem.broker.akkainternal.VoterMajority;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import scala.concurrent.duration.FiniteDuration;

/**
 * The parent of Akka's Split Brain Resolver, which also carries out Akka Cluster's periodic tasks
 * on demand. Akka's own timers run rarely, to keep idle nodes cheap. This actor monitors the
 * members that {@link WatchRule} names, and requests heartbeats only from quiet ones ({@link
 * MemberDetectorUpdates}). It spreads each change as {@link GossipCore} decides. While membership
 * changes, it triggers leader actions and the resolver ten times a second.
 */
final class MembershipTickScheduler extends AbstractActorWithTimers {
  private static final Duration STABLE_INTERVAL = Duration.ofMillis(250);
  private static final Duration CHANGING_INTERVAL = Duration.ofMillis(100);
  private static final Object CHECK = "check";

  /**
   * After so long as a member, a starting node monitors and is monitored like any other, because a
   * lost member may be what the cluster is waiting for.
   */
  private static final long STARTING_MS = 30_000;

  /**
   * What this actor needs to know about its node.
   *
   * @param voters recognizes the current ones
   * @param isStarting whether the node does not serve clients yet
   */
  record Parts(Supplier<Predicate<Member>> voters, BooleanSupplier isStarting, Clock clock) {}

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final WatchedMembers watched = WatchedMembers.of(cluster);
  private final ClusterInternals internals = new ClusterInternals(getContext().getSystem());
  private final GossipCore<Address> gossip = new GossipCore<>();

  /** The members that joined less than {@link #STARTING_MS} ago. */
  private final Map<UniqueAddress, Long> joinedAtMs = new HashMap<>();

  private final ActorRef resolver;
  private final Parts parts;
  private boolean changing;
  private boolean awaitsState;
  private long memberSinceMs;

  static Props props(FiniteDuration stableAfter, VoterMajority strategy, Parts parts) {
    return Props.create(
        MembershipTickScheduler.class,
        () -> new MembershipTickScheduler(ClusterInternals.resolver(stableAfter, strategy), parts));
  }

  private MembershipTickScheduler(Props resolver, Parts parts) {
    this.parts = parts;
    this.memberSinceMs = nowMs();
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
        .matchAny(other -> ClusterInternals.responder(other).ifPresent(this::onResponse))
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
      joinedAtMs.put(joined.member().uniqueAddress(), nowMs());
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

  private void onResponse(UniqueAddress from) {
    MemberDetector detector = watched.detectorOf(from.address());
    if (detector == null) {
      return;
    }
    if (members(cluster.state()).stream().anyMatch(one -> one.uniqueAddress().equals(from))) {
      detector.heartbeat();
    } else if (!detector.isAvailable()) {
      // A new process has the member's address. It may be in another cluster, and never join this.
      cluster.down(from.address());
    }
  }

  private void check() {
    CurrentClusterState state = cluster.state();
    joinedAtMs.values().removeIf(atMs -> nowMs() - atMs >= STARTING_MS);
    boolean stable = isStable(state);
    for (Member member : updateWatched(members(state))) {
      stable &= checkOn(member);
    }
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
    Set<Address> receivers = new HashSet<>(Set.of(leader));
    Set<Address> informed = new HashSet<>(state.getSeenBy());
    if (leader.equals(cluster.selfAddress())) {
      state.getMembers().forEach(member -> receivers.add(member.address()));
    } else if (parts.voters().get().test(cluster.selfMember())) {
      // The leader's resolver must learn whether a missed member is still in touch with others.
      state.getUnreachable().forEach(member -> receivers.add(member.address()));
      if (state.getUnreachable().stream().map(Member::address).anyMatch(informed::contains)) {
        informed.remove(leader);
      }
    }
    receivers.remove(cluster.selfAddress());
    gossip.due(receivers, informed, nowMs()).forEach(internals::gossipTo);
  }

  /** Stops monitoring the members that {@link WatchRule} does not name, and returns the others. */
  private List<Member> updateWatched(List<Member> members) {
    if (members.isEmpty()) {
      memberSinceMs = nowMs();
    }
    Member self = cluster.selfMember();
    Predicate<Member> isVoter = parts.voters().get();
    List<Member> wanted =
        parts.isStarting().getAsBoolean() && nowMs() - memberSinceMs < STARTING_MS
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
      if (!isStartingBroker(member)) {
        internals.monitor(member.address());
        internals.sendHeartbeat(member.address(), getSelf());
      }
      return true;
    }
    if (isDown(member)) {
      // Akka removes it only when it is unreachable, and a slow member may respond again.
      detector.end();
    } else if (detector.takeRequest()) {
      internals.sendHeartbeat(member.address(), getSelf());
    }
    return detector.isAvailable();
  }

  /** Such a member is monitored from its first broker heartbeat on. */
  private boolean isStartingBroker(Member member) {
    return joinedAtMs.containsKey(member.uniqueAddress())
        && member.status().equals(MemberStatus.up())
        && !parts.voters().get().test(member);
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

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime());
  }

  private static List<Member> members(CurrentClusterState state) {
    return StreamSupport.stream(state.getMembers().spliterator(), false).toList();
  }

  private static boolean isDown(Member member) {
    return member.status().equals(MemberStatus.down());
  }

  private static boolean hasFailures(CurrentClusterState state) {
    return !state.getUnreachable().isEmpty()
        || members(state).stream().anyMatch(MembershipTickScheduler::isDown);
  }

  private static boolean isStable(CurrentClusterState state) {
    return state.getUnreachable().isEmpty()
        && members(state).stream().allMatch(member -> member.status().equals(MemberStatus.up()));
  }
}
