package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;

/**
 * Describes a group (ConsumerGroupDescribe, KIP-848). Fails with GROUP_ID_NOT_FOUND if the group
 * does not exist or uses the classic protocol.
 */
public record DescribeConsumerGroup(
    String groupId, ResponseCallback<ModernGroupDescription<ConsumerGroupState>> reply)
    implements GroupRequest {
  @Override
  public WireException otherType() {
    return new WireException(
        ErrorCode.GROUP_ID_NOT_FOUND, "Group %s is not a consumer group.".formatted(groupId));
  }
}
