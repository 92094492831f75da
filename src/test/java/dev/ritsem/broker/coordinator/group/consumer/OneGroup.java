package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.ClassicSide;
import dev.ritsem.broker.coordinator.group.classic.GroupMigration;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import org.jspecify.annotations.Nullable;

/** A machine that is a group of the consumer protocol and nothing else. */
record OneGroup(ConsumerGroup group) implements CoordinatorStateMachine<GroupEvent, GroupRequest> {
  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (request instanceof Remove) {
      group.remove(output);
    } else {
      group.handle(request, nowMs, output);
    }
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
    throw new AssertionError("members belong to no transaction");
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
    return group.savepoint();
  }

  @Override
  public void rollBack(
      Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<GroupEvent> output) {
    group.rollBack(savepoint, error, nowMs, output);
  }

  @Override
  public void unloaded() {
    group.unloaded();
  }

  @Override
  public boolean isEmpty() {
    return !group.isPresent();
  }

  /** The last offset of a group without members has expired. */
  record Remove(String groupId) implements GroupRequest {
    @Override
    public @Nullable ResponseCallback<?> reply() {
      return null;
    }
  }

  /** The classic half of a group, scripted by a test; records its calls. */
  static final class FakeClassicSide implements ClassicSide {
    @Nullable GroupMigration members;
    @Nullable GroupMigration taken;
    boolean rebalanced;

    @Override
    public boolean isPresent() {
      return members != null;
    }

    @Override
    public boolean hasMembers() {
      return members != null && !members.members().isEmpty();
    }

    @Override
    public GroupMigration migration() {
      return java.util.Objects.requireNonNull(members);
    }

    @Override
    public void migrateAway(StateMachineOutput<GroupEvent> output) {
      members = null;
    }

    @Override
    public void remove(StateMachineOutput<GroupEvent> output) {
      members = null;
    }

    @Override
    public void takeOver(
        GroupMigration migration,
        boolean rebalance,
        long nowMs,
        StateMachineOutput<GroupEvent> output) {
      taken = migration;
      rebalanced = rebalance;
    }
  }

  @Override
  public long heapBytes() {
    return group.heapBytes();
  }
}
