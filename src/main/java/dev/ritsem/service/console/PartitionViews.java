package dev.ritsem.service.console;

import dev.ritsem.base.SearchedText;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.client.internal.diagnostics.TopicRates;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** All partitions, with their replicas and sizes. */
final class PartitionViews {
  private final ClusterReadings readings;

  PartitionViews(ClusterReadings readings) {
    this.readings = readings;
  }

  /**
   * A partition in the list.
   *
   * @param bytes of the leader's replica; null if not known
   * @param end null if not known
   */
  record ListedPartition(
      String topic, Partition partition, @Nullable Long bytes, @Nullable Long end) {}

  CompletionStage<Page<ListedPartition>> list(HttpCall call) {
    SearchedText search = new SearchedText(call.parameter("search").orElse(""));
    boolean internal = call.parameter("internal").isPresent();
    boolean bySize = call.parameter("sort").filter("bytes"::equals).isPresent();
    return readings
        .visibleState(call)
        .thenApply(known -> {
          Function<TopicPartition, ListedPartition> rows = rowsOf(known);
          List<TopicPartition> found =
              ClusterState.partitionsOf(
                  known.topics().values().stream()
                      .filter(topic -> internal || !SystemTopics.isManagedByBrokers(topic.name()))
                      .filter(topic -> search.isIn(topic.name()))
                      .toList());
          if (bySize) {
            return Page.of(
                call,
                found.stream()
                    .map(rows)
                    .sorted(
                        Comparator.comparingLong(
                            row -> -Objects.requireNonNullElse(row.bytes(), 0L)))
                    .toList());
          }
          Page<TopicPartition> page = Page.of(call, found);
          return new Page<>(page.total(), page.rows().stream().map(rows).toList());
        });
  }

  private Function<TopicPartition, ListedPartition> rowsOf(ClusterState known) {
    Map<TopicPartition, Long> ends = readings.rates.latest().orElse(TopicRates.NONE).ends();
    Map<Integer, List<LogDirectory>> disks =
        readings.directories.latest().orElse(LogDirectories.NONE).known().stream()
            .collect(Collectors.groupingBy(LogDirectory::broker));
    return id -> {
      Partition partition =
          Objects.requireNonNull(known.topics().get(id.topic())).partitions().get(id.partition());
      Optional<Long> bytes =
          disks.getOrDefault(partition.leader(), List.of()).stream()
              .flatMap(disk -> Stream.ofNullable(disk.partitions().get(id)))
              .findFirst();
      return new ListedPartition(id.topic(), partition, bytes.orElse(null), ends.get(id));
    };
  }
}
