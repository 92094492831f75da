package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of this broker's replicas between two metadata images, like Kafka's class of the same
 * name. Not thread-safe.
 */
final class LocalReplicaChanges {
  private final BrokerId self;
  private final Supplier<Settings> settings;
  private final long earlyExpirationMs;
  private final Listener listener;

  /** The topics of the last image, with their effective configuration. */
  private final Map<TopicId, KnownTopic> topics = new HashMap<>();

  /** The settings from which the configuration of the topics follows. */
  private Settings inForce;

  /** That of all topics without settings of their own. */
  private @Nullable LogConfig common;

  /**
   * @param config null without a replica on this broker: it takes more memory than the topic
   */
  private record KnownTopic(TopicImage image, @Nullable LogConfig config) {}

  /** Receives each change. */
  interface Listener {
    /** The partition has a replica on this broker. */
    void changed(TopicIdPartition id, PartitionRegistration registration, LogConfig config);

    /** The same, but only the configuration of its topic has changed. */
    default void reconfigured(
        TopicIdPartition id, PartitionRegistration registration, LogConfig config) {
      changed(id, registration, config);
    }

    /** The partition has no replica on this broker, but may have had one. */
    void isElsewhere(TopicIdPartition id);

    /** The topic was deleted. */
    void deleted(TopicIdPartition id);
  }

  LocalReplicaChanges(
      BrokerId self, Supplier<Settings> settings, long earlyExpirationMs, Listener listener) {
    this.self = self;
    this.settings = settings;
    this.inForce = settings.get();
    this.earlyExpirationMs = earlyExpirationMs;
    this.listener = listener;
  }

  void follow(ClusterImage image) {
    List<TopicId> gone =
        topics.keySet().stream().filter(id -> TopicsImage.of(image).find(id) == null).toList();
    gone.forEach(this::delete);
    reconfigure(settings.get());
    TopicsImage.of(image).all().forEach(this::follow);
  }

  /** The broker's settings are the defaults of its topics. */
  private void reconfigure(Settings now) {
    boolean changes = now != inForce && !LogConfig.of(Map.of(), now).equals(defaults());
    common = now == inForce ? common : null;
    inForce = now;
    if (changes) {
      List.copyOf(topics.values()).forEach(topic -> repeat(topic.image()));
    }
  }

  private LogConfig defaults() {
    return LogConfig.of(Map.of(), inForce);
  }

  /** Reports all partitions of a topic again. */
  private void repeat(TopicImage topic) {
    topics.remove(topic.id());
    follow(topic);
  }

  /** Reports one partition again, as deleted if its topic is gone. */
  void repeat(TopicIdPartition id) {
    KnownTopic topic = topics.get(id.topicId());
    PartitionRegistration registration =
        topic == null ? null : topic.image().partition(id.partition());
    if (topic == null || registration == null) {
      listener.deleted(id);
    } else {
      report(id, registration, topic.config());
    }
  }

  private void report(
      TopicIdPartition id, PartitionRegistration registration, @Nullable LogConfig config) {
    if (registration.hasReplica(self)) {
      listener.changed(id, registration, Objects.requireNonNull(config));
    } else {
      listener.isElsewhere(id);
    }
  }

  private void delete(TopicId id) {
    KnownTopic known = Objects.requireNonNull(topics.remove(id));
    for (int partition = 0; partition < known.image().partitions().size(); partition++) {
      listener.deleted(new TopicIdPartition(id, known.image().name(), partition));
    }
  }

  private void follow(TopicImage topic) {
    KnownTopic known = topics.get(topic.id());
    if (known != null && known.image().equals(topic)) {
      return;
    }
    boolean sameConfig =
        known != null
            && known.image().configs().equals(topic.configs())
            && known.image().tieredEpoch() == topic.tieredEpoch();
    LogConfig before = known == null ? null : known.config();
    LogConfig config = null;
    if (topic.partitions().stream().anyMatch(partition -> partition.hasReplica(self))) {
      LogConfig now = before != null && sameConfig ? before : configOf(topic);
      // Replicas keep the instance that they have; new ones share it.
      config = sameConfig || !now.equals(before) ? now : before;
    }
    topics.put(topic.id(), new KnownTopic(topic, config));
    for (int partition = 0; partition < topic.partitions().size(); partition++) {
      PartitionRegistration registration = topic.partitions().get(partition);
      if (known == null || concerns(known.image().partition(partition), registration)) {
        report(new TopicIdPartition(topic.id(), topic.name(), partition), registration, config);
      } else if (!sameConfig && registration.hasReplica(self)) {
        listener.reconfigured(
            new TopicIdPartition(topic.id(), topic.name(), partition),
            registration,
            Objects.requireNonNull(config));
      }
    }
  }

  /**
   * Whether the change affects the local replica. Only the leader and a replica with a report need
   * changes of the ISR.
   */
  private boolean concerns(@Nullable PartitionRegistration before, PartitionRegistration now) {
    return before == null
        || before.leaderEpoch() != now.leaderEpoch()
        || before.hasReplica(self) != now.hasReplica(self)
        || before.recovery().comparing() != now.recovery().comparing()
        || ((now.isLedBy(self) || hasReport(before) || hasReport(now)) && !now.equals(before));
  }

  private boolean hasReport(PartitionRegistration registration) {
    return registration.recovery().reportOf(self) != null || registration.recovery().differs(self);
  }

  private LogConfig configOf(TopicImage topic) {
    if (!topic.configs().isEmpty() || topic.tieredEpoch() > 0) {
      return readConfigOf(topic);
    }
    LogConfig known = common == null ? readConfigOf(topic) : common;
    common = known;
    return known;
  }

  private LogConfig readConfigOf(TopicImage topic) {
    return LogConfig.of(topic.configs(), inForce)
        .withTieredEpoch(topic.tieredEpoch())
        .withEarlyExpirationMs(earlyExpirationMs);
  }
}
