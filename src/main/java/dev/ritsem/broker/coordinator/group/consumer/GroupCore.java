package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.consumer.OwnedPartitionsReport.Occasion;
import dev.ritsem.broker.coordinator.group.consumer.TopicMatcher.Subscriber;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupCore;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupRegularExpression;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.RecordType;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a consumer group and the operations that its requests have in common: update a
 * member, raise the group epoch, compute target assignments, reconcile a member, remove members.
 *
 * <p>The logged state is a {@link ConsumerGroupState} that only {@link #replay} changes. Invariant:
 * {@code owners} has the owner of each partition in that state, and an owned partition is never
 * assigned to another member.
 */
final class GroupCore extends ModernGroupCore<Member, ConsumerGroupState> {
  /** What an assignor holds for a topic of one member, if the subscriptions differ. */
  private static final long SUBSCRIBED_TOPIC_BYTES = 40;

  private final ConsumerGroupSettings settings;
  private final ClassicTimers classicTimers;
  private final IntSupplier assignmentIntervalMs;
  private final PartitionOwners owners = new PartitionOwners();
  private final ConfirmedPartitions confirmed = new ConfirmedPartitions();

  /**
   * The topics that patterns can match: those that the client of the last heartbeat with a pattern
   * may describe, as in Kafka. Null before the first one; until then patterns keep their topics.
   */
  private @Nullable Subscriber matchable;

  private ClusterImage image = ClusterImage.EMPTY;

  /** When targets were last computed. Not logged: a new coordinator assigns at once. */
  private long assignedAtMs;

  GroupCore(
      String groupId,
      ConsumerGroupSettings settings,
      MemberTimers timers,
      IntSupplier assignmentIntervalMs) {
    super(groupId, ConsumerGroupState.NONE, timers);
    this.settings = settings;
    this.assignmentIntervalMs = assignmentIntervalMs;
    this.classicTimers = new ClassicTimers(timers);
  }

  ClusterImage image() {
    return image;
  }

  ClassicTimers classicTimers() {
    return classicTimers;
  }

  void matchable(Subscriber subscriber) {
    matchable = subscriber;
  }

  boolean knowsMatchable() {
    return matchable != null;
  }

  /** The members' subscriptions in the present state and image. */
  GroupSubscriptions subscriptions() {
    return new GroupSubscriptions(state(), TopicsImage.of(image));
  }

  @Override
  public long heapBytes() {
    return super.heapBytes() + WITH_INDEXES * state().patternBytes();
  }

  void imageIs(ClusterImage newImage) {
    image = newImage;
  }

  @Override
  public void replay(GroupEvent event) {
    ConsumerGroupState before = state();
    super.replay(event);
    String moved = null;
    if (event instanceof ConsumerGroupCurrentMemberAssignment current) {
      moved = current.memberId();
    } else if (event instanceof RecordRemoved removed
        && removed.type() == RecordType.CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT) {
      moved = removed.part();
    }
    if (moved != null) {
      owners.moved(moved, position(before, moved), position(state(), moved));
    }
  }

  @Override
  public void restore(ConsumerGroupState earlier) {
    super.restore(earlier);
    owners.reset(earlier);
    confirmed.retain(memberId -> earlier.find(memberId) != null);
  }

  /**
   * Adds or updates a member.
   *
   * @param match the topics of its pattern, if that may have changed
   * @return whether its subscription or the assignor of the group has changed
   */
  boolean updateMember(
      ConsumerGroupMemberMetadata metadata,
      @Nullable PatternMatch match,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    Member before = state().find(metadata.memberId());
    if (before != null && before.requireMetadata().equals(metadata)) {
      return false;
    }
    boolean votesAnew =
        before != null
            && !Objects.equals(
                before.requireMetadata().serverAssignor(), metadata.serverAssignor());
    String assignor = votesAnew ? assignorName() : null;
    output.append(metadata);
    String left = before == null ? "" : before.pattern();
    Member now = require(metadata.memberId());
    if (!left.equals(now.pattern())) {
      forgetUnusedPatterns(output);
      if (match != null && state().patterns().get(match.regex()) == null) {
        matched(match, nowMs, output);
      }
      return true;
    }
    List<String> names =
        before == null ? List.of() : before.requireMetadata().subscribedTopicNames();
    return !names.equals(metadata.subscribedTopicNames())
        || (votesAnew && !assignorName().equals(assignor));
  }

  /** Replaces a static member by one with a new id and the same assignment. */
  void replace(Member old, String newId, StateMachineOutput<GroupEvent> output) {
    remove(old, output);
    ConsumerGroupMemberMetadata metadata = old.requireMetadata();
    output.append(
        new ConsumerGroupMemberMetadata(
            groupId(),
            newId,
            metadata.instanceId(),
            metadata.rackId(),
            metadata.clientId(),
            metadata.clientHost(),
            metadata.subscribedTopicNames(),
            metadata.subscribedTopicRegex(),
            metadata.rebalanceTimeoutMs(),
            metadata.serverAssignor(),
            metadata.classic()));
    output.append(new ConsumerGroupTargetAssignmentMember(groupId(), newId, old.target()));
    output.append(old.current().inherited().toEvent(groupId(), newId));
  }

  /**
   * Raises the group epoch, after the subscriptions are up to date. As in Kafka, the first is 2.
   */
  void raiseEpoch(long nowMs, StateMachineOutput<GroupEvent> output) {
    output.append(
        new ConsumerGroupMetadata(
            groupId(), Math.max(1, state().epoch()) + 1, subscriptions().topicsHash()));
    intervals().changed(nowMs);
  }

  /** Whether subscribed topics have changed since the group epoch was last raised. */
  boolean topicsDiffer() {
    return state().isPresent() && subscriptions().topicsHash() != state().metadataHash();
  }

  /** Computes the target assignments for the group epoch, unless they exist or it is too early. */
  void updateTargets(long nowMs, StateMachineOutput<GroupEvent> output) {
    long sinceMs = nowMs - assignedAtMs;
    boolean isEarly =
        state().assignmentEpoch() > 0
            && ((sinceMs >= 0 && sinceMs < assignmentIntervalMs.getAsInt())
                || pause().remainingMs(nowMs) > 0);
    if (state().assignmentEpoch() < state().epoch()
        && !isEarly
        && !isAssignmentTooLarge()
        && output.hasMemory(SUBSCRIBED_TOPIC_BYTES * subscriptions().unsharedMatches())) {
      assignedAtMs = nowMs;
      TargetAssignment next = TargetAssignment.of(state(), subscriptions(), assignorName());
      pause().begin(next.size(), nowMs);
      // A member needs a first epoch, and its join has just been admitted.
      if (state().assignmentEpoch() == 0 || hasMemoryFor(next.changed(), Member::target, output)) {
        next.events(groupId(), nowMs).forEach(output::append);
        watchAssignment(output);
        intervals().changed(nowMs);
      }
    }
  }

  /**
   * Moves a member to the next step of its reconciliation, if there is one.
   *
   * @param held the partitions that it reports; null if it reports none
   * @param subscriptions may be shared by several calls, because none of them changes a
   *     subscription
   */
  void reconcile(
      String memberId,
      @Nullable Map<TopicId, List<Integer>> held,
      Occasion occasion,
      GroupSubscriptions subscriptions,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    Member member = require(memberId);
    OwnedPartitionsReport reported =
        held == null ? null : confirmed.report(memberId, member.current(), held, occasion);
    if (member.current().isReconciledTo(state().assignmentEpoch())) {
      return;
    }
    CurrentAssignment next =
        new Reconciliation(
                state().assignmentEpoch(),
                member.target(),
                subscriptions.subscribedBy(member),
                reported,
                (topic, partition) -> {
                  String owner = owners.of(topic, partition);
                  return owner == null || owner.equals(memberId);
                })
            .next(member.current());
    if (!next.equals(member.current())) {
      move(memberId, next, output);
      intervals().changed(nowMs);
    } else if (reported != null
        && next.memberEpoch() != state().assignmentEpoch()
        && !member.isClassic()) {
      timers().notReconciled(member, output);
    }
  }

  /** Replaces a member's current assignment. */
  void move(String memberId, CurrentAssignment next, StateMachineOutput<GroupEvent> output) {
    output.append(next.toEvent(groupId(), memberId));
    output.answer(new AfterMove(memberId), true);
    timers().reconciled(require(memberId), output);
  }

  /** Runs when a member's step is settled: a rollback would need the earlier confirmations. */
  private final class AfterMove implements ResponseCallback<Boolean> {
    private final String memberId;

    AfterMove(String memberId) {
      this.memberId = memberId;
    }

    @Override
    public void send(Boolean committed) {
      confirmed.keepOnly(memberId, position(state(), memberId));
    }

    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      send(false);
    }
  }

  /** Removes members with their records and unused patterns, and raises the group epoch. */
  void removeMembers(List<Member> members, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (!members.isEmpty()) {
      members.forEach(member -> remove(member, output));
      forgetUnusedPatterns(output);
      raiseEpoch(nowMs, output);
      if (state().members().isEmpty()) {
        // No heartbeat will compute it (KAFKA-20442). The next member need not wait for its own.
        assignedAtMs = 0;
        output.append(new ConsumerGroupTargetAssignmentMetadata(groupId(), state().epoch(), 0));
      }
    }
  }

  /** Starts to match all patterns again, if the permissions of a client are known. */
  void matchPatterns(TopicMatcher matcher, StateMachineOutput<GroupEvent> output) {
    Subscriber subscriber = matchable;
    Set<String> patterns = subscriptions().patterns();
    if (subscriber != null && !patterns.isEmpty()) {
      output.answer(new Matching(matcher, groupId(), patterns, subscriber), patterns);
    }
  }

  /** Matches patterns after the group's present decision. */
  private record Matching(
      TopicMatcher matcher, String groupId, Set<String> patterns, Subscriber subscriber)
      implements ResponseCallback<Set<String>> {
    @Override
    public void send(Set<String> same) {
      matcher.match(groupId, patterns, subscriber);
    }

    /** The result of an earlier append may be unknown: then the group is still here. */
    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      matcher.match(groupId, patterns, subscriber);
    }
  }

  /** About what {@link #matched} would add to the group's charge. */
  long growthBy(PatternMatch match) {
    if (match.refusal() != null) {
      return 0;
    }
    return WITH_INDEXES
        * (ConsumerGroupState.bytesOf(eventOf(match, 0))
            - ConsumerGroupState.bytesOf(state().patterns().get(match.regex())));
  }

  private ConsumerGroupRegularExpression eventOf(PatternMatch match, long nowMs) {
    return new ConsumerGroupRegularExpression(
        groupId(), match.regex(), match.topics(), match.imageVersion(), nowMs);
  }

  /** The topics of a pattern are known. Patterns that cannot be matched now keep their topics. */
  void matched(PatternMatch match, long nowMs, StateMachineOutput<GroupEvent> output) {
    ConsumerGroupRegularExpression before = state().patterns().get(match.regex());
    if (match.refusal() == null
        && (before == null || !before.topics().equals(match.topics()))
        && subscriptions().patterns().contains(match.regex())) {
      output.append(eventOf(match, nowMs));
    }
  }

  /** The assignor that most members prefer; without preferences the default one. */
  String assignorName() {
    String chosen = settings.assignors().get(0);
    long votes = 0;
    List<Member> members = state().members();
    for (String name : settings.assignors()) {
      long mine =
          members.stream().filter(m -> name.equals(m.requireMetadata().serverAssignor())).count();
      if (mine > votes) {
        chosen = name;
        votes = mine;
      }
    }
    return chosen;
  }

  /** Whether a member waits for a partition that another member still owns. */
  boolean waitsForOthers(Member member) {
    for (Map.Entry<TopicId, SortedSet<Integer>> topic : member.target().entrySet()) {
      for (int partition : topic.getValue()) {
        String owner = owners.of(topic.getKey(), partition);
        if (owner != null && !owner.equals(member.id())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a partition of the member's target has become free. */
  boolean mayReceive(Member member) {
    for (Map.Entry<TopicId, SortedSet<Integer>> topic : member.target().entrySet()) {
      for (int partition : topic.getValue()) {
        if (owners.of(topic.getKey(), partition) == null) {
          return true;
        }
      }
    }
    return false;
  }

  /** Removes a member's records and timers. */
  void remove(Member member, StateMachineOutput<GroupEvent> output) {
    removeRecords(
        member.id(),
        output,
        RecordType.CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT,
        RecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER,
        RecordType.CONSUMER_GROUP_MEMBER_METADATA);
    confirmed.forget(member.id());
    timers().cancelAll(member.id(), output);
    classicTimers.cancel(member.id(), output);
  }

  private void forgetUnusedPatterns(StateMachineOutput<GroupEvent> output) {
    TreeSet<String> unused = new TreeSet<>();
    state().resolved().forEach(pattern -> unused.add(pattern.regularExpression()));
    unused.removeAll(subscriptions().patterns());
    unused.forEach(pattern -> removePattern(pattern, output));
  }

  void removePattern(String pattern, StateMachineOutput<GroupEvent> output) {
    removeRecords(pattern, output, RecordType.CONSUMER_GROUP_REGULAR_EXPRESSION);
  }

  private static CurrentAssignment position(ConsumerGroupState state, String memberId) {
    Member member = state.all().byId().get(memberId);
    return member == null ? CurrentAssignment.NEW : member.current();
  }
}
