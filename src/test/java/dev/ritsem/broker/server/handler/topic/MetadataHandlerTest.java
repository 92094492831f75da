package dev.ritsem.broker.server.handler.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.protocol.WireIds;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MetadataHandlerTest {
  private static final short NEWEST = 13;

  private final CoreController controller = CoreController.ofBrokers(2);
  private final Set<BrokerId> silent = new HashSet<>();
  private final MetadataHandler handler =
      new MetadataHandler(
          controller.publisher(), silent::contains, controller, NodeSettings.of(Map.of()));

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.METADATA);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void returnsBrokersAndLeaders(short version) {
    TopicId id = controller.create(new NewTopic("a", 2, 2, Map.of())).id();

    MetadataResponseData response = call(version, named("a"));

    assertThat(response.brokers())
        .extracting(
            MetadataResponseBroker::nodeId,
            MetadataResponseBroker::host,
            MetadataResponseBroker::port)
        .containsExactly(tuple(1, "localhost", 9091), tuple(2, "localhost", 9092));
    MetadataResponseTopic topic = response.topics().find("a");
    assertThat(topic.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(topic.partitions()).hasSize(2);
    for (MetadataResponsePartition partition : topic.partitions()) {
      assertThat(partition.replicaNodes()).containsExactlyInAnyOrder(1, 2);
      assertThat(partition.isrNodes()).isEqualTo(partition.replicaNodes());
      assertThat(partition.leaderId()).isEqualTo(partition.replicaNodes().get(0));
      assertThat(partition.leaderEpoch()).isEqualTo(version < 7 ? -1 : 0);
    }
    assertThat(topic.topicId()).isEqualTo(version < 10 ? Uuid.ZERO_UUID : WireIds.uuid(id));
    assertThat(response.controllerId()).isEqualTo(version < 1 ? -1 : 1);
    assertThat(response.clusterId()).isEqualTo(version < 2 ? null : CoreController.CLUSTER_ID);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void listsAllTopicsOnRequest(short version) {
    controller.create(NewTopic.withDefaults("b"));
    controller.create(NewTopic.withDefaults("__consumer_offsets"));
    MetadataRequestData all = new MetadataRequestData().setTopics(version < 1 ? List.of() : null);

    assertThat(call(version, all).topics())
        .extracting(MetadataResponseTopic::name, MetadataResponseTopic::isInternal)
        .containsExactly(tuple("__consumer_offsets", version >= 1), tuple("b", false));
    if (version >= 1) {
      assertThat(call(version, new MetadataRequestData().setTopics(List.of())).topics())
          .as("no topics are none")
          .isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void createsATopicThatIsMissing(short version) {
    MetadataResponseData first = call(version, named("new"));
    MetadataResponseData response = call(version, named("new"));

    assertThat(first.topics().find("new").errorCode())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    assertThat(response.topics().find("new").errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(response.topics().find("new").partitions()).hasSize(1);
    assertThat(TopicsImage.of(controller.image()).find("new")).isNotNull();
  }

  /** On the event loop, where slow clients take turns. */
  @Test
  void theResponseAfterACreationIsNotMadeOnTheControllersThread() {
    List<String> calls = new ArrayList<>();
    Reply reply =
        Replaced.methods(
            Reply.class,
            new FutureReply(new CompletableFuture<>(), new AtomicLong()),
            Map.of("sendLazily", all -> calls.add("lazily")));
    SomeConnection client = new SomeConnection("PLAINTEXT", null);

    handler.handle(
        named("new"), new RequestContext(client, ApiKeys.METADATA, NEWEST, 0, null, false), reply);

    assertThat(TopicsImage.of(controller.image()).find("new")).isNotNull();
    assertThat(calls).containsExactly("lazily");
  }

  @Test
  void suspectedLeadersAreNotReturned() {
    controller.create(new NewTopic("a", 2, 2, Map.of()));
    silent.add(new BrokerId(2));

    MetadataResponseTopic topic = call(NEWEST, named("a")).topics().find("a");

    assertThat(topic.partitions())
        .extracting(MetadataResponsePartition::leaderId, MetadataResponsePartition::errorCode)
        .containsExactlyInAnyOrder(
            tuple(1, ErrorCode.NONE.code()), tuple(-1, ErrorCode.LEADER_NOT_AVAILABLE.code()));
  }

  @Test
  void createsTopicsOnlyIfBrokerAndClientAllowIt() {
    MetadataHandler strict =
        new MetadataHandler(
            controller.publisher(),
            silent::contains,
            controller,
            NodeSettings.of(Map.of("auto.create.topics.enable", "false")));
    MetadataResponseData refusedHere =
        HandlerCalls.call(strict, NEWEST, named("new"), MetadataResponseData.class);
    MetadataResponseData refusedThere = call(4, named("new").setAllowAutoTopicCreation(false));

    for (MetadataResponseData response : List.of(refusedHere, refusedThere)) {
      assertThat(response.topics().find("new").errorCode())
          .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    }
    assertThat(TopicsImage.of(controller.image()).size()).isZero();
  }

  @Test
  void aFailedCreationHasAReason() {
    controller.create(NewTopic.withDefaults("x.y"));

    MetadataResponseData response = call(NEWEST, named("a b", "x_y", "__transaction_state"));

    assertThat(response.topics().find("a b").errorCode())
        .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION.code());
    assertThat(response.topics().find("x_y").errorCode())
        .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION.code());
    assertThat(response.topics().find("__transaction_state").errorCode())
        .as("the system creates its own topics")
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void respondsWithoutTheControllerToo() {
    controller.create(NewTopic.withDefaults("there"));
    controller.refuseAll(new WireException(ErrorCode.REQUEST_TIMED_OUT, "away"));

    MetadataResponseData response = call(NEWEST, named("there", "new"));

    assertThat(response.topics().find("there").errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(response.topics().find("new").errorCode())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void findsTopicsByIdWhetherClientsSendNoNameOrAnEmptyOne() {
    Uuid id = WireIds.uuid(controller.create(NewTopic.withDefaults("a")).id());
    Uuid unknown = new Uuid(7, 7);
    for (String name : Arrays.asList(null, "")) {
      for (short version : List.of((short) 12, NEWEST)) {
        MetadataResponseData response =
            call(
                version,
                new MetadataRequestData()
                    .setTopics(
                        List.of(
                            new MetadataRequestTopic().setName(name).setTopicId(id),
                            new MetadataRequestTopic().setName(name).setTopicId(unknown))));

        assertThat(response.topics())
            .extracting(
                MetadataResponseTopic::name,
                MetadataResponseTopic::topicId,
                MetadataResponseTopic::errorCode)
            .containsExactly(
                tuple("a", id, ErrorCode.NONE.code()),
                tuple(null, unknown, ErrorCode.UNKNOWN_TOPIC_ID.code()));
      }
    }
    assertThat(TopicsImage.of(controller.image()).size()).as("nothing was created").isEqualTo(1);
  }

  @Test
  void refusesIdsInVersionsThatCannotHaveThem() {
    Uuid id = WireIds.uuid(controller.create(NewTopic.withDefaults("a")).id());

    MetadataResponseData response =
        call(
            11,
            new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestTopic().setName("").setTopicId(id))));

    assertThat(response.topics().iterator().next().errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(response.brokers()).as("the whole request is refused").isEmpty();
  }

  @Test
  void returnsPartitionsWithoutALeaderAndOfflineReplicas() {
    controller.create(new NewTopic("a", 1, 2, Map.of()));
    for (int id = 1; id <= 2; id++) {
      BrokerRegistration broker =
          Objects.requireNonNull(BrokersImage.of(controller.image()).find(new BrokerId(id)));
      controller.ask(new FenceBroker(broker.id(), broker.epoch()));
    }

    MetadataResponseData response = call(NEWEST, named("a"));

    MetadataResponsePartition partition = response.topics().find("a").partitions().get(0);
    assertThat(partition.errorCode()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE.code());
    assertThat(partition.leaderId()).isEqualTo(-1);
    assertThat(partition.offlineReplicas()).containsExactlyInAnyOrder(1, 2);
    assertThat(response.brokers()).isEmpty();
  }

  @Test
  void authorizedOperationsAreReturnedOnRequest() {
    controller.create(NewTopic.withDefaults("a"));

    MetadataResponseData response =
        call(
            10,
            named("a")
                .setIncludeClusterAuthorizedOperations(true)
                .setIncludeTopicAuthorizedOperations(true));

    assertThat(response.clusterAuthorizedOperations()).isEqualTo(0b1111110100000);
    assertThat(response.topics().find("a").topicAuthorizedOperations()).isEqualTo(0b110111111000);
    assertThat(call(10, named("a")).clusterAuthorizedOperations()).isEqualTo(Integer.MIN_VALUE);
  }

  @Test
  void answersWithTheListenerAndTheAddressThatTheClientUsed() throws Exception {
    controller.create(NewTopic.withDefaults("a"));
    controller.start(
        3,
        new Endpoint("PLAINTEXT", "PLAINTEXT", "", 1),
        new Endpoint("OUTSIDE", "PLAINTEXT", "", 2));

    MetadataResponseData response =
        HandlerCalls.call(
            handler,
            NEWEST,
            named("a"),
            MetadataResponseData.class,
            new SomeConnection("OUTSIDE", InetAddress.getByName("192.0.2.7")));

    assertThat(response.brokers())
        .extracting(MetadataResponseBroker::nodeId, MetadataResponseBroker::host)
        .containsExactly(tuple(3, "192.0.2.7"));
    assertThat(response.topics().find("a").partitions().get(0).errorCode())
        .as("the leader has no such listener")
        .isEqualTo(ErrorCode.LISTENER_NOT_FOUND.code());
  }

  @Test
  void aDuplicateTopicIsAnsweredOnce() {
    assertThat(call(NEWEST, named("a", "a")).topics()).hasSize(1);
  }

  private MetadataResponseData call(int version, MetadataRequestData request) {
    return HandlerCalls.call(handler, version, request, MetadataResponseData.class);
  }

  private static MetadataRequestData named(String... topics) {
    return new MetadataRequestData()
        .setTopics(
            Arrays.stream(topics).map(name -> new MetadataRequestTopic().setName(name)).toList());
  }
}
