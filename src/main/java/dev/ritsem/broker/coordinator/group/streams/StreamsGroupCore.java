package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupCore;
import dev.ritsem.broker.coordinator.group.modern.TopicsHash;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.RecordType;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state of a streams group and the operations that its requests have in common: raise the group
 * epoch, compute target assignments, reconcile a member, remove members.
 *
 * <p>The logged state is a {@link StreamsGroupState} that only {@link #replay} changes.
 */
final class StreamsGroupCore extends ModernGroupCore<StreamsMember, StreamsGroupState> {
  /** What {@link #hasMemoryFor} asks for a task at least. */
  private static final long TASK_BYTES_MIN = 280;

  /** The timer of the next assignment. */
  static final String ASSIGNMENT_TIMER = StreamsGroup.TIMERS + "assignment";

  /** A new group waits until no member has joined for this part of the initial delay. */
  private static final int QUIET_PART = 3;

  private final Supplier<StreamsGroupOptions> options;
  private final TaskReports reports = new TaskReports();
  private final TaskPositions positions = new TaskPositions();
  private TopicsImage topics = TopicsImage.EMPTY;
  private long topicsVersion;

  /** The topology with the topics of the image; null if it has to be computed. */
  private @Nullable ResolvedTopology resolved;

  /** The hash of the topics that {@link #resolved} follows from. */
  private long resolvedHash;

  /** The holders of all tasks in the state; null if they have to be computed. */
  private @Nullable TaskHolders holders;

  /** When the first member of a new or emptied group joined; null after the first assignment. */
  private @Nullable Long startedMs;

  /** When the last member joined during that time. */
  private long joinedMs;

  StreamsGroupCore(String groupId, Supplier<StreamsGroupOptions> options, MemberTimers timers) {
    super(groupId, StreamsGroupState.NONE, timers);
    this.options = options;
  }

  StreamsGroupOptions options() {
    return options.get();
  }

  TaskPositions positions() {
    return positions;
  }

  @Override
  public long heapBytes() {
    return super.heapBytes() + positions.heapBytes();
  }

  void topicsAre(TopicsImage newTopics) {
    topics = newTopics;
    topicsVersion++;
    if (resolved != null && TopicsHash.of(topicNames(), topics) != resolvedHash) {
      resolved = null;
    }
  }

  @Override
  protected void become(StreamsGroupState newState) {
    if (!Objects.equals(newState.topology(), state().topology())) {
      resolved = null;
    }
    super.become(newState);
    holders = null;
  }

  /** The topology with its topics; null before the first member has joined. */
  @Nullable ResolvedTopology resolved() {
    StreamsTopology topology = state().topology();
    if (resolved == null && topology != null) {
      resolved = ResolvedTopology.of(topology, this::partitions);
      resolvedHash = TopicsHash.of(topicNames(), topics);
    }
    return topology == null ? null : resolved;
  }

  /** Increases whenever the topics change. */
  long topicsVersion() {
    return topicsVersion;
  }

  int partitions(String topic) {
    TopicImage image = topics.find(topic);
    return image == null ? 0 : image.partitions().size();
  }

  boolean isReady() {
    ResolvedTopology now = resolved();
    return now != null && now.isReady();
  }

  /** A member joined; the first one starts the initial delay. */
  void joined(long nowMs) {
    if (state().size() == 0) {
      startedMs = nowMs;
    }
    joinedMs = nowMs;
  }

  /**
   * Raises the group epoch if the members, their topics or the options have changed, and computes
   * the assignment for it, now or when its time has come.
   *
   * @param membersChanged whether a member joined, left or changed its data
   */
  void update(boolean membersChanged, long nowMs, StateMachineOutput<GroupEvent> output) {
    updateEpoch(membersChanged, nowMs, output);
    if (wasLastAssignmentTooLarge() && lacksAssignment()) {
      // In a write of its own, so that a refusal does not bring back a member that was removed.
      assignSoon(output);
    } else {
      assign(nowMs, output);
    }
  }

  /** Leaves a missing assignment to the timer. */
  void assignSoon(StateMachineOutput<GroupEvent> output) {
    if (lacksAssignment() && !isAssignmentTooLarge()) {
      output.schedule(ASSIGNMENT_TIMER, 0);
    }
  }

  /** The first half of {@link #update}. */
  void updateEpoch(boolean membersChanged, long nowMs, StateMachineOutput<GroupEvent> output) {
    StreamsTopology topology = state().topology();
    int validated =
        topology != null && isReady() ? topology.epoch() : StreamsGroupMetadata.NOT_VALIDATED;
    long hash = topicsHash();
    SortedMap<String, String> configs = options().assignmentConfigs();
    StreamsGroupMetadata before = state().group();
    if (membersChanged
        || before == null
        || before.metadataHash() != hash
        || before.validatedTopologyEpoch() != validated
        || !before.assignmentConfigs().equals(configs)) {
      output.append(
          new StreamsGroupMetadata(groupId(), state().epoch() + 1, hash, validated, configs));
      intervals().changed(nowMs);
    }
  }

  /** Whether a warm-up task of the member has caught up, so that a new assignment can move it. */
  boolean canMoveTaskTo(StreamsMember member) {
    return !lacksAssignment() && !restored(member).isEmpty();
  }

  private Set<TaskId> restored(StreamsMember member) {
    return member.target().warmup().stream()
        .filter(task -> positions.isRestored(member.id(), task, options().recoveryLagMax()))
        .collect(Collectors.toSet());
  }

  /** Why the next assignment has to wait; null if it does not. */
  @Nullable String assignmentDelay(long nowMs) {
    if (lacksAssignment() && isAssignmentTooLarge()) {
      return "Assignment delayed until the group changes: it is too large to be stored.";
    }
    if (!lacksAssignment() || waitMs(nowMs) <= 0) {
      return null;
    }
    return "Assignment delayed due to the configured %s."
        .formatted(startedMs == null ? "assignment interval" : "initial rebalance delay");
  }

  private boolean lacksAssignment() {
    return state().size() > 0 && state().assignmentEpoch() < state().epoch();
  }

  /**
   * Computes the target assignments for the group epoch, unless they exist or it is too early.
   * While topics are missing or wrong, no member has tasks: it would read and write partitions that
   * do not match its state.
   */
  void assign(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (state().size() == 0 && state().assignmentEpoch() < state().epoch()) {
      // The group does not look as if an assignment were due.
      output.append(new StreamsGroupTargetAssignmentMetadata(groupId(), state().epoch(), nowMs));
    }
    if (!lacksAssignment() || isAssignmentTooLarge()) {
      return;
    }
    long waitMs = waitMs(nowMs);
    if (waitMs > 0) {
      output.schedule(ASSIGNMENT_TIMER, waitMs);
      return;
    }
    startedMs = null;
    long copies = wantedCopies();
    if (!output.hasMemory(TASK_BYTES_MIN * (copies - assignedCopies()))) {
      // Spares the event loop an assignment that would be refused.
      return;
    }
    pause().begin(copies + state().size(), nowMs);
    Map<String, AssignedTasks> targets =
        isReady() ? StickyTaskAssignor.assign(assignmentInput()) : Map.of();
    if (!hasMemoryFor(targets, StreamsMember::target, output)) {
      return;
    }
    for (StreamsMember member : state().members()) {
      AssignedTasks target = targets.getOrDefault(member.id(), AssignedTasks.NONE);
      if (!target.equals(member.target())) {
        output.append(new StreamsGroupTargetAssignmentMember(groupId(), member.id(), target));
      }
    }
    output.append(new StreamsGroupTargetAssignmentMetadata(groupId(), state().epoch(), nowMs));
    watchAssignment(output);
    intervals().changed(nowMs);
  }

  private long waitMs(long nowMs) {
    return Math.max(assignmentTimeMs() - nowMs, pause().remainingMs(nowMs));
  }

  private long assignmentTimeMs() {
    StreamsGroupOptions now = options();
    StreamsGroupTargetAssignmentMetadata last = state().assignment();
    long earliestMs = last == null ? 0 : last.assignmentTimestampMs() + now.assignmentIntervalMs();
    Long firstMs = startedMs;
    return firstMs == null
        ? earliestMs
        : Math.min(firstMs + now.initialDelayMs(), joinedMs + now.initialDelayMs() / QUIET_PART);
  }

  /** How many active and standby tasks an assignment has. */
  private long wantedCopies() {
    ResolvedTopology now = resolved();
    if (now == null || !now.isReady()) {
      return 0;
    }
    long processes = state().members().stream().map(StreamsMember::processId).distinct().count();
    long standbys = Math.min(options().standbyReplicas(), processes - 1);
    Set<String> stateful = stateful();
    return now.tasks().entrySet().stream()
        .mapToLong(its -> its.getValue() * (stateful.contains(its.getKey()) ? 1 + standbys : 1))
        .sum();
  }

  private long assignedCopies() {
    return state().members().stream()
        .mapToLong(one -> (long) one.target().active().size() + one.target().standby().size())
        .sum();
  }

  private Set<String> stateful() {
    StreamsTopology topology = state().topology();
    return topology == null
        ? Set.of()
        : topology.subtopologies().stream()
            .filter(Subtopology::hasState)
            .map(Subtopology::id)
            .collect(Collectors.toSet());
  }

  private TaskAssignmentInput assignmentInput() {
    ResolvedTopology now = resolved();
    StreamsGroupOptions current = options();
    return new TaskAssignmentInput(
        now == null ? new TreeMap<>() : now.tasks(),
        stateful(),
        current.standbyReplicas(),
        current.rackTags(),
        current.warmupReplicas(),
        state().members().stream()
            .map(member ->
                new TaskAssignmentInput.Member(
                    member.id(),
                    member.processId(),
                    member.requireMetadata().clientTags(),
                    member.target(),
                    positions.isReportedBy(member.id()),
                    restored(member)))
            .toList());
  }

  /**
   * Moves a member to the next step of its reconciliation, if there is one.
   *
   * @param owned the tasks that it reports; null if it reports none
   */
  void reconcile(
      String memberId,
      @Nullable AssignedTasks owned,
      boolean joins,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    StreamsMember member = require(memberId);
    TaskReports.Report report = reports.report(member, owned, joins);
    TaskHolders now = holders == null ? new TaskHolders(state()) : holders;
    holders = now;
    StreamsGroupCurrentMemberAssignment next =
        new TaskReconciliation(state().assignmentEpoch(), now, report).next(member);
    if (!next.equals(member.current())) {
      output.append(next);
      StreamsMember moved = require(memberId);
      reports.changed(member, moved);
      intervals().changed(nowMs);
      timers().reconciled(moved, output);
    } else if (next.memberEpoch() != state().assignmentEpoch()) {
      timers().notReconciled(member, output);
    }
  }

  /** Whether the response with the member's current tasks may have been lost. */
  boolean mayHaveMissedTasks(StreamsMember member, StreamsHeartbeat heartbeat) {
    return heartbeat.memberEpoch() < member.epoch()
        || reports.mayBeOutdated(member, heartbeat.ownedTasks());
  }

  @Override
  public void restore(StreamsGroupState earlier) {
    super.restore(earlier);
    reports.rolledBack(earlier);
    positions.retain(id -> earlier.find(id) != null);
  }

  /** Removes members with their records. The caller raises the group epoch. */
  void remove(StreamsMember member, StateMachineOutput<GroupEvent> output) {
    removeRecords(
        member.id(),
        output,
        RecordType.STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT,
        RecordType.STREAMS_GROUP_TARGET_ASSIGNMENT_MEMBER,
        RecordType.STREAMS_GROUP_MEMBER_METADATA);
    reports.retain(id -> state().find(id) != null);
    positions.forget(member.id());
    timers().cancelAll(member.id(), output);
  }

  /** The topics of the topology that the members read or write, in order. */
  NavigableSet<String> topicNames() {
    NavigableSet<String> names = new TreeSet<>();
    StreamsTopology topology = state().topology();
    if (topology != null) {
      for (Subtopology subtopology : topology.subtopologies()) {
        names.addAll(subtopology.inputs());
        subtopology.changelogTopics().forEach(topic -> names.add(topic.name()));
      }
    }
    return names;
  }

  private long topicsHash() {
    return resolved() == null ? 0 : resolvedHash;
  }
}
