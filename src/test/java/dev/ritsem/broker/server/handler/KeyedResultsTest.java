package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.offset.DeleteOffsets;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.security.access.AllowedOperations;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.group.OffsetDeleteHandler;
import dev.ritsem.broker.server.handler.record.DeleteRecordsHandler;
import dev.ritsem.broker.server.handler.record.OffsetForLeaderEpochHandler;
import dev.ritsem.broker.server.handler.topic.CreateTopicsHandler;
import dev.ritsem.broker.server.handler.topic.DeleteTopicsHandler;
import dev.ritsem.broker.server.handler.topic.DescribeTopicPartitionsHandler;
import dev.ritsem.broker.server.handler.topic.MetadataHandler;
import dev.ritsem.broker.server.handler.transaction.AddPartitionsToTxnHandler;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Results with equal keys do not block the event loop. If a collection grew with them, each of
 * these tests would take some minutes.
 */
@Timeout(60)
class KeyedResultsTest {
  private static final int RESULTS = 8_000;

  private final CoreController controller = CoreController.ofBrokers(1);

  @Test
  void describesManyUnknownTopicIds() {
    MetadataHandler handler =
        new MetadataHandler(
            controller.publisher(), id -> false, controller, NodeSettings.of(Map.of()));
    MetadataRequestData request =
        new MetadataRequestData()
            .setTopics(
                ids().stream()
                    .map(id -> new MetadataRequestTopic().setName(null).setTopicId(id))
                    .toList());

    for (int version : List.of(11, 12)) {
      assertThat(((MetadataResponseData) respond(handler, version, request)).topics())
          .hasSize(RESULTS);
    }
  }

  @Test
  void deletesManyUnknownTopicIds() {
    DeleteTopicsRequestData request =
        new DeleteTopicsRequestData()
            .setTopics(
                ids().stream()
                    .map(id -> new DeleteTopicState().setName(null).setTopicId(id))
                    .toList());

    ApiMessage response =
        respond(new DeleteTopicsHandler(controller, controller.publisher()), 6, request);

    assertThat(((DeleteTopicsResponseData) response).responses()).hasSize(RESULTS);
  }

  @Test
  void deletesOffsetsOfAPartitionThatIsNamedOften() {
    OffsetDeleteRequestTopicCollection topics = new OffsetDeleteRequestTopicCollection();
    List<OffsetDeleteRequestPartition> partitions = new ArrayList<>();
    IntStream.range(0, RESULTS)
        .forEach(i -> partitions.add(new OffsetDeleteRequestPartition().setPartitionIndex(7)));
    topics.add(new OffsetDeleteRequestTopic().setName("t").setPartitions(partitions));
    RecordedGroups groups = new RecordedGroups();
    groups.on(DeleteOffsets.class, asked -> asked.reply().send(List.of()));

    ApiMessage response =
        respond(
            new OffsetDeleteHandler(groups.coordinator(), controller.publisher()),
            0,
            new OffsetDeleteRequestData().setGroupId("g").setTopics(topics));

    assertThat(((OffsetDeleteResponseData) response).topics().find("t").partitions())
        .hasSize(RESULTS);
  }

  @Test
  void refusesAnInvalidCursorForATopicThatIsNamedOften() {
    DescribeTopicPartitionsRequestData request =
        new DescribeTopicPartitionsRequestData()
            .setCursor(new Cursor().setTopicName("a").setPartitionIndex(-1))
            .setTopics(Collections.nCopies(RESULTS, new TopicRequest().setName("a")));

    ApiMessage response =
        respond(new DescribeTopicPartitionsHandler(controller.publisher()), 0, request);

    assertThat(((DescribeTopicPartitionsResponseData) response).topics()).hasSize(RESULTS);
  }

  @Test
  void veryManyResultsAreRefusedOnlyWithEqualKeys() {
    assertThat(keyed(i -> "topic-" + i)).hasSize(300_000);
    assertThatThrownBy(() -> keyed(i -> "topic")).isInstanceOf(MalformedRequestException.class);
  }

