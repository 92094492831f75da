package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.FetchedBatches;
import dev.ritsem.wire.routing.ReadRecords;
import dev.ritsem.wire.routing.RecordRequests;
import dev.ritsem.wire.routing.WithExpiredTag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The committed records of a partition, which any broker may lead. Thread-safe; does not block. */
final class CommittedRecords {
  private static final Logger log = LoggerFactory.getLogger(CommittedRecords.class);
  private static final long EARLIEST = -2;
  private static final int TIMEOUT_MS = 5_000;

  /** Records that are wanted together may be far apart in the log. */
  private static final int SINGLE_READ_BYTES = 1 << 16;

  /** The records of one fetch in memory; a small batch may inflate to 128 MB. */
  private static final int INFLATED_BYTES_MAX =
      (int) Math.min(8 << 20, OperationLimit.DELAYED_RECORDS.bytes());

  private final TopicPartition id;
  private final ImagePublisher images;
  private final BrokerClient brokers;
  private final Executor blocking;

  /**
   * Records of a partition.
   *
   * @param next the offset after them
   */
  record Fetched(List<LogRecord> records, long next) {}

  /**
   * @param blocking completes fetches, because their records are decompressed there
   */
  CommittedRecords(
      TopicPartition id, ImagePublisher images, BrokerClient brokers, Executor blocking) {
    this.id = id;
    this.images = images;
    this.brokers = brokers;
    this.blocking = blocking;
  }

  /**
   * The topic.
   *
   * @throws WireException if it does not exist
   */
  TopicImage topic() {
    TopicImage image = TopicsImage.of(images.current()).find(id.topic());
    if (image == null) {
      throw new WireException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Unknown topic " + id.topic());
    }
    return image;
  }

  /** The id of the topic, for requests. */
  Uuid topicId() {
    TopicId topicId = topic().id();
    return WireIds.uuid(topicId);
  }

  private RecordRequests requests() {
    return new RecordRequests(id.topic(), topicId());
  }

  private CompletionStage<ApiMessage> askLeader(ApiKeys api, ApiMessage request) {
    BrokerId leader = topic().leader(id.partition());
    return leader == null
        ? CompletableFuture.failedFuture(
            new WireException(ErrorCode.LEADER_NOT_AVAILABLE, id + " has no leader"))
        : brokers.send(leader, api, request);
  }

  /** The first offset that can be read. */
  CompletionStage<Long> firstOffset() {
    ListOffsetsPartition first =
        new ListOffsetsPartition().setPartitionIndex(id.partition()).setTimestamp(EARLIEST);
    return askLeader(ApiKeys.LIST_OFFSETS, requests().offsets(List.of(first), TIMEOUT_MS))
        .thenApply(response -> {
          ListOffsetsPartitionResponse found =
              ((ListOffsetsResponseData) response).topics().get(0).partitions().get(0);
          check(found.errorCode());
          return found.offset();
        });
  }

  /**
   * Reads committed records from an offset on; none at the end. Expired ones are among them: on the
   * leader's event loop, the work to remove them would not count as this topic's.
   *
   * @param mayHold decides on the size of the response, whose first batch may exceed the maximum,
   *     and then on that of its records, of large ones before they are decompressed. If it refuses,
   *     the result fails with THROTTLING_QUOTA_EXCEEDED
   */
  CompletionStage<Fetched> fetch(long offset, int maxBytes, LongPredicate mayHold) {
    FetchRequestData request =
        requests().fetch(id.partition(), offset, maxBytes, IsolationLevel.READ_COMMITTED);
    WithExpiredTag.add(request);
    return askLeader(ApiKeys.FETCH, request)
        .thenApply(response -> copy((FetchResponseData) response, mayHold))
        .thenApplyAsync(batches -> fetched(batches, offset, mayHold), blocking);
  }

  private FetchedBatches copy(FetchResponseData response, LongPredicate mayHold) {
    if (!mayHold.test(FetchedBatches.sizeOf(response))) {
      WireRecords.releaseAll(response);
      throw waitsForMemory();
    }
    return FetchedBatches.only(response);
  }

