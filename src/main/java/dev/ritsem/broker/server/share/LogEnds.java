package dev.ritsem.broker.server.share;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.internals.ListOffsetsHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.internals.LogContext;

/** Requests the log end offsets of partitions from their leaders. Thread-safe. */
public final class LogEnds {
  /** The result if the leader did not say. */
  private static final long UNKNOWN = -1;

  private static final int TIMEOUT_MS = 5_000;

  private final ImagePublisher images;
  private final ClusterClient cluster;

  public LogEnds(ImagePublisher images, ClusterClient cluster) {
    this.images = images;
    this.cluster = cluster;
  }

  /**
   * The high watermark of a partition; -1 if it is not known.
   *
   * @param payer the account of the user who asks, whose requests get a connection of their own
   */
  public CompletionStage<Long> of(String topic, int partition, String payer) {
    TopicImage image = TopicsImage.of(images.current()).find(topic);
    BrokerId leader = image == null ? null : image.leader(partition);
    if (leader == null) {
      return CompletableFuture.completedFuture(UNKNOWN);
    }
    TopicPartition id = new TopicPartition(topic, partition);
    return new ClusterClient(PayerTag.on(cluster.brokers(), () -> payer), cluster.any())
        .at(
            leader,
            List.of(id),
            new ListOffsetsHandler(
                Map.of(id, ListOffsetsRequest.LATEST_TIMESTAMP),
                new ListOffsetsOptions(),
                new LogContext(),
                TIMEOUT_MS))
        .thenApply(found -> found.all().values().iterator().next().offset())
        .exceptionally(failure -> UNKNOWN);
  }
}
