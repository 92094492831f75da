package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.share.ShareGroup;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gauges of this broker's groups: the number of groups by state, under Kafka's names, and the
 * members and lag of each group, under names of our own. The values are those of the last call of
 * {@link #sample}.
 *
 * <p>Lag is the distance from the committed offset to the high watermark of this broker's replica:
 * exact for a leader, slightly old for a follower in sync. Partitions without a local replica have
 * no lag; a group's sum leaves them out and {@code partitions-without-lag} counts them. {@code
 * groups describe} asks all leaders.
 */
public final class GroupMetrics implements MetricsSource {
  /** Maximum number of partitions with a bean of their own. The sums of groups include all. */
  static final int LAGS_MAX = 10_000;

  /** Maximum number of groups with a bean of their own. */
  static final int GROUPS_MAX = 10_000;

  private static final Logger log = LoggerFactory.getLogger(GroupMetrics.class);

  private static final MetricName COORDINATOR =
      MetricName.of("kafka.server", "group-coordinator-metrics", "");

  /** Older names that Kafka keeps for groups of the classic protocol. */
  private static final MetricName OLD =
      MetricName.of("kafka.coordinator.group", "GroupMetadataManager", "Value");

  private static final MetricName GROUP = MetricName.of("ritsem.coordinator.group", "group", "");
  private static final MetricName LAG =
      MetricName.of("ritsem.coordinator.group", "group-lag", "lag");

  /**
   * A group.
   *
   * @param withoutLag the number of partitions whose lag is not known here
   * @param lags of the other ones, as far as they are shown
   */
  private record GroupRow(
      String id, int members, double lag, double withoutLag, Map<TopicPartition, Long> lags) {}

  private record LagRow(String group, TopicPartition partition, long lag) {}

  private final Metrics metrics;
  private final Coordinators<GroupRequest, GroupStateMachine> coordinators;
  private final Replicas replicas;
  private final int lagsMax;

  private final List<MetricTable<?>> tables = List.of(ofGroups(), ofPartitions());

  /** The groups with values of their own, by id; replaced by each sample. */
  private volatile Map<String, GroupRow> single = Map.of();

  /** The published counts. Guarded by this. */
  private final Map<MetricName, AtomicLong> shown = new HashMap<>();

  /** Guarded by this. */
  private boolean closed;

  public GroupMetrics(
      Metrics metrics,
      Coordinators<GroupRequest, GroupStateMachine> coordinators,
      Replicas replicas) {
    this(metrics, coordinators, replicas, LAGS_MAX);
  }

  GroupMetrics(
      Metrics metrics,
      Coordinators<GroupRequest, GroupStateMachine> coordinators,
      Replicas replicas,
      int lagsMax) {
    this.lagsMax = lagsMax;
    this.metrics = metrics;
    this.coordinators = coordinators;
    this.replicas = replicas;
  }

