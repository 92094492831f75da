package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.modern.ModernMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of one member, from three keys: its subscription, its current and its target
 * assignment. It counts as a member only with a subscription; without one, only some of its records
 * have been replayed.
 *
 * @param metadata null without a record of its subscription
 * @param target empty without partitions
 */
public record Member(
    String id,
    @Nullable ConsumerGroupMemberMetadata metadata,
    CurrentAssignment current,
    Map<TopicId, SortedSet<Integer>> target)
    implements ModernMember {
  static Member unknown(String id) {
    return new Member(id, null, CurrentAssignment.NEW, Map.of());
  }

  /** The subscription; only called for present members. */
  public ConsumerGroupMemberMetadata requireMetadata() {
    if (metadata == null) {
      throw new IllegalStateException("member " + id + " has no subscription");
    }
    return metadata;
  }

  @Override
  public @Nullable String instanceId() {
    return metadata == null ? null : metadata.instanceId();
  }

  @Override
  public int epoch() {
    return current.memberEpoch();
  }

  /** Classic members revoke their partitions before they join again. */
  @Override
  public boolean isRevoking() {
    return !isClassic() && current.state() == MemberState.UNREVOKED_PARTITIONS;
  }

  @Override
  public int rebalanceTimeoutMs() {
    return requireMetadata().rebalanceTimeoutMs();
  }

  @Override
  public int sessionTimeoutMs(int ofGroup) {
    ClassicMemberMetadata classic = classic();
    return classic == null ? ofGroup : classic.sessionTimeoutMs();
  }

  @Override
  public int previousEpoch() {
    return current.previousMemberEpoch();
  }

  @Override
  public boolean isReconciledTo(int assignmentEpoch) {
    return current.isReconciledTo(assignmentEpoch);
  }

  /** The data of a classic member; null if it uses the consumer protocol. */
  @Nullable ClassicMemberMetadata classic() {
    return metadata == null ? null : metadata.classic();
  }

  /** The same; only called for classic members. */
  ClassicMemberMetadata requireClassic() {
    ClassicMemberMetadata classic = classic();
    if (classic == null) {
      throw new IllegalStateException(id + " does not use the classic protocol");
    }
    return classic;
  }

  @Override
  public boolean isClassic() {
    return classic() != null;
  }

  /** Its current assignment. */
  public Map<TopicId, SortedSet<Integer>> assigned() {
    return current.assigned().toSets();
  }

  /** Its assignment, and the partitions that it has not revoked yet. */
  public Map<TopicId, SortedSet<Integer>> owned() {
    return current.assigned().plus(current.pendingRevocation()).toSets();
  }

  /** The pattern of its subscription; may be empty. */
  public String pattern() {
    String pattern = metadata == null ? null : metadata.subscribedTopicRegex();
    return pattern == null ? "" : pattern;
  }

  Member withMetadata(@Nullable ConsumerGroupMemberMetadata newMetadata) {
    return new Member(id, newMetadata, current, target);
  }

  Member at(CurrentAssignment newCurrent) {
    return new Member(id, metadata, newCurrent, target);
  }

  Member towards(Map<TopicId, SortedSet<Integer>> newTarget) {
    return new Member(id, metadata, current, newTarget);
  }
}
