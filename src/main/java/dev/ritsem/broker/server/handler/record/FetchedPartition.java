package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.replication.PartitionRead;
import java.util.Comparator;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/**
 * A partition that a client fetches from: its last request, and the offsets that it has received.
 * In a session it is kept from one request to the next; used by one request at a time.
 */
final class FetchedPartition {
  private static final long NEVER_SENT = -1;

  /**
   * Which partition is meant: by id if the request names ids, else by name.
   *
   * @param topic null if the request names ids
   * @param topicId {@link TopicId#ZERO} if the request names topics
   */
  record Key(@Nullable String topic, TopicId topicId, int partition) implements Comparable<Key> {
    private static final Comparator<Key> ORDER =
        Comparator.comparing(Key::topicId)
            .thenComparing(Key::topic, Comparator.nullsFirst(Comparator.naturalOrder()))
            .thenComparingInt(Key::partition);

    /** With an order, hash tables stay fast although clients choose the hashes. */
    @Override
    public int compareTo(Key other) {
      return ORDER.compare(this, other);
    }
  }

  private final Key key;
  private int maxBytes;
  private long fetchOffset;
  private int currentLeaderEpoch;
  private int lastFetchedEpoch;

  private long sentHighWatermark = NEVER_SENT;
  private long sentLogStartOffset = NEVER_SENT;

  FetchedPartition(Key key, FetchPartition request) {
    this.key = key;
    update(request);
  }

  /** Applies the client's new request for the same partition. */
  void update(FetchPartition request) {
    maxBytes = request.partitionMaxBytes();
    fetchOffset = request.fetchOffset();
    // In a fetch request any negative epoch means none; in other requests only -1.
    currentLeaderEpoch = Math.max(PartitionRead.NO_EPOCH, request.currentLeaderEpoch());
    lastFetchedEpoch = Math.max(PartitionRead.NO_EPOCH, request.lastFetchedEpoch());
  }

  Key key() {
    return key;
  }

  int maxBytes() {
    return maxBytes;
  }

  long fetchOffset() {
    return fetchOffset;
  }

  int currentLeaderEpoch() {
    return currentLeaderEpoch;
  }

  int lastFetchedEpoch() {
    return lastFetchedEpoch;
  }

  /**
   * Whether an incremental response must contain the partition: it has records, an error, a
   * divergence, a preferred replica, or other offsets than the last response (KIP-227).
   */
  boolean hasChanged(PartitionData part) {
    return (part.records() != null && part.records().sizeInBytes() > 0)
        || part.errorCode() != 0
        || part.divergingEpoch().epoch() >= 0
        || part.preferredReadReplica() >= 0
        || part.highWatermark() != sentHighWatermark
        || part.logStartOffset() != sentLogStartOffset;
  }

  /** Notes that the client receives this part. After an error every part counts as new. */
  void markSent(PartitionData part) {
    boolean failed = part.errorCode() != 0;
    sentHighWatermark = failed ? NEVER_SENT : part.highWatermark();
    sentLogStartOffset = failed ? NEVER_SENT : part.logStartOffset();
  }
}
