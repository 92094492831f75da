package dev.ritsem.broker.liveness.membership;

import akka.actor.ActorRef;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import dev.ritsem.broker.akkainternal.ClusterInternals;
import dev.ritsem.broker.liveness.membership.MembershipTickScheduler.Parts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Monitors the members that {@link WatchRule} names, and requests heartbeats only from quiet ones
 * ({@link MemberDetectorUpdates}). Not thread-safe.
 */
final class MemberMonitor {
  /** After that, a lost member may be what a starting node is waiting for. */
  private static final long STARTING_MS = WatchRule.STARTING.toMillis();

  private final Cluster cluster;
  private final ClusterInternals internals;
  private final Parts parts;
  private final ActorRef replyTo;
  private final WatchedMembers watched;

  /** The members that joined less than {@link #STARTING_MS} ago. */
  private final Map<UniqueAddress, Long> joinedAtMs = new HashMap<>();

  private long memberSinceMs;

  /**
   * @param replyTo passes the heartbeat responses to {@link #responded}
   */
  MemberMonitor(Cluster cluster, ClusterInternals internals, Parts parts, ActorRef replyTo) {
    this.cluster = cluster;
    this.internals = internals;
    this.parts = parts;
    this.replyTo = replyTo;
    this.watched = WatchedMembers.of(cluster);
    this.memberSinceMs = parts.nowMs();
  }

  void joined(Member member) {
    joinedAtMs.put(member.uniqueAddress(), parts.nowMs());
  }

  /**
   * Requests the heartbeats that are due, and returns whether all monitored members are available.
   */
  boolean check(List<Member> members) {
    joinedAtMs.values().removeIf(atMs -> parts.nowMs() - atMs >= STARTING_MS);
    boolean areAvailable = true;
    for (Member member : updateWatched(members)) {
      areAvailable &= checkOn(member);
    }
    return areAvailable;
  }

  /** A heartbeat response has arrived. */
  void responded(UniqueAddress from, List<Member> members) {
    MemberDetector detector = watched.detectorOf(from.address());
    if (detector == null) {
      return;
    }
    if (members.stream().anyMatch(one -> one.uniqueAddress().equals(from))) {
      detector.heartbeat();
    } else if (!detector.isAvailable()) {
      // A new process has the member's address. It may be in another cluster, and never join this.
      cluster.down(from.address());
    }
  }

  /** Stops monitoring the members that {@link WatchRule} does not name, and returns the others. */
  private List<Member> updateWatched(List<Member> members) {
    if (members.isEmpty()) {
      memberSinceMs = parts.nowMs();
    }
    Member self = cluster.selfMember();
    Predicate<Member> isVoter = parts.voters().get();
    List<Member> wanted =
        parts.isStarting().getAsBoolean() && parts.nowMs() - memberSinceMs < STARTING_MS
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
        internals.sendHeartbeat(member.address(), replyTo);
      }
      return true;
    }
    if (WatchRule.isDown(member)) {
      // Akka removes it only when it is unreachable, and a slow member may respond again.
      detector.end();
    } else if (detector.takeRequest()) {
      internals.sendHeartbeat(member.address(), replyTo);
    }
    return detector.isAvailable();
  }

  /** Such a member is monitored from its first broker heartbeat on. */
  private boolean isStartingBroker(Member member) {
    return joinedAtMs.containsKey(member.uniqueAddress())
        && member.status().equals(MemberStatus.up())
        && !parts.voters().get().test(member);
  }
}
