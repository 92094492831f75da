package dev.ritsem.broker.server.handler.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.share.AcknowledgeType;
import dev.ritsem.broker.server.share.AcknowledgedRange;
import dev.ritsem.broker.server.share.ShareGroupValues;
import dev.ritsem.broker.server.share.SharePartition;
import dev.ritsem.broker.server.share.SharePartitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Checks and applies the acknowledgements of ShareFetch and ShareAcknowledge requests. */
public final class ShareAcknowledgements {
  private final SharePartitions shares;
  private final PartitionLookup partitions;
  private final ShareGroupValues values;

  public ShareAcknowledgements(
      SharePartitions shares, PartitionLookup partitions, ShareGroupValues values) {
    this.shares = shares;
    this.partitions = partitions;
    this.values = values;
  }

  /** A batch of either request, as it was sent. */
  record Batch(long firstOffset, long lastOffset, List<Byte> types) {}

  /**
   * Applies a member's acknowledgements for one partition.
   *
   * @param earlier the partitions of the request so far. One that is named again is refused,
   *     because each time may visit all its records in flight
   * @param mayRenew whether the request may extend locks
   * @return completes with the error, on any thread
   */
  <T> CompletionStage<ErrorCode> apply(
      SharePartitionKey key,
      Set<SharePartitionKey> earlier,
      String memberId,
      TopicPermissions permissions,
      List<T> sent,
      Function<T, Batch> batch,
      boolean mayRenew) {
    try {
      permissions.require(key.topicId(), partitions);
      if (!earlier.add(key)) {
        return CompletableFuture.completedFuture(ErrorCode.INVALID_REQUEST);
      }
      List<AcknowledgedRange> ranges = ranges(sent.stream().map(batch).toList(), mayRenew);
      boolean renews =
          ranges.stream().anyMatch(range -> range.types().contains(AcknowledgeType.RENEW));
      if (renews && !values.allowsRenewal(key.groupId())) {
        return CompletableFuture.completedFuture(ErrorCode.INVALID_RECORD_STATE);
      }
      Partition partition = partitions.byId(key.topicId(), key.partition());
      partition.metrics().count(Event.SHARE_ACKNOWLEDGEMENTS);
      partition.view().leaderLog(-1);
      SharePartition share = shares.find(key);
      return share == null
          ? CompletableFuture.completedFuture(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
          : share.acknowledge(memberId, ranges).thenApply(error -> counted(partition, error));
    } catch (WireException e) {
      return CompletableFuture.completedFuture(e.error());
    }
  }

  private static ErrorCode counted(Partition partition, ErrorCode error) {
    if (error != ErrorCode.NONE) {
      partition.metrics().count(Event.FAILED_SHARE_ACKNOWLEDGEMENTS);
    }
    return error;
  }

  private static List<AcknowledgedRange> ranges(List<Batch> batches, boolean mayRenew) {
    List<AcknowledgedRange> ranges = new ArrayList<>(batches.size());
    long previousLast = -1;
    for (Batch batch : batches) {
      int count = batch.types().size();
      long size = batch.lastOffset() - batch.firstOffset() + 1;
      List<AcknowledgeType> types = batch.types().stream().map(AcknowledgeType::of).toList();
      if (batch.firstOffset() <= previousLast
          || size < 1
          || count == 0
          || (count > 1 && count != size)
          || (!mayRenew && types.contains(AcknowledgeType.RENEW))) {
        throw new WireException(ErrorCode.INVALID_REQUEST, "Invalid acknowledgement batches.");
      }
      previousLast = batch.lastOffset();
      ranges.add(new AcknowledgedRange(batch.firstOffset(), batch.lastOffset(), types));
    }
    return ranges;
  }
}
