package dev.ritsem.broker.coordinator.group;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;

/** Asks for the entry of one group of any type in ListGroups; none if the group does not exist. */
public record ListGroup(String groupId, ResponseCallback<List<GroupListing>> reply)
    implements GroupRequest {}