  /**
   * Updates the values from all groups. Does not block. Values stay as they are while partitions
   * are loaded.
   */
  @Override
  public void sample() {
    Callbacks.onComplete(
        coordinators.collect(GroupStateMachine::sample),
        (groups, failure) -> {
          if (groups == null) {
            log.debug("Failed to sample group metrics", failure);
          } else {
            single = rows(groups);
            Map<MetricName, Long> counts = new LinkedHashMap<>();
            count(groups, counts);
            show(counts);
          }
        });
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  private MetricTable<GroupRow> ofGroups() {
    return new MetricTable<>(
            List.of("group"),
            MetricTable.Rows.<GroupRow>of(
                () -> single.values(), row -> List.of(row.id()), key -> single.get(key.get(0))))
        .add(GROUP.attribute("members"), Kind.GAUGE, GroupRow::members)
        .add(GROUP.attribute("lag"), Kind.GAUGE, GroupRow::lag)
        .add(GROUP.attribute("partitions-without-lag"), Kind.GAUGE, GroupRow::withoutLag);
  }

  private MetricTable<LagRow> ofPartitions() {
    return new MetricTable<>(
            List.of("group", "topic", "partition"),
            MetricTable.Rows.<LagRow>of(
                this::lags,
                row ->
                    List.of(
                        row.group(),
                        row.partition().topic(),
                        String.valueOf(row.partition().partition())),
                this::lag))
        .add(LAG, Kind.GAUGE, LagRow::lag);
  }

  private List<LagRow> lags() {
    return single.values().stream()
        .flatMap(group ->
            group.lags().entrySet().stream()
                .map(lag -> new LagRow(group.id(), lag.getKey(), lag.getValue())))
        .toList();
  }

  private @Nullable LagRow lag(List<String> key) {
    TopicPartition partition = new TopicPartition(key.get(1), Integer.parseInt(key.get(2)));
    GroupRow group = single.get(key.get(0));
    Long lag = group == null ? null : group.lags().get(partition);
    return lag == null ? null : new LagRow(key.get(0), partition, lag);
  }

  private static void count(List<GroupSample> groups, Map<MetricName, Long> values) {
    for (GroupType type : GroupTypes.ALL) {
      for (String state : type.states()) {
        values.put(
            named(type.text() + "-group-count", "state", state), inState(groups, type, state));
      }
      values.put(named("group-count", "protocol", type.text()), ofType(groups, type));
    }
    for (String state : ClassicGroup.TYPE.states()) {
      values.put(
          OLD.tagged("name", "NumGroups" + state), inState(groups, ClassicGroup.TYPE, state));
    }
    long offsets = groups.stream().mapToLong(group -> group.offsets().size()).sum();
    values.put(COORDINATOR.attribute("offset-count"), offsets);
    values.put(OLD.tagged("name", "NumGroups"), ofType(groups, ClassicGroup.TYPE));
    values.put(OLD.tagged("name", "NumOffsets"), offsets);
  }

  private static MetricName named(String attribute, String tag, String value) {
    return COORDINATOR.attribute(attribute).tagged(tag, value);
  }

  private static long ofType(List<GroupSample> groups, GroupType type) {
    return groups.stream().filter(group -> group.listing().type().equals(type)).count();
  }

  private static long inState(List<GroupSample> groups, GroupType type, String state) {
    return groups.stream()
        .map(GroupSample::listing)
        .filter(group -> group.type().equals(type) && group.state().equals(state))
        .count();
  }

  private Map<String, GroupRow> rows(List<GroupSample> groups) {
    Map<String, GroupRow> rows = new LinkedHashMap<>();
    int lagsLeft = lagsMax;
    for (GroupSample group : groups) {
      if (rows.size() < GROUPS_MAX
          && group.listing().groupId().length() <= MetricTable.LABEL_CHARACTERS_MAX) {
        GroupRow row = row(group, lagsLeft);
        rows.put(row.id(), row);
        lagsLeft -= row.lags().size();
      }
    }
    return rows;
  }

  private GroupRow row(GroupSample group, int lagsLeft) {
    if (group.listing().type().equals(ShareGroup.TYPE)) {
      // Its progress is with the leaders of its partitions.
      return new GroupRow(
          group.listing().groupId(), group.members(), Double.NaN, Double.NaN, Map.of());
    }
    Map<TopicPartition, Long> lags = new HashMap<>();
    group
        .offsets()
        .forEach((partition, offset) ->
            end(partition).ifPresent(end -> lags.put(partition, Math.max(0, end - offset))));
    return new GroupRow(
        group.listing().groupId(),
        group.members(),
        lags.values().stream().mapToLong(lag -> lag).sum(),
        group.offsets().size() - lags.size(),
        lags.entrySet().stream()
            .limit(lagsLeft)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  private OptionalLong end(TopicPartition partition) {
    Partition replica = replicas.find(partition);
    if (replica == null) {
      return OptionalLong.empty();
    }
    LogView ends = replica.view().log();
    return ends == null ? OptionalLong.empty() : OptionalLong.of(ends.highWatermark());
  }

  private synchronized void show(Map<MetricName, Long> values) {
    if (closed) {
      return;
    }
    for (MetricName gone : new ArrayList<>(shown.keySet())) {
      if (!values.containsKey(gone)) {
        shown.remove(gone);
        metrics.remove(gone);
      }
    }
    values.forEach((name, value) -> {
      AtomicLong known = shown.get(name);
      if (known == null) {
        AtomicLong fresh = new AtomicLong(value);
        shown.put(name, fresh);
        metrics.gauge(name, fresh::get);
      } else {
        known.set(value);
      }
    });
  }

  /** Removes all values; later samples have no effect. */
  @Override
  public synchronized void close() {
    closed = true;
    single = Map.of();
    new HashSet<>(shown.keySet()).forEach(metrics::remove);
    shown.clear();
  }
}
