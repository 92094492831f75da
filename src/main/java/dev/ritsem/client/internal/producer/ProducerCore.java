package dev.ritsem.client.internal.producer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.transport.BrokerAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The producer core: it stores each record once, and in order within its partition. It chooses
 * partitions ({@link RecordPlacement}), collects batches, and sends them to their leaders with up
 * to five requests in flight to each broker. {@link PartitionQueue} keeps the order during retries,
 * and {@link ProducerIdentity} has the producer id (KIP-98, KIP-360).
 *
 * <p>The first batch that cannot be stored ends the core with a {@link #failure}, unless a {@link
 * RejectionListener} lets it continue. A {@link ProducerTransaction} decides when transactional
 * batches are sent, and under which id.
 */
public final class ProducerCore implements ClientCore {
  private final ProducerLimits limits;
  private final MetadataCore metadata;
  private final RecordPlacement placement;
  private final ProducerIdentity identity;
  private final ProduceRequests requests;
  private final ProduceResponses responses;
  private final PartitionQueues queues;
  private final @Nullable ProducerTransaction transaction;
  private final Map<Integer, Integer> inFlight = new HashMap<>();

  private boolean flushing;
  private boolean abandoned;
  private boolean pollDue = true;
  private long nextWakeMs;
  private @Nullable RuntimeException failure;

  public ProducerCore(
      List<BrokerAddress> bootstrap,
      ProducerLimits limits,
      @Nullable Partitioner partitioner,
      RandomGenerator random,
      long nowMs) {
    this(bootstrap, limits, partitioner, null, random, nowMs);
  }

  /**
   * A producer that has not sent a request yet.
   *
   * @param transaction of the transactions that its batches belong to; null without transactions
   */
  public ProducerCore(
      List<BrokerAddress> bootstrap,
      ProducerLimits limits,
      @Nullable Partitioner partitioner,
      @Nullable ProducerTransaction transaction,
      RandomGenerator random,
      long nowMs) {
    this.limits = limits;
    this.transaction = transaction;
    this.queues = new PartitionQueues(transaction != null);
    this.metadata = new MetadataCore(bootstrap, limits.metadata(), random, nowMs);
    this.placement = new RecordPlacement(limits, partitioner, random);
    Backoff backoff = new Backoff(limits.retryBackoffMs(), limits.retryBackoffMaxMs(), random);
    this.identity = new ProducerIdentity(backoff);
    this.requests = new ProduceRequests(limits, transaction);
    this.responses = new ProduceResponses(limits, metadata, queues, backoff);
  }

  /** The cluster metadata of this core. */
  public MetadataCore metadata() {
    return metadata;
  }

  /** Sends nothing more; responses to earlier requests are still processed. */
  public void abandon() {
    abandoned = true;
  }

  /** Whether a batch is in flight. */
  public boolean hasInFlight() {
    return inFlight.values().stream().anyMatch(requests -> requests > 0);
  }

  /**
   * Sets a listener that can accept rejected records. Without it, and after every failure with an
   * unknown outcome, the core fails.
   */
  public void tolerate(RejectionListener rejections) {
    responses.tolerate(rejections);
  }

  /** Whether there is room for another record; the last one may reach beyond the bound. */
  public boolean hasRoom() {
    return queues.bufferedBytes() < limits.bufferMemoryBytes() && failure == null;
  }

  /** Whether every record that was taken is acknowledged. */
  public boolean isIdle() {
    return queues.isEmpty();
  }

  /** Sends batches without lingering: no more records come for now. */
  public void flush(boolean flushing) {
    this.flushing = flushing;
    pollDue = true;
  }

  /** The failure that ended the core, or null. */
  public @Nullable RuntimeException failure() {
    return failure;
  }

  /** Whether a failure is a broker's rejection of certain records or their topic. */
  public static boolean isRejection(RuntimeException failure) {
    return ProduceResponses.isRejection(ErrorCode.of(Errors.forException(failure).code()));
  }

  /** Whether something became sendable since the last poll. */
  public boolean isPollDue() {
    return pollDue;
  }

