package dev.ritsem.client.internal.keyed;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.KeyedTopic.Appended;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.producer.ProducerLimits;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.sink.ProducerConfig;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.routing.KeyPartitioner;
import dev.ritsem.wire.transport.BrokerAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a keyed topic's client: it routes operations to partition leaders, batches
 * appends, and retries. Errors fail operations, never the core. It needs no producer ID, because
 * the condition of an append already prevents duplicates.
 */
final class KeyedCore implements ClientCore {
  /** The errors that prove that a batch was not stored, and that a retry does not fix. */
  private static final Set<Errors> REFUSALS =
      Set.of(
          Errors.INVALID_RECORD,
          Errors.INVALID_TIMESTAMP,
          Errors.MESSAGE_TOO_LARGE,
          Errors.RECORD_LIST_TOO_LARGE,
          Errors.TOPIC_AUTHORIZATION_FAILED,
          Errors.INVALID_TOPIC_EXCEPTION,
          Errors.POLICY_VIOLATION);

  private final String name;
  private final MetadataCore metadata;
  private final ProducerLimits limits;
  private final long maxBlockMs;
  private final @Nullable Partitioner partitioner;
  private final RandomGenerator random;
  private final Deque<KeyOperation> unplaced = new ArrayDeque<>();
  private final Map<Integer, KeyedPartition> partitions = new TreeMap<>();

  /** Set once. Appends name its ID, so they never reach a later topic with the same name. */
  private @Nullable TopicMetadata topic;

  /** Whether a read by key has succeeded. A topic without an index would ignore the conditions. */
  private boolean indexed;

  private boolean closing;
  private @Nullable Throwable lastFailure;

  private record SentQuery(KeyedPartition partition, PendingQuery<?> query) {}

  private record SentBatches(List<KeyedPartition> partitions) {}

  KeyedCore(
      String name,
      ProducerConfig<?, ?> config,
      List<BrokerAddress> bootstrap,
      RandomGenerator random,
      long nowMs) {
    this.name = name;
    this.metadata =
        new MetadataCore(bootstrap, config.client().metadataLimits(false), random, nowMs);
    this.limits = config.limits();
    this.maxBlockMs = config.client().get(ProducerKeys.MAX_BLOCK_MS);
    this.partitioner = config.partitioner();
    this.random = random;
    metadata.want(name);
  }

  void append(EncodedAppend encoded, long nowMs, CompletableFuture<Appended> result) {
    ConditionalAppend append = new ConditionalAppend(encoded, nowMs, result);
    if (append.sizeInBytes() > limits.maxRequestBytes()) {
      append.fail(
          new RecordTooLargeException(
              "the append has %s bytes, but max.request.size is %s"
                  .formatted(append.sizeInBytes(), limits.maxRequestBytes())));
    } else if (indexed) {
      accept(append);
    } else {
      accept(
          new PendingQuery<>(
              append.key(), nowMs, KeyQuery.LAST_SEQUENCE, found -> place(append), append::fail));
    }
  }

  <R> void query(byte[] key, LeaderQuery<R> query, long nowMs, CompletableFuture<R> result) {
    accept(
        new PendingQuery<>(
            ByteBuffer.wrap(key), nowMs, query, result::complete, result::completeExceptionally));
  }

  void close() {
    closing = true;
  }

  boolean isClosed() {
    return closing && isIdle();
  }

  static IllegalStateException closed() {
    return new IllegalStateException("the client is closed");
  }

  private boolean isIdle() {
    return unplaced.isEmpty() && partitions.values().stream().allMatch(KeyedPartition::isIdle);
  }

  private void accept(KeyOperation operation) {
    if (closing) {
      operation.fail(closed());
    } else {
      place(operation);
    }
  }

  private void place(KeyOperation operation) {
    if (topic == null) {
      unplaced.add(operation);
      metadata.markStale();
      return;
    }
    try {
      int number = partitionOf(Utils.toArray(operation.key()), topic.partitions().size());
      partitions.computeIfAbsent(number, this::newPartition).add(operation);
    } catch (RuntimeException fromPartitioner) {
      operation.fail(fromPartitioner);
    }
  }

