package dev.ritsem.broker.coordinator;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the coordinator of an entity: the leader of the entity's partition. Creates the topic on
 * first use; concurrent callers wait for the same creation. Thread-safe; does not block.
 */
public final class CoordinatorLocator {
  private static final Logger logger = LoggerFactory.getLogger(CoordinatorLocator.class);
  private static final Duration CREATION_LIMIT = Duration.ofSeconds(10);

  /** Pause after a failed creation of the topic, because clients retry often. */
  private static final Duration CREATION_PAUSE = Duration.ofMillis(500);

  private final CoordinatorTopic topic;
  private final ImagePublisher images;
  private final Controller controller;
  private final Clock clock;

  /** The current or last creation; guarded by this. */
  private CompletableFuture<ErrorCode> creation = CompletableFuture.completedFuture(ErrorCode.NONE);

  /** Earliest time of the next creation; guarded by this. */
  private long notBeforeNanos;

  /**
   * @param controller completes its requests when this node's image has the change
   */
  public CoordinatorLocator(
      CoordinatorTopic topic, ImagePublisher images, Controller controller, Clock clock) {
    this.topic = topic;
    this.images = images;
    this.controller = controller;
    this.clock = clock;
    this.notBeforeNanos = clock.nanoTime();
  }

  /**
   * Returns the coordinator of an entity.
   *
   * @return fails with a {@link WireException} of COORDINATOR_NOT_AVAILABLE if the topic cannot be
   *     created yet (for example with too few brokers) or the partition has no leader
   */
  public CompletionStage<BrokerRegistration> locate(String entityId) {
    ClusterImage image = images.current();
    TopicImage existing = TopicsImage.of(image).find(topic.name());
    if (existing != null) {
      return leader(entityId, existing, image);
    }
    return created()
        .thenCompose(error -> {
          ClusterImage after = images.current();
          TopicImage made = TopicsImage.of(after).find(topic.name());
          return made == null
              ? CompletableFuture.failedFuture(
                  notAvailable("The topic " + topic.name() + " is not in the metadata yet"))
              : leader(entityId, made, after);
        });
  }

  private CompletionStage<BrokerRegistration> leader(
      String entityId, TopicImage found, ClusterImage image) {
    int partition = CoordinatorTopic.partitionOf(entityId, found.partitions().size());
    BrokerId leader = found.leader(partition);
    BrokerRegistration broker =
        leader == null || !BrokersImage.of(image).isActive(leader)
            ? null
            : BrokersImage.of(image).find(leader);
    return broker == null
        ? CompletableFuture.failedFuture(
            notAvailable("Partition " + topic.name() + "-" + partition + " has no leader"))
        : CompletableFuture.completedFuture(broker);
  }

  private synchronized CompletionStage<ErrorCode> created() {
    if (creation.isDone() && clock.nanoTime() - notBeforeNanos >= 0) {
      logger.info(
          "Creating topic {} with {} partitions and replication factor {}",
          topic.name(),
          topic.partitions(),
          topic.replicationFactor());
      creation =
          controller
              .ask(new CreateTopics(List.of(topic.asNewTopic()), false), CREATION_LIMIT)
              .handle(this::ended)
              .toCompletableFuture();
    }
    return creation;
  }

  private synchronized ErrorCode ended(
      @Nullable List<TopicResult> results, @Nullable Throwable failure) {
    notBeforeNanos = clock.nanoTime() + CREATION_PAUSE.toNanos();
    if (results == null) {
      logger.warn("Failed to create topic {}; retrying on the next request", topic.name(), failure);
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }
    TopicResult result = results.get(0);
    if (!result.succeeded() && result.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
      logger.warn(
          "Failed to create topic {}: {}: {}; retrying on the next request",
          topic.name(),
          result.error(),
          result.message());
    }
    return result.error();
  }

  private static WireException notAvailable(String message) {
    return new WireException(ErrorCode.COORDINATOR_NOT_AVAILABLE, message);
  }
}
