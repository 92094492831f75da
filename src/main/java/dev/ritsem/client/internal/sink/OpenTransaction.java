package dev.ritsem.client.internal.sink;

import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerResults;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.commit.DeliveredOffset;
import dev.ritsem.client.internal.commit.OffsetCommitter;
import dev.ritsem.client.internal.group.AssignedPartition;
import dev.ritsem.client.internal.group.DeliveredRecord;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.transaction.TransactionOffsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The contents of the open transaction: elements with their records, and the last offset of each
 * partition. It holds these partitions, so that none is revoked before it has ended.
 */
final class OpenTransaction<K, V> {
  private final List<Taken<K, V>> taken = new ArrayList<>();
  private final Set<AssignedPartition> held = new HashSet<>();

  /** The last offset of each partition. */
  private final Map<AssignedPartition, DeliveredOffset> last = new LinkedHashMap<>();

  /** An element with its sent records. */
  private record Taken<K, V>(
      ProducerEnvelope<K, V, CommittableOffset> element, List<Sent<K, V>> sent) {}

  private record Sent<K, V>(
      ProducerRecord<K, V> record, PendingProducerBatch batch, int index, long timestampMs) {
    ProducerResult<K, V, CommittableOffset> result(CommittableOffset place) {
      long appended = batch.logAppendTimeMs();
      return new ProducerResult<>(
          record,
          batch.partition().partition(),
          batch.offset(index),
          appended >= 0 ? appended : timestampMs,
          place,
          Optional.empty());
    }
  }

  boolean isEmpty() {
    return taken.isEmpty();
  }

  int size() {
    return taken.size();
  }

  /**
   * Adds an element; its records follow.
   *
   * @return false if its partition was revoked
   */
  boolean take(ProducerEnvelope<K, V, CommittableOffset> element) {
    DeliveredOffset offset = DeliveredOffset.of(element.passThrough());
    AssignedPartition partition = offset.delivered().from();
    if (!held.contains(partition)) {
      if (!partition.tryHold()) {
        return false;
      }
      held.add(partition);
    }
    taken.add(new Taken<>(element, new ArrayList<>()));
    last.put(partition, offset);
    return true;
  }

  /** Adds a record of the last element; it is the last record of this batch. */
  void sent(ProducerRecord<K, V> record, PendingProducerBatch batch) {
    Long given = record.timestamp();
    long timestampMs = given != null ? given : batch.lastTimestampMs();
    taken
        .get(taken.size() - 1)
        .sent()
        .add(new Sent<>(record, batch, batch.recordCount() - 1, timestampMs));
  }

  /** The sources of the elements, with their partitions. */
  Map<OffsetCommitter, Set<AssignedPartition>> sources() {
    Map<OffsetCommitter, Set<AssignedPartition>> sources = new HashMap<>();
    last.forEach((partition, offset) ->
        sources.computeIfAbsent(offset.committer(), any -> new HashSet<>()).add(partition));
    return sources;
  }

  /** The offsets to commit for a source. */
  @SuppressWarnings("ReferenceEquality")
  TransactionOffsets offsets(OffsetCommitter source, GroupMemberIdentity member) {
    Map<TopicIdPartition, Long> offsets = new HashMap<>();
    last.forEach((partition, offset) -> {
      if (offset.committer() == source) {
        offsets.put(
            new TopicIdPartition(partition.topicId(), partition.partition()),
            offset.delivered().offset() + 1);
      }
    });
    return new TransactionOffsets(member, offsets);
  }

  /**
   * Ends the transaction after its commit: notifies the sources, and releases the partitions.
   *
   * @return the results, in the order of the elements
   */
  List<ProducerResults<K, V, CommittableOffset>> committed() {
    Map<OffsetCommitter, List<DeliveredRecord>> places = new HashMap<>();
    last.values()
        .forEach(offset ->
            places
                .computeIfAbsent(offset.committer(), any -> new ArrayList<>())
                .add(offset.delivered()));
    List<ProducerResults<K, V, CommittableOffset>> results = new ArrayList<>();
    for (Taken<K, V> element : taken) {
      CommittableOffset place = element.element().passThrough();
      results.add(
          new ProducerResults<>(
              element.sent().stream().map(sent -> sent.result(place)).toList(), place));
    }
    release();
    places.forEach(OffsetCommitter::committedElsewhere);
    return results;
  }

  /** Releases the partitions after the end of the transaction. */
  void release() {
    held.forEach(AssignedPartition::releaseHold);
    held.clear();
    last.clear();
    taken.clear();
  }
}
