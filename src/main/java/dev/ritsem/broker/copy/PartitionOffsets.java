package dev.ritsem.broker.copy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.Responses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Asks leaders where partitions begin and end. The stages do not fail: their results have the
 * reasons.
 */
public final class PartitionOffsets {
  private static final int TIMEOUT_MS = 10_000;

  private PartitionOffsets() {}

  /** A partition, with the leader that must respond. */
  public record Wanted(TopicPartition partition, BrokerId leader, int leaderEpoch) {}

  /** What is asked for. */
  public enum Kind {
    LOG_START,
    LAST_STABLE_OFFSET,
    HIGH_WATERMARK,
    LOG_END
  }

  public static CompletionStage<Responses<TopicPartition, Long>> list(
      BrokerClient brokers, Collection<Wanted> wanted, Kind kind) {
    Map<BrokerId, List<Wanted>> byLeader =
        wanted.stream()
            .collect(Collectors.groupingBy(Wanted::leader, TreeMap::new, Collectors.toList()));
    List<CompletionStage<Responses<TopicPartition, Long>>> parts = new ArrayList<>();
    byLeader.forEach((leader, own) ->
        parts.add(
            brokers
                .send(leader, ApiKeys.LIST_OFFSETS, request(own, kind))
                .thenApply(response -> read(own, (ListOffsetsResponseData) response))
                .exceptionally(failure ->
                    Responses.failed(
                        own.stream().map(Wanted::partition).toList(),
                        CompletionCause.of(failure)))));
    return Responses.merged(parts);
  }

  private static ListOffsetsRequestData request(List<Wanted> wanted, Kind kind) {
    long timestamp =
        kind == Kind.LOG_START
            ? ListOffsetsRequest.EARLIEST_TIMESTAMP
            : ListOffsetsRequest.LATEST_TIMESTAMP;
    IsolationLevel isolation =
        kind == Kind.LAST_STABLE_OFFSET
            ? IsolationLevel.READ_COMMITTED
            : IsolationLevel.READ_UNCOMMITTED;
    Map<String, ListOffsetsTopic> topics = new TreeMap<>();
    for (Wanted one : wanted) {
      topics
          .computeIfAbsent(one.partition().topic(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(one.partition().partition())
                  .setCurrentLeaderEpoch(one.leaderEpoch())
                  .setTimestamp(timestamp));
    }
    return new ListOffsetsRequestData()
        .setReplicaId(
            kind == Kind.LOG_END
                ? ListOffsetsRequest.DEBUGGING_REPLICA_ID
                : ListOffsetsRequest.CONSUMER_REPLICA_ID)
        .setIsolationLevel(isolation.id())
        .setTimeoutMs(TIMEOUT_MS)
        .setTopics(List.copyOf(topics.values()));
  }

  private static Responses<TopicPartition, Long> read(
      List<Wanted> wanted, ListOffsetsResponseData response) {
    Map<TopicPartition, Short> errors = new HashMap<>();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    response
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(one -> {
                  TopicPartition name = new TopicPartition(topic.name(), one.partitionIndex());
                  errors.put(name, one.errorCode());
                  if (one.errorCode() == ErrorCode.NONE.code()) {
                    offsets.put(name, one.offset());
                  }
                }));
    Map<TopicPartition, Throwable> failures = new HashMap<>();
    for (Wanted one : wanted) {
      if (!offsets.containsKey(one.partition())) {
        Errors error =
            Errors.forCode(
                errors.getOrDefault(one.partition(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));
        failures.put(one.partition(), error.exception("%s: %s".formatted(one.partition(), error)));
      }
    }
    return new Responses<>(offsets, failures);
  }
}
