package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDescription;
import dev.ritsem.broker.coordinator.group.classic.DescribeClassicGroup;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.DescribeConsumerGroup;
import dev.ritsem.broker.coordinator.group.consumer.PatternsMatched;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.offset.DeleteOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.GroupOffsets;
import dev.ritsem.broker.coordinator.group.offset.OffsetExpiry;
import dev.ritsem.broker.coordinator.group.offset.OffsetSettings;
import dev.ritsem.broker.coordinator.group.offset.SimpleGroup;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent;
import dev.ritsem.broker.coordinator.group.type.AdditionalProtocol;
import dev.ritsem.broker.coordinator.group.type.CommitValidator;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupProtocol;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One group: its offsets and its members. It has a membership core for each protocol, and at most
 * one of them is present. Without any the group is a {@link SimpleGroup}, or does not exist.
 *
 * <p>Passes requests, events and timers on to the core that they belong to. Deletes, lists and
 * removes the group itself.
 */
public final class GroupStateMachine implements CoordinatorStateMachine<GroupEvent, GroupRequest> {
  /** Checks for expired offsets. */
  static final String EXPIRY_TIMER = "offsets:expiry";

  /** Removes the next offsets of deleted topics. */
  static final String DELETED_TOPICS_TIMER = "offsets:deleted-topics";

  /** Pause between two batches of removals, so that other appends get their turn. */
  private static final long BETWEEN_REMOVALS_MS = 10;

  /** The cores of an empty group. */
  private static final int GROUP_BYTES = 3_500;

  private final String groupId;
  private final OffsetSettings settings;
  private final GroupOffsets offsets;
  private final OffsetExpiry expiry;

  private final SimpleGroup simple;
  private final GroupProtocol classic;
  private final GroupProtocol consumer;
  private final List<AdditionalProtocol> additional;

  /** The cores of all protocols. */
  private final List<GroupProtocol> protocols;

  private final GroupMeters meters;
  private boolean expiryScheduled;

  /** Whether events are replayed live, and not during loading. */
  private boolean live;

  /** Whether offsets are removed now because they expired. */
  private boolean expiring;

