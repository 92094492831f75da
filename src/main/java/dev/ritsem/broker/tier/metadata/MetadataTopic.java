package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.routing.KeyPartitioner;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topic {@code __remote_log_metadata}: its partitions, and its creation. Thread-safe; does not
 * block.
 */
final class MetadataTopic {
  static final String NAME = SystemTopics.REMOTE_LOG_METADATA;

  private static final Duration CREATION_LIMIT = Duration.ofSeconds(10);
  private static final Logger log = LoggerFactory.getLogger(MetadataTopic.class);

  private final ImagePublisher images;
  private final Controller controller;
  private final MetadataTopicSettings settings;
  private final Timers timer;
  private final Backoff pauses;

  /** Whether a creation runs, or waits for its repetition. */
  private final AtomicBoolean creating = new AtomicBoolean();

  private volatile @Nullable String problem;

  /**
   * @param timer runs a task after some ms
   */
  MetadataTopic(
      ImagePublisher images,
      Controller controller,
      MetadataTopicSettings settings,
      Timers timer,
      Backoff pauses) {
    this.images = images;
    this.controller = controller;
    this.settings = settings;
    this.timer = timer;
    this.pauses = pauses;
  }

  /** The topic in this node's metadata; null if it does not exist yet. */
  @Nullable TopicImage image() {
    return TopicsImage.of(images.current()).find(NAME);
  }

  /** Whether an operator, or Apache Kafka before a takeover, has enabled compaction. */
  static boolean isCompacted(TopicImage topic) {
    return topic
        .configs()
        .getOrDefault(TopicSettings.CLEANUP_POLICY.name(), "")
        .contains("compact");
  }

  /** Where the segments of a partition are, computed as Kafka does. */
  static int partitionOf(TopicIdPartition id, int partitions) {
    Uuid topic = id.topicId();
    int hash =
        Objects.hash(
            topic.getLeastSignificantBits(), topic.getMostSignificantBits(), id.partition());
    byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(hash).array();
    return KeyPartitioner.partitionOf(bytes, partitions);
  }

  /** Creates the topic if it does not exist, and tries until it does. */
  void create() {
    if (image() == null && creating.compareAndSet(false, true)) {
      create(1);
    }
  }

  private void create(int attempt) {
    NewTopic wanted =
        new NewTopic(
            NAME, settings.partitions(), settings.replicationFactor(), settings.topicConfigs());
    Callbacks.onComplete(
        controller.ask(new CreateTopics(List.of(wanted), false), CREATION_LIMIT),
        (results, failure) -> created(results, failure, attempt));
  }

  private void created(
      @Nullable List<TopicResult> results, @Nullable Throwable failure, int attempt) {
    TopicResult result = results == null ? null : results.get(0);
    if (result != null
        && (result.succeeded() || result.error() == ErrorCode.TOPIC_ALREADY_EXISTS)) {
      if (result.succeeded()) {
        log.info(
            "Topic {} created with {} partitions and replication factor {}",
            NAME,
            result.partitions(),
            result.replicationFactor());
      }
      problem = null;
      creating.set(false);
      return;
    }
    problem =
        "topic %s cannot be created yet: %s"
            .formatted(
                NAME,
                result == null
                    ? CompletionCause.ofNullable(failure)
                    : result.error() + ": " + result.message());
    timer.afterMs(
        pauses.pauseMs(attempt),
        () -> {
          if (image() == null) {
            create(attempt + 1);
          } else {
            problem = null;
            creating.set(false);
          }
        });
  }

  /** Why the topic does not exist. */
  String problem() {
    String known = problem;
    return known == null ? "topic %s is being created".formatted(NAME) : known;
  }
}
