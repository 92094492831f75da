package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameFollower;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameLeader;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameOffline;
import dev.ritsem.broker.replication.replica.ReplicaState.Assignment;
import dev.ritsem.broker.replication.replica.ReplicaState.Follower;
import dev.ritsem.broker.replication.replica.ReplicaState.Leader;
import dev.ritsem.broker.replication.replica.ReplicaState.Offline;
import dev.ritsem.broker.replication.replica.ReplicaState.RoleState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides the role of a replica. Pure: equal state and input give equal decisions, and only {@link
 * #replay} changes state, live and on recovery alike.
 *
 * <p>A role begins with a newer leader epoch of the controller's registration, and only so: other
 * changes, such as the ISR, are not journaled, because a replica takes no role from its journal
 * after a restart. A registration with an older leader or partition epoch is out of date and
 * changes nothing. Two different leaders in one leader epoch can only come from a broken
 * controller: the replica must not go on.
 */
final class ReplicaCore {
  private final BrokerId self;

  ReplicaCore(BrokerId self) {
    this.self = self;
  }

  /**
   * The events to journal so that the replica follows the registration; empty if it already does,
   * or the registration is out of date.
   *
   * @throws IllegalStateException if the registration contradicts an earlier decision in the same
   *     leader epoch
   */
  Optional<ReplicaEvent> follow(ReplicaState state, Assignment assignment) {
    if (assignment.leaderEpoch().isOlderThan(state.leaderEpoch())
        || assignment.partitionEpoch() < state.partitionEpoch()) {
      return Optional.empty();
    }
    if (state.leaderEpoch().isOlderThan(assignment.leaderEpoch())) {
      return Optional.of(decision(assignment));
    }
    if (!Objects.equals(leader(state.role()), assignment.leader())) {
      throw new IllegalStateException(
          "leader epoch %s was recorded as %s at partition epoch %s, which conflicts with %s"
              .formatted(state.leaderEpoch(), state.role(), state.partitionEpoch(), assignment));
    }
    return Optional.empty();
  }

  /** Whether the registration speaks of the role that was decided, and not of an earlier one. */
  boolean isOfRole(ReplicaState state, Assignment assignment) {
    return assignment.leaderEpoch().equals(state.leaderEpoch())
        && assignment.partitionEpoch() >= state.partitionEpoch();
  }

  /** The event for a manifest; empty if it is the journaled one. */
  Optional<ReplicaEvent> logChanged(ReplicaState state, LogManifest manifest) {
    if (manifest.equals(state.log())) {
      return Optional.empty();
    }
    if (state.log().isLost() || manifest.isLost()) {
      return Optional.of(new ReplicaEvent.LogRebuilt(manifest));
    }
    Set<SealedSegment> known = new HashSet<>(state.log().segments());
    Set<Long> kept = new HashSet<>();
    manifest.segments().forEach(segment -> kept.add(segment.baseOffset()));
    return Optional.of(
        new ReplicaEvent.LogChanged(
            manifest.withSegments(
                manifest.segments().stream().filter(segment -> !known.contains(segment)).toList()),
            state.log().segments().stream()
                .map(SealedSegment::baseOffset)
                .filter(base -> !kept.contains(base))
                .toList()));
  }

  private static LogManifest changed(LogManifest before, ReplicaEvent.LogChanged event) {
    if (before.isLost()) {
      return LogManifest.lost(event.changes().logStartOffset());
    }
    Map<Long, SealedSegment> segments = new TreeMap<>();
    before.segments().forEach(segment -> segments.put(segment.baseOffset(), segment));
    event.removedSegments().forEach(segments::remove);
    event.changes().segments().forEach(segment -> segments.put(segment.baseOffset(), segment));
    return event.changes().withSegments(List.copyOf(segments.values()));
  }

  ReplicaState replay(ReplicaState state, ReplicaEvent event) {
    return switch (event) {
      case BecameLeader leader ->
          new ReplicaState(
              new Leader(leader.leaderEpoch(), leader.isr()), leader.partitionEpoch(), state.log());
      case BecameFollower follower ->
          new ReplicaState(
              new Follower(follower.leaderEpoch(), follower.leader()),
              follower.partitionEpoch(),
              state.log());
      case BecameOffline offline ->
          new ReplicaState(
              new Offline(offline.leaderEpoch()), offline.partitionEpoch(), state.log());
      case ReplicaEvent.LogChanged change ->
          new ReplicaState(state.role(), state.partitionEpoch(), changed(state.log(), change));
      case ReplicaEvent.LogRebuilt rebuilt ->
          new ReplicaState(state.role(), state.partitionEpoch(), rebuilt.manifest());
      // The replica has had a role, but batches may have newer leader epochs than the last known.
      case ReplicaEvent.EventsLost _ ->
          new ReplicaState(
              new Offline(LeaderEpoch.NONE),
              Math.max(0, state.partitionEpoch()),
              LogManifest.lost(state.logStartOffset()));
      // The role stays: after a restart an old image may assign it again.
      case ReplicaEvent.Deleted _ ->
          new ReplicaState(
              state.role(),
              state.partitionEpoch(),
              LogManifest.startingAt(state.logStartOffset())
                  .withGeneration(state.log().generation()));
    };
  }

  private ReplicaEvent decision(Assignment assignment) {
    BrokerId leader = assignment.leader();
    if (leader == null) {
      return new BecameOffline(assignment.leaderEpoch(), assignment.partitionEpoch());
    }
    return leader.equals(self)
        ? new BecameLeader(assignment.leaderEpoch(), assignment.partitionEpoch(), assignment.isr())
        : new BecameFollower(assignment.leaderEpoch(), assignment.partitionEpoch(), leader);
  }

  private @Nullable BrokerId leader(RoleState role) {
    if (role instanceof Follower follower) {
      return follower.leader();
    }
    return role instanceof Leader ? self : null;
  }
}
