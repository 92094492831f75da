package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.MemberMetadata;
import dev.ritsem.broker.coordinator.group.record.RecordType;
import dev.ritsem.broker.coordinator.group.record.RepeatedGroupId;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group with epochs, and the checks that the requests of its members have in common.
 * Only {@link #replay} changes the logged state.
 *
 * @param <M> its members
 * @param <S> its logged state
 */
public abstract class ModernGroupCore<M extends ModernMember, S extends ModernGroupState<M, S>> {
  /** The indexes that a group derives from its logged state take about as much again. */
  protected static final int WITH_INDEXES = 2;

  /** Its metadata, its target assignment and its current assignment. */
  private static final int KEYS_PER_MEMBER = 3;

  private final String groupId;
  private final MemberTimers timers;
  private final HeartbeatIntervals intervals = new HeartbeatIntervals();
  private final AssignmentPause pause = new AssignmentPause();
  private final S blank;

  /** What each member is charged for the group ID in its keys. */
  private final long idBytes;

  private S state;

  /** The size of {@link ModernGroupState#common}. */
  private long commonBytes;

  /** The epoch whose assignment was too large for the log; 0 if none. Not logged. */
  private int tooLargeEpoch;

  private boolean wasLastTooLarge;

  /**
   * @param none the state of a group without records
   */
  protected ModernGroupCore(String groupId, S none, MemberTimers timers) {
    this.groupId = groupId;
    this.state = none;
    this.blank = none;
    this.idBytes = (long) KEYS_PER_MEMBER * RepeatedGroupId.chargedBytes(groupId);
    this.timers = timers;
  }

  public GroupType type() {
    return timers.type();
  }

  public String groupId() {
    return groupId;
  }

  public S state() {
    return state;
  }

  public MemberTimers timers() {
    return timers;
  }

  public HeartbeatIntervals intervals() {
    return intervals;
  }

  public AssignmentPause pause() {
    return pause;
  }

  public void replay(GroupEvent event) {
    become(state.apply(event));
  }

  boolean isBlank() {
    return state.equals(blank);
  }

  /** Restores an earlier state; later events are dropped. */
  public void restore(S earlier) {
    become(earlier);
  }

  /** Replaces the state. */
  @SuppressWarnings("ReferenceEquality") // an equal value would only be measured again
  protected void become(S newState) {
    if (newState.common() != state.common()) {
      commonBytes = HeapSize.ofCopy(newState.common());
    }
    if (newState.epoch() < tooLargeEpoch) {
      // The group will be another one when it has that epoch again.
      tooLargeEpoch = 0;
    }
    state = newState;
  }

  /** Whether the assignment for the group epoch is known to be too large for the log. */
  public boolean isAssignmentTooLarge() {
    return tooLargeEpoch > 0 && tooLargeEpoch == state.epoch();
  }

  /** Whether the last assignment was too large for the log, in whatever epoch. */
  protected boolean wasLastAssignmentTooLarge() {
    return wasLastTooLarge;
  }

  /** Notes what becomes of the assignment that this call has appended. */
  protected void watchAssignment(StateMachineOutput<GroupEvent> output) {
    int epoch = state.epoch();
    output.answer(
        new ResponseCallback<Boolean>() {
          @Override
          public void send(Boolean committed) {
            wasLastTooLarge = false;
          }

          // Follows the rollback, which may have taken back the epoch too.
          @Override
          public void refuse(ErrorCode error, @Nullable String message) {
            // Only the write that the log will never take gets this error; later ones do not.
            if (error == ErrorCode.UNKNOWN_SERVER_ERROR) {
              wasLastTooLarge = true;
              if (epoch == state.epoch()) {
                tooLargeEpoch = epoch;
              }
            }
          }
        },
        true);
  }

  /** Returns the member or fails. */
  public M require(String memberId) {
    M member = state.find(memberId);
    if (member == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "Member %s is not a member of group %s.".formatted(memberId, groupId));
    }
    return member;
  }

  /** Returns the sender of a request. A static one must be the last member with its instance id. */
  public M require(String memberId, @Nullable String instanceId) {
    if (instanceId == null) {
      return require(memberId);
    }
    M member = state.findInstance(instanceId);
    if (member == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_MEMBER_ID, "Instance id %s is unknown.".formatted(instanceId));
    }
    if (!member.id().equals(memberId)) {
      throw new WireException(
          ErrorCode.FENCED_INSTANCE_ID,
          "Static member %s with instance id %s was fenced by member %s."
              .formatted(memberId, instanceId, member.id()));
    }
    return member;
  }

  /** Checks whether a new or returning member finds room in the group. */
  public void checkRoom(String memberId, int sizeMax) {
    if (state.size() >= sizeMax && state.find(memberId) == null) {
      throw new WireException(
          ErrorCode.GROUP_MAX_SIZE_REACHED,
          "The %s group has reached its maximum capacity of %s members."
              .formatted(type().text(), sizeMax));
    }
  }

  /**
   * The same for a member that may be static: it can replace a member that has left for a while.
   */
  public void checkRoom(String memberId, @Nullable String instanceId, int sizeMax) {
    M holder = instanceId == null ? null : state.findInstance(instanceId);
    if (holder == null) {
      checkRoom(memberId, sizeMax);
    } else if (!holder.id().equals(memberId)
        && !holder.isClassic()
        && holder.epoch() != ModernHeartbeat.LEAVE_STATIC_EPOCH) {
      throw new WireException(
          ErrorCode.UNRELEASED_INSTANCE_ID,
          "Static member %s with instance id %s cannot join the group because the instance id is owned by %s member."
              .formatted(memberId, instanceId, holder.id()));
    }
  }

  /**
   * The member whose data a request builds on: a static member takes over those of its instance.
   */
  public @Nullable M predecessor(String memberId, @Nullable String instanceId) {
    M holder = instanceId == null ? null : state.findInstance(instanceId);
    return holder != null ? holder : state.find(memberId);
  }

  /** Checks that there is memory for the data of a member, in place of what it had before. */
  public void requireMemory(MemberMetadata next, StateMachineOutput<GroupEvent> output) {
    M before = predecessor(next.memberId(), next.instanceId());
    if (before == null) {
      output.requireMemory(
          idBytes + WITH_INDEXES * (Members.bytesBeside(next.memberId()) + HeapSize.ofCopy(next)));
    } else if (!next.equals(before.metadata())) {
      output.requireMemory(
          WITH_INDEXES * (HeapSize.ofCopy(next) - HeapSize.ofCopy(before.metadata())));
    }
  }

  /**
   * Whether there is memory for a new assignment, and for the copies that members will hold.
   * Otherwise they keep what they have, and a later heartbeat tries again.
   *
   * @param targets by member ID
   * @param current the target that a member has now
   */
  protected <T> boolean hasMemoryFor(
      Map<String, T> targets, Function<M, T> current, StateMachineOutput<GroupEvent> output) {
    long growth = 0;
    for (Map.Entry<String, T> target : targets.entrySet()) {
      growth +=
          HeapSize.ofCopy(target.getValue())
              - HeapSize.ofCopy(current.apply(require(target.getKey())));
    }
    return output.hasMemory(2 * WITH_INDEXES * growth);
  }

  /** About what the group takes in the heap. */
  public long heapBytes() {
    return WITH_INDEXES * (state.all().heapBytes() + commonBytes) + state.size() * idBytes;
  }

  /**
   * Checks the epoch in a heartbeat. The previous one is valid if the response with the newer one
   * may have been lost.
   *
   * @param ownsNothingElse whether the member reports only what it was assigned
   */
  public void checkEpoch(M member, int epoch, boolean ownsNothingElse) {
    boolean isPrevious = epoch == member.previousEpoch() && epoch < member.epoch();
    if (epoch != member.epoch() && !(isPrevious && ownsNothingElse)) {
      throw new WireException(
          ErrorCode.FENCED_MEMBER_EPOCH,
          "The %s group member has a %s member epoch (%s) than the one known by the group coordinator (%s). The member must abandon all its partitions and rejoin."
              .formatted(
                  type().text(),
                  epoch > member.epoch() ? "greater" : "smaller",
                  epoch,
                  member.epoch()));
    }
  }

  /**
   * Appends tombstones for records of the group, or of one part of it.
   *
   * @param part a member or regular expression; null for records of the whole group
   */
  public void removeRecords(
      @Nullable String part, StateMachineOutput<GroupEvent> output, RecordType... types) {
    for (RecordType record : types) {
      output.append(new RecordRemoved(groupId, record, part));
    }
  }
}
