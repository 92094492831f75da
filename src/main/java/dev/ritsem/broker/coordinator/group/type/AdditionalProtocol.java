package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;

/**
 * The protocol of a type besides classic and consumer groups: share groups, streams groups. Each
 * group has one of each type, and at most one of them is present.
 */
public interface AdditionalProtocol extends GroupProtocol {
  /** Whether the request is one of this group type. */
  boolean handles(GroupRequest request);

  /**
   * Called before a request of this type while the group exists with another type, or with offsets
   * only. Throws GROUP_ID_NOT_FOUND unless the group may change to this type.
   *
   * @param other the present type; for a group with offsets only the classic one
   */
  default void replace(
      GroupRequest request, GroupProtocol other, StateMachineOutput<GroupEvent> output) {
    throw request.otherType();
  }

  /**
   * Called before a request of another type while this type is present. Throws an error unless the
   * group may change to the other type; then it removes the records of this type.
   */
  default void giveWay(GroupRequest request, StateMachineOutput<GroupEvent> output) {
    throw request.otherType();
  }
}
