package dev.ritsem.service.console;

import dev.ritsem.base.SearchedText;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.client.internal.diagnostics.TopicRates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** The topics with their sizes and rates, and the groups that read them. */
final class TopicViews {
  private final ClusterReadings readings;
  private volatile Sizes sizes = new Sizes(List.of(), Map.of());

  /** The size of each topic in these directories. */
  private record Sizes(List<LogDirectory> directories, Map<String, Size> byTopic) {}

  /** The bytes of some replicas, and those in the remote storage. */
  private record Size(long bytes, int replicas, long remoteBytes) {
    Size and(Size other) {
      return new Size(
          bytes + other.bytes, replicas + other.replicas, remoteBytes + other.remoteBytes);
    }
  }

  TopicViews(ClusterReadings readings) {
    this.readings = readings;
  }

  /**
   * A topic in the list.
   *
   * @param id tells a recreated topic from its predecessor
   * @param bytes of all replicas; null until the brokers have reported them
   * @param remoteBytes in the remote storage
   * @param partly whether brokers have not reported some of these replicas
   * @param written records since its creation
   * @param impaired partitions whose replicas are not all in sync
   */
  record TopicRow(
      String name,
      String id,
      int partitions,
      int replicas,
      boolean internal,
      @Nullable Long bytes,
      long remoteBytes,
      boolean partly,
      @Nullable Long written,
      @Nullable Double perSecond,
      int impaired) {}

  CompletionStage<Page<TopicRow>> list(HttpCall call) {
    SearchedText search = new SearchedText(call.parameter("search").orElse(""));
    boolean internal = call.parameter("internal").isPresent();
    @Nullable Comparator<TopicRow> order =
        switch (call.parameter("sort").orElse("name")) {
          case "bytes" -> descending(row -> row.bytes());
          case "written" -> descending(row -> row.written());
          case "rate" -> descending(row -> row.perSecond());
          case "partitions" -> descending(row -> row.partitions());
          case "impaired" -> descending(row -> row.impaired());
          default -> null;
        };
    return readings
        .visibleState(call)
        .thenApply(known -> {
          TopicRates traffic = readings.rates.latest().orElse(TopicRates.NONE);
          Map<String, Size> sizes = sizes(call);
          List<Topic> found =
              known.topics().values().stream()
                  .filter(topic -> internal || !SystemTopics.isManagedByBrokers(topic.name()))
                  .filter(topic -> search.isIn(topic.name()))
                  .toList();
          if (order == null) {
            // They are in order of their names: only the shown ones need their values.
            Page<Topic> page = Page.of(call, found);
            return new Page<>(
                page.total(),
                page.rows().stream().map(topic -> row(topic, traffic, sizes)).toList());
          }
          return Page.of(
              call,
              found.stream()
                  .map(topic -> row(topic, traffic, sizes))
                  .sorted(order.thenComparing(TopicRow::name))
                  .toList());
        });
  }

  private static Comparator<TopicRow> descending(Function<TopicRow, @Nullable Number> value) {
    return Comparator.comparingDouble(row -> {
      Number number = value.apply(row);
      return number == null ? 0 : -number.doubleValue();
    });
  }

  private static TopicRow row(Topic topic, TopicRates traffic, Map<String, Size> sizes) {
    int count = topic.partitions().size();
    Size size = sizes.get(topic.name());
    int replicas = topic.partitions().stream().mapToInt(one -> one.replicas().size()).sum();
    return new TopicRow(
        topic.name(),
        topic.id().toString(),
        count,
        topic.partitions().isEmpty() ? 0 : topic.partitions().get(0).replicas().size(),
        topic.internal(),
        size == null ? null : Long.valueOf(size.bytes()),
        size == null ? 0 : size.remoteBytes(),
        size != null && size.replicas() < replicas,
        traffic.written(topic.name(), count),
        traffic.perSecond().get(topic.name()),
        (int) topic.partitions().stream().filter(Partition::isImpaired).count());
  }

