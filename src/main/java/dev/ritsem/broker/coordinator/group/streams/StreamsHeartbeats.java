package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The handling of heartbeats of a streams group. All checks come before the first change. */
final class StreamsHeartbeats {
  /** How often a member reports its positions at least while tasks wait for its restoration. */
  private static final int WARMUP_REPORT_MS = 5_000;

  /** A missing topic shares its name and its configs with the topology. */
  private static final long MISSING_TOPIC_BYTES = 40;

  private final StreamsGroupCore core;
  private final int maxSize;
  private final StreamsEndpoints endpoints = new StreamsEndpoints();

  /** The member that requested the end of the application; null if none did. Not logged. */
  private @Nullable String shutdownBy;

  StreamsHeartbeats(StreamsGroupCore core, int maxSize) {
    this.core = core;
    this.maxSize = maxSize;
  }

  void loaded(long nowMs) {
    if (core.state().isPresent()) {
      endpoints.loaded(nowMs);
    }
  }

  /** Lets go of what belongs to the dropped state, for which nothing is charged any more. */
  void rolledBack() {
    endpoints.update(core);
  }

  void handle(StreamsHeartbeat heartbeat, long nowMs, StateMachineOutput<GroupEvent> output) {
    StreamsHeartbeatChecks.check(heartbeat);
    if (!heartbeat.joins() && !core.state().isPresent()) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND, "Streams group %s not found.".formatted(core.groupId()));
    }
    if (heartbeat.memberEpoch() < StreamsHeartbeat.JOIN_EPOCH) {
      leave(heartbeat, nowMs, output);
    } else {
      live(heartbeat, nowMs, output);
    }
  }

  private void live(StreamsHeartbeat heartbeat, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (heartbeat.joins()) {
      checkJoin(heartbeat);
    } else {
      checkMember(heartbeat);
    }
    String memberId = heartbeat.memberId();
    StreamsMember known = core.predecessor(memberId, heartbeat.instanceId());
    core.requireMemory(metadata(heartbeat, known == null ? null : known.requireMetadata()), output);
    output.requireMemory(
        core.positions().growthBy(memberId, heartbeat.taskOffsets(), heartbeat.taskEndOffsets()));
    if (heartbeat.joins()) {
      takeOverInstance(heartbeat, output);
    }
    StreamsMember before = core.state().find(memberId);
    AssignedTasks had = before == null ? AssignedTasks.NONE : before.current().assigned();
    boolean missedResponse = before != null && core.mayHaveMissedTasks(before, heartbeat);
    note(heartbeat);
    boolean changed =
        updateMember(heartbeat, before, nowMs, output)
            || core.canMoveTaskTo(core.require(memberId));
    core.update(changed, nowMs, output);
    core.reconcile(memberId, heartbeat.ownedTasks(), heartbeat.joins(), nowMs, output);
    core.timers().restartSession(core.require(memberId), output);
    var listing = endpoints.update(core);

    StreamsMember member = core.require(memberId);
    AssignedTasks has = member.current().assigned();
    boolean sendTasks = heartbeat.joins() || !has.equals(had) || missedResponse;
    StreamsGroupOptions options = core.options();
    int offsetIntervalMs =
        member.target().warmup().isEmpty()
            ? options.taskOffsetIntervalMs()
            : Math.min(options.taskOffsetIntervalMs(), WARMUP_REPORT_MS);
    int lagMax = options.recoveryLagMax();
    ResolvedTopology resolved = core.resolved();
    List<InternalTopic> missing = resolved == null ? List.of() : resolved.missing();
    int intervalMs = heartbeatIntervalMs(nowMs);
    List<StreamsStatus> status = status(member, nowMs);
    int endpointEpoch = endpoints.epoch();
    var served = endpointEpoch == heartbeat.endpointEpoch() ? null : listing;
    // Thousands of responses may wait for one write, each with another resolution of the topology.
    long heldBytes =
        missing.size() * MISSING_TOPIC_BYTES
            + HeapSize.of(status)
            + (served == null ? 0 : endpoints.inputBytes());
    heartbeat.reply().hold(heldBytes);
    output.answer(
        heartbeat.reply().lazily(),
        () ->
            new StreamsHeartbeatResult(
                memberId,
                member.epoch(),
                intervalMs,
                status,
                sendTasks ? has : null,
                offsetIntervalMs,
                lagMax,
                endpointEpoch,
                served == null ? null : served.get(),
                missing));
  }

  /** The Java client fails when source topics are missing for two of these intervals. */
  private int heartbeatIntervalMs(long nowMs) {
    int configuredMs = core.timers().heartbeatIntervalMs();
    ResolvedTopology resolved = core.resolved();
    StreamsStatus problem = resolved == null ? null : resolved.problem();
    return problem != null && problem.code() == Code.MISSING_SOURCE_TOPICS
        ? configuredMs
        : core.intervals().intervalMs(configuredMs, core.state().size(), false, nowMs);
  }

  private void checkJoin(StreamsHeartbeat heartbeat) {
    StreamsTopology known = core.state().topology();
    StreamsTopology given = heartbeat.topology();
    if (known != null
        && given != null
        && given.epoch() >= known.epoch()
        && !given.isSameAs(known)) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "Topology updates are not supported yet.");
    }
    core.checkRoom(heartbeat.memberId(), heartbeat.instanceId(), maxSize);
  }

  /** Checks the heartbeat of an existing member. */
  private void checkMember(StreamsHeartbeat heartbeat) {
    StreamsMember member = core.require(heartbeat.memberId(), heartbeat.instanceId());
    AssignedTasks owned = heartbeat.ownedTasks();
    core.checkEpoch(
        member,
        heartbeat.memberEpoch(),
        owned != null && member.current().assigned().containsAll(owned));
  }

  /**
   * A static member has returned with a new id: it continues with the assignment of the old one.
   */
  private void takeOverInstance(StreamsHeartbeat heartbeat, StateMachineOutput<GroupEvent> output) {
    String instanceId = heartbeat.instanceId();
    StreamsMember old = instanceId == null ? null : core.state().findInstance(instanceId);
    if (old == null || old.id().equals(heartbeat.memberId())) {
      return;
    }
    core.remove(old, output);
    output.append(metadata(heartbeat, old.requireMetadata()));
    output.append(
        new StreamsGroupTargetAssignmentMember(core.groupId(), heartbeat.memberId(), old.target()));
    output.append(at(0, heartbeat.memberId(), old.current()));
  }

  private StreamsGroupCurrentMemberAssignment at(
      int epoch, String memberId, StreamsGroupCurrentMemberAssignment current) {
    return new StreamsGroupCurrentMemberAssignment(
        core.groupId(),
        memberId,
        epoch,
        epoch,
        current.state(),
        current.assigned(),
        current.pendingRevocation(),
        current.activeSince());
  }

  /** Returns whether the member is new or has changed. */
  private boolean updateMember(
      StreamsHeartbeat heartbeat,
      @Nullable StreamsMember before,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    StreamsTopology topology = heartbeat.topology();
    if (core.state().topology() == null && topology != null) {
      output.append(new StreamsGroupTopology(core.groupId(), topology));
    }
    if (before == null) {
      core.joined(nowMs);
    }
    StreamsGroupMemberMetadata known = before == null ? null : before.requireMetadata();
    StreamsGroupMemberMetadata metadata = metadata(heartbeat, known);
    if (metadata.equals(known)) {
      return false;
    }
    output.append(metadata);
    return true;
  }

  /** Merges the request with the member's earlier data; null fields are unchanged. */
  private StreamsGroupMemberMetadata metadata(
      StreamsHeartbeat heartbeat, @Nullable StreamsGroupMemberMetadata old) {
    int timeoutMs = heartbeat.rebalanceTimeoutMs();
    StreamsTopology topology = heartbeat.topology();
    SortedMap<String, String> tags = heartbeat.clientTags();
    return new StreamsGroupMemberMetadata(
        core.groupId(),
        heartbeat.memberId(),
        heartbeat.instanceId() != null || old == null ? heartbeat.instanceId() : old.instanceId(),
        heartbeat.rackId() != null || old == null ? heartbeat.rackId() : old.rackId(),
        heartbeat.clientId(),
        heartbeat.clientHost(),
        timeoutMs != StreamsHeartbeat.UNCHANGED || old == null
            ? timeoutMs
            : old.rebalanceTimeoutMs(),
        topology != null ? topology.epoch() : old == null ? 0 : old.topologyEpoch(),
        Objects.requireNonNullElse(heartbeat.processId(), old == null ? "" : old.processId()),
        heartbeat.userEndpoint() != null || old == null
            ? heartbeat.userEndpoint()
            : old.userEndpoint(),
        tags != null ? tags : old == null ? new TreeMap<>() : old.clientTags());
  }

  private void note(StreamsHeartbeat heartbeat) {
    core.positions()
        .report(heartbeat.memberId(), heartbeat.taskOffsets(), heartbeat.taskEndOffsets());
    noteShutdown(heartbeat);
  }

  private void noteShutdown(StreamsHeartbeat heartbeat) {
    if (heartbeat.shutdownApplication()) {
      shutdownBy = ClientNames.kept(heartbeat.memberId());
    }
  }

  private List<StreamsStatus> status(StreamsMember member, long nowMs) {
    List<StreamsStatus> status = new ArrayList<>();
    StreamsTopology topology = core.state().topology();
    int mine = member.requireMetadata().topologyEpoch();
    if (topology != null && mine < topology.epoch()) {
      status.add(
          new StreamsStatus(
              Code.STALE_TOPOLOGY,
              "The member's topology epoch %s is behind the group's topology epoch %s."
                  .formatted(mine, topology.epoch())));
    }
    String delay = core.assignmentDelay(nowMs);
    if (delay != null) {
      status.add(new StreamsStatus(Code.ASSIGNMENT_DELAYED, delay));
    }
    ResolvedTopology resolved = core.resolved();
    if (resolved != null && resolved.problem() != null) {
      status.add(resolved.problem());
    }
    if (shutdownBy != null) {
      status.add(
          new StreamsStatus(
              Code.SHUTDOWN_APPLICATION,
              "Streams group member %s encountered a fatal error and requested a shutdown for the entire application."
                  .formatted(shutdownBy)));
    }
    List<String> missingTags =
        core.options().rackTags().stream()
            .filter(tag -> !member.requireMetadata().clientTags().containsKey(tag))
            .toList();
    if (!missingTags.isEmpty()) {
      status.add(
          new StreamsStatus(
              Code.MISSING_CLIENT_TAGS,
              "The member is missing client tags: " + String.join(", ", missingTags)));
    }
    return status;
  }

  private void leave(
      StreamsHeartbeat heartbeat, long nowMs, StateMachineOutput<GroupEvent> output) {
    StreamsMember member = core.require(heartbeat.memberId(), heartbeat.instanceId());
    noteShutdown(heartbeat);
    if (heartbeat.memberEpoch() == StreamsHeartbeat.LEAVE_STATIC_EPOCH) {
      output.append(at(StreamsHeartbeat.LEAVE_STATIC_EPOCH, member.id(), member.current()));
      core.timers().reconciled(core.require(member.id()), output);
    } else {
      remove(member, nowMs, output);
    }
    output.answer(heartbeat.reply(), StreamsHeartbeatResult.left(heartbeat));
  }

  /** Removes a member that left or whose time is over. */
  void remove(StreamsMember member, long nowMs, StateMachineOutput<GroupEvent> output) {
    core.remove(member, output);
    if (core.state().size() == 0) {
      shutdownBy = null;
    }
    core.update(true, nowMs, output);
    endpoints.update(core);
  }
}
