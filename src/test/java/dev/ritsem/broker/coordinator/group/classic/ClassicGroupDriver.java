package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import org.jspecify.annotations.Nullable;

/** A group that consists of its classic membership alone, so that a driver can run it. */
final class ClassicGroupDriver implements CoordinatorStateMachine<GroupEvent, GroupRequest> {
  private final ClassicGroup group;

  ClassicGroupDriver(ClassicGroup group) {
    this.group = group;
  }

  ClassicGroup group() {
    return group;
  }

  private record Savepoint(@Nullable Object classic) {}

  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (request instanceof Act act) {
      act.decision().decide(group, nowMs, output);
    } else {
      group.handle(request, nowMs, output);
    }
  }

  /** Something that another part of the group's machine does to the membership. */
  record Act(Decision decision) implements GroupRequest {
    @Override
    public String groupId() {
      return "g";
    }

    @Override
    public @Nullable ResponseCallback<?> reply() {
      return null;
    }
  }

  interface Decision {
    void decide(ClassicGroup group, long nowMs, StateMachineOutput<GroupEvent> output);
  }

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output) {
    group.timer(name, nowMs, output);
  }

  @Override
  public void replay(GroupEvent event, long producerId) {
    group.replay(event);
  }

  @Override
  public void transactionEnded(long producerId, boolean committed) {
    // Memberships are not part of transactions.
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<GroupEvent> output) {
    group.loaded(nowMs, output);
  }

  @Override
  public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output) {
    group.topicsChanged(image, nowMs, output);
  }

  @Override
  public Object savepoint() {
    return new Savepoint(group.savepoint());
  }

  @Override
  public void rollBack(
      Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<GroupEvent> output) {
    group.rollBack(((Savepoint) savepoint).classic(), error, nowMs, output);
  }

  @Override
  public void unloaded() {
    group.unloaded();
  }

  @Override
  public boolean isEmpty() {
    return !group.isPresent();
  }

  @Override
  public long heapBytes() {
    return group.heapBytes();
  }
}
