package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupCore;
import dev.ritsem.broker.coordinator.group.modern.TopicsHash;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.RecordType;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The state of a share group and the operations that its requests have in common. */
final class ShareGroupCore extends ModernGroupCore<ShareMember, ShareGroupState> {
  /** What {@link #hasMemoryFor} asks for a topic of one member at least. */
  private static final long TOPIC_BYTES_MIN = 600;

  private ClusterImage image = ClusterImage.EMPTY;

  ShareGroupCore(String groupId, MemberTimers timers) {
    super(groupId, ShareGroupState.NONE, timers);
  }

  TopicsImage topics() {
    return TopicsImage.of(image);
  }

  ClusterImage image() {
    return image;
  }

  /** The partitions with state that clients may see: not those of deleted topics. */
  Map<TopicId, TopicPartitions> visiblePartitions() {
    Map<TopicId, TopicPartitions> visible = new LinkedHashMap<>(state().initialized());
    visible.keySet().removeIf(DeletedTopicsImage.of(image)::contains);
    return visible;
  }

  void imageIs(ClusterImage next) {
    image = next;
  }

  /** The existing topics that members subscribe to, in order of their names. */
  List<TopicImage> subscribed() {
    return subscribedNames().stream().map(topics()::find).filter(Objects::nonNull).toList();
  }

  private SortedSet<String> subscribedNames() {
    SortedSet<String> names = new TreeSet<>();
    state()
        .members()
        .forEach(member -> names.addAll(member.requireMetadata().subscribedTopicNames()));
    return names;
  }

  private long topicsHash() {
    return TopicsHash.of(subscribedNames(), topics());
  }

  boolean topicsDiffer() {
    return topicsHash() != state().metadataHash();
  }

  /** Raises the group epoch; a new group begins at 2, as in Kafka. */
  void raiseEpoch(StateMachineOutput<GroupEvent> output) {
    raiseEpochAbove(Math.max(1, state().epoch()), output);
  }

  void raiseEpochAbove(int epoch, StateMachineOutput<GroupEvent> output) {
    output.append(new ShareGroupMetadata(groupId(), epoch + 1, topicsHash()));
  }

  /** Computes the target assignments for the group epoch. */
  void assign(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (isAssignmentTooLarge()) {
      return;
    }
    Map<String, Set<TopicId>> subscriptions = new HashMap<>();
    Map<String, Map<TopicId, SortedSet<Integer>>> before = new HashMap<>();
    for (ShareMember member : state().members()) {
      subscriptions.put(member.id(), topicIds(member));
      before.put(member.id(), member.target());
    }
    Map<TopicId, Collection<Integer>> partitions = new HashMap<>();
    for (Map.Entry<TopicId, TopicPartitions> topic : state().initialized().entrySet()) {
      if (topics().find(topic.getKey()) != null) {
        partitions.put(topic.getKey(), topic.getValue().partitions());
      }
    }
    if (!output.hasMemory(TOPIC_BYTES_MIN * unassignedTopics(subscriptions, partitions.keySet()))) {
      return;
    }
    if (!partitions.isEmpty()) {
      pause().begin(sizeOf(subscriptions.values()) + sizeOf(partitions.values()), nowMs);
    }
    Map<String, Map<TopicId, SortedSet<Integer>>> targets =
        SimpleAssignor.assign(subscriptions, partitions, before);
    if (state().assignmentEpoch() > 0 && !hasMemoryFor(targets, ShareMember::target, output)) {
      return;
    }
    targets.forEach((member, target) -> {
      if (!target.equals(before.get(member))) {
        output.append(new ShareGroupTargetAssignmentMember(groupId(), member, target));
      }
    });
    output.append(new ShareGroupTargetAssignmentMetadata(groupId(), state().epoch(), nowMs));
    watchAssignment(output);
  }

  private static long sizeOf(Collection<? extends Collection<?>> all) {
    return all.stream().mapToLong(Collection::size).sum();
  }

  /**
   * If the subscriptions differ, each member gets a part of each of its topics. Returns how many
   * more of such parts there would be.
   */
  private long unassignedTopics(Map<String, Set<TopicId>> subscriptions, Set<TopicId> assignable) {
    if (SimpleAssignor.areEqual(subscriptions.values())) {
      return 0;
    }
    return subscriptions.values().stream().flatMap(Set::stream).filter(assignable::contains).count()
        - state().members().stream().mapToLong(member -> member.target().size()).sum();
  }

  Set<TopicId> topicIds(ShareMember member) {
    Set<TopicId> ids = new HashSet<>();
    for (String name : member.requireMetadata().subscribedTopicNames()) {
      TopicImage topic = topics().find(name);
      if (topic != null) {
        ids.add(topic.id());
      }
    }
    return ids;
  }

  void removeMember(ShareMember member, StateMachineOutput<GroupEvent> output) {
    removeRecords(member, output);
    timers().cancelAll(member.id(), output);
    raiseEpoch(output);
  }

  /** Removes all records of the group. */
  void remove(StateMachineOutput<GroupEvent> output) {
    List.copyOf(state().all().byId().values()).forEach(member -> removeRecords(member, output));
    removeRecords(
        null,
        output,
        RecordType.SHARE_GROUP_TARGET_ASSIGNMENT_METADATA,
        RecordType.SHARE_GROUP_STATE_PARTITION_METADATA,
        RecordType.SHARE_GROUP_METADATA);
  }

  private void removeRecords(ShareMember member, StateMachineOutput<GroupEvent> output) {
    removeRecords(
        member.id(),
        output,
        RecordType.SHARE_GROUP_CURRENT_MEMBER_ASSIGNMENT,
        RecordType.SHARE_GROUP_TARGET_ASSIGNMENT_MEMBER,
        RecordType.SHARE_GROUP_MEMBER_METADATA);
  }
}
