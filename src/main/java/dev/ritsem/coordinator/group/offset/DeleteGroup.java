package dev.ritsem.coordinator.group.offset;

import dev.ritsem.coordinator.ResponseCallback;
import dev.ritsem.coordinator.group.type.GroupRequest;
import dev.ritsem.model.ErrorCode;

/**
 * Deletes a group and its offsets (DeleteGroups has several). The response is NONE, or fails with
 * GROUP_ID_NOT_FOUND, or NON_EMPTY_GROUP while it has members.
 */
public record DeleteGroup(String groupId, ResponseCallback<ErrorCode> reply)
    implements GroupRequest {}
