package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.Member;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mutable state of one classic group. Only the last assignment is logged ({@link #logged}); the
 * rest is lost when the coordinator moves, and members join again.
 */
final class ClassicState {
  private static final Logger logger = LoggerFactory.getLogger(ClassicState.class);

  /** The prefix of session timers; the member id follows. */
  static final String SESSION_TIMER_PREFIX = ClassicGroup.TIMER_PREFIX + "session:";

  /**
   * The part of its session that a member has left after its connection was closed. A running
   * client sends its next heartbeat on a new connection, and clients send at least three per
   * session.
   */
  private static final int PARTS_AFTER_DISCONNECT = 3;

  private final String groupId;
  private final GroupMembers groupMembers = new GroupMembers();

  private ClassicGroupState state = ClassicGroupState.EMPTY;
  private long stateSinceMs;

  /** Never decreases. */
  private int generation;

  /** Null until the first member joins. */
  private @Nullable String protocolType;

  /** The protocol of this generation; null without members. */
  private @Nullable String protocolName;

  /** Topics of a group of consumers; null if unknown or if the group has another type. */
  private @Nullable Set<String> subscribedTopics;

  private @Nullable Assignments logged;

  /** About what {@link #logged} and {@link #subscribedTopics} take in the heap. */
  private long loggedBytes;

  private long topicBytes;

  /** The most that {@link #restore} and the members' new sessions add to {@link #loggedBytes}. */
  private long restoredBytes;

  ClassicState(String groupId) {
    this.groupId = groupId;
  }

  String groupId() {
    return groupId;
  }

  /** The beginning of the group ID, for the log. */
  String shortId() {
    return ClientNames.kept(groupId);
  }

  /** Logs one line, however many members were removed at once. */
  void logRemoval(List<ClassicMember> removed, String why) {
    if (!removed.isEmpty()) {
      logger.info(
          "Group {}: removed {} because {}",
          shortId(),
          ClientNames.quoted(", ", removed.stream().map(ClassicMember::toString).toList()),
          why);
    }
  }

  GroupMembers groupMembers() {
    return groupMembers;
  }

  ClassicGroupState state() {
    return state;
  }

  boolean is(ClassicGroupState other) {
    return state == other;
  }

  int generation() {
    return generation;
  }

  @Nullable String protocolType() {
    return protocolType;
  }

  @Nullable String protocolName() {
    return protocolName;
  }

  @Nullable Set<String> subscribedTopics() {
    return subscribedTopics;
  }

  @Nullable Assignments logged() {
    return logged;
  }

  /** When the group entered its state, ms since the epoch; negative if unknown. */
  long stateSinceMs() {
    return stateSinceMs;
  }

  /** Whether the group exists: it has a record or members. */
  boolean isPresent() {
    return logged != null || hasMembers();
  }

  boolean hasMembers() {
    return !groupMembers.isEmpty() || groupMembers.hasPending();
  }

  /** Whether the members are consumers, whose subscriptions the coordinator can read. */
  boolean isOfConsumers() {
    return ConsumerProtocol.TYPE.equals(protocolType);
  }

  void enter(ClassicGroupState next, long nowMs) {
    if (!state.next().contains(next)) {
      throw new IllegalStateException(
          "group %s cannot transition from %s to %s".formatted(groupId, state.text(), next.text()));
    }
    state = next;
    stateSinceMs = nowMs;
  }

  /** The first member determines the group's protocol type. */
  void setProtocolType(String type) {
    protocolType = type;
  }

  /** Starts the next generation with the members that have joined. */
  void beginGeneration() {
    generation = Math.addExact(generation, 1);
    protocolName = groupMembers.isEmpty() ? null : groupMembers.electProtocol();
    subscribeTo(isOfConsumers() ? readTopics() : null);
  }

  private @Nullable Set<String> readTopics() {
    List<Bytes> subscriptions = new ArrayList<>();
    groupMembers.members().forEach(member -> subscriptions.add(member.metadata(protocolName)));
    return ConsumerProtocol.topics(subscriptions);
  }

  /** The member's assignment in this generation; empty if there is none yet. */
  Bytes assignmentOf(String memberId) {
    return logged == null || logged.generation() != generation ? Bytes.EMPTY : logged.of(memberId);
  }

  /** Responds to the member's pending SyncGroup, if any, once the assignment is committed. */
  void answerSync(ClassicMember member, StateMachineOutput<GroupEvent> output) {
    ResponseCallback<SyncGroupResult> reply = member.takeSync();
    if (reply != null) {
      output.answer(
          reply,
          new SyncGroupResult(
              ErrorCode.NONE, protocolType, protocolName, assignmentOf(member.memberId())),
          SyncGroupResult::refusal);
    }
  }

  /** The group's event with these assignments, by member id. */
  ClassicGroupMetadata metadata(Map<String, Bytes> assignments) {
    List<Member> members = new ArrayList<>(groupMembers.size());
    for (ClassicMember member : groupMembers.members()) {
      members.add(
          new Member(
              member.memberId(),
              member.instanceId(),
              member.clientId(),
              member.clientHost(),
              member.rebalanceTimeoutMs(),
              member.sessionTimeoutMs(),
              member.metadata(protocolName),
              assignments.getOrDefault(member.memberId(), Bytes.EMPTY)));
    }
    return new ClassicGroupMetadata(
        groupId,
        protocolType == null ? "" : protocolType,
        generation,
        protocolName,
        groupMembers.leader(),
        stateSinceMs,
        members);
  }

  /** Sets the logged state; null if there is none. */
  void log(@Nullable Assignments newest) {
    logged = newest;
    loggedBytes = newest == null ? 0 : newest.heapBytes();
    restoredBytes =
        newest == null
            ? 0
            : GroupMembers.restoredBytes(newest.metadata())
                + HeapSize.of(newest.metadata().protocolType());
  }

  /**
   * Includes what no one can refuse later. The protocol name and the topics count from the join on,
   * because a timer may start the generation. Members count for as long as they are logged, because
   * a load brings back those that have left.
   */
  long heapBytes() {
    long generationBytes =
        Math.max(HeapSize.of(protocolName) + topicBytes, groupMembers.generationBytes());
    long presentBytes = groupMembers.heapBytes() + generationBytes + HeapSize.of(protocolType);
    // The sessions of present members are charged as timers.
    return loggedBytes + Math.max(presentBytes, restoredBytes - groupMembers.sessionBytes());
  }

  /**
   * About how much a joining client adds to {@link #heapBytes}.
   *
   * @param present the member that joins again, or null
   */
  long growthBy(JoinGroup request, @Nullable ClassicMember present) {
    long type = groupMembers.isEmpty() ? HeapSize.of(request.protocolType()) : 0;
    return type + GroupMembers.growthBy(request, present);
  }

  /** About how much more new assignments take than the logged ones. */
  long growthBy(Map<String, Bytes> assignments) {
    long bytes = 0;
    for (ClassicMember member : groupMembers.members()) {
      bytes += assignments.getOrDefault(member.memberId(), Bytes.EMPTY).length();
    }
    return bytes - loggedBytes;
  }

  private void subscribeTo(@Nullable Set<String> topics) {
    subscribedTopics = topics;
    topicBytes = HeapSize.of(topics);
  }

  /** Restores the group from the logged state. Does not start sessions. */
  void restore() {
    forget();
    if (logged == null) {
      generation = 0;
      protocolType = null;
      stateSinceMs = ClassicGroupMetadata.NO_TIMESTAMP;
      return;
    }
    ClassicGroupMetadata metadata = logged.metadata();
    List<ClassicMember> members =
        metadata.members().stream()
            .map(member -> ClassicMember.logged(member, metadata.protocol()))
            .toList();
    become(
        metadata.generation(),
        metadata.protocolType(),
        metadata.protocol(),
        members,
        metadata.currentStateTimestampMs());
    String leader = metadata.leader();
    if (leader != null && groupMembers.contains(leader)) {
      groupMembers.lead(leader);
    }
  }

  /** Sets the state directly: stable with these members, or empty without members. */
  void become(
      int newGeneration,
      String type,
      @Nullable String protocol,
      List<ClassicMember> members,
      long sinceMs) {
    forget();
    stateSinceMs = sinceMs;
    generation = newGeneration;
    protocolType = type.isEmpty() ? null : type;
    protocolName = protocol;
    state = members.isEmpty() ? ClassicGroupState.EMPTY : ClassicGroupState.STABLE;
    members.forEach(groupMembers::add);
    if (protocolName == null && groupMembers.sharesProtocol()) {
      protocolName = groupMembers.electProtocol();
    }
    subscribeTo(isOfConsumers() ? readTopics() : null);
  }

  /** Removes all members. None may have a pending request. */
  private void forget() {
    groupMembers.clear();
    state = ClassicGroupState.EMPTY;
    protocolName = null;
    subscribeTo(null);
  }

  /** Restarts the member's session after a request. */
  void touch(ClassicMember member, long nowMs, StateMachineOutput<GroupEvent> output) {
    member.requestReceived(nowMs);
    beginSession(member.memberId(), member.sessionTimeoutMs(), output);
  }

  /** Static members keep their whole session, so that they survive a restart (KIP-345). */
  void disconnected(ClassicMember member, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (!member.isStatic() && !member.isAwaitingJoin()) {
      long leftMs =
          Math.min(member.sessionLeftMs(nowMs), member.sessionTimeoutMs() / PARTS_AFTER_DISCONNECT);
      beginSession(member.memberId(), leftMs, output);
    }
  }

  /** Starts a session of any length, also for a client that has to join again with its new id. */
  void beginSession(String memberId, long lengthMs, StateMachineOutput<GroupEvent> output) {
    output.schedule(sessionTimer(memberId), lengthMs);
  }

  void endSession(String memberId, StateMachineOutput<GroupEvent> output) {
    output.cancel(sessionTimer(memberId));
  }

  static String sessionTimer(String memberId) {
    return SESSION_TIMER_PREFIX + memberId;
  }
}
