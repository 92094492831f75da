package dev.ritsem.node.internal.metrics;

import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricTable.Rows;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.GroupReader;
import dev.ritsem.client.internal.diagnostics.MemberCounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The partitions and groups of the whole cluster, under the names of kafka_exporter, and the lag of
 * groups also in seconds. Every node has the same values. Prometheus must scrape only one of them,
 * because the usual dashboards add up all results.
 */
final class ClusterMetrics {
  /** The most rows for the lag of groups in single partitions. The sums by topic include all. */
  private static final int LAG_ROWS_MAX = 200_000;

  /** What kafka_exporter shows for a partition of which the group has committed nothing. */
  private static final long NEVER = -1;

  /** Longer than the usual intervals between scrapes. */
  private static final long UNUSED_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  /** What a reading keeps of the lag in one partition. */
  private static final long LAG_BYTES = 110;

  /** The list in a {@link TopicLag}. */
  private static final long LIST_BYTES = 80;

  /** What a reading keeps of a group, a topic or a partition, without its texts. */
  private static final long ENTRY_BYTES = 250;

  private final ClusterReader reader;
  private final Clock clock;
  private final MemberCounts members;

  /** Remembers groups and the ages of their records from one scrape to the next. */
  private volatile GroupReader groups;

  /** When {@link #groups} was last used or replaced. */
  private volatile long usedNanos;

  /** The reading in progress, which readers that come meanwhile share. */
  private final SingleFlight<ClusterReader, Reading> reading = new SingleFlight<>();

  /** What was read; each user gets a text of its own. */
  record Reading(
      ClusterState state,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      GroupLags lags,
      Map<String, Integer> members) {
    /** All metrics with labels that may be shown. */
    PrometheusText text(BiPredicate<String, String> shown) {
      List<TopicLag> topics = ClusterMetrics.topics(lags.groups());
      Set<String> withoutRows = new HashSet<>();
      List<LagRow> rows = lagRows(state, topics, withoutRows::add);
      return new PrometheusText(shown)
          .holding(bytes() + LIST_BYTES * topics.size())
          .add(brokers(state))
          .add(addresses(state))
          .add(ClusterMetrics.topics(state))
          .add(partitions(state, starts, ends))
          .add(ClusterMetrics.lags(rows))
          .add(sums(topics))
          .add(groups(lags.groups(), members))
          .add(unknown(lags, withoutRows));
    }

    private long bytes() {
      long bytes = 0;
      for (Topic topic : state.topics().values()) {
        bytes += topic.name().length() + ENTRY_BYTES * (1L + topic.partitions().size());
      }
      for (GroupLag group : lags.groups()) {
        long characters = group.group().length();
        characters += group.unknown() == null ? 0 : group.unknown().length();
        bytes += ENTRY_BYTES + Character.BYTES * characters + LAG_BYTES * group.partitions().size();
      }
      return bytes;
    }
  }

  private record PartitionRow(
      String topic, Partition partition, @Nullable Long start, @Nullable Long end) {}

  /** A partition of a topic that a group reads. */
  private record LagRow(String group, String topic, int partition, @Nullable PartitionLag lag) {
    /** A value, if the group has committed something there. */
    double of(ToDoubleFunction<PartitionLag> value) {
      return lag == null ? NEVER : value.applyAsDouble(lag);
    }

    static double records(PartitionLag lag) {
      return lag.lag() == null ? Double.NaN : lag.lag();
    }

    /** NaN if it is not known. */
    double seconds() {
      return lag == null || lag.seconds() == null ? Double.NaN : lag.seconds();
    }
  }

  /** A topic that a group reads. */
  private record TopicLag(String group, String topic, List<PartitionLag> partitions) {
    double sum(ToDoubleFunction<PartitionLag> value) {
      double sum = 0;
      for (PartitionLag partition : partitions) {
        sum += value.applyAsDouble(partition);
      }
      return sum;
    }
  }

  ClusterMetrics(ClusterReader reader, Clock clock) {
    this.reader = reader;
    this.clock = clock;
    this.members = new MemberCounts(reader);
    this.groups = new GroupReader(reader, clock);
    this.usedNanos = clock.nanoTime();
  }

