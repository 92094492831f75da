package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.RequestDeadline;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.TopicPermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResultCollection;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResultCollection;

/**
 * Raises the log start offset of partitions (KIP-107). Versions 0 to 2. Internal topics are
 * rejected: coordinators would lose their state.
 */
public final class DeleteRecordsHandler implements RequestHandler<DeleteRecordsRequestData> {
  private static final long UNKNOWN_OFFSET = -1;

  /** A client without time still gets the result of a partition without followers, as in Kafka. */
  private static final int TIMEOUT_MS_MIN = 1_000;

  private final PartitionLookup partitions;

  public DeleteRecordsHandler(PartitionLookup partitions) {
    this.partitions = partitions;
  }

  @Override
  public void handle(DeleteRecordsRequestData request, RequestContext context, Reply reply) {
    TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.DELETE);
    Map<String, Map<Integer, Long>> offsets = offsets(request);
    DeleteRecordsResponseData response = withoutResults(offsets);
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (DeleteRecordsTopicResult topic : response.topics()) {
      Map<Integer, Long> ofTopic = Objects.requireNonNull(offsets.get(topic.name()));
      for (DeleteRecordsPartitionResult result : topic.partitions()) {
        long offset = Objects.requireNonNull(ofTopic.get(result.partitionIndex()));
        ends.add(
            RequestDeadline.within(
                    Math.max(TIMEOUT_MS_MIN, request.timeoutMs()),
                    context,
                    delete(
                        topic.name(),
                        result.partitionIndex(),
                        offset,
                        permissions,
                        context.access()),
                    failed(ErrorCode.REQUEST_TIMED_OUT))
                .exceptionally(failure -> failed(Refusal.of(failure).error()))
                .thenAccept(end ->
                    result.setErrorCode(end.error().code()).setLowWatermark(end.lowWatermark())));
      }
    }
    ResponseSender.sendWhenDone(
        CompletableFuture.allOf(ends.toArray(new CompletableFuture<?>[0]))
            .thenApply(done -> response),
        answer -> answer,
        refusal -> response,
        reply);
  }

  /** As in Kafka, the last offset counts for a partition that is named again. */
  private static Map<String, Map<Integer, Long>> offsets(DeleteRecordsRequestData request) {
    Map<String, Map<Integer, Long>> offsets = new LinkedHashMap<>();
    for (DeleteRecordsTopic topic : request.topics()) {
      Map<Integer, Long> ofTopic =
          offsets.computeIfAbsent(topic.name(), first -> new LinkedHashMap<>(2));
      topic.partitions().forEach(one -> ofTopic.put(one.partitionIndex(), one.offset()));
    }
    return offsets;
  }

  private static DeleteRecordsResponseData withoutResults(Map<String, Map<Integer, Long>> offsets) {
    List<DeleteRecordsTopicResult> topics = new ArrayList<>();
    offsets.forEach((topic, ofTopic) -> {
      List<DeleteRecordsPartitionResult> results =
          ofTopic.keySet().stream()
              .map(index -> new DeleteRecordsPartitionResult().setPartitionIndex(index))
              .toList();
      topics.add(
          new DeleteRecordsTopicResult()
              .setName(topic)
              .setPartitions(
                  KeyedResults.of(
                      results, offsets.size(), DeleteRecordsPartitionResultCollection::new)));
    });
    return new DeleteRecordsResponseData()
        .setTopics(KeyedResults.of(topics, DeleteRecordsTopicResultCollection::new));
  }

  private CompletableFuture<DeleteRecordsResult> delete(
      String topic,
      int partition,
      long offset,
      TopicPermissions permissions,
      RequestAccess access) {
    if (!permissions.allow(topic)) {
      return CompletableFuture.completedFuture(failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
    }
    if (SystemTopics.isInternal(topic)) {
      return CompletableFuture.completedFuture(failed(ErrorCode.INVALID_TOPIC_EXCEPTION));
    }
    if (!access.isTrustedWith(topic)) {
      return CompletableFuture.completedFuture(failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
    }
    try {
      return partitions.byName(topic, partition).deleteRecords(offset).toCompletableFuture();
    } catch (WireException e) {
      return CompletableFuture.completedFuture(failed(e.error()));
    }
  }

  private static DeleteRecordsResult failed(ErrorCode error) {
    return new DeleteRecordsResult(error, null, UNKNOWN_OFFSET);
  }
}