  private WireException waitsForMemory() {
    return new WireException(
        ErrorCode.THROTTLING_QUOTA_EXCEEDED, "A large batch of " + id + " waits for memory");
  }

  /**
   * Reads records at these offsets; deleted ones are missing in the result.
   *
   * @param mayGoOn asked between two fetches. If it refuses, the result fails with
   *     THROTTLING_QUOTA_EXCEEDED
   * @return fails with OFFSET_NOT_AVAILABLE if one cannot be read yet: a new leader may not know
   *     for a moment that the last records are committed
   */
  CompletionStage<Map<Long, LogRecord>> find(
      NavigableSet<Long> offsets, LongPredicate mayHold, BooleanSupplier mayGoOn) {
    return find(new TreeSet<>(offsets), new HashMap<>(), mayHold, mayGoOn);
  }

  private CompletionStage<Map<Long, LogRecord>> find(
      NavigableSet<Long> offsets,
      Map<Long, LogRecord> found,
      LongPredicate mayHold,
      BooleanSupplier mayGoOn) {
    if (offsets.isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    long first = offsets.first();
    return fetch(first, SINGLE_READ_BYTES, mayHold)
        .thenCompose(read -> {
          if (read.next() == first) {
            throw new WireException(
                ErrorCode.OFFSET_NOT_AVAILABLE, id + " ends at offset " + first);
          }
          for (LogRecord record : read.records()) {
            if (offsets.contains(record.offset())) {
              found.put(record.offset(), record.detached());
            }
          }
          offsets.headSet(read.next()).clear();
          if (!offsets.isEmpty() && !mayGoOn.getAsBoolean()) {
            throw new WireException(
                ErrorCode.THROTTLING_QUOTA_EXCEEDED, "Reading " + id + " takes too long");
          }
          return find(offsets, found, mayHold, mayGoOn);
        });
  }

  private Fetched fetched(FetchedBatches fetched, long offset, LongPredicate mayHold) {
    check(fetched.errorCode());
    ReadRecords read =
        ReadRecords.ofIntact(
            fetched.batches(),
            offset,
            fetched.aborted(),
            INFLATED_BYTES_MAX,
            bytes -> holdIfLarge(bytes, mayHold));
    List<LogRecord> records = new ArrayList<>();
    for (ReadRecords.ReadRecord one : read.records()) {
      if (one.isWhole()) {
        records.add(one.record());
      } else {
        log.error(
            "Skipping delayed record {} of {}: too large after decompression",
            one.record().offset(),
            id);
      }
    }
    if (!mayHold.test(records.stream().mapToLong(LogRecord::bytesInMemory).sum())) {
      throw waitsForMemory();
    }
    return new Fetched(records, read.next());
  }

  /** Asks in whole steps, so that few records change what is held. */
  private void holdIfLarge(long bytes, LongPredicate mayHold) {
    long step = PeakMemory.ORDINARY_BYTES_MAX;
    if (bytes > step && !mayHold.test((bytes + step - 1) / step * step)) {
      throw waitsForMemory();
    }
  }

  /** Deletes the records below an offset. */
  CompletionStage<ApiMessage> deleteBefore(long offset) {
    return askLeader(
        ApiKeys.DELETE_RECORDS,
        new DeleteRecordsRequestData()
            .setTimeoutMs(TIMEOUT_MS)
            .setTopics(
                List.of(
                    new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(id.topic())
                        .setPartitions(
                            List.of(
                                new DeleteRecordsRequestData.DeleteRecordsPartition()
                                    .setPartitionIndex(id.partition())
                                    .setOffset(offset))))));
  }

  private static void check(short errorCode) {
    ErrorCode error = ErrorCode.of(errorCode);
    if (error != ErrorCode.NONE) {
      throw new WireException(error, "Failed to read a partition");
    }
  }
}
