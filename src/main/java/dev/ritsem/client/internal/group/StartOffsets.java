package dev.ritsem.client.internal.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The start positions of new partitions: the committed offset, or else where a failed stream began,
 * or {@code auto.offset.reset}.
 */
final class StartOffsets {
  private static final long NEVER = Long.MAX_VALUE;

  private final GroupConsumerLimits limits;
  private final OffsetRequests requests;
  private final FetchCore fetch;
  private final Backoff backoff;
  private int failures;
  private long retryAtMs = Long.MIN_VALUE;
  private long wakeAtMs = NEVER;

  StartOffsets(
      GroupConsumerLimits limits, OffsetRequests requests, FetchCore fetch, Backoff backoff) {
    this.limits = limits;
    this.requests = requests;
    this.fetch = fetch;
    this.backoff = backoff;
  }

  void poll(
      BrokerAddress coordinator,
      List<AssignedPartition> assigned,
      long nowMs,
      Consumer<OutgoingRequest> out) {
    List<AssignedPartition> asking =
        assigned.stream()
            .filter(p -> p.phase() == AssignedPartition.Phase.STARTING && !p.isAsked())
            .toList();
    wakeAtMs =
        asking.stream().mapToLong(this::dueMs).filter(due -> due > nowMs).min().orElse(NEVER);
    asking = asking.stream().filter(p -> dueMs(p) <= nowMs).toList();
    if (asking.isEmpty()) {
      return;
    }
    asking.forEach(partition -> partition.requested(true));
    out.accept(
        new OutgoingRequest(
            coordinator,
            ConnectionPurpose.REQUESTS,
            ApiKeys.OFFSET_FETCH,
            requests.fetch(asking),
            new GroupCall.FetchOffsets(asking)));
  }

  private long dueMs(AssignedPartition partition) {
    return Math.max(retryAtMs, partition.startNotBeforeMs());
  }

  long wakeAtMs() {
    return wakeAtMs;
  }

  /**
   * The response.
   *
   * @return the error of the group as a whole, or NONE
   */
  ErrorCode onResponse(GroupCall.FetchOffsets call, OffsetFetchResponseData response, long nowMs) {
    call.partitions().forEach(partition -> partition.requested(false));
    for (OffsetFetchResponseGroup group : response.groups()) {
      ErrorCode error = ErrorCode.of(group.errorCode());
      if (error != ErrorCode.NONE) {
        onFailure(call, nowMs);
        return error;
      }
      failures = 0;
      start(call, group, nowMs);
    }
    return ErrorCode.NONE;
  }

  private void start(GroupCall.FetchOffsets call, OffsetFetchResponseGroup group, long nowMs) {
    Map<TopicPartition, Long> found = new HashMap<>();
    group
        .topics()
        .forEach(topic -> {
          String name =
              topic.name().isEmpty()
                  ? fetch.metadata().current().name(topic.topicId())
                  : topic.name();
          topic
              .partitions()
              .forEach(partition -> {
                if (name != null && partition.errorCode() == ErrorCode.NONE.code()) {
                  found.put(
                      new TopicPartition(name, partition.partitionIndex()),
                      partition.committedOffset());
                }
              });
        });
    for (AssignedPartition partition : call.partitions()) {
      Long offset = found.get(partition.partition());
      if (partition.phase() != AssignedPartition.Phase.STARTING) {
        continue;
      }
      if (offset == null) {
        // Offsets of a transaction that is still open, or a topic that is not known yet.
        onFailure(call, nowMs);
      } else {
        start(partition, offset);
      }
    }
  }

  private void start(AssignedPartition partition, long committed) {
    partition.read();
    if (committed >= 0) {
      partition.committed(committed);
    }
    Position begin =
        committed >= 0
            ? new Position.Known(committed)
            : partition
                .first()
                .or(limits::reset)
                .orElseThrow(
                    () -> new NoOffsetForPartitionException(Set.of(partition.partition())));
    fetch.assign(partition.partition(), begin);
  }

  void onFailure(GroupCall.FetchOffsets call, long nowMs) {
    call.partitions().forEach(partition -> partition.requested(false));
    failures++;
    retryAtMs = nowMs + backoff.pauseMs(failures);
    wakeAtMs = retryAtMs;
  }
}
