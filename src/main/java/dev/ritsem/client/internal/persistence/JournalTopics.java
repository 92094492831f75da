package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.actor.ActorSystem;
import akka.pattern.Patterns;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.wire.calls.KeySequences;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/**
 * The three topics of a journal: their names, their creation and the check of their configs.
 *
 * @param events contains only events and erasure markers, so a key's sequence numbers are those of
 *     its entity
 * @param partitions of topics that do not exist yet
 */
record JournalTopics(String events, int partitions) {
  private static final short REPLICAS = 3;
  private static final int DESCRIBE_RETRIES = 50;
  private static final Duration DESCRIBE_PAUSE = Duration.ofMillis(100);

  /** The broker refuses all configs that would remove records from such a topic. */
  private static final Map<String, String> INDEXED = Map.of(KeySequences.TOPIC_CONFIG, "true");

  private static final Map<String, String> COMPACTED =
      Map.of(
          "cleanup.policy",
          "compact",
          "ritsem.record.ttl.ms",
          "-1",
          "unclean.leader.election.enable",
          "false");

  private static final String ERASURE_LAG_MS = Long.toString(Duration.ofDays(1).toMillis());

  /** Compaction skips the active segment, so small segments free the disk sooner. */
  private static final int SNAPSHOT_SEGMENT_BYTES = 64 * 1024 * 1024;

  /** Has each entity's {@link SnapshotCatalog}. */
  String metadata() {
    return events + "-metadata";
  }

  /** Has the contents of the snapshots, which compaction removes after their deletion. */
  String snapshots() {
    return events + "-snapshots";
  }

  private List<String> all() {
    return List.of(events, metadata(), snapshots());
  }

  private Map<String, String> required(String topic) {
    return topic.equals(snapshots()) ? COMPACTED : INDEXED;
  }

  /** Creates or checks the topics, and returns the actual partition count of the events. */
  CompletionStage<Integer> prepare(Admin admin, ActorSystem system) {
    return admin
        .describeTopicConfigs(all())
        .thenCompose(found ->
            found.containsKey(events)
                ? completedFuture(found)
                : checkUnused(admin, found).thenCompose(_ -> createAll(admin, system)))
        .thenAccept(found -> all().forEach(topic -> check(topic, found.get(topic))))
        .thenCompose(checked -> admin.describeTopic(events))
        .thenApply(description -> description.partitions().size());
  }

  /** The snapshots of an earlier journal would hide the events of a new one. */
  private CompletionStage<?> checkUnused(Admin admin, Map<String, Config> found) {
    if (!found.containsKey(metadata())) {
      return completedFuture(Done.getInstance());
    }
    return admin
        .describeTopic(metadata())
        .thenCompose(topic ->
            admin.listOffsets(
                topic.partitions().stream()
                    .collect(
                        Collectors.toMap(
                            partition -> new TopicPartition(metadata(), partition.partition()),
                            partition -> OffsetQuery.latest()))))
        .thenAccept(ends -> {
          if (ends.values().stream().anyMatch(end -> end.offset() > 0)) {
            throw new SettingsException(
                "The topic %s is missing, but its journal has been used. Restore it, or, for a new journal, delete %s and %s too"
                    .formatted(events, metadata(), snapshots()));
          }
        });
  }

  /** The events come last, so their topic never exists alone unless another one was deleted. */
  private CompletionStage<Map<String, Config>> createAll(Admin admin, ActorSystem system) {
    return create(admin, metadata())
        .thenCompose(done -> create(admin, snapshots()))
        .thenCompose(done -> create(admin, events))
        .thenCompose(done -> awaitVisible(admin, system, DESCRIBE_RETRIES));
  }

  private CompletionStage<Map<String, Config>> awaitVisible(
      Admin admin, ActorSystem system, int retries) {
    return admin
        .describeTopicConfigs(all())
        .thenCompose(found ->
            found.containsKey(events) || retries == 0
                ? completedFuture(found)
                : Patterns.after(
                    DESCRIBE_PAUSE, system, () -> awaitVisible(admin, system, retries - 1)));
  }

  private CompletionStage<Done> create(Admin admin, String topic) {
    return admin
        .createTopic(newTopic(topic, Optional.of(REPLICAS)))
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof InvalidReplicationFactorException
                ? admin.createTopic(newTopic(topic, Optional.empty()))
                : failedFuture(failure))
        .thenApply(created -> Done.getInstance())
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof TopicExistsException
                ? completedFuture(Done.getInstance())
                : failedFuture(failure));
  }

  private NewTopic newTopic(String topic, Optional<Short> replicas) {
    Map<String, String> configs = new HashMap<>(required(topic));
    replicas.ifPresent(count -> configs.put("min.insync.replicas", Integer.toString(count - 1)));
    configs.put("ritsem.flush.before.ack", "true");
    if (topic.equals(events)) {
      configs.put(KeySequences.ERASURE_CONFIG, ERASURE_LAG_MS);
    } else if (topic.equals(snapshots())) {
      configs.put("max.compaction.lag.ms", ERASURE_LAG_MS);
      configs.put("segment.bytes", Integer.toString(SNAPSHOT_SEGMENT_BYTES));
    }
    return new NewTopic(topic, Optional.of(partitions), replicas).configs(configs);
  }

  private void check(String topic, @Nullable Config config) {
    if (config == null) {
      throw new SettingsException(
          "The journal %s lacks its topic %s. Restore it, or, for a new journal, create it with %s"
              .formatted(events, topic, new TreeMap<>(required(topic))));
    }
    required(topic)
        .forEach((name, value) ->
            require(topic, config.get(name), value::equalsIgnoreCase, name + "=" + value));
    if (topic.equals(events)) {
      String name = KeySequences.ERASURE_CONFIG;
      require(topic, config.get(name), lag -> !lag.equals("-1"), name);
    } else if (topic.equals(snapshots())) {
      String name = "max.compaction.lag.ms";
      require(topic, config.get(name), lag -> Long.parseLong(lag) < Long.MAX_VALUE, name);
    }
  }

  private static void require(
      String topic, @Nullable ConfigEntry actual, Predicate<String> isSuitable, String required) {
    if (actual == null || actual.value() == null || !isSuitable.test(actual.value())) {
      throw new SettingsException(
          "The topic %s is unsuitable for a journal: it requires %s. Set ritsem.persistence.topic to an unused name, or correct the topic"
              .formatted(topic, required));
    }
  }
}