  private int partitionOf(byte[] key, int count) {
    int chosen =
        partitioner == null ? Partitioner.BUILT_IN : partitioner.partition(name, key, null, count);
    if (chosen < Partitioner.BUILT_IN || chosen >= count) {
      throw new IllegalArgumentException("topic %s has no partition %s".formatted(name, chosen));
    }
    return chosen == Partitioner.BUILT_IN ? KeyPartitioner.partitionOf(key, count) : chosen;
  }

  private KeyedPartition newPartition(int number) {
    return new KeyedPartition(
        new TopicPartition(name, number),
        limits,
        new Backoff(limits.retryBackoffMs(), limits.retryBackoffMaxMs(), random));
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    expire(nowMs);
    if (topic != null) {
      send(topic, nowMs, out);
    }
    if (!isIdle()) {
      metadata.poll(nowMs, out);
    }
  }

  private void expire(long nowMs) {
    while (placeByMs() <= nowMs) {
      unplaced
          .remove()
          .fail(timeout("topic %s was not found within %s ms".formatted(name, maxBlockMs)));
    }
    for (KeyedPartition partition : partitions.values()) {
      if (partition.expireAtMs() <= nowMs) {
        partition.failWaiting(
            nowMs - limits.deliveryTimeoutMs(),
            timeout(
                "partition %s was unavailable for %s ms"
                    .formatted(partition.id(), limits.deliveryTimeoutMs())));
      }
    }
  }

  private long placeByMs() {
    return unplaced.isEmpty()
        ? Long.MAX_VALUE
        : Clock.later(unplaced.element().startedMs(), maxBlockMs);
  }

  private TimeoutException timeout(String message) {
    return lastFailure == null
        ? new TimeoutException(message)
        : new TimeoutException(message + "; last error: " + lastFailure.getMessage(), lastFailure);
  }

  private void send(TopicMetadata known, long nowMs, Consumer<OutgoingRequest> out) {
    Map<BrokerAddress, Deque<KeyedPartition>> batches = new LinkedHashMap<>();
    for (KeyedPartition partition : partitions.values()) {
      if (partition.sendAtMs() > nowMs) {
        continue;
      }
      BrokerAddress leader = metadata.current().leader(partition.id());
      if (leader == null) {
        metadata.markStale();
        partition.backOff(nowMs);
        continue;
      }
      while (partition.hasQuery()) {
        PendingQuery<?> query = partition.takeQuery();
        ApiMessage body =
            query.query().request(known, partition.id().partition(), Utils.toArray(query.key()));
        out.accept(
            new OutgoingRequest(
                leader,
                ConnectionPurpose.LOOKUPS,
                ApiKeys.forId(body.apiKey()),
                body,
                new SentQuery(partition, query)));
      }
      if (partition.hasBatch()) {
        batches.computeIfAbsent(leader, _ -> new ArrayDeque<>()).add(partition);
      }
    }
    batches.forEach((leader, ready) -> {
      while (!ready.isEmpty()) {
        out.accept(produce(known, leader, ready));
      }
    });
  }

  private OutgoingRequest produce(
      TopicMetadata known, BrokerAddress leader, Deque<KeyedPartition> ready) {
    TopicProduceData data = new TopicProduceData().setName(name).setTopicId(known.id());
    List<KeyedPartition> sent = new ArrayList<>();
    long bytes = 0;
    while (!ready.isEmpty() && bytes < limits.maxRequestBytes()) {
      KeyedPartition partition = ready.remove();
      ByteBuffer batch = partition.takeBatch();
      bytes += batch.remaining();
      sent.add(partition);
      data.partitionData()
          .add(
              new PartitionProduceData()
                  .setIndex(partition.id().partition())
                  .setRecords(new WireRecords(new MemoryRecordsSlice(batch))));
    }
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(limits.requestTimeoutMs());
    request.topicData().add(data);
    return new OutgoingRequest(
        leader, ConnectionPurpose.REQUESTS, ApiKeys.PRODUCE, request, new SentBatches(sent));
  }

