package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;

/**
 * The partitions of an incremental fetch session: requests contain only changes, and responses only
 * new data (KIP-227). Guarded by its own lock, because a client can use a session on several
 * connections.
 */
final class FetchSession {
  /** Epoch of the request that follows the full one. */
  private static final int FIRST_INCREMENTAL_EPOCH = 1;

  private static final int SESSION_BYTES = 400;
  private static final int PARTITION_BYTES = 160;

  private final int id;
  private final SharedBudget<String>.Claim memory;
  private final boolean usesTopicIds;
  private final long createdMs;

  /** In the order in which they are read: those that had records last come last. */
  private Map<FetchedPartition.Key, FetchedPartition> partitions;

  /** What the next request must carry; from 1, and 1 again after the largest int. */
  private int epoch = FIRST_INCREMENTAL_EPOCH;

  private volatile long lastUsedMs;
  private volatile int size;

  /** What the distinct topic names take. */
  private volatile long nameBytes;

  FetchSession(
      int id,
      boolean usesTopicIds,
      Map<FetchedPartition.Key, FetchedPartition> partitions,
      SharedBudget<String>.Claim memory,
      long nowMs) {
    this.id = id;
    this.memory = memory;
    this.usesTopicIds = usesTopicIds;
    this.partitions = partitions;
    this.createdMs = nowMs;
    this.lastUsedMs = nowMs;
    measure();
  }

  private void measure() {
    size = partitions.size();
    if (!usesTopicIds) {
      nameBytes =
          partitions.keySet().stream()
              .map(FetchedPartition.Key::topic)
              .distinct()
              .mapToLong(HeapSize::of)
              .sum();
    }
  }

  int id() {
    return id;
  }

  long createdMs() {
    return createdMs;
  }

  long lastUsedMs() {
    return lastUsedMs;
  }

  int size() {
    return size;
  }

  /** Claims the memory of the partitions and their names; false if the session has lost it. */
  boolean charge() {
    if (!memory.isLost()) {
      memory.resize(SESSION_BYTES + (long) size * PARTITION_BYTES + nameBytes);
    }
    return !memory.isLost();
  }

  /** Drops the partitions too, because fetches that wait still refer to this object. */
  void release() {
    memory.release();
    synchronized (this) {
      partitions = Shrinking.linkedMap();
    }
  }

  /**
   * Applies an incremental request.
   *
   * @return NONE, or an error if the epoch or the kind of topic names is not that of the session;
   *     then nothing has changed
   */
  synchronized ErrorCode advance(FetchRequestData request, boolean withTopicIds, long nowMs) {
    if (request.sessionEpoch() != epoch) {
      return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
    }
    if (withTopicIds != usesTopicIds) {
      return ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
    }
    epoch = epoch == Integer.MAX_VALUE ? FIRST_INCREMENTAL_EPOCH : epoch + 1;
    lastUsedMs = nowMs;
    forget(request.forgottenTopicsData());
    int kept = partitions.size();
    addAll(partitions, request, usesTopicIds);
    if (kept < size || partitions.size() > kept) {
      measure();
    }
    return ErrorCode.NONE;
  }

  private void forget(List<ForgottenTopic> topics) {
    for (ForgottenTopic topic : topics) {
      for (int partition : topic.partitions()) {
        partitions.remove(
            usesTopicIds
                ? new FetchedPartition.Key(null, WireIds.topicId(topic.topicId()), partition)
                : new FetchedPartition.Key(topic.topic(), TopicId.ZERO, partition));
      }
    }
  }

  /** What to read, in this order. */
  synchronized List<FetchedPartition> snapshot() {
    return new ArrayList<>(partitions.values());
  }

  /** A partition had records; the others come first next time. */
  synchronized void moveToEnd(Collection<FetchedPartition> served) {
    for (FetchedPartition partition : served) {
      if (partitions.remove(partition.key(), partition)) {
        partitions.put(partition.key(), partition);
      }
    }
  }

  /** The partitions that a request names, new or changed, in its order. */
  static void addAll(
      Map<FetchedPartition.Key, FetchedPartition> partitions,
      FetchRequestData request,
      boolean usesTopicIds) {
    for (FetchTopic topic : request.topics()) {
      TopicId id = usesTopicIds ? WireIds.topicId(topic.topicId()) : TopicId.ZERO;
      // One copy for all sessions.
      String name = usesTopicIds ? null : topic.topic().intern();
      for (FetchPartition partition : topic.partitions()) {
        FetchedPartition.Key key = new FetchedPartition.Key(name, id, partition.partition());
        FetchedPartition known = partitions.get(key);
        if (known == null) {
          partitions.put(key, new FetchedPartition(key, partition));
        } else {
          known.update(partition);
        }
      }
    }
  }

  static Map<FetchedPartition.Key, FetchedPartition> partitionsOf(
      FetchRequestData request, boolean usesTopicIds) {
    Map<FetchedPartition.Key, FetchedPartition> partitions = Shrinking.linkedMap();
    addAll(partitions, request, usesTopicIds);
    return partitions;
  }
}
