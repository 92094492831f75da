package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.TopicOwner;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Delivers delayed records to the partitions that this broker leads. Looks for new leaderships and
 * delay topics once a second; costs nothing where there are no delay topics. Thread-safe.
 */
public final class DelayedDelivery {
  /** The name of a delay topic is that of its target with this ending. */
  static final String ENDING = ".delayed";

  private static final long CHECK_INTERVAL_MS = 1_000;

  private final Replicas replicas;
  private final ImagePublisher images;
  private final BrokerClient brokers;
  private final CoordinatorLocator groups;
  private final MemoryBudget memory;
  private final Clock clock;
  private final BiConsumer<Long, Runnable> scheduler;
  private final FairExecutor readers;
  private final Map<Key, DelayedPartition> running = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** The topics that {@link #delayTopics} were found in. Used by one check after the other. */
  private volatile @Nullable TopicsImage searched;

  private volatile List<TopicImage> delayTopics = List.of();

  /** A delay partition under one leadership of its target. */
  private record Key(TopicId topic, int partition, int leaderEpoch) {}

  /**
   * @param groups finds group coordinators
   * @param scheduler runs a task after some ms on a thread that may block
   * @param readers run what reads files; the prefixes of topic names take turns
   */
  public DelayedDelivery(
      Replicas replicas,
      ImagePublisher images,
      BrokerClient brokers,
      CoordinatorLocator groups,
      MemoryBudget memory,
      Clock clock,
      BiConsumer<Long, Runnable> scheduler,
      FairExecutor readers) {
    this.replicas = replicas;
    this.images = images;
    this.brokers = brokers;
    this.groups = groups;
    this.memory = memory;
    this.clock = clock;
    this.scheduler = scheduler;
    this.readers = readers;
  }

  /** The topic into which records of a delay topic come; empty for other topics. */
  public static Optional<String> targetOf(String topic) {
    return topic.endsWith(ENDING)
        ? Optional.of(topic.substring(0, topic.length() - ENDING.length()))
        : Optional.empty();
  }

  /** Whether records of its delay topic come into this one. */
  public static boolean isOn(TopicImage target) {
    return target.own(TopicSettings.DELAYED_DELIVERY);
  }

  /**
   * Checks a client that sets a config of a topic. Delayed delivery reads and empties the delay
   * topic and writes to the target, so whoever turns it on must be allowed to do that.
   *
   * @throws WireException INVALID_CONFIG for an internal topic or a delay topic, or
   *     TOPIC_AUTHORIZATION_FAILED
   */
  public static void checkConfig(
      RequestAccess client, String topic, String name, @Nullable String value) {
    if (!name.equals(TopicSettings.DELAYED_DELIVERY.name())
        || value == null
        || !Boolean.parseBoolean(value.trim())) {
      return;
    }
    if (SystemTopics.isManagedByBrokers(topic)) {
      throw new WireException(
          ErrorCode.INVALID_CONFIG,
          "%s is not allowed for the internal topic %s".formatted(name, topic));
    }
    if (topic.endsWith(ENDING)) {
      throw new WireException(
          ErrorCode.INVALID_CONFIG,
          "%s is not allowed for the delay topic %s".formatted(name, topic));
    }
    String source = topic + ENDING;
    if (!client.allows(AclOperation.WRITE, ResourceType.TOPIC, topic)
        || !client.allows(AclOperation.READ, ResourceType.TOPIC, source)
        || !client.allows(AclOperation.DELETE, ResourceType.TOPIC, source)) {
      throw new WireException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "%s requires the Write ACL on %s, and Read and Delete on %s"
              .formatted(name, topic, source));
    }
  }

  /**
   * Whether a client may write to a topic, as far as its records are delivered to another one.
   *
   * @param topics finds a topic by its name
   */
  public static boolean mayFeed(
      RequestAccess client, String topic, Function<String, @Nullable TopicImage> topics) {
    return targetOf(topic)
        .map(topics)
        .filter(DelayedDelivery::isOn)
        .map(target -> client.allows(AclOperation.WRITE, ResourceType.TOPIC, target.name()))
        .orElse(true);
  }

  public void start() {
    scheduler.accept(CHECK_INTERVAL_MS, this::check);
  }

  public void close() {
    closed = true;
  }

  private void check() {
    if (closed) {
      return;
    }
    running.values().forEach(DelayedPartition::endIfWaitingInVain);
    delayTopics().forEach(this::check);
    scheduler.accept(CHECK_INTERVAL_MS, this::check);
  }

  // An image never changes.
  @SuppressWarnings("ReferenceEquality")
  private List<TopicImage> delayTopics() {
    TopicsImage topics = TopicsImage.of(images.current());
    if (topics != searched) {
      delayTopics = topics.all().stream().filter(topic -> topic.name().endsWith(ENDING)).toList();
      searched = topics;
    }
    return delayTopics;
  }

  private void check(TopicImage delayed) {
    String name = delayed.name().substring(0, delayed.name().length() - ENDING.length());
    TopicImage topic = TopicsImage.of(images.current()).find(name);
    int partitions =
        topic == null || SystemTopics.isManagedByBrokers(name) || name.endsWith(ENDING)
            ? 0
            : topic.partitions().size();
    for (int i = 0; i < partitions; i++) {
      Partition partition = replicas.find(new TopicPartition(name, i));
      if (partition != null) {
        PartitionView view = partition.view();
        if (view.role() == Role.LEADER
            && !view.config().isMirror()
            && view.config().value(TopicSettings.DELAYED_DELIVERY)) {
          deliverTo(partition, view.leaderEpoch(), delayed, partitions);
        }
      }
    }
  }

  /** A delay topic with more partitions than its target is spread over all of them. */
  private void deliverTo(Partition target, int leaderEpoch, TopicImage delayed, int step) {
    for (int n = target.id().partition(); n < delayed.partitions().size(); n += step) {
      Key key = new Key(delayed.id(), n, leaderEpoch);
      if (!running.containsKey(key)) {
        Executor blocking = readers.of(new TopicOwner(delayed.name()));
        DelayTopic source = new DelayTopic(delayed, n, images, brokers, groups, blocking);
        DelayedPartition partition =
            new DelayedPartition(source, target, leaderEpoch, memory, clock, blocking);
        running.put(key, partition);
        step(key, partition);
      }
    }
  }

  // Each failure is logged, and the next step follows in any case.
  private void step(Key key, DelayedPartition partition) {
    if (closed) {
      return;
    }
    try {
      Callbacks.onComplete(
          partition.step(),
          (nextMs, failure) -> {
            if (failure != null) {
              retry(key, partition, failure);
            } else if (nextMs == DelayedPartition.ENDED) {
              running.remove(key);
            } else {
              scheduler.accept(nextMs, () -> step(key, partition));
            }
          });
    } catch (RuntimeException e) {
      retry(key, partition, e);
    }
  }

  private void retry(Key key, DelayedPartition partition, Throwable failure) {
    scheduler.accept(partition.failed(failure), () -> step(key, partition));
  }
}
