package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.group.modern.Members;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupState;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupRegularExpression;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of a group. Immutable; the result of its events in any order, because a
 * compacted log does not keep the order of keys.
 *
 * @param epoch the group epoch; 0 before the first change
 * @param metadataHash of the subscribed topics in that epoch
 * @param assignmentEpoch the group epoch of the target assignments; never above it
 * @param all members, including the remaining records of removed ones
 * @param patterns the topics that match the members' regular expressions
 * @param patternBytes about what they take in the heap
 */
public record ConsumerGroupState(
    int epoch,
    long metadataHash,
    int assignmentEpoch,
    Members<Member> all,
    PersistentMap<String, ConsumerGroupRegularExpression> patterns,
    long patternBytes)
    implements ModernGroupState<Member, ConsumerGroupState> {
  /** A name in a list, without its characters. */
  private static final long NAME_BYTES = 60;

  private static final long PATTERN_BYTES = 100;

  public static final ConsumerGroupState NONE =
      new ConsumerGroupState(0, 0L, 0, Members.none(), PersistentMap.empty(), 0);

  /** The patterns are counted in {@link #patternBytes}. */
  @Override
  public @Nullable Object common() {
    return null;
  }

  @Override
  public boolean isPresent() {
    return epoch > 0 || size() > 0;
  }

  Collection<ConsumerGroupRegularExpression> resolved() {
    return patterns.values();
  }

  @Override
  public ConsumerGroupState apply(GroupEvent event) {
    return switch (event) {
      case ConsumerGroupMetadata group ->
          withGroup(group.epoch(), group.metadataHash(), assignmentEpoch);
      case ConsumerGroupMemberMetadata member ->
          with(member.memberId(), known -> known.withMetadata(member));
      case ConsumerGroupTargetAssignmentMetadata target ->
          withGroup(epoch, metadataHash, target.assignmentEpoch());
      case ConsumerGroupTargetAssignmentMember target ->
          with(target.memberId(), known -> known.towards(target.partitions()));
      case ConsumerGroupCurrentMemberAssignment current ->
          with(current.memberId(), known -> known.at(CurrentAssignment.of(current)));
      case ConsumerGroupRegularExpression pattern ->
          withPattern(pattern.regularExpression(), pattern);
      default -> without((RecordRemoved) event);
    };
  }

  private ConsumerGroupState without(RecordRemoved removed) {
    String part = String.valueOf(removed.part());
    return switch (removed.type()) {
      case CONSUMER_GROUP_METADATA -> withGroup(0, 0L, 0);
      case CONSUMER_GROUP_TARGET_ASSIGNMENT_METADATA -> withGroup(epoch, metadataHash, 0);
      case CONSUMER_GROUP_MEMBER_METADATA -> with(part, known -> known.withMetadata(null));
      case CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER -> with(part, known -> known.towards(Map.of()));
      case CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT ->
          with(part, known -> known.at(CurrentAssignment.NEW));
      case CONSUMER_GROUP_REGULAR_EXPRESSION -> withPattern(part, null);
      default -> throw new IllegalStateException("not a consumer group record: " + removed);
    };
  }

  private ConsumerGroupState with(String memberId, UnaryOperator<Member> event) {
    return new ConsumerGroupState(
        epoch,
        metadataHash,
        assignmentEpoch,
        all.with(memberId, Member::unknown, event),
        patterns,
        patternBytes);
  }

  private ConsumerGroupState withGroup(int newEpoch, long newHash, int newAssignmentEpoch) {
    return new ConsumerGroupState(
        newEpoch, newHash, newAssignmentEpoch, all, patterns, patternBytes);
  }

  private ConsumerGroupState withPattern(
      String regex, @Nullable ConsumerGroupRegularExpression now) {
    return new ConsumerGroupState(
        epoch,
        metadataHash,
        assignmentEpoch,
        all,
        now == null ? patterns.remove(regex) : patterns.put(regex, now),
        patternBytes + bytesOf(now) - bytesOf(patterns.get(regex)));
  }

  /** Patterns share the names of topics only until they are loaded, so each counts its own. */
  static long bytesOf(@Nullable ConsumerGroupRegularExpression pattern) {
    return pattern == null
        ? 0
        : PATTERN_BYTES
            + HeapSize.of(pattern.groupId())
            + HeapSize.of(pattern.regularExpression())
            + pattern.topics().stream().mapToLong(name -> NAME_BYTES + name.length()).sum();
  }
}
