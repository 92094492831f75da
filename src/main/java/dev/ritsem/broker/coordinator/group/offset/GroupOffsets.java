package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.TopicOffsets;
import dev.ritsem.broker.coordinator.group.offset.OffsetsState.Entry;
import dev.ritsem.broker.coordinator.group.record.CommittedOffset;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetRemoved;
import dev.ritsem.broker.coordinator.group.record.RepeatedGroupId;
import dev.ritsem.broker.coordinator.group.type.CommitValidator;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The committed offsets of one group. The logged state is an immutable value that {@link #replay}
 * and {@link #transactionEnded} replace. {@link OffsetExpiry} removes expired offsets.
 */
public final class GroupOffsets {
  /** The most that a key has beside the group ID: a topic name and a few numbers. */
  private static final int REST_OF_KEY_BYTES = 300;

  /** An offset's tombstone, and those of a group without members that may follow it. */
  private static final int LAST_TOMBSTONES = 8;

  private final String groupId;
  private final OffsetSettings settings;
  private OffsetsState state;
  private ClusterImage topics = ClusterImage.EMPTY;

  /** Whether the state has a commit whose append has an unknown result; not logged. */
  private boolean inDoubt;

  public GroupOffsets(String groupId, OffsetSettings settings) {
    this.groupId = groupId;
    this.settings = settings;
    this.state = OffsetsState.empty(groupId);
  }

  /** Whether there are no offsets, committed or in open transactions. */
  public boolean isEmpty() {
    return state.isEmpty();
  }

  String groupId() {
    return groupId;
  }

  /** The committed offset of each partition. */
  public SortedMap<TopicPartition, Long> committedOffsets() {
    SortedMap<TopicPartition, Long> committed = new TreeMap<>();
    for (Entry entry : saved().visible()) {
      committed.put(entry.partition(), entry.offset().offset());
    }
    return committed;
  }

  /**
   * Commits offsets.
   *
   * @throws dev.ritsem.base.WireException if the validator rejects the commit; nothing is committed
   *     then
   */
  public void commit(
      CommitOffsets request,
      CommitValidator validator,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    output.requireMemory(growthBy(request));
    if (saveEndangered(request, output)) {
      // The batch of a transaction cannot have these records. Clients retry after this error.
      output.answer(
          request.reply(),
          Collections.nCopies(request.partitions().size(), ErrorCode.COORDINATOR_LOAD_IN_PROGRESS),
          failure -> Collections.nCopies(request.partitions().size(), failure));
      return;
    }
    List<ErrorCode> errors = checked(request, validator, nowMs, output);
    long expireTimestampMs =
        request.retentionMs() < 0
            ? CommittedOffset.BY_RETENTION
            : Clock.later(nowMs, request.retentionMs());
    for (int i = 0; i < errors.size(); i++) {
      if (errors.get(i) == ErrorCode.NONE) {
        append(request, request.partitions().get(i), nowMs, expireTimestampMs, output);
      }
    }
    boolean takesEffect = !request.producer().isPresent() && errors.contains(ErrorCode.NONE);
    if (takesEffect && inDoubt) {
      output.answer(new Confirmation(), true);
    }
    long orderAfter = state.nextOrder();
    output.answer(
        request.reply(),
        errors,
        failure -> {
          // A refused commit is rolled back by now; one with an unknown result is not.
          inDoubt |= takesEffect && state.nextOrder() >= orderAfter;
          return Collections.nCopies(request.partitions().size(), failure);
        });
  }

  /**
   * Saves the offsets of deleted topics that a commit would replace. Returns whether there are any,
   * or some in an open transaction, which must end first. Usually {@link OffsetExpiry} has saved
   * them long before.
   */
  private boolean saveEndangered(CommitOffsets request, StateMachineOutput<GroupEvent> output) {
    int count = 0;
    boolean awaitsTransaction = false;
    for (CommitOffsets.Partition one : request.partitions()) {
      TopicPartition partition = new TopicPartition(one.topic(), one.partition());
      awaitsTransaction |= saved().endangersOpen(partition, one.topicId());
      Entry entry = saved().endangeredBy(partition, one.topicId());
      if (entry != null && (count++ == 0 || fitsBatch(entry, output))) {
        output.append(SavedOffsets.saving(groupId, entry, entry.offset().topicId()));
      }
    }
    return count > 0 || awaitsTransaction;
  }

  /** Whether the batch has room to save an offset and to remove the original. */
  boolean fitsBatch(Entry entry, StateMachineOutput<GroupEvent> output) {
    long keyBytes = (long) RepeatedGroupId.storedBytes(groupId) + REST_OF_KEY_BYTES;
    return output.fitsBatch(2, 3 * keyBytes + 3L * entry.offset().metadata().length());
  }

  /** Sets the topics that exist or can be undeleted. */
  void topicsAre(ClusterImage image) {
    topics = image;
  }

  SavedOffsets saved() {
    return new SavedOffsets(state, topics);
  }

  /** The commits of a running consumer replace its earlier ones, and add nothing. */
  private long growthBy(CommitOffsets request) {
    long producerId =
        request.producer().isPresent()
            ? request.producer().producerId()
            : CoordinatorStateMachine.NO_PRODUCER;
    long bytes = 0;
    for (CommitOffsets.Partition one : request.partitions()) {
      TopicPartition partition = new TopicPartition(one.topic(), one.partition());
      // The first transaction of a partition only doubles its offset for a while.
      long replaced = state.isOpen(partition) ? producerId : CoordinatorStateMachine.NO_PRODUCER;
      bytes += Math.max(0, state.growthBy(partition, one.metadata(), replaced));
    }
    return bytes;
  }

  /** About what the offsets take in the heap. */
  public long heapBytes() {
    return state.heapBytes();
  }

  /** One error per partition; all are checked before anything is appended. */
  private List<ErrorCode> checked(
      CommitOffsets request,
      CommitValidator validator,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    try {
      PartitionCommitValidator partitionValidator =
          validator.checkCommit(request.committer(), nowMs, output);
      return request.partitions().stream()
          .map(partition -> check(partition, partitionValidator))
          .toList();
    } catch (WireException e) {
      CommitterIdentity committer = request.committer();
      if (committer.transactional()
          && !committer.knowsEpochs()
          && e.error() == ErrorCode.STALE_MEMBER_EPOCH) {
        // Requests of these producers have only generations, also for members with an epoch
        // (KIP-447).
        throw new WireException(ErrorCode.ILLEGAL_GENERATION, Objects.toString(e.getMessage()));
      }
      throw e;
    }
  }

  private ErrorCode check(CommitOffsets.Partition partition, PartitionCommitValidator validator) {
    if (partition.metadata().length() > settings.metadataMaxLength()) {
      return ErrorCode.OFFSET_METADATA_TOO_LARGE;
    }
    validator.check(partition.topic(), partition.topicId(), partition.partition());
    return ErrorCode.NONE;
  }

  private void append(
      CommitOffsets request,
      CommitOffsets.Partition partition,
      long nowMs,
      long expireTimestampMs,
      StateMachineOutput<GroupEvent> output) {
    OffsetCommitted event =
        new OffsetCommitted(
            groupId,
            partition.topic(),
            partition.partition(),
            new CommittedOffset(
                partition.offset(),
                partition.leaderEpoch(),
                partition.metadata(),
                nowMs,
                expireTimestampMs,
                partition.topicId()));
    if (request.producer().isPresent()) {
      output.appendTransactional(
          request.producer().producerId(),
          request.producer().producerEpoch(),
          request.guard(),
          event);
    } else {
      output.append(event);
    }
  }

  /**
   * Responds with the committed offsets, once they are all replicated.
   *
   * @throws dev.ritsem.base.WireException if the validator rejects the fetch
   */
  public void fetch(
      FetchOffsets request, CommitValidator validator, StateMachineOutput<GroupEvent> output) {
    validator.checkFetch(request.memberId(), request.memberEpoch());
    if (inDoubt) {
      confirm(output);
    }
    List<FetchOffsets.Topic> topics = request.topics();
    output.answer(
        request.reply(),
        topics == null ? fetchAll(request.requireStable()) : fetch(topics, request));
  }

  /**
   * Appends an offset again, so that the response waits for all earlier records. It must be one
   * without an open transaction, which the new record would override.
   */
  private void confirm(StateMachineOutput<GroupEvent> output) {
    Collection<Entry> committed = state.committed().values();
    if (committed.isEmpty()) {
      return;
    }
    Entry entry =
        committed.stream()
            .filter(one -> !state.isOpen(one.partition()))
            .findFirst()
            .orElseThrow(() ->
                new WireException(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE, "The last commit is not replicated yet"));
    output.append(
        new OffsetCommitted(
            groupId, entry.partition().topic(), entry.partition().partition(), entry.offset()));
    output.answer(new Confirmation(), true);
  }

  /** Records are committed in order, so a committed append settles all earlier ones. */
  private final class Confirmation implements ResponseCallback<Boolean> {
    @Override
    public void send(Boolean committed) {
      inDoubt = false;
    }

    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      // The doubt remains.
    }
  }

  private List<TopicOffsets> fetch(List<FetchOffsets.Topic> topics, FetchOffsets request) {
    List<TopicOffsets> answer = new ArrayList<>(topics.size());
    for (FetchOffsets.Topic topic : topics) {
      List<PartitionOffset> offsets = new ArrayList<>(topic.partitions().size());
      for (int number : topic.partitions()) {
        if (number < 0) {
          offsets.add(PartitionOffset.none(number, ErrorCode.NONE));
          continue;
        }
        TopicPartition partition = new TopicPartition(topic.name(), number);
        Entry entry = saved().find(partition, topic.topicId());
        boolean requireStable =
            request.requireStable() && !saved().hidesOpen(partition, topic.topicId());
        offsets.add(fetched(topic.name(), number, entry, requireStable));
      }
      answer.add(new TopicOffsets(topic.name(), topic.topicId(), offsets));
    }
    return answer;
  }

  private List<TopicOffsets> fetchAll(boolean requireStable) {
    List<TopicOffsets> answer = new ArrayList<>();
    List<PartitionOffset> ofTopic = new ArrayList<>();
    Entry last = null;
    for (Entry entry : saved().visible()) {
      String topic = entry.partition().topic();
      if (last != null && !last.partition().topic().equals(topic)) {
        answer.add(new TopicOffsets(last.partition().topic(), last.offset().topicId(), ofTopic));
        ofTopic = new ArrayList<>();
      }
      ofTopic.add(fetched(topic, entry.partition().partition(), entry, requireStable));
      last = entry;
    }
    if (last != null) {
      answer.add(new TopicOffsets(last.partition().topic(), last.offset().topicId(), ofTopic));
    }
    return answer;
  }

  private PartitionOffset fetched(
      String topic, int number, @Nullable Entry entry, boolean requireStable) {
    if (requireStable && state.isOpen(new TopicPartition(topic, number))) {
      return PartitionOffset.none(number, ErrorCode.UNSTABLE_OFFSET_COMMIT);
    }
    if (entry == null) {
      return PartitionOffset.none(number, ErrorCode.NONE);
    }
    CommittedOffset offset = entry.offset();
    return new PartitionOffset(
        number, offset.offset(), offset.leaderEpoch(), offset.metadata(), ErrorCode.NONE);
  }

  /**
   * Deletes some offsets.
   *
   * @throws dev.ritsem.base.WireException if the validator rejects the deletion
   */
  public void delete(
      DeleteOffsets request, CommitValidator validator, StateMachineOutput<GroupEvent> output) {
    validator.checkDeleteOffsets();
    Predicate<String> subscribed = validator.subscribedTopics();
    List<ErrorCode> errors = new ArrayList<>(request.partitions().size());
    for (TopicPartition partition : request.partitions()) {
      if (subscribed.test(partition.topic())) {
        errors.add(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
      } else {
        saved().keysOfExisting(partition).forEach(key -> remove(key, output));
        errors.add(ErrorCode.NONE);
      }
    }
    output.answer(
        request.reply(),
        errors,
        failure -> Collections.nCopies(request.partitions().size(), failure));
  }

  /**
   * Removes offsets, including those of open transactions, because the group is deleted: as many as
   * fit in the batch, and at least one.
   *
   * @return whether none is left
   */
  public boolean removeBatch(StateMachineOutput<GroupEvent> output) {
    long keyBytes = (long) RepeatedGroupId.storedBytes(groupId) + REST_OF_KEY_BYTES;
    while (!state.isEmpty()) {
      remove(state.firstPartition(), output);
      if (!output.fitsBatch(LAST_TOMBSTONES, LAST_TOMBSTONES * keyBytes)) {
        break;
      }
    }
    return state.isEmpty();
  }

  /** Appends a tombstone if the partition has an offset. */
  void remove(TopicPartition partition, StateMachineOutput<GroupEvent> output) {
    if (state.committed().get(partition) != null || state.isOpen(partition)) {
      output.append(new OffsetRemoved(groupId, partition.topic(), partition.partition()));
    }
  }

  OffsetsState state() {
    return state;
  }

  /**
   * Applies an event to the logged state.
   *
   * @param producerId {@link dev.ritsem.broker.coordinator.CoordinatorStateMachine#NO_PRODUCER}, or
   *     the producer of the event's transaction
   */
  public void replay(OffsetEvent event, long producerId) {
    state = state.after(event, producerId);
  }

  /** A producer's transaction ended: its offsets take effect or are dropped. */
  public void transactionEnded(long producerId, boolean committed) {
    state = state.afterTransaction(producerId, committed);
  }

  /** The logged state, an immutable value. */
  public Object savepoint() {
    return state;
  }

  /** Restores the logged state of the savepoint. */
  public void rollBack(Object savepoint) {
    state = (OffsetsState) savepoint;
  }
}
