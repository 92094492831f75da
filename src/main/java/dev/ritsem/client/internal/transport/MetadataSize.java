package dev.ritsem.client.internal.transport;

import dev.ritsem.wire.routing.BrokerClient;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Estimates the heap, in bytes, that a client takes to know the partitions of its topics. */
public final class MetadataSize {
  /** With the longest name. */
  private static final int TOPIC_BYTES = 600;

  /** With three replicas. */
  private static final int PARTITION_BYTES = 160;

  private MetadataSize() {}

  /** For a topic with so many partitions. */
  public static int ofTopic(int partitions) {
    return TOPIC_BYTES + PARTITION_BYTES * partitions;
  }

  /**
   * A connector for one client that reports the size of each metadata response, which is always
   * about all of the client's topics.
   */
  public static NodeConnector watching(NodeConnector node, LongConsumer onBytes) {
    BrokerClient watched =
        (broker, api, request, version) ->
            node.brokers()
                .send(broker, api, request, version)
                .thenApply(response -> reported(response, onBytes));
    return new NodeConnector(watched, node.self(), node.nodeClock());
  }

  private static ApiMessage reported(ApiMessage response, LongConsumer onBytes) {
    if (response instanceof MetadataResponseData metadata) {
      onBytes.accept(
          metadata.topics().stream().mapToLong(topic -> ofTopic(topic.partitions().size())).sum());
    }
    return response;
  }
}