  @Override
  public long wakeAtMs() {
    if (isIdle()) {
      return Long.MAX_VALUE;
    }
    long wake = Math.min(metadata.wakeAtMs(), placeByMs());
    for (KeyedPartition partition : partitions.values()) {
      wake = Math.min(wake, Math.min(partition.sendAtMs(), partition.expireAtMs()));
    }
    return wake;
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    if (request.context() instanceof SentQuery sent) {
      try {
        sent.query().complete(sent.partition().id().partition(), response);
        sent.partition().onQueryAnswered();
        indexed |= sent.query().query() instanceof KeyQuery;
      } catch (RuntimeException error) {
        onFailure(request, error, nowMs);
      }
    } else if (request.context() instanceof SentBatches sent) {
      Map<Integer, PartitionProduceResponse> results = new HashMap<>();
      for (TopicProduceResponse produced : ((ProduceResponseData) response).responses()) {
        produced.partitionResponses().forEach(result -> results.put(result.index(), result));
      }
      sent.partitions()
          .forEach(
              partition -> onProduced(partition, results.get(partition.id().partition()), nowMs));
    } else {
      metadata.onResponse(request, response, nowMs);
      onMetadata();
    }
  }

  private void onProduced(
      KeyedPartition partition, @Nullable PartitionProduceResponse result, long nowMs) {
    if (result == null) {
      onBatchFailed(
          partition, new NetworkException("The response did not include the partition."), nowMs);
      return;
    }
    Errors error = Errors.forCode(result.errorCode());
    if (error == Errors.NONE) {
      partition.onBatchStored(result.baseOffset());
    } else if (REFUSALS.contains(error)) {
      partition.onBatchRefused(result);
    } else {
      onBatchFailed(partition, error.exception(result.errorMessage()), nowMs);
    }
  }

  private void onMetadata() {
    TopicMetadata found = metadata.current().topic(name);
    if (found == null) {
      return;
    }
    if (found.error() != ErrorCode.NONE) {
      Errors error = Errors.forCode(found.error().code());
      onMetadataError(error.exception("topic " + name + ": " + error.message()));
    } else if (topic != null && !topic.id().equals(found.id())) {
      onMetadataError(
          new InvalidTopicException(
              "topic " + name + " was deleted and created again; restart this client"));
    } else if (topic == null && found.isUsable()) {
      topic = found;
      while (!unplaced.isEmpty()) {
        place(unplaced.remove());
      }
    }
  }

  private void onMetadataError(Throwable failure) {
    lastFailure = failure;
    if (!(failure instanceof RetriableException)) {
      while (!unplaced.isEmpty()) {
        unplaced.remove().fail(failure);
      }
      partitions.values().forEach(partition -> partition.failWaiting(Long.MAX_VALUE, failure));
    }
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    if (request.context() instanceof SentQuery sent) {
      prepareRetry(sent.partition(), failure, nowMs);
      sent.partition().onQueryFailed(sent.query(), failure);
    } else if (request.context() instanceof SentBatches sent) {
      sent.partitions().forEach(partition -> onBatchFailed(partition, failure, nowMs));
    } else {
      metadata.onFailure(request, failure, nowMs);
      onMetadataError(failure);
    }
  }

  private void onBatchFailed(KeyedPartition partition, Throwable failure, long nowMs) {
    prepareRetry(partition, failure, nowMs);
    partition.onBatchFailed(failure);
  }

  private void prepareRetry(KeyedPartition partition, Throwable failure, long nowMs) {
    if (failure instanceof RetriableException) {
      lastFailure = failure;
      metadata.markStale();
      partition.backOff(nowMs);
    }
  }
}
