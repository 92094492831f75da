package dev.ritsem.server.handler;

import dev.ritsem.coordinator.group.GroupCoordinator;
import dev.ritsem.coordinator.group.GroupStateMachine;
import dev.ritsem.coordinator.group.consumer.TopicPatterns;
import dev.ritsem.coordinator.group.type.GroupRequest;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.model.PatternThread;

/** Group coordinators that record requests and have scripted responses. */
public final class RecordedGroups extends RecordedCoordinators<GroupRequest, GroupStateMachine> {
  public GroupCoordinator coordinator() {
    return new GroupCoordinator(
        this,
        new TopicPatterns(
            new PatternThread(Runnable::run, () -> 0), () -> ClusterImage.EMPTY, this::tell));
  }
}
