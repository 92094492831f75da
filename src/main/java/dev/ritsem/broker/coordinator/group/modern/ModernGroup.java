package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupProtocol;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A group with epochs, like Kafka's ModernGroup. Each change of the members or their topics raises
 * the group epoch. For each epoch the coordinator computes target assignments, and each member
 * reaches its own through its heartbeats, without waiting for the others. The member epoch fences
 * requests and commits.
 *
 * <p>This class has what is the same in groups of all types; {@link ModernGroupCore} has their
 * state.
 *
 * @param <M> its members
 * @param <S> its logged state
 */
public abstract class ModernGroup<M extends ModernMember, S extends ModernGroupState<M, S>>
    implements GroupProtocol {
  protected abstract ModernGroupCore<M, S> core();

  /** The protocol's name in Kafka's error messages. */
  protected String protocolName() {
    return core().type().text();
  }

  /** Removes a member that left or whose time is over. */
  protected abstract void remove(M member, long nowMs, StateMachineOutput<GroupEvent> output);

  /**
   * For one commit, the member epoch in which a partition was assigned to the member; null if it
   * does not have the partition, negative if the epoch was not recorded.
   */
  protected Function<TopicPartition, @Nullable Integer> assignedSince(M member) {
    return partition -> null;
  }

  @Override
  public boolean isPresent() {
    return core().state().isPresent();
  }

  @Override
  public boolean isBlank() {
    return core().isBlank();
  }

  @Override
  public long heapBytes() {
    return core().heapBytes();
  }

  @Override
  public int memberCount() {
    return core().state().size();
  }

  @Override
  public GroupListing listing() {
    return new GroupListing(core().groupId(), core().type().text(), stateName(), core().type());
  }

  /** Kafka's name of the group's state. */
  protected String stateName() {
    S state = core().state();
    if (state.size() == 0) {
      return GroupListing.EMPTY_STATE;
    } else if (state.epoch() > state.assignmentEpoch()) {
      return "Assigning";
    }
    boolean isSettled =
        state.members().stream().allMatch(one -> one.isReconciledTo(state.assignmentEpoch()));
    return isSettled ? GroupListing.STABLE_STATE : "Reconciling";
  }

  /** Refuses a request to a group that does not exist. */
  protected void requirePresent() {
    if (!isPresent()) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND, "Group %s not found.".formatted(core().groupId()));
    }
  }

  protected ModernGroupDescription<S> describe(String assignor) {
    requirePresent();
    return new ModernGroupDescription<>(core().groupId(), stateName(), assignor, core().state());
  }

  protected void disconnected(
      MemberDisconnected disconnected, StateMachineOutput<GroupEvent> output) {
    M member = core().state().find(disconnected.memberId());
    if (member != null) {
      core().timers().disconnected(member, output);
    }
  }

  @Override
  public String timerPrefix() {
    return core().timers().prefix();
  }

  /** Removes the member whose session or rebalance timeout is over. */
  @Override
  public void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output) {
    M late = core().state().find(core().timers().memberOf(name));
    if (late != null) {
      remove(late, nowMs, output);
    }
  }

  @Override
  public void replay(GroupEvent event) {
    core().replay(event);
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<GroupEvent> output) {
    startTimers(output);
  }

  /** Starts the timers of all members, after loading or a rollback. */
  protected void startTimers(StateMachineOutput<GroupEvent> output) {
    core().timers().startAll(core().state().members(), output);
  }

  @Override
  public Object savepoint() {
    return core().state();
  }

  @Override
  @SuppressWarnings("unchecked") // it was made by savepoint()
  public void rollBack(
      @Nullable Object savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    core().restore((S) Objects.requireNonNull(savepoint));
    startTimers(output);
  }

  @Override
  public void unloaded() {
    // no request waits
  }

  @Override
  public PartitionCommitValidator checkCommit(
      CommitterIdentity committer, long nowMs, StateMachineOutput<GroupEvent> output) {
    int epoch = committer.generationOrEpoch();
    if (epoch < 0 && (!hasMembers() || (committer.transactional() && committer.isEmpty()))) {
      return PartitionCommitValidator.OPEN;
    }
    M member = core().require(committer.memberId());
    if (!committer.transactional()
        && !member.isClassic()
        && committer.apiVersion() < CommitterIdentity.FIRST_VERSION_WITH_EPOCHS) {
      throw new WireException(
          ErrorCode.UNSUPPORTED_VERSION,
          "OffsetCommit version 9 or above must be used by members using the %s group protocol"
              .formatted(protocolName()));
    }
    if (epoch == member.epoch()) {
      return PartitionCommitValidator.OPEN;
    }
    if (member.isClassic() || epoch > member.epoch() || epoch < 0) {
      throw stale(epoch, member);
    }
    Set<TopicPartition> checked = new HashSet<>();
    Function<TopicPartition, @Nullable Integer> assignedSince = assignedSince(member);
    // it may commit partitions that it has had since that epoch (KIP-1251)
    return (topic, topicId, partition) -> {
      TopicPartition named = new TopicPartition(topic, partition);
      if (checked.contains(named)) {
        return;
      }
      Integer since = assignedSince.apply(named);
      if (since == null || since > epoch) {
        throw stale(epoch, member);
      }
      checked.add(named);
    };
  }

  @Override
  public void checkFetch(@Nullable String memberId, int memberEpoch) {
    if (memberId == null && memberEpoch < 0) {
      return;
    }
    M member = core().require(memberId == null ? "" : memberId);
    if (memberEpoch != member.epoch()) {
      throw stale(memberEpoch, member);
    }
  }

  private static WireException stale(int epoch, ModernMember member) {
    return new WireException(
        member.isClassic() ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH,
        "The received %s %s does not match the expected member epoch %s."
            .formatted(
                member.isClassic() ? "generation id" : "member epoch", epoch, member.epoch()));
  }

  @Override
  public void checkDeleteOffsets() {
    // always allowed, except for topics that a member subscribes to
  }
}