  @Test
  void refusesAnUnauthorizedPartitionThatIsNamedOften() {
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId("t");
    request
        .v3AndBelowTopics()
        .add(
            new AddPartitionsToTxnTopic()
                .setName("a")
                .setPartitions(Collections.nCopies(RESULTS, 0)));
    @SuppressWarnings("NullAway") // it is not reached
    RequestHandler<?> handler = new AddPartitionsToTxnHandler(null, controller.publisher());

    ApiMessage response =
        HandlerCalls.respond(
            handler,
            3,
            request,
            new SomeConnection(
                "PLAINTEXT", null, RequestServices.NONE.with(new AllowedOperations())));

    assertThat(
            ((AddPartitionsToTxnResponseData) response)
                .resultsByTopicV3AndBelow()
                .find("a")
                .resultsByPartition())
        .hasSize(RESULTS)
        .allMatch(one ->
            one.partitionErrorCode() == ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
  }

  @Test
  void theTopicsOfARequestShareOneLimitOnEqualKeys() {
    OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId("g");
    for (int i = 0; i < 10; i++) {
      request
          .topics()
          .add(
              new OffsetDeleteRequestTopic()
                  .setName("t" + i)
                  .setPartitions(Collections.nCopies(RESULTS, new OffsetDeleteRequestPartition())));
    }
    RecordedGroups groups = new RecordedGroups();
    groups.on(DeleteOffsets.class, asked -> asked.reply().send(List.of()));
    RequestHandler<?> handler =
        new OffsetDeleteHandler(groups.coordinator(), controller.publisher());

    assertThatThrownBy(() -> respond(handler, 0, request)).hasMessageContaining("the same hash");
  }

  @Test
  void deletesRecordsOnceForAPartitionThatIsNamedOften() {
    DeleteRecordsTopic topic =
        new DeleteRecordsTopic()
            .setName("t")
            .setPartitions(Collections.nCopies(RESULTS, new DeleteRecordsPartition()));

    DeleteRecordsResponseData response = deleteRecords(List.of(topic, topic));

    assertThat(response.topics().size()).isOne();
    assertThat(response.topics().find("t").partitions().size()).isOne();
  }

  @Test
  void refusesToDeleteRecordsOfManyTopicsWithEqualHashes() {
    List<DeleteRecordsTopic> topics =
        IntStream.range(0, 20_000)
            .mapToObj(i -> CollidingNames.of(i, 42))
            .map(name -> new DeleteRecordsTopic().setName(name))
            .toList();

    assertThatThrownBy(() -> deleteRecords(topics)).hasMessageContaining("the same hash");
  }

  @Test
  void theTopicsOfAResponseDoNotCollideWhereThoseOfItsRequestDoNot() {
    OffsetForLeaderEpochRequestData epochs = new OffsetForLeaderEpochRequestData();
    OffsetDeleteRequestData offsets = new OffsetDeleteRequestData().setGroupId("g");
    CreateTopicsRequestData creation = new CreateTopicsRequestData();
    epochs.setTopics(new OffsetForLeaderTopicCollection(RESULTS + 1));
    offsets.setTopics(new OffsetDeleteRequestTopicCollection(RESULTS + 1));
    creation.setTopics(new CreatableTopicCollection(RESULTS + 1));
    for (String name : collidingInAGrowingCollection()) {
      epochs.topics().add(new OffsetForLeaderTopic().setTopic(name));
      offsets.topics().add(new OffsetDeleteRequestTopic().setName(name));
      creation.topics().add(new CreatableTopic().setName(name));
    }
    RecordedGroups groups = new RecordedGroups();
    groups.on(DeleteOffsets.class, asked -> asked.reply().send(List.of()));
    PartitionLookup partitions = new PartitionLookup(new LedPartitions(), controller.publisher());
    @SuppressWarnings("NullAway") // no topic is created
    RequestHandler<?> creator = new CreateTopicsHandler(controller, null);

    assertThat(respond(new OffsetForLeaderEpochHandler(partitions), 4, epochs)).isNotNull();
    assertThat(
            respond(
                new OffsetDeleteHandler(groups.coordinator(), controller.publisher()), 0, offsets))
        .isNotNull();
    assertThat(respond(creator, 7, creation)).isNotNull();
  }

  /** The decoder accepts them. A collection that begins at 1,000 has 8,007 slots on its way. */
  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aResponseDoesNotGrowForKeysThatAreSpreadAtTheirFinalSize() {
    OffsetForLeaderEpochRequestData request =
        new OffsetForLeaderEpochRequestData()
            .setTopics(new OffsetForLeaderTopicCollection(RESULTS + 1));
    collidingWithSlots(8_007)
        .forEach(name -> request.topics().add(new OffsetForLeaderTopic().setTopic(name)));
    PartitionLookup partitions = new PartitionLookup(new LedPartitions(), controller.publisher());

    assertThat(respond(new OffsetForLeaderEpochHandler(partitions), 4, request)).isNotNull();
  }

  /** A collection that begins empty has 12,287 slots before it grows at 6,143 elements. */
  private static List<String> collidingInAGrowingCollection() {
    return collidingWithSlots(12_287);
  }

  private static List<String> collidingWithSlots(int slots) {
    return IntStream.range(0, RESULTS)
        .map(i -> i * slots)
        .mapToObj(hash ->
            ""
                + (char) (hash / 29_791)
                + (char) (hash / 961 % 31)
                + (char) (hash / 31 % 31)
                + (char) (hash % 31))
        .toList();
  }

  private DeleteRecordsResponseData deleteRecords(List<DeleteRecordsTopic> topics) {
    return (DeleteRecordsResponseData)
        respond(
            new DeleteRecordsHandler(
                new PartitionLookup(new LedPartitions(), controller.publisher())),
            2,
            new DeleteRecordsRequestData().setTopics(topics));
  }

  private static MetadataResponseTopicCollection keyed(IntFunction<String> names) {
    return KeyedResults.of(
        IntStream.range(0, 300_000)
            .mapToObj(i -> new MetadataResponseTopic().setName(names.apply(i)))
            .toList(),
        MetadataResponseTopicCollection::new);
  }

  private static List<Uuid> ids() {
    return IntStream.range(0, RESULTS).mapToObj(i -> new Uuid(1, i)).toList();
  }

  private static ApiMessage respond(RequestHandler<?> handler, int version, ApiMessage request) {
    return HandlerCalls.respond(handler, version, request, new SomeConnection("PLAINTEXT", null));
  }
}
