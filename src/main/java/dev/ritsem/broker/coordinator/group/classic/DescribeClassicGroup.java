package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;

/**
 * Describes a group (DescribeGroups has several). Fails with GROUP_ID_NOT_FOUND if the group does
 * not exist or uses the consumer protocol. Before version 6 the response is then a group in state
 * {@link ClassicGroupDescription#DEAD} without an error (KIP-1043).
 */
public record DescribeClassicGroup(String groupId, ResponseCallback<ClassicGroupDescription> reply)
    implements GroupRequest {}
