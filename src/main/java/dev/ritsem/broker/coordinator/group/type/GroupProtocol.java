package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.metadata.image.ClusterImage;
import org.jspecify.annotations.Nullable;

/**
 * A group's membership and assignments in one of the protocols: {@code classic.ClassicGroup},
 * {@code consumer.ConsumerGroup} or an {@link AdditionalProtocol}. A {@link
 * dev.ritsem.broker.coordinator.group.GroupStateMachine} has one of each, and at most one of them
 * is present. Follows the rules of {@link dev.ritsem.broker.coordinator.CoordinatorStateMachine}:
 * not thread-safe, no I/O, and only {@link #replay} changes logged state.
 */
public interface GroupProtocol extends CommitValidator {
  /** Whether the group exists in this protocol: it has a record or members. */
  boolean isPresent();

  /** Whether it does not even have a part of a group. */
  default boolean isBlank() {
    return !isPresent();
  }

  /** Whether it has members or pending joins. */
  default boolean hasMembers() {
    return memberCount() > 0;
  }

  /**
   * About what the group takes in the heap in this protocol; see {@link
   * dev.ritsem.broker.coordinator.CoordinatorStateMachine#heapBytes}.
   */
  long heapBytes();

  /** The number of members. */
  int memberCount();

  @Override
  default void checkDeleteGroup() {
    if (hasMembers()) {
      throw new WireException(ErrorCode.NON_EMPTY_GROUP, "The group is not empty.");
    }
  }

  /** The group's entry for ListGroups. Only called if it is present. */
  GroupListing listing();

  /**
   * Checks what does not depend on the group's state, as {@link #handle} does first.
   *
   * @throws WireException if the request is invalid in any group
   */
  default void validate(GroupRequest request) {}

  /** Handles a request of this protocol; others are a programming error. */
  void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output);

  /** A timer expired whose name starts with {@link #timerPrefix}. */
  void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output);

  /** The prefix of this protocol's timer names; ends with a colon. */
  String timerPrefix();

  /** The interface of this protocol's events. */
  Class<? extends GroupEvent> events();

  /** Applies an event of this protocol. */
  void replay(GroupEvent event);

  /** All records are replayed: starts the sessions. */
  void loaded(long nowMs, StateMachineOutput<GroupEvent> output);

  /** Topics were created or deleted, or have more partitions. */
  void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output);

  /**
   * Appends tombstones for the group's records. Only called if it is present and has no members.
   */
  void remove(StateMachineOutput<GroupEvent> output);

  /** Whether a group without members and offsets is removed after a while. */
  default boolean isRemovedWhenEmpty() {
    return true;
  }

  /** The logged state, an immutable value. */
  @Nullable Object savepoint();

  /**
   * Restores the savepoint, because later events will not be committed; requests that wait for them
   * fail with the error.
   */
  void rollBack(
      @Nullable Object savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output);

  /**
   * This broker is no longer the group's coordinator: fails all waiting requests with
   * NOT_COORDINATOR.
   */
  void unloaded();
}
