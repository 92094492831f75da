package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PurgeTopics;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has deleted topics purged, the oldest first, when the disk of a log directory is nearly full. So
 * they give way before producers are refused. Used by one thread at a time.
 */
final class TrashSpace {
  private static final Logger logger = LoggerFactory.getLogger(TrashSpace.class);
  private static final int TOPICS_PER_REQUEST_MAX = 1_000;

  private final DirectoryTrash trash;
  private final Path path;
  private final Supplier<ClusterImage> images;
  private final Controller controller;
  private volatile boolean isPurging;

  TrashSpace(ReplicaDirectory directory, Supplier<ClusterImage> images, Controller controller) {
    this.trash = directory.trash();
    this.path = directory.path();
    this.images = images;
    this.controller = controller;
  }

  /**
   * Starts to free space, unless the last request is pending. Blocks.
   *
   * @param missingBytes measures how much is needed
   */
  void free(LongSupplier missingBytes) {
    if (isPurging) {
      return;
    }
    ClusterImage image = images.get();
    Map<TopicId, List<TopicIdPartition>> here =
        trash.all().stream().collect(Collectors.groupingBy(TopicIdPartition::topicId));
    // Before the measurement, so that files whose removal is under way are not missed by both.
    long purgedBytes =
        here.entrySet().stream()
            .filter(topic -> DeletedTopicsImage.findUnpurged(image, topic.getKey()) == null)
            .mapToLong(topic -> sizeOf(topic.getValue()))
            .sum();
    long missing = here.isEmpty() ? 0 : missingBytes.getAsLong() - purgedBytes;
    Iterator<DeletedTopic> oldest =
        here.keySet().stream()
            .map(DeletedTopicsImage.of(image)::find)
            .filter(Objects::nonNull)
            .sorted(DeletedTopic.OLDEST_FIRST)
            .iterator();
    List<TopicId> chosen = new ArrayList<>();
    while (missing > 0 && oldest.hasNext() && chosen.size() < TOPICS_PER_REQUEST_MAX) {
      DeletedTopic topic = oldest.next();
      long bytes = sizeOf(Objects.requireNonNull(here.get(topic.id())));
      if (bytes > 0) {
        logger.warn(
            "The disk of {} is nearly full: purging the deleted topic {} to free {} bytes",
            path,
            topic.name(),
            bytes);
        chosen.add(topic.id());
        missing -= bytes;
      }
    }
    if (!chosen.isEmpty()) {
      purge(chosen);
    }
  }

  private long sizeOf(List<TopicIdPartition> replicas) {
    return replicas.stream().mapToLong(trash::sizeInBytes).sum();
  }

  private void purge(List<TopicId> topics) {
    isPurging = true;
    Callbacks.onComplete(
        controller.ask(new PurgeTopics(topics)),
        (purged, failure) -> {
          if (failure != null) {
            logger.warn("Cannot purge deleted topics; retrying: {}", failure.toString());
          }
          isPurging = false;
        });
  }
}
