package dev.ritsem.coordinator.group.streams;

import dev.ritsem.coordinator.ResponseCallback;
import dev.ritsem.coordinator.group.type.GroupRequest;

/** A request for the description of one streams group (StreamsGroupDescribe). */
public record DescribeStreamsGroup(String groupId, ResponseCallback<StreamsGroupDescription> reply)
    implements GroupRequest {}
