package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupStatePartitionMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DeleteShareStates;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ResetShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateDeleted;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateFenced;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a share group whose delivery state the share coordinator has. State is created
 * in two steps: the group's record names the partition as initializing, then the state is created,
 * then the partition counts as initialized. An attempt that fails may still have created state, so
 * the partition stays initializing, and the group cannot be deleted before its state is.
 */
final class SharePartitionStates {
  /** After this time an attempt to create or delete state counts as lost. */
  private static final long ATTEMPT_MS = 30_000;

  /** The highest epoch of stored state that the group overtakes. It leaves room to count on. */
  private static final int OVERTAKEN_EPOCH_MAX = 1 << 30;

  /** What the group itself holds for a partition. */
  private static final long PARTITION_BYTES = 200;

  private final ShareGroupCore core;

  /** Attempts of this coordinator by initializing topic; the time of the newest. */
  private final Map<TopicId, Long> attempts = Shrinking.map();

  /** When this coordinator last began to delete a topic's state, or found that another one had. */
  private final Map<TopicId, Long> deletions = Shrinking.map();

  SharePartitionStates(ShareGroupCore core) {
    this.core = core;
  }

  void forgetAttempts() {
    attempts.clear();
    deletions.clear();
  }

  boolean isCreating() {
    return !attempts.isEmpty();
  }

  /** Whether the share coordinator may have state that a deletion would find. */
  boolean mayExist() {
    return !core.state().initializing().isEmpty()
        || !core.state().initialized().isEmpty()
        || core.state().deleting().keySet().stream().anyMatch(id -> core.topics().find(id) != null);
  }

  private boolean isBeingCreated(TopicId topic, long nowMs) {
    Long attempt = attempts.get(topic);
    return attempt != null && nowMs - attempt < ATTEMPT_MS;
  }

  /** A deletion has no epoch. If it arrived late, it would remove state that is created now. */
  private boolean isBeingDeleted(TopicId topic, long nowMs) {
    return core.state().deleting().containsKey(topic)
        && nowMs - deletions.computeIfAbsent(topic, found -> nowMs) < ATTEMPT_MS;
  }

