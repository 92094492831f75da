package dev.ritsem.broker.replication.extension;

import dev.ritsem.base.ErrorCode;

/**
 * The part of a {@link ReplicaExtension} that lives as long as one role. Runs on the thread of the
 * log's owner, and does not block.
 */
public interface RoleExtension {
  /** That of a replica without an extension, or without a role. */
  RoleExtension NONE = new RoleExtension() {};

  /**
   * Offers an append to a leader. Returns whether the extension has taken it, and will answer it.
   */
  default boolean takes(PendingAppend append) {
    return false;
  }

  /**
   * Checks a request to delete records.
   *
   * @throws dev.ritsem.base.WireException if the extension needs them
   */
  default void checkDeletion() {}

  /**
   * The log has changed, or may have. The role may be in the middle of a change, so call it only
   * after a wake-up.
   */
  default void logChanged() {}

  /** Continues after {@link ReplicaExtension.Context#wake}. */
  default void proceed() {}

  /** Continues after {@link ReplicaExtension.Context#wakeAfter}. */
  default void timeReached() {}

  /** Whether requests wait in it, so that the replica must not become idle. */
  default boolean isBusy() {
    return false;
  }

  /** The role has ended. Requests that wait get the error. */
  default void end(ErrorCode reason, String message) {}
}
