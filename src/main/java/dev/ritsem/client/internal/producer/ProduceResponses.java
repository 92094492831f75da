package dev.ritsem.client.internal.producer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Applies produce responses to the sent batches: they are stored, retried, split or rejected, or
 * the producer fails.
 */
final class ProduceResponses {
  /** Errors of invalid records, independent of the batch. */
  private static final Set<ErrorCode> ABOUT_RECORDS =
      Set.of(
          ErrorCode.INVALID_RECORD,
          ErrorCode.INVALID_TIMESTAMP,
          ErrorCode.MESSAGE_TOO_LARGE,
          ErrorCode.RECORD_LIST_TOO_LARGE);

  /** Errors that concern all records of a topic. */
  private static final Set<ErrorCode> ABOUT_TOPICS =
      Set.of(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          ErrorCode.INVALID_TOPIC_EXCEPTION,
          ErrorCode.POLICY_VIOLATION);

  private final ProducerLimits limits;
  private final MetadataCore metadata;
  private final PartitionQueues queues;
  private final Backoff backoff;
  private @Nullable RejectionListener rejections;
  private @Nullable RuntimeException failure;
  private long acknowledgedRecords;
  private long acknowledgedBytes;
  private long retriedRecords;

  ProduceResponses(
      ProducerLimits limits, MetadataCore metadata, PartitionQueues queues, Backoff backoff) {
    this.limits = limits;
    this.metadata = metadata;
    this.queues = queues;
    this.backoff = backoff;
  }

  /** Sets a listener, which can accept rejected records. */
  void tolerate(RejectionListener rejections) {
    this.rejections = rejections;
  }

  /** The failure that cannot be retried, or null. */
  @Nullable RuntimeException failure() {
    return failure;
  }

  void report(MetricSample sample) {
    sample.add(StreamMetric.PRODUCER_RECORDS, acknowledgedRecords);
    sample.add(StreamMetric.PRODUCER_BYTES, acknowledgedBytes);
    sample.add(StreamMetric.PRODUCER_RECORDS_RETRIED, retriedRecords);
  }

  /** Processes a response. */
  void onProduced(List<PendingProducerBatch> batches, ProduceResponseData response, long nowMs) {
    if (limits.acks() == 0) {
      batches.forEach(batch -> acknowledge(batch, -1L, -1L));
      return;
    }
    Map<TopicPartition, PendingProducerBatch> waiting = new HashMap<>();
    batches.forEach(batch -> waiting.put(batch.partition(), batch));
    for (TopicProduceResponse topic : response.responses()) {
      String name =
          topic.name().isEmpty() ? metadata.current().name(topic.topicId()) : topic.name();
      for (PartitionProduceResponse partition : topic.partitionResponses()) {
        PendingProducerBatch batch =
            name == null ? null : waiting.remove(new TopicPartition(name, partition.index()));
        if (batch != null) {
          noteLeader(batch.partition(), partition, response);
          onResult(batch, partition, nowMs);
        }
      }
    }
    NetworkException unanswered =
        new NetworkException("The response did not include the partition.");
    waiting.values().forEach(batch -> retry(batch, unanswered, nowMs));
  }

  private void noteLeader(
      TopicPartition partition, PartitionProduceResponse result, ProduceResponseData response) {
    int leader = result.currentLeader().leaderId();
    NodeEndpoint endpoint = response.nodeEndpoints().find(leader);
    BrokerAddress address =
        endpoint == null ? null : new BrokerAddress(leader, endpoint.host(), endpoint.port());
    metadata.onLeader(partition, leader, result.currentLeader().leaderEpoch(), address);
  }

  private void onResult(PendingProducerBatch batch, PartitionProduceResponse result, long nowMs) {
    ErrorCode error = ErrorCode.of(result.errorCode());
    switch (error) {
      case NONE -> acknowledge(batch, result.baseOffset(), result.logAppendTimeMs());
      // It is stored already, longer ago than the broker remembers offsets.
      case DUPLICATE_SEQUENCE_NUMBER -> acknowledge(batch, -1L, -1L);
      case OUT_OF_ORDER_SEQUENCE_NUMBER -> {
        if (batch.sentBehindAnother()) {
          // The previous batch has not arrived; both are retried in order.
          retry(batch, exception(error, batch, result), nowMs);
        } else {
          failure = exception(error, batch, result);
        }
      }
      case UNKNOWN_PRODUCER_ID -> {
        if (queues.areTransactional()) {
          // Only the coordinator raises the epoch, when it ends the transaction.
          failure = exception(error, batch, result);
        } else {
          queues.of(batch).demandNewEpoch();
          retry(batch, exception(error, batch, result), nowMs);
        }
      }
      case MESSAGE_TOO_LARGE -> {
        if (batch.recordCount() > 1) {
          queues.of(batch).onSplit(batch, batch.split());
        } else {
          reject(batch, error, exception(error, batch, result), nowMs);
        }
      }
      default -> {
        if (error.retriable()) {
          metadata.markStale();
          retry(batch, exception(error, batch, result), nowMs);
        } else {
          reject(batch, error, exception(error, batch, result), nowMs);
        }
      }
    }
  }

  static boolean isRejection(ErrorCode error) {
    return ABOUT_RECORDS.contains(error) || ABOUT_TOPICS.contains(error);
  }

  /** Processes a batch that the broker never accepts. */
  private void reject(PendingProducerBatch batch, ErrorCode error, ApiException cause, long nowMs) {
    boolean aboutRecords = ABOUT_RECORDS.contains(error);
    if (rejections == null || !isRejection(error)) {
      failure = cause;
    } else if (aboutRecords && batch.recordCount() > 1) {
      // Some records are invalid: the batch is split until only these are left.
      queues.of(batch).onSplit(batch, batch.split());
    } else if (queues.of(batch).waitsForEarlier(batch)) {
      retry(batch, cause, nowMs);
    } else if (rejections.onRejected(batch, cause)) {
      queues.onRejected(batch);
      batch.onRejected(cause);
    } else {
      failure = cause;
    }
  }

  private static ApiException exception(
      ErrorCode error, PendingProducerBatch batch, PartitionProduceResponse result) {
    Errors kafka = Errors.forCode(error.code());
    String message = result.errorMessage() == null ? kafka.message() : result.errorMessage();
    // The broker's summary of rejected records is a dump of Java objects, as in Apache Kafka.
    String reason =
        result.recordErrors().stream()
            .filter(record -> record.batchIndexErrorMessage() != null)
            .findFirst()
            .map(record ->
                "the batch was rejected because of its record at index %s: %s"
                    .formatted(record.batchIndex(), record.batchIndexErrorMessage()))
            .orElse(message);
    return kafka.exception(batch.partition() + ": " + reason);
  }

  /** Sends a batch again after a pause: it may not be stored. */
  void retry(PendingProducerBatch batch, ApiException error, long nowMs) {
    PartitionQueue queue = queues.of(batch);
    batch.onRetry(error);
    retriedRecords += batch.recordCount();
    if (batch.attempts() > limits.retries()) {
      failure = failure == null ? error : failure;
    }
    queue.onRetry(nowMs + backoff.pauseMs(queue.failures() + 1));
  }

  private void acknowledge(PendingProducerBatch batch, long baseOffset, long logAppendTimeMs) {
    acknowledgedRecords += batch.recordCount();
    acknowledgedBytes += batch.sizeInBytes();
    batch.onAcknowledged(baseOffset, logAppendTimeMs);
    queues.onAcknowledged(batch);
  }
}
