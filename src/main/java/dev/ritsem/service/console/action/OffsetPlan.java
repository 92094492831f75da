package dev.ritsem.service.console.action;

import dev.ritsem.base.limit.EqualHashes;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.admin.OffsetTarget;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Where a group would continue after a reset of its offsets, before it is done.
 *
 * @param group whose offsets they are
 * @param topic of the partitions; null for all topics in which the group has offsets
 * @param to {@code earliest}, {@code latest}, {@code time} or {@code shift}
 * @param value the time, such as 2026-11-20T08:00:00Z, or the number of records
 */
record OffsetPlan(String group, @Nullable String topic, String to, String value) {

  /**
   * The change of one offset.
   *
   * @param from null if the group has none
   */
  record Step(String topic, int partition, @Nullable Long from, long to) {}

  /** The options of {@link #of}. */
  static HttpRoute.Plan describe(HttpRoute.Plan plan) {
    return plan.option("topic", "Only this topic.")
        .option("to", "earliest, latest, time or shift.")
        .option("value", "The time, or the number of records.");
  }

  static OffsetPlan of(HttpCall call) {
    return new OffsetPlan(
        call.part("group"),
        call.parameter("topic").orElse(null),
        call.parameter("to").orElse("latest"),
        call.parameter("value").orElse(""));
  }

  /** The steps, in the order of their partitions. */
  CompletionStage<List<Step>> steps(Admin admin) {
    OffsetTarget target = target();
    return admin
        .listConsumerGroupOffsets(group)
        .thenCompose(committed -> partitions(admin, committed.keySet()))
        .thenCompose(partitions -> admin.planOffsetReset(group, partitions, target))
        .thenApply(changes ->
            changes.stream()
                .map(one ->
                    new Step(
                        one.partition().topic(), one.partition().partition(), one.from(), one.to()))
                .toList());
  }

  private OffsetTarget target() {
    return switch (to) {
      case "earliest" -> new OffsetTarget.At(OffsetQuery.earliest());
      case "latest" -> new OffsetTarget.At(OffsetQuery.latest());
      case "shift" -> new OffsetTarget.Shift(shift());
      case "time" -> {
        try {
          yield new OffsetTarget.At(OffsetQuery.timestamp(Instant.parse(value).toEpochMilli()));
        } catch (DateTimeException | ArithmeticException e) {
          throw HttpException.badRequest(
              "A time must have the form 2026-11-20T08:00:00Z, not '" + value + "'.");
        }
      }
      default ->
          throw HttpException.badRequest(
              "The target must be earliest, latest, time or shift, not " + to);
    };
  }

  /** All partitions of the topics, also those in which the group has no offset yet. */
  private CompletionStage<List<TopicPartition>> partitions(
      Admin admin, Collection<TopicPartition> committed) {
    Collection<String> topics =
        topic == null
            ? committed.stream().map(TopicPartition::topic).distinct().toList()
            : List.of(topic);
    topics.forEach(new EqualHashes()::add);
    return topics.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : admin.describeTopics(topics).thenApply(OffsetPlan::partitions);
  }

  private static List<TopicPartition> partitions(List<TopicDescription> topics) {
    List<TopicPartition> all = topics.stream().flatMap(one -> partitions(one).stream()).toList();
    all.forEach(new EqualHashes()::add);
    return all;
  }

  private static List<TopicPartition> partitions(TopicDescription topic) {
    return topic.partitions().stream()
        .map(one -> new TopicPartition(topic.name(), one.partition()))
        .toList();
  }

  private long shift() {
    try {
      return Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw HttpException.badRequest(
          "The shift must be a whole number, for example -100, not '" + value + "'.");
    }
  }
}
