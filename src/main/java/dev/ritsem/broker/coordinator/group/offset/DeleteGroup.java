package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;

/**
 * Deletes a group and its offsets (DeleteGroups has several). The response is NONE, or fails with
 * GROUP_ID_NOT_FOUND, or NON_EMPTY_GROUP while it has members.
 */
public record DeleteGroup(String groupId, ResponseCallback<ErrorCode> reply)
    implements GroupRequest {}
