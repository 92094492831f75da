package dev.ritsem.client.internal.task;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the processed records of a task's repartition topics, which have unlimited retention. It
 * asks again in every interval, which covers failures and earlier owners.
 */
final class RepartitionPurge implements ClientCore {
  private static final Logger LOG = LoggerFactory.getLogger(RepartitionPurge.class);
  private static final long INTERVAL_MS = 30_000;

  /** Commits share the connection, so the broker should not wait for its followers. */
  private static final int BROKER_WAIT_MS = 0;

  private final Set<String> topics;
  private final MetadataCore metadata;
  private Map<TopicIdPartition, Long> processed;
  private long dueMs;

  RepartitionPurge(
      Set<String> topics,
      MetadataCore metadata,
      Map<TopicIdPartition, Long> processed,
      long nowMs) {
    this.topics = topics;
    this.metadata = metadata;
    this.processed = processed;
    this.dueMs = nowMs + INTERVAL_MS;
  }

  void onCommitted(Map<TopicIdPartition, Long> offsets) {
    processed = offsets;
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    if (nowMs < dueMs) {
      return;
    }
    dueMs = nowMs + INTERVAL_MS;
    processed.forEach((input, offset) -> {
      BrokerAddress leader = metadata.current().leader(input.topicPartition());
      if (topics.contains(input.topic())
          && leader != null
          && metadata.current().name(input.topicId()) != null) {
        DeleteRecordsTopic topic =
            new DeleteRecordsTopic()
                .setName(input.topic())
                .setPartitions(
                    List.of(
                        new DeleteRecordsPartition()
                            .setPartitionIndex(input.partition())
                            .setOffset(offset)));
        out.accept(
            new OutgoingRequest(
                leader,
                ConnectionPurpose.REQUESTS,
                ApiKeys.DELETE_RECORDS,
                new DeleteRecordsRequestData()
                    .setTopics(List.of(topic))
                    .setTimeoutMs(BROKER_WAIT_MS),
                input.topicPartition()));
      }
    });
  }

  @Override
  public long wakeAtMs() {
    return dueMs;
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    ((DeleteRecordsResponseData) response)
        .topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(result -> ErrorCode.of(result.errorCode()))
            .filter(error -> error != ErrorCode.NONE && !error.retriable())
            .forEach(error ->
                LOG.warn(
                    "Cannot delete the processed records of {}: {}. The topic grows until the application may delete them.",
                    request.context(),
                    error));
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    LOG.debug(
        "Deleting the processed records of {} failed; the next interval repeats it",
        request.context(),
        failure);
  }
}
