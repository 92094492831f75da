package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupCurrentMemberAssignment;

/**
 * The current assignment of a member; each step of its reconciliation replaces it.
 *
 * @param memberEpoch expected in its next heartbeat; 0 before its first response; -2 of a static
 *     member that left temporarily
 * @param previousMemberEpoch still accepted, because the response with the new epoch may have been
 *     lost
 * @param assigned its partitions; no other member has them or those pending revocation
 * @param pendingRevocation partitions that it has to revoke; empty in other states
 */
record CurrentAssignment(
    int memberEpoch,
    int previousMemberEpoch,
    MemberState state,
    HeldPartitions assigned,
    HeldPartitions pendingRevocation) {
  /** The assignment of a new member. */
  static final CurrentAssignment NEW =
      new CurrentAssignment(0, 0, MemberState.STABLE, HeldPartitions.NONE, HeldPartitions.NONE);

  static CurrentAssignment of(ConsumerGroupCurrentMemberAssignment event) {
    return new CurrentAssignment(
        event.memberEpoch(),
        event.previousMemberEpoch(),
        MemberState.of(event.state()),
        HeldPartitions.of(event.assigned()),
        HeldPartitions.of(event.pendingRevocation()));
  }

  ConsumerGroupCurrentMemberAssignment toEvent(String groupId, String memberId) {
    return new ConsumerGroupCurrentMemberAssignment(
        groupId,
        memberId,
        memberEpoch,
        previousMemberEpoch,
        state.number(),
        assigned.toRecord(),
        pendingRevocation.toRecord());
  }

  /** Whether the member has reached the target assignment of that epoch. */
  boolean isReconciledTo(int assignmentEpoch) {
    return state == MemberState.STABLE && memberEpoch == assignmentEpoch;
  }

  /** The next step. The previous epoch stays valid until this one is acknowledged. */
  CurrentAssignment next(
      int nextEpoch, MemberState nextState, HeldPartitions nextAssigned, HeldPartitions toRevoke) {
    return new CurrentAssignment(
        nextEpoch,
        nextEpoch == memberEpoch ? previousMemberEpoch : memberEpoch,
        nextState,
        nextAssigned,
        toRevoke);
  }

  /** A static member left temporarily and keeps its partitions (KIP-345). */
  CurrentAssignment away() {
    return new CurrentAssignment(
        ConsumerHeartbeat.LEAVE_STATIC_EPOCH,
        previousMemberEpoch,
        state,
        assigned,
        HeldPartitions.NONE);
  }

  /** The assignment for a new member that replaces a static one. */
  CurrentAssignment inherited() {
    return new CurrentAssignment(0, 0, state, assigned, pendingRevocation);
  }
}
