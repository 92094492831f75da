package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;

/**
 * Deletes a group and its offsets (DeleteGroups has several). The response is NONE or {@link
 * #UNFINISHED}, or fails with GROUP_ID_NOT_FOUND, or NON_EMPTY_GROUP while it has members.
 */
public record DeleteGroup(String groupId, ResponseCallback<ErrorCode> reply)
    implements GroupRequest {
  /** One batch of offsets is removed, and the request must be sent again for the rest. */
  public static final ErrorCode UNFINISHED = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
}
