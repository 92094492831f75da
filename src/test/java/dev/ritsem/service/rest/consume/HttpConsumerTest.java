package dev.ritsem.service.rest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.client.internal.browse.GroupRequests;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.node.internal.feature.ImageMetadata;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.wire.routing.BrokerClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a consumer that commits by itself commits, with two partitions of one record each. */
class HttpConsumerTest {
  private static final String GROUP = "readers";
  private static final String TOPIC = "orders";
  private static final BrokerId BROKER = new BrokerId(1);
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));

  private final Map<Integer, Long> committed = new HashMap<>();

  /** Fetch requests that succeed before all others fail. */
  private int fetchesLeft = Integer.MAX_VALUE;

  private HttpConsumer consumer;

  @BeforeEach
  void assign() {
    PartitionRegistration partition =
        PartitionRegistration.initial(List.of(BROKER), List.of(BROKER));
    ImagePublisher images = new ImagePublisher();
    images.publish(
        ClusterImage.EMPTY.apply(
            new TopicCreated(
                new TopicImage(
                    TOPIC, new TopicId(1, 2), List.of(partition, partition), Map.of()))));
    BrokerClient brokers =
        (broker, api, request, version) -> CompletableFuture.completedFuture(respond(api, request));
    consumer =
        new HttpConsumer(
            GROUP,
            new HttpConsumer.Options(
                "application/json",
                EmbeddedFormat.BINARY,
                /* withSchemas= */ false,
                /* fromStart= */ true,
                /* commitsItself= */ true),
            new HttpConsumer.Parts(
                new ImageMetadata(images),
                new TopicReader(brokers, BROKER, Runnable::run, new ImageMetadata(images)),
                new GroupRequests(brokers, BROKER),
                user -> {
                  throw new AssertionError("no schemas are read");
                }),
            new RequestAccess(new SomeRequest("ada"), null));
    join(consumer.assign(Set.copyOf(PARTITIONS)));
  }

  @Test
  void recordsThatWereReadAreSentAlsoIfTheNextPartitionFails() throws IOException {
    fetchesLeft = 1;
    List<Integer> first = read();
    assertThat(first).hasSize(1);

    assertThatThrownBy(this::read).hasCauseInstanceOf(NotLeaderOrFollowerException.class);
    assertThat(committed).isEqualTo(Map.of(first.get(0), 1L, 1 - first.get(0), 0L));

    fetchesLeft = Integer.MAX_VALUE;
    assertThat(read()).containsExactly(1 - first.get(0));
  }

  @Test
  void aLostResponseIsNotCommittedAfterThePositionsWereSetBack() throws IOException {
    assertThat(read()).hasSize(2);
    join(consumer.seek(Map.of(PARTITIONS.get(0), 0L)));

    assertThat(read()).containsExactly(0);

    assertThat(committed).isEqualTo(Map.of(0, 0L, 1, 1L));
  }

  /** The partition of each record in the next response. */
  private List<Integer> read() throws IOException {
    return new ObjectMapper()
        .readTree(join(consumer.read(10_000)).json()).findValues("partition").stream()
            .map(JsonNode::asInt)
            .toList();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private ApiMessage respond(ApiKeys api, ApiMessage request) {
    return switch (api) {
      case FIND_COORDINATOR ->
          new FindCoordinatorResponseData()
              .setCoordinators(List.of(new Coordinator().setKey(GROUP).setNodeId(BROKER.value())));
      case OFFSET_FETCH -> new OffsetFetchResponseData();
      case OFFSET_COMMIT -> commit((OffsetCommitRequestData) request);
      case LIST_OFFSETS -> offsets((ListOffsetsRequestData) request);
      case FETCH -> fetch();
      default -> throw new IllegalArgumentException("not expected: " + api);
    };
  }

  private OffsetCommitResponseData commit(OffsetCommitRequestData request) {
    request
        .topics()
        .get(0)
        .partitions()
        .forEach(one -> committed.put(one.partitionIndex(), one.committedOffset()));
    return new OffsetCommitResponseData();
  }

  private static ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
    List<ListOffsetsPartitionResponse> partitions =
        request.topics().get(0).partitions().stream()
            .map(
                one ->
                    new ListOffsetsPartitionResponse()
                        .setPartitionIndex(one.partitionIndex())
                        .setOffset(one.timestamp() == ClusterReader.END ? 1 : 0))
            .toList();
    return new ListOffsetsResponseData()
        .setTopics(
            List.of(new ListOffsetsTopicResponse().setName(TOPIC).setPartitions(partitions)));
  }

  private FetchResponseData fetch() {
    PartitionData partition =
        fetchesLeft-- > 0
            ? new PartitionData()
                .setRecords(
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])))
            : new PartitionData().setErrorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    return new FetchResponseData()
        .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(partition))));
  }
}
