package dev.ritsem.client.internal.admin;

import dev.ritsem.client.admin.OffsetChange;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.admin.OffsetTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Plans resets of a group's offsets. */
public final class OffsetResets {
  private final ClusterTopics topics;
  private final ClusterGroups groups;

  /** The first offsets of partitions, and their ends. */
  private record Bounds(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {}

  public OffsetResets(ClusterTopics topics, ClusterGroups groups) {
    this.topics = topics;
    this.groups = groups;
  }

  public CompletionStage<List<OffsetChange>> plan(
      String group, Collection<TopicPartition> partitions, OffsetTarget target) {
    if (partitions.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    CompletionStage<Bounds> bounds =
        lookUp(partitions, OffsetQuery.earliest())
            .thenCombine(lookUp(partitions, OffsetQuery.latest()), Bounds::new);
    CompletionStage<Map<TopicPartition, Long>> found =
        target instanceof OffsetTarget.At at
            ? lookUp(partitions, at.query())
            : CompletableFuture.completedFuture(Map.of());
    return groups
        .offsets(List.of(group))
        .thenApply(byGroup -> withoutMetadata(byGroup.getOrDefault(group, Map.of())))
        .thenCompose(committed ->
            bounds.thenCombine(
                found, (logs, queried) -> changes(target, committed, logs, queried)));
  }

  /** The metadata of an offset can have kilobytes, and must not wait for the leaders. */
  private static Map<TopicPartition, Long> withoutMetadata(
      Map<TopicPartition, OffsetAndMetadata> committed) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    committed.forEach((partition, one) -> {
      if (one != null) {
        offsets.put(partition, one.offset());
      }
    });
    return offsets;
  }

  private static List<OffsetChange> changes(
      OffsetTarget target,
      Map<TopicPartition, Long> committed,
      Bounds logs,
      Map<TopicPartition, Long> queried) {
    List<OffsetChange> changes = new ArrayList<>();
    logs.ends()
        .forEach((partition, end) -> {
          Long from = committed.get(partition);
          Long wanted = wanted(target, partition, from, queried.getOrDefault(partition, end));
          if (wanted != null) {
            long to =
                target instanceof OffsetTarget.Shift || target instanceof OffsetTarget.Exactly
                    ? Math.max(logs.starts().getOrDefault(partition, 0L), Math.min(end, wanted))
                    : wanted;
            changes.add(new OffsetChange(partition, from, wanted, to));
          }
        });
    changes.sort(
        Comparator.comparing((OffsetChange change) -> change.partition().topic())
            .thenComparingInt(change -> change.partition().partition()));
    return changes;
  }

  private static @Nullable Long wanted(
      OffsetTarget target, TopicPartition partition, @Nullable Long from, Long queriedOrEnd) {
    if (target instanceof OffsetTarget.Exactly exactly) {
      return exactly.offsets().get(partition);
    }
    if (target instanceof OffsetTarget.Shift shift) {
      return from == null ? null : Long.valueOf(from + shift.records());
    }
    return target instanceof OffsetTarget.Current && from != null ? from : queriedOrEnd;
  }

  private CompletionStage<Map<TopicPartition, Long>> lookUp(
      Collection<TopicPartition> partitions, OffsetQuery query) {
    Map<TopicPartition, OffsetQuery> queries = new HashMap<>();
    partitions.forEach(partition -> queries.put(partition, query));
    return topics
        .listOffsets(queries)
        .thenApply(found -> {
          Map<TopicPartition, Long> offsets = new HashMap<>();
          found.forEach((partition, place) -> offsets.put(partition, place.offset()));
          return offsets;
        });
  }
}
