package dev.ritsem.http.console.action;

import dev.ritsem.client.Admin;
import dev.ritsem.client.OffsetQuery;
import dev.ritsem.http.HttpCall;
import dev.ritsem.http.HttpException;
import dev.ritsem.http.HttpPath;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
  private static final Comparator<Step> BY_PARTITION =
      Comparator.comparing(Step::topic).thenComparingInt(Step::partition);

  /**
   * The change of one offset.
   *
   * @param from null if the group has none
   */
  record Step(String topic, int partition, @Nullable Long from, long to) {}

  /** Where the log of a partition begins and ends, and the offset for a time between. */
  private record Bounds(
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      Map<TopicPartition, Long> atTime) {}

  /** The options of {@link #of}. */
  static HttpPath.Plan describe(HttpPath.Plan plan) {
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
    OffsetQuery wanted = query();
    return admin
        .listConsumerGroupOffsets(group)
        .thenCompose(
            committed ->
                partitions(admin, committed.keySet())
                    .thenCompose(
                        partitions ->
                            bounds(admin, partitions, wanted)
                                .thenApply(
                                    bounds ->
                                        partitions.stream()
                                            .filter(one -> changes(committed.get(one)))
                                            .map(one -> step(one, committed.get(one), bounds))
                                            .sorted(BY_PARTITION)
                                            .toList())));
  }

  /** What has to be looked up besides start and end. */
  private OffsetQuery query() {
    return switch (to) {
      case "earliest" -> OffsetQuery.earliest();
      case "latest", "shift" -> OffsetQuery.latest();
      case "time" -> {
        try {
          yield OffsetQuery.timestamp(Instant.parse(value).toEpochMilli());
        } catch (DateTimeException e) {
          throw HttpException.badRequest(
              "A time is like 2026-11-20T08:00:00Z, and not '" + value + "'.");
        }
      }
      default ->
          throw HttpException.badRequest(
              "Offsets go to earliest, latest, time or shift, not " + to);
    };
  }

  /** All partitions of the topics, also those in which the group has no offset yet. */
  private CompletionStage<List<TopicPartition>> partitions(
      Admin admin, Collection<TopicPartition> committed) {
    Collection<String> topics =
        topic == null
            ? committed.stream().map(TopicPartition::topic).distinct().toList()
            : List.of(topic);
    return topics.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : admin
            .describeTopics(topics)
            .thenApply(found -> found.stream().flatMap(one -> partitions(one).stream()).toList());
  }

  private static List<TopicPartition> partitions(TopicDescription topic) {
    return topic.partitions().stream()
        .map(one -> new TopicPartition(topic.name(), one.partition()))
        .toList();
  }

  private static CompletionStage<Bounds> bounds(
      Admin admin, List<TopicPartition> partitions, OffsetQuery wanted) {
    return offsets(admin, partitions, OffsetQuery.earliest())
        .thenCombine(
            offsets(admin, partitions, OffsetQuery.latest()),
            (starts, ends) -> new Bounds(starts, ends, Map.of()))
        .thenCombine(
            offsets(admin, partitions, wanted),
            (bounds, found) -> new Bounds(bounds.starts(), bounds.ends(), found));
  }

  private static CompletionStage<Map<TopicPartition, Long>> offsets(
      Admin admin, List<TopicPartition> partitions, OffsetQuery query) {
    Map<TopicPartition, OffsetQuery> queries = new HashMap<>();
    partitions.forEach(partition -> queries.put(partition, query));
    return admin
        .listOffsets(queries)
        .thenApply(
            found -> {
              Map<TopicPartition, Long> offsets = new HashMap<>();
              found.forEach((partition, place) -> offsets.put(partition, place.offset()));
              return offsets;
            });
  }

  /** Without an offset there is nothing to shift, and the end would skip all records. */
  private boolean changes(@Nullable OffsetAndMetadata committed) {
    return committed != null || !to.equals("shift");
  }

  private Step step(
      TopicPartition partition, @Nullable OffsetAndMetadata committed, Bounds bounds) {
    long start = Objects.requireNonNull(bounds.starts().get(partition));
    long end = Objects.requireNonNull(bounds.ends().get(partition));
    Long from = committed == null ? null : Long.valueOf(committed.offset());
    // After the last record there is none at or after a time.
    long found = bounds.atTime().getOrDefault(partition, end);
    long target = from != null && to.equals("shift") ? from + shift() : found;
    return new Step(
        partition.topic(), partition.partition(), from, Math.max(start, Math.min(end, target)));
  }

  private long shift() {
    try {
      return Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw HttpException.badRequest(
          "Offsets are shifted by a whole number, for example -100, and not by '" + value + "'.");
    }
  }
}