  /** Frees what is remembered of groups if the scrapes have stopped. */
  void releaseIfUnused() {
    if (clock.nanoTime() - usedNanos >= UNUSED_NANOS_MAX) {
      groups = new GroupReader(reader, clock);
      usedNanos = clock.nanoTime();
    }
  }

  CompletionStage<Reading> read() {
    return reading.run(reader, () -> reader.state().thenCompose(this::read));
  }

  private CompletionStage<Reading> read(ClusterState state) {
    usedNanos = clock.nanoTime();
    List<TopicPartition> all = state.allPartitions();
    CompletionStage<Map<TopicPartition, Long>> newest =
        reader.offsets(state, all, ClusterReader.END);
    CompletionStage<GroupLags> lags = newest.thenCompose(ends -> groups.read(state, ends));
    CompletionStage<Map<String, Integer>> members =
        lags.thenCompose(read -> this.members.count(read.groups()));
    return reader
        .offsets(state, all, ClusterReader.START)
        .thenCombine(
            newest, (starts, ends) -> new Reading(state, starts, ends, GroupLags.NONE, Map.of()))
        .thenCombine(
            lags.thenCombine(members, Map::entry),
            (read, ofGroups) ->
                new Reading(
                    state, read.starts(), read.ends(), ofGroups.getKey(), ofGroups.getValue()));
  }

  private static MetricTable<ClusterState> brokers(ClusterState state) {
    return MetricTable.ofOne(state)
        .add(
            MetricName.of("kafka", "brokers", ""),
            Kind.GAUGE,
            all -> all.brokers().values().stream().filter(Broker::up).count());
  }

  private static MetricTable<Broker> addresses(ClusterState state) {
    return table(
            List.of("address", "id"),
            state.brokers().values().stream().filter(Broker::up).toList(),
            broker -> List.of(broker.host() + ":" + broker.port(), String.valueOf(broker.id())))
        .add(MetricName.of("kafka", "broker", "info"), Kind.GAUGE, broker -> 1);
  }

  private static MetricTable<Topic> topics(ClusterState state) {
    return table(List.of("topic"), state.topics().values(), topic -> List.of(topic.name()))
        .add(
            MetricName.of("kafka", "topic", "partitions"),
            Kind.GAUGE,
            topic -> topic.partitions().size())
        .add(
            MetricName.of("kafka", "topic", "partitions_stopped_by_restarts"),
            Kind.GAUGE,
            topic -> orNone(topic.stoppedByRestarts()));
  }

