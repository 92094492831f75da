package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupProtocol;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A scripted membership that records its calls. */
final class FakeMembership implements GroupProtocol {
  private static final String GROUP = GroupStateMachineTest.GROUP;

  final Set<String> subscribed = new HashSet<>();
  final List<String> calls = new ArrayList<>();
  @Nullable WireException refusal;
  PartitionCommitValidator partitionValidator = PartitionCommitValidator.OPEN;
  boolean members;

  /** The time at which it became empty, or null: the time of the commit counts. */
  @Nullable Long retainedFromMs;

  private final GroupType type;
  private boolean logged;

  FakeMembership(GroupType type) {
    this.type = type;
  }

  static ClassicGroupMetadata metadata() {
    return new ClassicGroupMetadata(GROUP, "consumer", 1, null, null, 0, List.of());
  }

  @Override
  public boolean isPresent() {
    return logged || members;
  }

  @Override
  public boolean hasMembers() {
    return members;
  }

  @Override
  public int memberCount() {
    return members ? 1 : 0;
  }

  @Override
  public GroupListing listing() {
    return new GroupListing(GROUP, "consumer", members ? "Stable" : "Empty", type);
  }

  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    calls.add("handle " + request.getClass().getSimpleName());
  }

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output) {
    calls.add("timer " + name);
  }

  @Override
  public String timerPrefix() {
    return type.text() + ":";
  }

  @Override
  public Class<? extends GroupEvent> events() {
    return ClassicGroupEvent.class;
  }

  @Override
  public void replay(GroupEvent event) {
    logged = !(event instanceof ClassicGroupRemoved);
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<GroupEvent> output) {
    calls.add("loaded");
  }

  @Override
  public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output) {
    calls.add("topics");
  }

  @Override
  public void remove(StateMachineOutput<GroupEvent> output) {
    output.append(new ClassicGroupRemoved(GROUP));
  }

  @Override
  public Object savepoint() {
    return logged;
  }

  @Override
  public void rollBack(
      @Nullable Object savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    logged = Boolean.TRUE.equals(savepoint);
    calls.add("rolled back by " + error);
  }

  @Override
  public void unloaded() {
    calls.add("unloaded");
  }

  @Override
  public PartitionCommitValidator checkCommit(
      CommitterIdentity committer, long nowMs, StateMachineOutput<GroupEvent> output) {
    refuse();
    return partitionValidator;
  }

  @Override
  public void checkFetch(@Nullable String memberId, int memberEpoch) {
    refuse();
  }

  @Override
  public void checkDeleteOffsets() {
    refuse();
  }

  @Override
  public void checkDeleteGroup() {
    if (members) {
      throw new WireException(ErrorCode.NON_EMPTY_GROUP, "it has members");
    }
  }

  @Override
  public Predicate<String> subscribedTopics() {
    return subscribed::contains;
  }

  @Override
  public long retainedFromMs(long commitTimestampMs) {
    return retainedFromMs == null ? commitTimestampMs : retainedFromMs;
  }

  private void refuse() {
    if (refusal != null) {
      throw refusal;
    }
  }

  @Override
  public long heapBytes() {
    return 0;
  }
}
