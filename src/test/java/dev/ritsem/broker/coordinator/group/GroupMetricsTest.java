package dev.ritsem.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.MetricsObserver;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.wire.calls.VerificationStatus;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GroupMetricsTest {
  private static final MetricName COORDINATOR =
      MetricName.of("kafka.server", "group-coordinator-metrics", "");

  private final Seen seen = new Seen();

  @Test
  void onlyTheLagsThatAreShownAreKept() {
    FakeGroups groups = new FakeGroups();
    TopicPartition here = new TopicPartition("t", 0);
    groups.samples =
        List.of(
            sample("a", "Empty", ConsumerGroup.TYPE, 0, Map.of(here, 5L)),
            sample("b", "Empty", ConsumerGroup.TYPE, 0, Map.of(here, 6L)));
    GroupMetrics shown =
        new GroupMetrics(new Metrics(), groups, new OneReplica(here, Role.LEADER, 12), 1);

    shown.sample();

    MetricTable.Rows<?> lags = shown.tables().get(1).rows();
    assertThat(lags.find(List.of("a", "t", "0"))).isNotNull();
    assertThat(lags.find(List.of("b", "t", "0"))).isNull();
    assertThat(ofGroup(shown, "b", "lag")).isEqualTo(6L);
    assertThat(ofGroup(shown, "b", "partitions-without-lag")).isEqualTo(0L);
  }

  @Test
  void countsWrittenRecordsButNotLoadedOnes() {
    GroupDriver group = new GroupDriver();
    group.metrics.observe(seen);
    group.commit("t", 0, 1);
    group.commit(GroupDriver.at("t", 1, 1), GroupDriver.at("t", 2, 1));
    assertThat(counted("offset-commit")).isEqualTo(3);

    group.driver.reload();
    assertThat(counted("offset-commit")).isEqualTo(3);

    group.deleteOffsets(new TopicPartition("t", 0));
    assertThat(counted("offset-deletion")).isEqualTo(1);
    assertThat(counted("offset-expiration")).isZero();

    group.driver.advanceMs(GroupDriver.SETTINGS.retentionMs() * 2);
    assertThat(counted("offset-expiration")).isEqualTo(2);
    assertThat(counted("offset-deletion")).isEqualTo(1);
  }

  @Test
  void showsGroupsByProtocolAndStateAndEachExistingGroup() {
    FakeGroups groups = new FakeGroups();
    Metrics metrics = new Metrics();
    metrics.observe(seen);
    GroupMetrics shown = new GroupMetrics(metrics, groups, new NoReplicas());

    groups.samples =
        List.of(
            sample("a", "Stable", ClassicGroup.TYPE, 2, Map.of()),
            sample(
                "b",
                "Empty",
                ConsumerGroup.TYPE,
                0,
                Map.of(new TopicPartition("t", 0), 5L, new TopicPartition("t", 1), 6L)));
    shown.sample();
    assertThat(value(COORDINATOR.attribute("group-count").tagged("protocol", "classic")))
        .isEqualTo(1L);
    assertThat(value(COORDINATOR.attribute("consumer-group-count").tagged("state", "Empty")))
        .isEqualTo(1L);
    assertThat(value(COORDINATOR.attribute("classic-group-count").tagged("state", "Stable")))
        .isEqualTo(1L);
    assertThat(value(COORDINATOR.attribute("offset-count"))).isEqualTo(2L);
    assertThat(ofGroup(shown, "a", "members")).isEqualTo(2L);
    assertThat(ofGroup(shown, "b", "lag")).as("kept by others").isEqualTo(0L);
    assertThat(ofGroup(shown, "b", "partitions-without-lag")).isEqualTo(2L);

    groups.samples = List.of(sample("a", "Empty", ClassicGroup.TYPE, 0, Map.of()));
    shown.sample();
    assertThat(ofGroup(shown, "a", "members")).isEqualTo(0L);
    assertThat(ofGroup(shown, "b", "members")).isNull();

    groups.loading = true;
    shown.sample();
    assertThat(ofGroup(shown, "a", "members")).isEqualTo(0L);

    shown.close();
    assertThat(seen.values).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      value = Role.class,
      names = {"LEADER", "FOLLOWER"})
  void lagIsComputedFromTheLocalReplicaOfALeaderOrFollower(Role role) {
    FakeGroups groups = new FakeGroups();
    Metrics metrics = new Metrics();
    metrics.observe(seen);
    TopicPartition here = new TopicPartition("t", 0);
    groups.samples =
        List.of(
            sample(
                "g",
                "Empty",
                ConsumerGroup.TYPE,
                0,
                Map.of(here, 5L, new TopicPartition("t", 1), 6L)));
    GroupMetrics shown = new GroupMetrics(metrics, groups, new OneReplica(here, role, 12));
    shown.sample();
    assertThat(ofGroup(shown, "g", "lag")).isEqualTo(7L);
    assertThat(ofGroup(shown, "g", "partitions-without-lag")).isEqualTo(1L);
  }

  private long counted(String what) {
    Number count = value(COORDINATOR.attribute(what + "-count"));
    return count == null ? -1 : count.longValue();
  }

  private @Nullable Number value(MetricName name) {
    Supplier<? extends Number> value = seen.values.get(name);
    return value == null ? null : value.get();
  }

  /** Null if the group has no values. */
  private static @Nullable Long ofGroup(GroupMetrics metrics, String group, String attribute) {
    return ofGroup(metrics.tables().get(0), group, attribute);
  }

  private static <R> @Nullable Long ofGroup(MetricTable<R> groups, String group, String attribute) {
    R row = groups.rows().find(List.of(group));
    return row == null
        ? null
        : groups.columns().stream()
            .filter(column -> column.name().attribute().equals(attribute))
            .map(column -> (long) column.value().applyAsDouble(row))
            .findFirst()
            .orElseThrow();
  }

  private static GroupSample sample(
      String group, String state, GroupType type, int members, Map<TopicPartition, Long> offsets) {
    return new GroupSample(new GroupListing(group, "consumer", state, type), members, offsets);
  }

  private static final class Seen implements MetricsObserver {
    private final Map<MetricName, Supplier<? extends Number>> values = new HashMap<>();

    @Override
    public void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
      values.put(name, value);
    }

    @Override
    public void removed(MetricName name) {
      values.remove(name);
    }
  }

  private static final class FakeGroups implements Coordinators<GroupRequest, GroupStateMachine> {
    private List<GroupSample> samples = List.of();
    private boolean loading;

    @Override
    public void tell(GroupRequest request) {
      throw new UnsupportedOperationException("nothing is asked of a group");
    }

    @Override
    public int partitionFor(String entityId) {
      return 0;
    }

    @Override
    @SuppressWarnings("unchecked") // Samples are all that is collected here.
    public <T> CompletionStage<List<T>> collect(
        Function<? super GroupStateMachine, ? extends @Nullable T> view) {
      return loading
          ? CompletableFuture.failedFuture(
              new WireException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "loading"))
          : CompletableFuture.completedFuture((List<T>) samples);
    }

    @Override
    public CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end) {
      throw new UnsupportedOperationException("there are no transactions");
    }
  }

  /** Knows one replica, and of that its high watermark. */
  private static final class OneReplica extends NoReplicas {
    private final TopicPartition partition;
    private final PartitionView view;

    OneReplica(TopicPartition partition, Role role, long highWatermark) {
      this.partition = partition;
      LogView log = answering(LogView.class, "highWatermark", highWatermark);
      this.view = new PartitionView(role, 0, log, LogConfig.defaults(), ErrorCode.NONE, 0);
    }

    @Override
    public @Nullable Partition find(TopicPartition asked) {
      return asked.equals(partition) ? answering(Partition.class, "view", view) : null;
    }

    private static <T> T answering(Class<T> type, String method, Object answer) {
      return type.cast(
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (proxy, called, arguments) -> {
                if (called.getName().equals(method)) {
                  return answer;
                }
                throw new UnsupportedOperationException(called.getName());
              }));
    }
  }

  private static class NoReplicas implements Replicas {
    @Override
    public void measureFreeSpace() {}

    @Override
    public List<Path> fullDirectories() {
      return List.of();
    }

    @Override
    public void abandon() {}

    @Override
    public @Nullable Partition find(TopicPartition topicPartition) {
      return null;
    }

    @Override
    public @Nullable Partition find(TopicId topicId, int partition) {
      return null;
    }

    @Override
    public long historyBytes() {
      return 0;
    }

    @Override
    public BrokerTopicMetrics metrics() {
      return BrokerTopicMetrics.ofAllTopics();
    }

    @Override
    public RepairMetrics repairMetrics() {
      return new RepairMetrics();
    }

    @Override
    public CompletionStage<VerificationStatus> verify(@Nullable String topic, boolean start) {
      throw new UnsupportedOperationException("there are no logs");
    }

    @Override
    public CompletionStage<ErrorCode> move(TopicPartition partition, Path logDirectory) {
      return CompletableFuture.completedFuture(ErrorCode.REPLICA_NOT_AVAILABLE);
    }

    @Override
    public boolean isOffline(Path logDirectory) {
      return false;
    }

    @Override
    public Collection<TopicPartition> withoutFiles(Path logDirectory) {
      return List.of();
    }

    @Override
    public FollowerFetchTargets followerFetchTargets() {
      throw new UnsupportedOperationException("nobody follows");
    }

    @Override
    public Collection<Partition> all() {
      return List.of();
    }

    @Override
    public CompletionStage<Done> ready() {
      return CompletableFuture.completedFuture(Done.getInstance());
    }

    @Override
    public CompletionStage<Done> following(long imageVersion) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }

    @Override
    public CompletionStage<Done> close() {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
  }
}