  /**
   * Takes a record, if its topic's partitions are known.
   *
   * @param partition the partition that the record names, or null
   * @param timestampMs from 0
   * @return the batch in which it is now the last record; null if the topic is not known yet: try
   *     again after the next response, for at most {@code max.block.ms}
   * @throws ApiException if the record can never be sent
   */
  public @Nullable PendingProducerBatch append(
      String topic,
      @Nullable Integer partition,
      long timestampMs,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<RecordHeader> headers,
      long nowMs) {
    ByteBuffer keyBytes = key == null ? null : ByteBuffer.wrap(key);
    ByteBuffer valueBytes = value == null ? null : ByteBuffer.wrap(value);
    long size = BatchBuilder.sizeInBytesMax(keyBytes, valueBytes, headers);
    if (size > limits.maxRequestBytes()) {
      throw new RecordTooLargeException(
          "The message is %s bytes when serialized which is larger than %s, which is the value of the max.request.size configuration."
              .formatted(size, limits.maxRequestBytes()));
    }
    TopicMetadata known = metadata.current().usable(topic);
    if (known == null || (partition != null && partition >= known.partitions().size())) {
      awaitTopic(topic, known != null);
      return null;
    }
    int placed = partition != null ? partition : placement.place(known, key, value);
    PartitionQueue queue = queues.of(new TopicPartition(topic, placed));
    PendingProducerBatch batch = batchFor(queue, size, nowMs);
    batch.append(timestampMs, keyBytes, valueBytes, headers, size);
    queues.onAppended(size);
    if (transaction != null) {
      transaction.appended(queue.partition);
    }
    boolean full = batch.isFull(limits.batchSizeBytes());
    if (partition == null) {
      placement.onAppended(topic, placed, size, !full);
    }
    pollDue |= full || limits.lingerMs() == 0 || !hasRoom();
    return batch;
  }

  private void awaitTopic(String topic, boolean partitionMissing) {
    metadata.want(topic);
    TopicMetadata known = metadata.current().topic(topic);
    if (known != null && known.error() != ErrorCode.NONE && !known.error().retriable()) {
      throw Errors.forCode(known.error().code())
          .exception("Topic " + topic + ": " + Errors.forCode(known.error().code()).message());
    }
    if (partitionMissing) {
      metadata.markStale();
    }
    pollDue = true;
  }

  private PendingProducerBatch batchFor(PartitionQueue queue, long recordBytes, long nowMs) {
    PendingProducerBatch open = queue.open();
    if (open != null && open.hasRoom(recordBytes, limits.batchSizeBytes())) {
      return open;
    }
    pollDue |= open != null;
    PendingProducerBatch batch =
        queue.addOpen(limits.compression(), limits.batchSizeBytes(), nowMs);
    queues.activate(queue);
    nextWakeMs = Math.min(nextWakeMs, Clock.later(nowMs, limits.lingerMs()));
    return batch;
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    pollDue = false;
    if (failure != null || abandoned) {
      nextWakeMs = Long.MAX_VALUE;
      return;
    }
    failIfOverdue(nowMs);
    if (failure != null) {
      return;
    }
    if (transaction == null && limits.idempotent() && !queues.isEmpty()) {
      identity.poll(metadata, nowMs, out);
    }
    if (!limits.idempotent() || producer().isPresent()) {
      sendBatches(nowMs, out);
    }
    metadata.poll(nowMs, out);
    nextWakeMs = computeWakeMs(nowMs);
  }

  /** The producer id and epoch for batches; NONE before there is one. */
  private ProducerIdAndEpoch producer() {
    return transaction == null ? identity.current() : transaction.producer();
  }

  @Override
  public void report(MetricSample sample) {
    responses.report(sample);
    sample.add(StreamMetric.PRODUCER_BUFFERED_BYTES, queues.bufferedBytes());
  }

  @Override
  public long wakeAtMs() {
    return failure != null || abandoned
        ? Long.MAX_VALUE
        : Math.min(nextWakeMs, metadata.wakeAtMs());
  }

  private void failIfOverdue(long nowMs) {
    KafkaException unavailability = metadata.unavailability(nowMs);
    if (unavailability != null) {
      failure = unavailability;
      return;
    }
    for (PartitionQueue queue : queues.active()) {
      PendingProducerBatch oldest = queue.oldest();
      if (oldest != null && nowMs - oldest.createdMs() >= limits.deliveryTimeoutMs()) {
        ApiException last = oldest.lastError();
        failure =
            last != null
                ? last
                : new TimeoutException(
                    "Expiring %s record(s) for %s:%s ms has passed since batch creation"
                        .formatted(
                            oldest.recordCount(), queue.partition, nowMs - oldest.createdMs()));
        return;
      }
    }
  }

