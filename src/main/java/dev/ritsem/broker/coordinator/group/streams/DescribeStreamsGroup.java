package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;

/** A request for the description of one streams group (StreamsGroupDescribe). */
public record DescribeStreamsGroup(String groupId, ResponseCallback<StreamsGroupDescription> reply)
    implements GroupRequest {}
