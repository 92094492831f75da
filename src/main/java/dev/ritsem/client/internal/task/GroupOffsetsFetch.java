package dev.ritsem.client.internal.task;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.CoordinatorLookup;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.state.ApplicationTopics;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the stable group offsets of a task's inputs (KIP-447), and retries for as long as it is
 * polled.
 */
final class GroupOffsetsFetch implements ClientCore {
  private final ApplicationTopics topics;
  private final int partition;
  private final MetadataCore metadata;
  private final Backoff backoff;
  private final CoordinatorLookup lookup;
  private long sendAtMs = Long.MIN_VALUE;
  private long wakeAtMs;
  private int failures;
  private @Nullable Map<TopicIdPartition, OffsetAndMetadata> offsets;

  private record Asked(List<TopicMetadata> inputs) {}

  /** The caller keeps polling the metadata. */
  GroupOffsetsFetch(CoreFactory cores, int partition, MetadataCore metadata) {
    this.topics = cores.topics();
    this.partition = partition;
    this.metadata = metadata;
    this.backoff = cores.backoff();
    this.lookup =
        new CoordinatorLookup(
            CoordinatorType.GROUP, topics.applicationId(), metadata, backoff, this);
    topics.inputs().forEach(metadata::want);
  }

  /** The offsets that exist; null until they have been fetched. */
  @Nullable Map<TopicIdPartition, OffsetAndMetadata> offsets() {
    return offsets;
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    lookup.poll(nowMs, out);
    BrokerAddress coordinator = lookup.coordinator();
    List<TopicMetadata> inputs =
        topics.inputs().stream()
            .flatMap(topic -> Stream.ofNullable(metadata.current().usable(topic)))
            .toList();
    if (coordinator != null && nowMs >= sendAtMs && inputs.size() == topics.inputs().size()) {
      sendAtMs = Long.MAX_VALUE;
      OffsetFetchRequestGroup group =
          new OffsetFetchRequestGroup().setGroupId(topics.applicationId());
      inputs.forEach(input ->
          group
              .topics()
              .add(
                  new OffsetFetchRequestTopics()
                      .setName(input.name())
                      .setTopicId(input.id())
                      .setPartitionIndexes(List.of(partition))));
      out.accept(
          new OutgoingRequest(
              coordinator,
              ConnectionPurpose.REQUESTS,
              ApiKeys.OFFSET_FETCH,
              new OffsetFetchRequestData().setRequireStable(true).setGroups(List.of(group)),
              new Asked(inputs)));
    }
    wakeAtMs = sendAtMs > nowMs ? Math.min(sendAtMs, lookup.wakeAtMs()) : lookup.wakeAtMs();
  }

  @Override
  public long wakeAtMs() {
    return wakeAtMs;
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    if (!(request.context() instanceof Asked asked)) {
      succeeded(lookup.onResponse((FindCoordinatorResponseData) response, nowMs).code());
      return;
    }
    var group = ((OffsetFetchResponseData) response).groups().get(0);
    boolean complete = succeeded(group.errorCode());
    Map<TopicIdPartition, OffsetAndMetadata> found = new HashMap<>();
    for (var topic : group.topics()) {
      TopicMetadata input =
          asked.inputs().stream()
              .filter(one -> one.name().equals(topic.name()) || one.id().equals(topic.topicId()))
              .findAny()
              .orElseThrow();
      var committed = topic.partitions().get(0);
      complete &= succeeded(committed.errorCode());
      if (committed.committedOffset() >= 0) {
        found.put(
            new TopicIdPartition(input.id(), partition, input.name()),
            new OffsetAndMetadata(committed.committedOffset(), committed.metadata()));
      }
    }
    if (complete) {
      offsets = found;
    } else {
      retry(request, nowMs);
    }
  }

  /** Returns false for a retriable error, and throws any other. */
  private boolean succeeded(short code) {
    Errors error = Errors.forCode(code);
    if (error != Errors.NONE && !ErrorCode.of(code).retriable()) {
      throw error.exception(
          "Cannot fetch the offsets of group %s: %s"
              .formatted(topics.applicationId(), error.message()));
    }
    return error == Errors.NONE;
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    metadata.onUnreachable(request.broker(), failure);
    if (request.context() instanceof Asked) {
      retry(request, nowMs);
    } else {
      lookup.onFailure(nowMs);
    }
  }

  private void retry(OutgoingRequest request, long nowMs) {
    metadata.markStale();
    lookup.wrong(request.broker(), nowMs);
    sendAtMs = nowMs + backoff.pauseMs(++failures);
  }
}