  /** Log directories need a permission on the cluster, as in Kafka's protocol. */
  private Map<String, Size> sizes(HttpCall call) {
    return call.access().allowsQuietlyOnCluster(AclOperation.DESCRIBE) ? sizes() : Map.of();
  }

  /** Computed once for each reading. */
  @SuppressWarnings("ReferenceEquality")
  private Map<String, Size> sizes() {
    List<LogDirectory> latest = readings.directories.latest().orElse(LogDirectories.NONE).known();
    Sizes known = sizes;
    if (known.directories() != latest) {
      Map<String, Size> byTopic = new HashMap<>();
      for (LogDirectory directory : latest) {
        directory
            .partitions()
            .forEach((partition, bytes) ->
                byTopic.merge(partition.topic(), new Size(bytes, 1, 0), Size::and));
        directory
            .details()
            .copies()
            .forEach((partition, copy) ->
                byTopic.merge(partition.topic(), new Size(0, 0, copy.copiedBytes()), Size::and));
      }
      known = new Sizes(latest, byTopic);
      sizes = known;
    }
    return known.byTopic();
  }

  /** A partition of a topic. */
  record PartitionRow(
      int partition, int leader, List<Integer> replicas, List<Integer> isr, @Nullable Long end) {}

  /** A group that reads a topic. */
  record Reader(String group, String state, @Nullable Long lag, @Nullable Long seconds) {}

  /**
   * A topic.
   *
   * @param missing why more groups may read it
   */
  record TopicView(
      TopicRow topic,
      @Nullable Integer minIsr,
      List<PartitionRow> partitions,
      List<Reader> groups,
      List<String> missing) {}

  CompletionStage<TopicView> one(HttpCall call) {
    return readings
        .visibleState(call)
        .thenApply(known -> {
          Topic topic = known.topics().get(call.part("topic"));
          if (topic == null) {
            throw HttpException.notFound("topic " + call.part("topic"));
          }
          TopicRates traffic = readings.rates.latest().orElse(TopicRates.NONE);
          GroupLags lags = readings.groups.latest().orElse(ClusterReadings.UNKNOWN_GROUPS);
          return new TopicView(
              row(topic, traffic, sizes(call)),
              topic.minIsr(),
              topic.partitions().stream()
                  .limit(Page.ROWS_MAX)
                  .map(one ->
                      new PartitionRow(
                          one.index(),
                          one.leader(),
                          one.replicas(),
                          one.isr(),
                          traffic.ends().get(new TopicPartition(topic.name(), one.index()))))
                  .toList(),
              readers(topic.name(), VisibleParts.of(call, lags)),
              missingReaders(call, lags));
        });
  }

  /** Why the user may not know all groups that read a topic, whatever the hidden ones read. */
  private static List<String> missingReaders(HttpCall call, GroupLags lags) {
    List<String> missing = new ArrayList<>(VisibleParts.missing(call, lags));
    if (lags.groups().stream()
        .filter(one -> VisibleParts.mayDescribe(call, one))
        .anyMatch(one -> one.partitions().isEmpty() && one.lag() == null)) {
      missing.add("coordinators that have not sent their offsets");
    }
    if (!VisibleParts.seesAllGroups(call, lags)) {
      missing.add(
          "other users, if any: listing them requires the Describe permission on all groups");
    }
    return missing;
  }

  private static List<Reader> readers(String topic, GroupLags groups) {
    return groups.groups().stream()
        .flatMap(group -> {
          List<PartitionLag> own =
              group.partitions().stream().filter(one -> one.topic().equals(topic)).toList();
          return own.isEmpty()
              ? Stream.empty()
              : Stream.of(
                  new Reader(group.group(), group.state(), GroupLag.sum(own), group.seconds()));
        })
        .limit(Page.ROWS_MAX)
        .toList();
  }
}
