package dev.ritsem.coordinator.group.consumer;

import dev.ritsem.coordinator.ResponseCallback;
import dev.ritsem.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.coordinator.group.type.GroupRequest;

/**
 * Describes a group (ConsumerGroupDescribe, KIP-848). Fails with GROUP_ID_NOT_FOUND if the group
 * does not exist or uses the classic protocol.
 */
public record DescribeConsumerGroup(
    String groupId, ResponseCallback<ModernGroupDescription<ConsumerGroupState>> reply)
    implements GroupRequest {}