  /**
   * Creates a new group.
   *
   * @param classic of this group, empty
   * @param consumer of this group, empty
   * @param additional of this group, empty
   * @param meters event rates
   */
  GroupStateMachine(
      String groupId,
      OffsetSettings settings,
      GroupProtocol classic,
      GroupProtocol consumer,
      List<? extends AdditionalProtocol> additional,
      GroupMeters meters) {
    this.groupId = groupId;
    this.settings = settings;
    this.offsets = new GroupOffsets(groupId, settings);
    this.expiry = new OffsetExpiry(offsets, settings);

    this.simple = new SimpleGroup(groupId, offsets);
    this.classic = classic;
    this.consumer = consumer;
    this.additional = List.copyOf(additional);
    this.protocols = new ArrayList<>(List.of(consumer, classic));
    this.protocols.addAll(additional);
    this.meters = meters;
  }

  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    switch (request) {
      case CommitOffsets commit -> offsets.commit(commit, validator(), nowMs, output);
      case FetchOffsets fetch -> offsets.fetch(fetch, validator(), output);
      case DeleteOffsets delete -> offsets.delete(delete, validator(), output);
      case DeleteGroup delete -> delete(delete, output);
      case DescribeClassicGroup describe -> describe(describe, nowMs, output);
      case ListGroup list -> {
        GroupListing listing = listing();
        output.answerNow(list.reply(), listing == null ? List.of() : List.of(listing));
      }
      case MemberDisconnected _, ReleaseHeartbeat _ -> tellPresent(request, nowMs, output);
      case PatternsMatched matched -> {
        matched.taken().complete(null);
        if (consumer.isPresent()) {
          consumer.handle(request, nowMs, output);
        }
      }
      default -> handleByType(request, nowMs, output);
    }
    noteMembers(nowMs);
    scheduleExpiry(output);
  }

  private void noteMembers(long nowMs) {
    GroupProtocol membership = present();
    expiry.membersAre(membership != null && membership.hasMembers(), nowMs);
  }

  @SuppressWarnings("ReferenceEquality")
  private void handleByType(
      GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    GroupProtocol present = present();
    for (AdditionalProtocol type : additional) {
      if (type.handles(request)) {
        if (present != type && !isEmpty()) {
          type.replace(request, present == null ? classic : present, output);
        }
        type.handle(request, nowMs, output);
        return;
      }
    }
    boolean isOfFormerMember =
        request instanceof SyncGroup
            || request instanceof Heartbeat
            || request instanceof LeaveGroup;
    if (present instanceof AdditionalProtocol type && !isOfFormerMember) {
      type.giveWay(request, output);
    }
    if (request instanceof ConsumerHeartbeat heartbeat && present == null) {
      consumer.validate(heartbeat);
      simple.checkHeartbeat(heartbeat.memberId(), heartbeat.memberEpoch());
    }
    if (request instanceof ConsumerHeartbeat || request instanceof DescribeConsumerGroup) {
      consumer.handle(request, nowMs, output);
    } else if (request instanceof JoinGroup
        || request instanceof SyncGroup
        || request instanceof Heartbeat
        || request instanceof LeaveGroup) {
      handleClassic(request, nowMs, output);
    } else {
      throw new IllegalArgumentException("not a group request: " + request);
    }
  }

  /** A group of the consumer protocol may have members that use the classic one. */
  private void handleClassic(
      GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (consumer.isPresent() && consumer.hasMembers()) {
      consumer.handle(request, nowMs, output);
      return;
    }
    if (consumer.isPresent() && request instanceof JoinGroup) {
      consumer.remove(output);
    }
    classic.handle(request, nowMs, output);
  }

  private void delete(DeleteGroup request, StateMachineOutput<GroupEvent> output) {
    validator().checkDeleteGroup();
    if (!offsets.removeBatch(output)) {
      output.answer(request.reply(), DeleteGroup.UNFINISHED, failure -> failure);
      return;
    }
    GroupProtocol membership = present();
    if (membership != null) {
      membership.remove(output);
    }
    output.answer(request.reply(), ErrorCode.NONE, failure -> failure);
  }

  @SuppressWarnings("ReferenceEquality")
  private void describe(
      DescribeClassicGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    GroupProtocol present = present();
    if (present == null && !offsets.isEmpty()) {
      output.answer(request.reply(), ClassicGroupDescription.withoutMembers(groupId));
    } else if (present != null && present != classic) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND, "Group %s is not a classic group.".formatted(groupId));
    } else {
      classic.handle(request, nowMs, output);
    }
  }

  private void tellPresent(
      GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    GroupProtocol membership = present();
    if (membership != null) {
      membership.handle(request, nowMs, output);
    }
  }

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (name.equals(EXPIRY_TIMER)) {
      expire(nowMs, output);
    } else if (name.equals(DELETED_TOPICS_TIMER)) {
      removeOfDeletedTopics(output);

    } else {
      protocols.stream()
          .filter(one -> name.startsWith(one.timerPrefix()))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("unknown timer " + name))
          .timer(name, nowMs, output);
    }
  }

  /** A group without members is removed with its last offset (KIP-211). */
  private void expire(long nowMs, StateMachineOutput<GroupEvent> output) {
    expiryScheduled = false;
    noteMembers(nowMs);
    expiring = true;
    boolean all = expiry.removeExpired(validator(), nowMs, output);
    expiring = false;
    GroupProtocol membership = present();
    if (offsets.isEmpty()
        && membership != null
        && membership.isRemovedWhenEmpty()
        && !membership.hasMembers()) {
      membership.remove(output);
    }
    if (all) {
      scheduleExpiry(output);
    } else {
      expiryScheduled = true;
      output.schedule(EXPIRY_TIMER, BETWEEN_REMOVALS_MS);
    }
  }

  private void scheduleExpiry(StateMachineOutput<GroupEvent> output) {
    if (!expiryScheduled && !isEmpty()) {
      expiryScheduled = true;
      output.schedule(EXPIRY_TIMER, settings.retentionCheckIntervalMs());
    }
  }

  private void removeOfDeletedTopics(StateMachineOutput<GroupEvent> output) {
    if (expiry.removeOfDeletedTopics(output)) {
      output.schedule(DELETED_TOPICS_TIMER, BETWEEN_REMOVALS_MS);
    }
  }

  @Override
  public void replay(GroupEvent event, long producerId) {
    if (live) {
      meters.written(event, expiring);
    }
    if (event instanceof OffsetEvent offset) {
      offsets.replay(offset, producerId);
      return;
    }
    for (GroupProtocol protocol : protocols) {
      if (event.isOf(protocol.events())) {
        protocol.replay(event);
      }
    }
  }

  @Override
  public void transactionEnded(long producerId, boolean committed) {
    offsets.transactionEnded(producerId, committed);
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<GroupEvent> output) {
    live = true;
    protocols.forEach(one -> one.loaded(nowMs, output));
    scheduleExpiry(output);
  }

  @Override
  public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (expiry.topicsChanged(image)) {
      removeOfDeletedTopics(output);
    }
    protocols.forEach(one -> one.topicsChanged(image, nowMs, output));
  }

  @Override
  public Object savepoint() {
    List<@Nullable Object> states = new ArrayList<>(protocols.size());
    protocols.forEach(one -> states.add(one.savepoint()));
    return new Savepoint(offsets.savepoint(), states);
  }

  /**
   * @param protocols the state of each protocol, in the order of the list
   */
  private record Savepoint(Object offsets, List<@Nullable Object> protocols) {}

  @Override
  public void rollBack(
      Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<GroupEvent> output) {
    Savepoint before = (Savepoint) savepoint;
    offsets.rollBack(before.offsets());
    for (int i = 0; i < protocols.size(); i++) {
      protocols.get(i).rollBack(before.protocols().get(i), error, nowMs, output);
    }
    scheduleExpiry(output);
  }

  @Override
  public void unloaded() {
    protocols.forEach(GroupProtocol::unloaded);
  }

  @Override
  public long heapBytes() {
    long bytes = GROUP_BYTES + offsets.heapBytes() + expiry.heapBytes();
    for (GroupProtocol protocol : protocols) {
      bytes += protocol.heapBytes();
    }
    return bytes;
  }

  @Override
  public boolean isEmpty() {
    return offsets.isEmpty() && present() == null;
  }

  @Override
  public boolean isBlank() {
    return offsets.isEmpty() && protocols.stream().allMatch(GroupProtocol::isBlank);
  }

  /** The group's values for metrics; null if it does not exist. */
  @Nullable GroupSample sample() {
    GroupListing listing = listing();
    GroupProtocol membership = present();
    return listing == null
        ? null
        : new GroupSample(
            listing, membership == null ? 0 : membership.memberCount(), offsets.committedOffsets());
  }

  /** The group's entry for ListGroups; null if it does not exist. */
  public @Nullable GroupListing listing() {
    GroupProtocol membership = present();
    if (membership != null) {
      return membership.listing();
    }
    return offsets.isEmpty()
        ? null
        : new GroupListing(groupId, "", GroupListing.EMPTY_STATE, ClassicGroup.TYPE);
  }

  private CommitValidator validator() {
    GroupProtocol membership = present();
    return membership == null ? simple : membership;
  }

  private @Nullable GroupProtocol present() {
    for (GroupProtocol protocol : protocols) {
      if (protocol.isPresent()) {
        return protocol;
      }
    }
    return null;
  }
}
