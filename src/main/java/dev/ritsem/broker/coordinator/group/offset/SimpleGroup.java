package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitValidator;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import org.jspecify.annotations.Nullable;

/**
 * A group without members: it only has offsets, committed by consumers that assign their own
 * partitions, or by tools. It exists as long as it has offsets; their retention starts with the
 * commit.
 */
public final class SimpleGroup implements CommitValidator {
  private final String groupId;
  private final GroupOffsets offsets;

  public SimpleGroup(String groupId, GroupOffsets offsets) {
    this.groupId = groupId;
    this.offsets = offsets;
  }

  @Override
  public PartitionCommitValidator checkCommit(
      CommitterIdentity committer, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (committer.generationOrEpoch() < 0) {
      return PartitionCommitValidator.OPEN;
    }
    if (!offsets.isEmpty()) {
      throw unknownMember(committer.memberId());
    }
    if (!committer.knowsEpochs()) {
      throw new WireException(
          ErrorCode.ILLEGAL_GENERATION, "Group %s not found.".formatted(groupId));
    }
    throw notFound();
  }

  /**
   * A member whose group has only offsets has come from the source of a link. Kafka's
   * GROUP_ID_NOT_FOUND would end it for good.
   *
   * @throws WireException UNKNOWN_MEMBER_ID, which makes it join again
   */
  public void checkHeartbeat(String memberId, int memberEpoch) {
    if (memberEpoch > 0 && !offsets.isEmpty()) {
      throw unknownMember(memberId);
    }
  }

  private WireException unknownMember(String memberId) {
    return new WireException(
        ErrorCode.UNKNOWN_MEMBER_ID,
        "Member %s is not a member of group %s.".formatted(memberId, groupId));
  }

  @Override
  public void checkFetch(@Nullable String memberId, int memberEpoch) {
    // Fetching needs no membership.
  }

  @Override
  public void checkDeleteOffsets() {
    requirePresent();
  }

  @Override
  public void checkDeleteGroup() {
    requirePresent();
  }

  private void requirePresent() {
    if (offsets.isEmpty()) {
      throw notFound();
    }
  }

  private WireException notFound() {
    return new WireException(
        ErrorCode.GROUP_ID_NOT_FOUND, "Group %s not found.".formatted(groupId));
  }
}
