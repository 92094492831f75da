package dev.ritsem.node.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.TopicRates;
import dev.ritsem.service.console.FaultyCluster;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.wire.protocol.KeyedCollections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Reads a cluster in which all topics and groups have the same hash. That takes seconds, but
 * minutes with a single hash table that cannot order its keys.
 */
@Tag("pre-merge")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CollidingClusterTest {
  private static final List<String> TOPICS = names(65_536);

  /** The first one reads all topics, and the others only one. */
  private static final List<String> GROUPS = names(30_000);

  private final FaultyCluster rest = new FaultyCluster();
  private final ClusterReader reader =
      new ClusterReader(this::send, new BrokerId(1), Runnable::run);

  @Test
  void aScrapeHasAllGroups() {
    List<String> lines = new ArrayList<>();

    join(new ClusterMetrics(reader, SystemClock.INSTANCE).read())
        .text(PrometheusText.EVERYTHING)
        .parts()
        .forEachRemaining(
            part -> part.lines().filter(line -> line.contains("_lag")).forEach(lines::add));

    assertThat(lines.stream().filter(line -> line.startsWith("kafka_consumergroup_lag{")).count())
        .isEqualTo(TOPICS.size() + GROUPS.size() - 1);
    assertThat(lines.stream().filter(line -> line.startsWith("kafka_consumergroup_unknown_lags")))
        .containsExactly("kafka_consumergroup_unknown_lags 0");
  }

  @Test
  void theMonitorReadsAllPartitions() {
    ClusterMonitor monitor = new ClusterMonitor(reader, SystemClock.INSTANCE);
    ClusterState state = join(monitor.state());

    Map<TopicPartition, Long> ends = join(monitor.endOffsets(state));
    TopicRates rates =
        TopicRates.NONE
            .next(state, ends, SystemClock.INSTANCE)
            .next(state, ends, SystemClock.INSTANCE);
    var directories = join(monitor.logDirectories(state)).of(state.topics().keySet());

    assertThat(rates.perSecond().size()).isEqualTo(TOPICS.size());
    assertThat(state.allPartitions().stream().mapToLong(directories::bytesOf).sum())
        .isEqualTo(TOPICS.size());
    assertThat(join(monitor.groupLags(state, ends)).groups().size()).isEqualTo(GROUPS.size());
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static List<String> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> CollidingNames.of(i, 32)).toList();
  }

  /** Node 1 has all partitions and groups. */
  private CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short version) {
    boolean isFirst = broker.value() == 1;
    return switch (api) {
      case METADATA -> CompletableFuture.completedFuture(metadata());
      case LIST_GROUPS -> CompletableFuture.completedFuture(listed(isFirst ? GROUPS : List.of()));
      case DESCRIBE_LOG_DIRS ->
          CompletableFuture.completedFuture(stored(isFirst ? TOPICS : List.of()));
      case OFFSET_FETCH ->
          CompletableFuture.completedFuture(committed((OffsetFetchRequestData) request));
      default -> rest.send(broker, api, request, version);
    };
  }

  private static MetadataResponseData metadata() {
    List<MetadataResponsePartition> partitions =
        List.of(
            new MetadataResponsePartition()
                .setLeaderId(1)
                .setReplicaNodes(List.of(1))
                .setIsrNodes(List.of(1)));
    return new MetadataResponseData()
        .setTopics(
            KeyedCollections.of(
                TOPICS.stream()
                    .map(
                        name -> new MetadataResponseTopic().setName(name).setPartitions(partitions))
                    .toList(),
                MetadataResponseTopicCollection::new));
  }

  private static ListGroupsResponseData listed(List<String> groups) {
    return new ListGroupsResponseData()
        .setGroups(
            groups.stream()
                .map(id -> new ListedGroup().setGroupId(id).setGroupType("consumer"))
                .toList());
  }

  private static DescribeLogDirsResponseData stored(List<String> topics) {
    List<DescribeLogDirsPartition> partitions =
        List.of(new DescribeLogDirsPartition().setPartitionSize(1));
    List<DescribeLogDirsTopic> stored =
        topics.stream()
            .map(name -> new DescribeLogDirsTopic().setName(name).setPartitions(partitions))
            .toList();
    return new DescribeLogDirsResponseData()
        .setResults(List.of(new DescribeLogDirsResult().setTopics(stored)));
  }

  private static OffsetFetchResponseData committed(OffsetFetchRequestData request) {
    return new OffsetFetchResponseData()
        .setGroups(request.groups().stream().map(one -> committed(one.groupId())).toList());
  }

  private static OffsetFetchResponseGroup committed(String group) {
    List<OffsetFetchResponsePartitions> partitions = List.of(new OffsetFetchResponsePartitions());
    List<String> topics = group.equals(GROUPS.get(0)) ? TOPICS : TOPICS.subList(0, 1);
    return new OffsetFetchResponseGroup()
        .setGroupId(group)
        .setTopics(
            topics.stream()
                .map(
                    name -> new OffsetFetchResponseTopics().setName(name).setPartitions(partitions))
                .toList());
  }
}
