package dev.ritsem.service.console.action;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.internal.diagnostics.RetentionChanges;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.ResourceType;

/** What users do with topics. */
final class TopicActions {
  private static final int BODY_BYTES_MAX = 65_536;

  /** In place of an offset: all records that consumers can see. */
  private static final long ALL = -1;

  private static final String TOPIC = "/api/topics/{topic}";

  private TopicActions() {}

  static List<ConsoleAction> all() {
    return List.of(
        new ConsoleAction(
            "create-topic",
            HttpRoute.change(HttpMethod.POST, "/api/topics", "Creates a topic.", BODY_BYTES_MAX),
            new Permission(AclOperation.CREATE, ResourceType.TOPIC, "--create"),
            TopicActions::create),
        new ConsoleAction(
            "change-topic",
            HttpRoute.change(
                HttpMethod.PATCH,
                TOPIC + "/settings",
                "Changes settings of a topic; null means the default.",
                BODY_BYTES_MAX),
            new Permission(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, "--alter"),
            TopicActions::change),
        new ConsoleAction(
            "grow-topic",
            HttpRoute.change(
                HttpMethod.POST, TOPIC + "/partitions", "Adds partitions.", BODY_BYTES_MAX),
            new Permission(AclOperation.ALTER, ResourceType.TOPIC, "--alter"),
            TopicActions::grow),
        new ConsoleAction(
            "empty-topic",
            HttpRoute.change(
                HttpMethod.DELETE, TOPIC + "/records", "Deletes all records of a topic.", 0),
            new Permission(AclOperation.DELETE, ResourceType.TOPIC, "--delete"),
            TopicActions::empty),
        new ConsoleAction(
            "delete-topic",
            HttpRoute.change(HttpMethod.DELETE, TOPIC, "Deletes a topic with its records.", 0),
            new Permission(AclOperation.DELETE, ResourceType.TOPIC, "--delete"),
            TopicActions::delete));
  }

  private static CompletionStage<Outcome> create(HttpCall call, UserCluster cluster) {
    ActionBody body = ActionBody.of(call);
    NewTopic topic =
        new NewTopic(
            body.text("name"),
            body.number("partitions"),
            body.number("replicas").map(Integer::shortValue));
    Map<String, String> settings = new HashMap<>();
    body.texts("settings").forEach((name, value) -> settings.put(name, value == null ? "" : value));
    return cluster
        .admin()
        .createTopic(topic.configs(settings))
        .thenApply(created -> Outcome.of("Created topic %s.".formatted(created.name())));
  }

  private static CompletionStage<Outcome> change(HttpCall call, UserCluster cluster) {
    String topic = call.part("topic");
    List<AlterConfigOp> changes = new ArrayList<>();
    ActionBody.of(call)
        .texts("settings")
        .forEach((name, value) ->
            changes.add(
                new AlterConfigOp(
                    new ConfigEntry(name, value), value == null ? OpType.DELETE : OpType.SET)));
    if (changes.isEmpty()) {
      throw HttpException.badRequest(
          "Specify the settings, for example {\"settings\":{\"retention.ms\":\"1000\"}}.");
    }
    return cluster
        .admin()
        .incrementalAlterConfig(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes)
        .thenApply(done -> Outcome.of("Changed the settings of %s.".formatted(topic)));
  }

  private static CompletionStage<Outcome> grow(HttpCall call, UserCluster cluster) {
    String topic = call.part("topic");
    int count = ActionBody.of(call).number("partitions").orElse(0);
    return cluster
        .admin()
        .createPartitions(topic, count)
        .thenApply(
            done -> Outcome.of(String.format(Locale.ROOT, "%s has %,d partitions.", topic, count)));
  }