  /** Finds subscribed partitions without state and marks them; null if there are none. */
  @Nullable ShareStateChange begin(long nowMs, StateMachineOutput<GroupEvent> output) {
    Map<TopicId, TopicPartitions> missing = new HashMap<>();
    long bytes = 0;
    for (TopicImage topic : core.subscribed()) {
      SortedSet<Integer> without = new TreeSet<>();
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        without.add(partition);
      }
      without.removeAll(of(core.state().initialized(), topic.id()));
      if (isBeingCreated(topic.id(), nowMs)) {
        without.removeAll(of(core.state().initializing(), topic.id()));
      }
      if (without.isEmpty() || isBeingDeleted(topic.id(), nowMs)) {
        continue;
      }
      bytes += bytesOf(without);
      if (output.hasMemory(bytes)) {
        attempts.put(topic.id(), nowMs);
        missing.put(topic.id(), new TopicPartitions(topic.name(), without));
      }
    }
    if (missing.isEmpty()) {
      return null;
    }
    Map<TopicId, TopicPartitions> initializing = new HashMap<>(core.state().initializing());
    missing.forEach((id, topic) -> add(initializing, id, topic.topic(), topic.partitions()));
    if (!initializing.equals(core.state().initializing())) {
      write(initializing, core.state().initialized(), core.state().deleting(), output);
    }
    return new ShareStateChange(core.state().epoch(), missing);
  }

  void initialized(ShareStateInitialized request, StateMachineOutput<GroupEvent> output) {
    Map<TopicId, TopicPartitions> initializing = new HashMap<>(core.state().initializing());
    Map<TopicId, TopicPartitions> initialized = new HashMap<>(core.state().initialized());
    boolean isNew = false;
    for (Map.Entry<TopicId, Set<Integer>> topic : request.initialized().entrySet()) {
      // Otherwise the topic or the group was deleted meanwhile.
      TopicPartitions expected = initializing.get(topic.getKey());
      if (expected != null) {
        Set<Integer> partitions = new HashSet<>(topic.getValue());
        partitions.retainAll(expected.partitions());
        add(initialized, topic.getKey(), expected.topic(), partitions);
        remove(initializing, topic.getKey(), partitions);
        isNew |= !partitions.isEmpty();
      }
    }
    request.failed().keySet().forEach(attempts::remove);
    if (!initializing.equals(core.state().initializing())) {
      write(initializing, initialized, core.state().deleting(), output);
      if (isNew && core.state().assignmentEpoch() == core.state().epoch()) {
        core.raiseEpoch(output);
      }
    }
    output.answer(request.reply(), ErrorCode.NONE, failure -> failure);
  }

  /** Takes a higher epoch than that of the stored state, so that the next attempt replaces it. */
  void fenced(ShareStateFenced request, StateMachineOutput<GroupEvent> output) {
    int stored = request.stateEpoch();
    if (core.state().isPresent()
        && stored > core.state().epoch()
        && stored <= OVERTAKEN_EPOCH_MAX) {
      core.raiseEpochAbove(stored, output);
    }
    output.answer(request.reply(), ErrorCode.NONE, failure -> failure);
  }

  /**
   * A new epoch, so that the state refuses late writes of a leader. Partitions with state stay
   * initialized: after a reset that failed, {@link #begin} would replace their state.
   */
  void reset(ResetShareState request, long nowMs, StateMachineOutput<GroupEvent> output) {
    long bytes = 0;
    for (Map.Entry<TopicId, TopicPartitions> topic : request.partitions().entrySet()) {
      if (isBeingDeleted(topic.getKey(), nowMs)) {
        throw new WireException(
            ErrorCode.COORDINATOR_NOT_AVAILABLE, "The offsets of the group are being deleted.");
      }
      Set<Integer> added = new HashSet<>(topic.getValue().partitions());
      added.removeAll(of(core.state().initialized(), topic.getKey()));
      bytes += bytesOf(added);
    }
    output.requireMemory(bytes);
    core.raiseEpoch(output);
    Map<TopicId, TopicPartitions> initializing = new HashMap<>(core.state().initializing());
    request
        .partitions()
        .forEach((id, topic) -> {
          attempts.put(id, nowMs);
          add(initializing, id, topic.topic(), topic.partitions());
          remove(initializing, id, of(core.state().initialized(), id));
        });
    write(initializing, core.state().initialized(), core.state().deleting(), output);
    output.answer(
        request.reply(), new ShareStateChange(core.state().epoch(), request.partitions()));
  }

  void delete(DeleteShareStates request, long nowMs, StateMachineOutput<GroupEvent> output) {
    Map<TopicId, TopicPartitions> initializing = new HashMap<>(core.state().initializing());
    Map<TopicId, TopicPartitions> initialized = new HashMap<>(core.state().initialized());
    Map<TopicId, String> deleting = new HashMap<>(core.state().deleting());
    Map<TopicId, TopicPartitions> deleted = new HashMap<>();
    for (Map<TopicId, TopicPartitions> from : List.of(initialized, initializing)) {
      from.forEach((id, topic) -> {
        if (request.topics() == null || request.topics().contains(id)) {
          add(deleted, id, topic.topic(), topic.partitions());
          deleting.put(id, topic.topic());
        }
      });
    }
    // A deletion that was interrupted is repeated: how many partitions had state is not known.
    for (Map.Entry<TopicId, String> topic : core.state().deleting().entrySet()) {
      TopicImage known = core.topics().find(topic.getKey());
      if (known != null
          && (request.topics() == null || request.topics().contains(topic.getKey()))) {
        SortedSet<Integer> all = new TreeSet<>();
        for (int partition = 0; partition < known.partitions().size(); partition++) {
          all.add(partition);
        }
        add(deleted, topic.getKey(), topic.getValue(), all);
      }
    }
    // The deletion could overtake the creation, whose state no group would know then.
    if (deleted.keySet().stream().anyMatch(topic -> isBeingCreated(topic, nowMs))) {
      throw new WireException(
          ErrorCode.COORDINATOR_NOT_AVAILABLE, "The offsets of the group are being initialized.");
    }
    deleted.keySet().forEach(initialized::remove);
    deleted.keySet().forEach(initializing::remove);
    deleted.keySet().forEach(topic -> deletions.put(topic, nowMs));
    if (!deleted.isEmpty()) {
      write(initializing, initialized, deleting, output);
    }
    output.answer(request.reply(), deleted);
  }

  void deleted(ShareStateDeleted request, StateMachineOutput<GroupEvent> output) {
    Map<TopicId, String> deleting = new HashMap<>(core.state().deleting());
    if (deleting.keySet().removeAll(request.topics())) {
      write(core.state().initializing(), core.state().initialized(), deleting, output);
    }
    output.answer(request.reply(), ErrorCode.NONE, failure -> failure);
  }

  /** Forgets purged topics, but not those that this broker does not know yet. */
  void topicsChanged(ClusterImage image, StateMachineOutput<GroupEvent> output) {
    ClusterImage before = core.image();
    core.imageIs(image);
    Map<TopicId, TopicPartitions> initializing = new HashMap<>(core.state().initializing());
    Map<TopicId, TopicPartitions> initialized = new HashMap<>(core.state().initialized());
    Map<TopicId, String> deleting = new HashMap<>(core.state().deleting());
    boolean changed = false;
    for (Map<TopicId, ?> topics : List.of(initializing, initialized, deleting)) {
      changed |= topics.keySet().removeIf(id -> DeletedTopicsImage.wasPurged(id, before, image));
    }
    if (changed) {
      write(initializing, initialized, deleting, output);
    }
  }

  private void write(
      Map<TopicId, TopicPartitions> initializing,
      Map<TopicId, TopicPartitions> initialized,
      Map<TopicId, String> deleting,
      StateMachineOutput<GroupEvent> output) {
    attempts.keySet().retainAll(initializing.keySet());
    deletions.keySet().retainAll(deleting.keySet());
    output.append(
        new ShareGroupStatePartitionMetadata(core.groupId(), initializing, initialized, deleting));
  }

  private static long bytesOf(Set<Integer> partitions) {
    return partitions.size() * PARTITION_BYTES;
  }

  private static Set<Integer> of(Map<TopicId, TopicPartitions> topics, TopicId id) {
    TopicPartitions topic = topics.get(id);
    return topic == null ? Set.of() : topic.partitions();
  }

  private static void add(
      Map<TopicId, TopicPartitions> to, TopicId id, String name, Collection<Integer> partitions) {
    if (!partitions.isEmpty()) {
      SortedSet<Integer> all = new TreeSet<>(of(to, id));
      all.addAll(partitions);
      to.put(id, new TopicPartitions(name, Collections.unmodifiableSortedSet(all)));
    }
  }

  private static void remove(
      Map<TopicId, TopicPartitions> from, TopicId id, Collection<Integer> partitions) {
    TopicPartitions topic = from.get(id);
    if (topic != null) {
      SortedSet<Integer> rest = new TreeSet<>(topic.partitions());
      rest.removeAll(partitions);
      if (rest.isEmpty()) {
        from.remove(id);
      } else {
        from.put(id, new TopicPartitions(topic.topic(), Collections.unmodifiableSortedSet(rest)));
      }
    }
  }
}
