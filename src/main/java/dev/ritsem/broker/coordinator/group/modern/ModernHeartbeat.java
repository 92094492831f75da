package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat in a group with epochs, with which a member joins, stays, acknowledges its assignment
 * and leaves. A joining member sends all fields; later null means unchanged.
 */
public interface ModernHeartbeat extends GroupRequest {
  /** The epoch of a joining member. */
  int JOIN_EPOCH = 0;

  /** The epoch of a leaving member. */
  int LEAVE_EPOCH = -1;

  /** The epoch of a static member that leaves for a while. */
  int LEAVE_STATIC_EPOCH = -2;

  /** The value of an unchanged rebalance timeout. */
  int UNCHANGED = -1;

  /** Clients send UUIDs. Assignors compare IDs in each of their steps. */
  int MEMBER_ID_LENGTH_MAX = 249;

  String memberId();

  /** One of the constants, or the epoch in the last response. */
  int memberEpoch();

  /** The instance id of a static member; null for others. */
  default @Nullable String instanceId() {
    return null;
  }

  /** Null if unknown or unchanged. */
  @Nullable String rackId();

  default boolean joins() {
    return memberEpoch() == JOIN_EPOCH;
  }

  /**
   * Checks the fields that all heartbeats have.
   *
   * @param mayLackId whether the coordinator chooses the member's id
   * @throws WireException INVALID_REQUEST
   */
  default void checkFields(boolean mayLackId) {
    refuseIf(groupId().isBlank(), "GroupId can't be empty.");
    refuseIf(isBlank(instanceId()), "InstanceId can't be empty.");
    refuseIf(isBlank(rackId()), "RackId can't be empty.");
    refuseIf(!mayLackId && memberId().isBlank(), "MemberId can't be empty.");
    refuseIf(
        joins() && memberId().length() > MEMBER_ID_LENGTH_MAX,
        "MemberId can't be longer than " + MEMBER_ID_LENGTH_MAX + " characters.");
    refuseIf(
        memberEpoch() == LEAVE_STATIC_EPOCH && instanceId() == null, "InstanceId can't be null.");
  }

  /** Refuses a request with a wrong field. */
  static void refuseIf(boolean isWrong, String message) {
    if (isWrong) {
      throw new WireException(ErrorCode.INVALID_REQUEST, message);
    }
  }

  private static boolean isBlank(@Nullable String text) {
    return text != null && text.isBlank();
  }
}