  private static CompletionStage<Outcome> empty(HttpCall call, UserCluster cluster) {
    String topic = call.part("topic");
    return records(cluster, topic)
        .thenCompose(before -> {
          Map<TopicPartition, Long> all = new HashMap<>();
          before.keySet().forEach(partition -> all.put(partition, ALL));
          return cluster
              .admin()
              .deleteRecords(all)
              .exceptionallyCompose(
                  failure -> CompletableFuture.failedStage(explainRefusal(failure, topic)))
              .thenApply(left -> {
                String text =
                    String.format(Locale.ROOT, "%,d records deleted", sum(before.values()));
                return Outcome.recorded(
                    "Emptied %s: %s.".formatted(topic, text), "records", topic, text);
              });
        });
  }

  /** A DeleteRecords response has no error message. */
  private static Throwable explainRefusal(Throwable failure, String topic) {
    return ActionFaults.causeOf(failure) instanceof PolicyViolationException
        ? new PolicyViolationException(
            "Cannot empty %s: the topic has a key index, or its cleanup.policy does not include delete"
                .formatted(topic))
        : failure;
  }

  private static CompletionStage<Outcome> delete(HttpCall call, UserCluster cluster) {
    String topic = call.part("topic");
    return cluster
        .admin()
        .deleteTopic(topic)
        .thenApply(done -> Outcome.of("Deleted topic %s.".formatted(topic)));
  }

  /**
   * What would be lost without a topic.
   *
   * @param records those that consumers can see
   */
  private record Content(long records) {}

  /** The number of records, for the question before they are deleted. */
  static CompletionStage<?> content(HttpCall call, UserCluster cluster) {
    return records(cluster, call.part("topic"))
        .thenApply(records -> new Content(sum(records.values())));
  }

  private static long sum(Collection<Long> numbers) {
    return numbers.stream().mapToLong(Long::longValue).sum();
  }

  /** The records in each partition. After a compaction there are fewer than offsets. */
  private static CompletionStage<Map<TopicPartition, Long>> records(
      UserCluster cluster, String topic) {
    return cluster
        .admin()
        .describeTopic(topic)
        .thenCompose(described -> {
          List<TopicPartition> partitions =
              described.partitions().stream()
                  .map(one -> new TopicPartition(topic, one.partition()))
                  .toList();
          return offsets(cluster, partitions, OffsetQuery.earliest())
              .thenCombine(
                  offsets(cluster, partitions, OffsetQuery.latest()), TopicActions::between);
        });
  }

  private static CompletionStage<Map<TopicPartition, OffsetAndTimestamp>> offsets(
      UserCluster cluster, List<TopicPartition> partitions, OffsetQuery query) {
    Map<TopicPartition, OffsetQuery> queries = new HashMap<>();
    partitions.forEach(partition -> queries.put(partition, query));
    return cluster.admin().listOffsets(queries);
  }

  private static Map<TopicPartition, Long> between(
      Map<TopicPartition, OffsetAndTimestamp> starts,
      Map<TopicPartition, OffsetAndTimestamp> ends) {
    Map<TopicPartition, Long> records = new HashMap<>();
    starts.forEach((partition, start) ->
        records.put(
            partition, Objects.requireNonNull(ends.get(partition)).offset() - start.offset()));
    return records;
  }

  /**
   * Selects the changed settings that can delete records, for the question before they are saved.
   */
  static CompletionStage<?> deletingSettings(HttpCall call, UserCluster cluster) {
    Map<String, String> given = new HashMap<>();
    for (String assignment : call.parameters().getOrDefault("set", List.of())) {
      String[] parts = assignment.split("=", 2);
      given.put(parts[0], parts.length > 1 ? parts[1] : "");
    }
    List<String> reset = call.parameters().getOrDefault("reset", List.of());
    return cluster
        .admin()
        .describeConfig(new ConfigResource(ConfigResource.Type.TOPIC, call.part("topic")))
        .thenApply(config -> {
          Map<String, String> before =
              config.entries().stream()
                  .filter(entry -> entry.value() != null)
                  .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
          return Stream.concat(given.keySet().stream(), reset.stream())
              .filter(name -> RetentionChanges.deletesRecords(name, given.get(name), before, given))
              .sorted()
              .toList();
        });
  }
}
