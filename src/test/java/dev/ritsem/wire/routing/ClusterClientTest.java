package dev.ritsem.wire.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.internals.ListOffsetsHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.Test;

/** What a client gets of a cluster in which not everything is in order. */
class ClusterClientTest {
  private static final TopicPartition LED = new TopicPartition("rides", 0);
  private static final TopicPartition SILENT = new TopicPartition("rides", 1);
  private static final TopicPartition LEADERLESS = new TopicPartition("rides", 2);
  private static final TopicPartition UNKNOWN = new TopicPartition("rides", 3);

  /** Only broker 0 responds. */
  private final Set<BrokerId> asked = new HashSet<>();

  private final ClusterClient cluster = new ClusterClient(this::respond, new BrokerId(0));

  @Test
  void eachPartitionHasItsOffsetOrTheReasonWhyThereIsNone() {
    Responses<TopicPartition, ListOffsetsResultInfo> found =
        offsets(List.of(LED, SILENT, LEADERLESS, UNKNOWN));

    assertThat(found.values()).containsOnlyKeys(LED);
    assertThat(found.values().values())
        .extracting(ListOffsetsResultInfo::offset)
        .containsExactly(42L);
    assertThat(found.failures()).containsOnlyKeys(SILENT, LEADERLESS, UNKNOWN);
    assertThat(found.failures().get(SILENT)).isInstanceOf(DisconnectException.class);
    assertThat(found.failures().get(LEADERLESS)).isInstanceOf(LeaderNotAvailableException.class);
    assertThat(found.failures().get(UNKNOWN)).isInstanceOf(UnknownTopicOrPartitionException.class);
    assertThat(asked).containsExactlyInAnyOrder(new BrokerId(0), new BrokerId(1));
  }

  @Test
  void aFailureThatCannotPassIsThrownFirst() {
    assertThatThrownBy(() -> offsets(List.of(LED, LEADERLESS, UNKNOWN, SILENT)).all())
        .isInstanceOf(UnknownTopicOrPartitionException.class);
    assertThatThrownBy(() -> offsets(List.of(LED, SILENT)).all())
        .isInstanceOf(DisconnectException.class);
    assertThat(offsets(List.of(LED, SILENT)).without(DisconnectException.class).all())
        .containsOnlyKeys(LED);
  }

  private Responses<TopicPartition, ListOffsetsResultInfo> offsets(
      List<TopicPartition> partitions) {
    Map<TopicPartition, Long> latest = Map.of(LED, -1L, SILENT, -1L);
    return cluster
        .atLeaders(
            partitions,
            () -> new ListOffsetsHandler(latest, new ListOffsetsOptions(), new LogContext(), 1_000))
        .toCompletableFuture()
        .join();
  }

  private CompletionStage<ApiMessage> respond(
      BrokerId broker, ApiKeys api, ApiMessage request, short version) {
    asked.add(broker);
    if (broker.value() != 0) {
      return CompletableFuture.failedFuture(new DisconnectException("no response"));
    }
    return CompletableFuture.completedFuture(
        api == ApiKeys.METADATA ? metadata() : offsets((ListOffsetsRequestData) request));
  }

  private static MetadataResponseData metadata() {
    MetadataResponseData metadata = new MetadataResponseData();
    metadata.brokers().add(new MetadataResponseBroker().setNodeId(0));
    metadata.brokers().add(new MetadataResponseBroker().setNodeId(1));
    metadata
        .topics()
        .add(
            new MetadataResponseTopic()
                .setName("rides")
                .setPartitions(
                    List.of(
                        new MetadataResponsePartition().setPartitionIndex(0).setLeaderId(0),
                        new MetadataResponsePartition().setPartitionIndex(1).setLeaderId(1),
                        new MetadataResponsePartition().setPartitionIndex(2).setLeaderId(-1))));
    return metadata;
  }

  private static ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
    assertThat(request.topics())
        .singleElement()
        .satisfies(t -> assertThat(t.partitions()).hasSize(1));
    return new ListOffsetsResponseData()
        .setTopics(
            List.of(
                new ListOffsetsTopicResponse()
                    .setName("rides")
                    .setPartitions(List.of(new ListOffsetsPartitionResponse().setOffset(42)))));
  }
}
