package dev.ritsem.broker.server.handler;

import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.GroupStateMachine;
import dev.ritsem.broker.coordinator.group.consumer.TopicPatterns;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;

/** Group coordinators that record requests and have scripted responses. */
public final class RecordedGroups extends RecordedCoordinators<GroupRequest, GroupStateMachine> {
  public GroupCoordinator coordinator() {
    return new GroupCoordinator(
        this,
        new TopicPatterns(
            new PatternThread(Runnable::run, () -> 0), () -> ClusterImage.EMPTY, this::tell));
  }
}