  private static MetricTable<PartitionRow> partitions(
      ClusterState state, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
    List<PartitionRow> rows = new ArrayList<>();
    for (Topic topic : state.topics().values()) {
      for (Partition partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), partition.index());
        rows.add(new PartitionRow(topic.name(), partition, starts.get(id), ends.get(id)));
      }
    }
    MetricTable<PartitionRow> table =
        table(
            List.of("partition", "topic"),
            rows,
            row -> List.of(String.valueOf(row.partition().index()), row.topic()));
    ofPartition(table, "current_offset", row -> orNone(row.end()));
    ofPartition(table, "oldest_offset", row -> orNone(row.start()));
    ofPartition(table, "replicas", row -> row.partition().replicas().size());
    ofPartition(table, "in_sync_replica", row -> row.partition().isr().size());
    ofPartition(
        table,
        "leader",
        row ->
            row.partition().leader() == ClusterState.NONE ? Double.NaN : row.partition().leader());
    ofPartition(
        table,
        "leader_is_preferred",
        row ->
            row.partition().replicas().stream().findFirst().orElse(ClusterState.NONE)
                    == row.partition().leader()
                ? 1
                : 0);
    ofPartition(
        table,
        "under_replicated_partition",
        row -> row.partition().isr().size() < row.partition().replicas().size() ? 1 : 0);
    return table;
  }

  private static void ofPartition(
      MetricTable<PartitionRow> table, String name, ToDoubleFunction<PartitionRow> value) {
    table.add(MetricName.of("kafka", "topic_partition", name), Kind.GAUGE, value);
  }

  private static double orNone(@Nullable Long value) {
    return value == null ? Double.NaN : value;
  }

  /**
   * As kafka_exporter: all partitions of each topic in which the group has committed something.
   *
   * @param skipped is told each group that lacks the rows of a topic
   */
  private static List<LagRow> lagRows(
      ClusterState state, List<TopicLag> topics, Consumer<String> skipped) {
    List<LagRow> rows = new ArrayList<>();
    // If the rows are too many, the widest topics lose theirs.
    for (TopicLag read :
        topics.stream().sorted(Comparator.comparingInt(one -> one.partitions().size())).toList()) {
      Map<Integer, PartitionLag> known = new HashMap<>();
      read.partitions().stream()
          .filter(PartitionLag::hasOffset)
          .forEach(one -> known.put(one.partition(), one));
      Topic topic = state.topics().get(read.topic());
      if (topic != null && rows.size() + topic.partitions().size() <= LAG_ROWS_MAX) {
        for (Partition one : topic.partitions()) {
          rows.add(new LagRow(read.group(), read.topic(), one.index(), known.get(one.index())));
        }
      } else {
        skipped.accept(read.group());
      }
    }
    return rows;
  }

  private static MetricTable<LagRow> lags(List<LagRow> rows) {
    return table(
            List.of("consumergroup", "partition", "topic"),
            rows,
            row -> List.of(row.group(), String.valueOf(row.partition()), row.topic()))
        .add(ofGroup("current_offset"), Kind.GAUGE, row -> row.of(PartitionLag::committed))
        .add(ofGroup("lag"), Kind.GAUGE, row -> row.of(LagRow::records))
        .add(ofGroup("lag_seconds"), Kind.GAUGE, LagRow::seconds);
  }

  private static MetricTable<TopicLag> sums(List<TopicLag> topics) {
    return table(
            List.of("consumergroup", "topic"), topics, sum -> List.of(sum.group(), sum.topic()))
        .add(
            ofGroup("current_offset_sum"),
            Kind.GAUGE,
            sum -> sum.sum(one -> Math.max(0, one.committed())))
        .add(ofGroup("lag_sum"), Kind.GAUGE, sum -> sum.sum(LagRow::records));
  }

  private static List<TopicLag> topics(List<GroupLag> groups) {
    List<TopicLag> topics = new ArrayList<>();
    for (GroupLag group : groups) {

      group.partitions().stream()
          .collect(Collectors.groupingBy(PartitionLag::topic, TreeMap::new, Collectors.toList()))
          .forEach((topic, partitions) -> {
            if (partitions.stream().anyMatch(PartitionLag::hasOffset)) {
              topics.add(new TopicLag(group.group(), topic, partitions));
            }
          });
    }
    return topics;
  }

  private static MetricTable<GroupLag> groups(List<GroupLag> groups, Map<String, Integer> members) {
    return table(List.of("consumergroup"), groups, group -> List.of(group.group()))
        .add(
            ofGroup("members"),
            Kind.GAUGE,
            group -> {
              Integer known = members.get(group.group());
              return known == null ? Double.NaN : known;
            })
        .add(ofGroup("held_seconds"), Kind.GAUGE, ClusterMetrics::heldSeconds);
  }

  /** A missing series raises no alert, so this one says that some are missing. */
  private static MetricTable<GroupLags> unknown(GroupLags lags, Set<String> withoutRows) {
    return MetricTable.ofOne(lags)
        .add(
            ofGroup("unknown_lags"),
            Kind.GAUGE,
            all ->
                all.missing().size()
                    + all.groups().stream()
                        .filter(one -> one.lag() == null || withoutRows.contains(one.group()))
                        .count());
  }

  /** How long the transaction is open that holds a group; 0 if there is none. */
  private static double heldSeconds(GroupLag group) {
    return group.heldBy() != null
        ? orNone(group.heldBy().seconds())
        : group.lag() == null ? Double.NaN : 0;
  }

  private static MetricName ofGroup(String name) {
    return MetricName.of("kafka", "consumergroup", name);
  }

  private static <R> MetricTable<R> table(
      List<String> keys, Collection<R> rows, Function<R, List<String>> key) {
    return new MetricTable<>(keys, Rows.searching(() -> rows, key));
  }
}
