package dev.ritsem.client.internal.task;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.Original;
import dev.ritsem.wire.protocol.WireIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the inputs of a checkpoint were created again, or copied by a link under new
 * IDs. Only then are its offsets still valid. It sends nothing while the IDs are the same, and
 * otherwise retries for as long as it is polled.
 */
final class CopiedInputs implements ClientCore {
  private final MetadataCore metadata;
  private final Backoff backoff;
  private final Map<TopicIdPartition, Long> offsets;

  /** The present IDs of the topics to ask about. */
  private final Map<String, Uuid> changed = new TreeMap<>();

  private long sendAtMs = Long.MIN_VALUE;
  private int failures;

  /** The metadata must have the inputs, and the caller keeps polling them. */
  CopiedInputs(Map<TopicIdPartition, Long> checkpointed, MetadataCore metadata, Backoff backoff) {
    this.metadata = metadata;
    this.backoff = backoff;
    this.offsets = new HashMap<>(checkpointed);
    for (TopicIdPartition input : checkpointed.keySet()) {
      TopicMetadata present = metadata.current().usable(input.topic());
      if (present != null && !present.id().equals(input.topicId())) {
        changed.put(input.topic(), present.id());
      }
    }
  }

  /** The checkpoint's offsets, with the IDs of the copies; null until those are known. */
  @Nullable Map<TopicIdPartition, Long> offsets() {
    return changed.isEmpty() ? offsets : null;
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    if (!changed.isEmpty() && nowMs >= sendAtMs) {
      sendAtMs = Long.MAX_VALUE;
      DescribeConfigsRequestData request = new DescribeConfigsRequestData();
      changed
          .keySet()
          .forEach(topic ->
              request
                  .resources()
                  .add(
                      new DescribeConfigsResource()
                          .setResourceType(ConfigResource.Type.TOPIC.id())
                          .setResourceName(topic)
                          .setConfigurationKeys(List.of(LinkConfigs.COPIED_FROM))));
      out.accept(
          new OutgoingRequest(
              metadata.anyBroker(),
              ConnectionPurpose.REQUESTS,
              ApiKeys.DESCRIBE_CONFIGS,
              request,
              this));
    }
  }

  @Override
  public long wakeAtMs() {
    return changed.isEmpty() ? Long.MAX_VALUE : sendAtMs;
  }

  /**
   * Without the permission, a topic counts as created again, which the group's offsets then
   * contradict.
   */
  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    for (DescribeConfigsResult result : ((DescribeConfigsResponseData) response).results()) {
      Uuid present =
          ErrorCode.of(result.errorCode()).retriable()
              ? null
              : changed.remove(result.resourceName());
      if (present != null) {
        result
            .configs()
            .forEach(config ->
                rename(result.resourceName(), present, Original.parseAll(config.value())));
      }
    }
    sendAtMs = nowMs + backoff.pauseMs(++failures);
  }

  private void rename(String topic, Uuid present, List<Original> originals) {
    for (TopicIdPartition input : List.copyOf(offsets.keySet())) {
      if (input.topic().equals(topic)
          && originals.stream()
              .anyMatch(one -> WireIds.uuid(one.topicId()).equals(input.topicId()))) {
        offsets.put(new TopicIdPartition(present, input.topicPartition()), offsets.remove(input));
      }
    }
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    metadata.onUnreachable(request.broker(), failure);
    sendAtMs = nowMs + backoff.pauseMs(++failures);
  }
}
