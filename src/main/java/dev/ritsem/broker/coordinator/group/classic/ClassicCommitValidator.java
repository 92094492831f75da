package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitValidator;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The checks of offset requests for a group of the classic protocol. */
final class ClassicCommitValidator implements CommitValidator {
  private final ClassicState group;

  ClassicCommitValidator(ClassicState group) {
    this.group = group;
  }

  @Override
  public PartitionCommitValidator checkCommit(
      CommitterIdentity committer, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (committer.generationOrEpoch() < 0 && group.is(ClassicGroupState.EMPTY)) {
      // An administrator, or a consumer that assigns its own partitions.
      return PartitionCommitValidator.OPEN;
    }
    if (!committer.isEmpty()) {
      checkMember(committer);
      keepAlive(committer.memberId(), nowMs, output);
    } else if (!committer.transactional()) {
      // Transactional commits of old clients have no member; the producer epoch fences them.
      throw new WireException(
          ErrorCode.UNKNOWN_MEMBER_ID, "The group has members, but the commit has no member id.");
    }
    if (!committer.transactional() && group.is(ClassicGroupState.COMPLETING_REBALANCE)) {
      // The member has joined the new generation, but does not know yet whether it still owns the
      // partition.
      throw new WireException(
          ErrorCode.REBALANCE_IN_PROGRESS, "The group is rebalancing, so a rejoin is needed.");
    }
    return PartitionCommitValidator.OPEN;
  }

  private void checkMember(CommitterIdentity committer) {
    ErrorCode error = group.groupMembers().check(committer.memberId(), committer.instanceId());
    if (error != ErrorCode.NONE) {
      throw new WireException(
          error,
          "Member %s of group %s: %s".formatted(committer.memberId(), group.groupId(), error));
    }
    if (committer.generationOrEpoch() != group.generation()) {
      throw new WireException(
          ErrorCode.ILLEGAL_GENERATION,
          "Member %s committed with generation %s, but group %s is in generation %s."
              .formatted(
                  committer.memberId(),
                  committer.generationOrEpoch(),
                  group.groupId(),
                  group.generation()));
    }
  }

  private void keepAlive(String memberId, long nowMs, StateMachineOutput<GroupEvent> output) {
    ClassicMember member = group.groupMembers().find(memberId);
    boolean counts =
        group.is(ClassicGroupState.STABLE) || group.is(ClassicGroupState.PREPARING_REBALANCE);
    if (member != null && counts && !member.isFresh()) {
      group.touch(member, nowMs, output);
    }
  }

  @Override
  public void checkFetch(@Nullable String memberId, int memberEpoch) {
    // In the classic protocol fetching offsets needs no membership.
  }

  @Override
  public void checkDeleteOffsets() {
    if (!group.is(ClassicGroupState.EMPTY) && !group.isOfConsumers()) {
      throw nonEmpty();
    }
  }

  @Override
  public void checkDeleteGroup() {
    if (!group.is(ClassicGroupState.EMPTY)) {
      throw nonEmpty();
    }
  }

  private WireException nonEmpty() {
    return new WireException(
        ErrorCode.NON_EMPTY_GROUP, "Group %s has active members.".formatted(group.groupId()));
  }

  @Override
  public Predicate<String> subscribedTopics() {
    Set<String> topics = group.subscribedTopics();
    // Unreadable subscriptions may include any topic.
    return topics == null ? topic -> group.isOfConsumers() && group.hasMembers() : topics::contains;
  }

  @Override
  public long retainedFromMs(long commitTimestampMs) {
    if (group.protocolType() == null) {
      return commitTimestampMs;
    }
    if (group.is(ClassicGroupState.EMPTY)) {
      long sinceMs = group.stateSinceMs();
      return sinceMs == ClassicGroupMetadata.NO_TIMESTAMP ? commitTimestampMs : sinceMs;
    }
    return group.is(ClassicGroupState.STABLE) && group.subscribedTopics() != null
        ? commitTimestampMs
        : NOT_YET;
  }
}
