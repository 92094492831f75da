package dev.ritsem.broker.server.handler.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.cluster.UnregisterBrokerHandler;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitionsCollection;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ElectLeadersHandlerTest {
  private static final byte PREFERRED = 0;
  private static final byte UNCLEAN = 1;

  private final CoreController controller = CoreController.ofBrokers(2);
  private final ElectLeadersHandler handler = new ElectLeadersHandler(controller);

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.ELECT_LEADERS);
  }

  @BeforeEach
  void createTopics() {
    controller.create(topic("a", 1));
    controller.create(topic("b", 1, 2));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void answersEachPartitionInItsPlace(short version) {
    fence(1);

    ElectLeadersResponseData response =
        call(version, PREFERRED, named("b", 0, 5, -1), named("x", 0));

    assertThat(response.replicaElectionResults()).extracting("topic").containsExactly("b", "x");
    assertThat(response.replicaElectionResults().get(0).partitionResult())
        .extracting(PartitionResult::partitionId, PartitionResult::errorCode)
        .containsExactly(
            tuple(0, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE.code()),
            tuple(5, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()),
            tuple(-1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void withoutOfflinePartitionsNoElectionIsNeeded(short version) {
    assertThat(call(version, PREFERRED).replicaElectionResults()).isEmpty();
    assertThat(
            call(version, PREFERRED, named("b", 0))
                .replicaElectionResults()
                .get(0)
                .partitionResult()
                .get(0)
                .errorCode())
        .isEqualTo(ErrorCode.ELECTION_NOT_NEEDED.code());
  }

  @Test
  void anUncleanElectionMakesAnOfflinePartitionAvailable() {
    fence(1);
    fence(2);
    unfence(1);
    assertThat(leader("b")).isNull();

    ElectLeadersResponseData response = call(2, UNCLEAN, named("b", 0));

    assertThat(response.replicaElectionResults().get(0).partitionResult().get(0).errorCode())
        .isEqualTo(ErrorCode.NONE.code());
    assertThat(leader("b")).isEqualTo(new BrokerId(1));
  }

  /** A request with one name and many partitions would otherwise have a response of gigabytes. */
  @Test
  void aLongNameIsNotRepeatedForEachPartition() {
    ElectLeadersResponseData response = call(2, PREFERRED, named("x".repeat(30_000), 0, -1));

    assertThat(response.replicaElectionResults().get(0).partitionResult())
        .hasSize(2)
        .allMatch(result -> result.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
        .allMatch(result -> result.errorMessage().length() < 300);
  }

  @Test
  void anUnknownKindOfElectionIsRefused() {
    ElectLeadersResponseData response = call(2, (byte) 7, named("b", 0));

    assertThat(response.errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(response.replicaElectionResults().get(0).partitionResult().get(0).errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @Test
  void aBrokerIsUnregisteredOnce() {
    UnregisterBrokerHandler unregister = new UnregisterBrokerHandler(controller, null);

    assertThat(unregister(unregister, 1).errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(BrokersImage.of(controller.image()).find(new BrokerId(1))).isNull();
    assertThat(unregister(unregister, 1).errorCode())
        .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED.code());
    assertThat(unregister(unregister, -5).errorCode())
        .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED.code());
  }

  private static UnregisterBrokerResponseData unregister(UnregisterBrokerHandler handler, int id) {
    return HandlerCalls.call(
        handler,
        0,
        new UnregisterBrokerRequestData().setBrokerId(id),
        UnregisterBrokerResponseData.class);
  }

  private static NewTopic topic(String name, Integer... brokers) {
    return new NewTopic(
        name, -1, -1, List.of(new ReplicaAssignment(0, List.of(brokers))), Map.of());
  }

  private void fence(int id) {
    controller
        .ask(new FenceBroker(new BrokerId(id), broker(id).epoch()))
        .toCompletableFuture()
        .join();
  }

  private void unfence(int id) {
    controller
        .ask(new UnfenceBroker(new BrokerId(id), broker(id).epoch()))
        .toCompletableFuture()
        .join();
  }

  private BrokerRegistration broker(int id) {
    return Objects.requireNonNull(BrokersImage.of(controller.image()).find(new BrokerId(id)));
  }

  private @Nullable BrokerId leader(String topic) {
    return Objects.requireNonNull(
            TopicsImage.of(controller.image()).partition(new TopicPartition(topic, 0)))
        .leader();
  }

  /** Without topics, the request is for all partitions. */
  private ElectLeadersResponseData call(int version, byte type, TopicPartitions... topics) {
    ElectLeadersRequestData request =
        new ElectLeadersRequestData()
            .setTimeoutMs(1_000)
            .setTopicPartitions(
                topics.length == 0
                    ? null
                    : new TopicPartitionsCollection(List.of(topics).iterator()));
    if (version > 0) {
      request.setElectionType(type);
    }
    return HandlerCalls.call(handler, version, request, ElectLeadersResponseData.class);
  }

  private static TopicPartitions named(String topic, Integer... partitions) {
    return new TopicPartitions().setTopic(topic).setPartitions(List.of(partitions));
  }
}