  /** Fills requests, one batch per partition in each, while leaders take more of them. */
  private void sendBatches(long nowMs, Consumer<OutgoingRequest> out) {
    boolean again = true;
    while (again) {
      Map<BrokerAddress, List<PendingProducerBatch>> perLeader = new LinkedHashMap<>();
      Map<BrokerAddress, Integer> bytes = new HashMap<>();
      again = false;
      for (PartitionQueue queue : queues.activeNow()) {
        BrokerAddress leader = metadata.current().leader(queue.partition);
        if (leader == null) {
          metadata.markStale();
          continue;
        }
        if (inFlight.getOrDefault(leader.brokerId(), 0) >= limits.maxInFlight()
            || (transaction != null && !transaction.isOpen(queue.partition))) {
          continue;
        }
        PendingProducerBatch batch = due(queue, bytes.getOrDefault(leader, 0), nowMs);
        if (batch != null) {
          queue.onSent(batch);
          if (transaction != null) {
            transaction.sending(queue.partition);
          }
          perLeader.computeIfAbsent(leader, any -> new ArrayList<>()).add(batch);
          bytes.merge(leader, batch.sizeInBytes(), Integer::sum);
          again = true;
        }
      }
      perLeader.forEach((leader, batches) -> {
        inFlight.merge(leader.brokerId(), 1, Integer::sum);
        out.accept(requests.of(leader, batches, metadata.current()));
      });
    }
  }

  private @Nullable PendingProducerBatch due(PartitionQueue queue, int requestBytes, long nowMs) {
    if (queue.needsNewEpoch()) {
      queue.startEpoch(identity.bumped(queue.producer()));
    }
    if (queue.isRecovering()) {
      if (!producer().isPresent() && limits.idempotent()) {
        return null;
      }
      return queue.dueRetry(nowMs);
    }
    PendingProducerBatch first = queue.firstUnsent();
    if (first == null
        || !queue.takesAnother(limits.maxInFlight())
        || !(queue.hasBacklog() || isReady(first, nowMs))) {
      return null;
    }
    if (requestBytes > 0 && requestBytes + first.bufferedBytes() > limits.maxRequestBytes()) {
      return null;
    }
    return queue.takeUnsent(producer());
  }

  private boolean isReady(PendingProducerBatch batch, long nowMs) {
    return flushing
        || batch.isFull(limits.batchSizeBytes())
        || nowMs - batch.createdMs() >= limits.lingerMs()
        || !hasRoom();
  }

  private long computeWakeMs(long nowMs) {
    long wake = queues.isEmpty() || transaction != null ? Long.MAX_VALUE : identity.wakeAtMs();
    for (PartitionQueue queue : queues.active()) {
      PendingProducerBatch oldest = queue.oldest();
      if (oldest == null) {
        continue;
      }
      wake = Math.min(wake, oldest.createdMs() + limits.deliveryTimeoutMs());
      PendingProducerBatch first = queue.firstUnsent();
      if (queue.isRecovering()) {
        wake = queue.hasInFlight() ? wake : Math.min(wake, Math.max(queue.retryAtMs(), nowMs + 1));
      } else if (first != null) {
        long readyMs = first.createdMs() + limits.lingerMs();
        // Ready batches that were not sent wait for a response, not for time.
        wake = readyMs > nowMs ? Math.min(wake, readyMs) : wake;
      }
    }
    return wake;
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    pollDue = true;
    metadata.onBrokerResponded(nowMs);
    if (request.context() == metadata) {
      metadata.onResponse(request, response, nowMs);
    } else if (request.context() == identity) {
      identity.onResponse(response, nowMs);
      failure = failure == null ? identity.failure() : failure;
    } else {
      release(request);
      responses.onProduced(requests.batches(request), (ProduceResponseData) response, nowMs);
      failure = failure == null ? responses.failure() : failure;
    }
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable cause, long nowMs) {
    pollDue = true;
    if (request.context() == metadata) {
      metadata.onFailure(request, cause, nowMs);
      return;
    }
    if (cause instanceof RetriableException) {
      metadata.onUnreachable(request.broker(), cause);
    } else if (failure == null) {
      failure = cause instanceof RuntimeException runtime ? runtime : new ApiException(cause);
    }
    if (request.context() == identity) {
      identity.onFailure(nowMs);
      return;
    }
    release(request);
    NetworkException error =
        new NetworkException(
            "The server disconnected before a response was received: " + cause.getMessage());
    for (PendingProducerBatch batch : requests.batches(request)) {
      responses.retry(batch, error, nowMs);
    }
    failure = failure == null ? responses.failure() : failure;
  }

  private void release(OutgoingRequest request) {
    inFlight.merge(request.broker().brokerId(), -1, Integer::sum);
  }
}
