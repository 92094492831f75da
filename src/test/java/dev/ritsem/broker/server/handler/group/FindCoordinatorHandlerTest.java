package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.handler.HandlerCalls;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FindCoordinatorHandlerTest {
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final byte SHARE = 2;

  private final CoreController controller = CoreController.ofBrokers(0);
  private final Set<BrokerId> silent = new HashSet<>();

  FindCoordinatorHandlerTest() {
    for (int id = 1; id <= 3; id++) {
      controller.start(id, new Endpoint("PLAINTEXT", "PLAINTEXT", "host-" + id, 9_090 + id));
    }
  }

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.FIND_COORDINATOR);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void createsTheTopicAndNamesTheLeaderOfTheGroupsPartition(short version) {
    Coordinator found = find(version, GROUP, "my-group");

    TopicImage topic = Objects.requireNonNull(offsets());
    assertThat(topic.partitions()).hasSize(50);
    int partition = CoordinatorTopic.partitionOf("my-group", 50);
    int leader = Objects.requireNonNull(topic.partitions().get(partition).leader()).value();
    assertThat(ErrorCode.of(found.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(found.nodeId()).isEqualTo(leader);
    assertThat(found.host()).isEqualTo("host-" + leader);
    assertThat(found.port()).isEqualTo(9_090 + leader);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void isRetriableUntilTheTopicExists(short version) {
    controller.refuseAll(new WireException(ErrorCode.REQUEST_TIMED_OUT, "away"));

    Coordinator found = find(version, GROUP, "g");

    assertThat(found.errorCode()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
    assertThat(found.nodeId()).isEqualTo(-1);
    assertThat(found.port()).isEqualTo(-1);
  }

  @Test
  void suspectedBrokersAreNotReturned() {
    silent.add(new BrokerId(find((short) 6, GROUP, "g").nodeId()));

    assertThat(find((short) 6, GROUP, "g").errorCode())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
  }

  @Test
  void findsManyCoordinatorsInOrder() {
    FindCoordinatorResponseData response =
        call(
            6,
            new FindCoordinatorRequestData()
                .setKeyType(GROUP)
                .setCoordinatorKeys(List.of("b", "a", "b")));

    assertThat(response.coordinators())
        .extracting(Coordinator::key, Coordinator::errorCode)
        .containsExactly(tuple("b", (short) 0), tuple("a", (short) 0), tuple("b", (short) 0));
    assertThat(call(6, new FindCoordinatorRequestData()).coordinators()).isEmpty();
  }

  @Test
  void refusesMalformedKeysOfSharePartitionsAndOtherKinds() {
    assertThat(find((short) 6, SHARE, "g:t:0").errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(find((short) 6, (byte) 7, "g").errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void namesTheLeaderOfATransactionalIdsPartition(short version) {
    if (version == 0) {
      return; // clients of version 0 cannot say what they look for
    }
    Coordinator found = find(version, TRANSACTION, "my-id");

    TopicImage topic =
        Objects.requireNonNull(
            TopicsImage.of(controller.image()).find(SystemTopics.TRANSACTION_STATE));
    int partition = CoordinatorTopic.partitionOf("my-id", topic.partitions().size());
    assertThat(ErrorCode.of(found.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(found.nodeId())
        .isEqualTo(Objects.requireNonNull(topic.partitions().get(partition).leader()).value());
    assertThat(offsets()).isNull();
  }

  private @Nullable TopicImage offsets() {
    return TopicsImage.of(controller.image()).find(SystemTopics.CONSUMER_OFFSETS);
  }

  private Coordinator find(short version, byte type, String key) {
    FindCoordinatorRequestData request = new FindCoordinatorRequestData();
    if (version >= 1) {
      request.setKeyType(type);
    }
    if (version >= 4) {
      return call(version, request.setCoordinatorKeys(List.of(key))).coordinators().get(0);
    }
    FindCoordinatorResponseData response = call(version, request.setKey(key));
    return new Coordinator()
        .setErrorCode(response.errorCode())
        .setNodeId(response.nodeId())
        .setHost(response.host())
        .setPort(response.port());
  }

  private FindCoordinatorResponseData call(int version, FindCoordinatorRequestData request) {
    return HandlerCalls.call(
        new FindCoordinatorHandler(
            Map.of(
                CoordinatorType.GROUP,
                locator(SystemTopics.CONSUMER_OFFSETS),
                CoordinatorType.TRANSACTION,
                locator(SystemTopics.TRANSACTION_STATE)),
            silent::contains),
        version,
        request,
        FindCoordinatorResponseData.class);
  }

  private CoordinatorLocator locator(String topic) {
    return new CoordinatorLocator(
        new CoordinatorTopic(topic, 50, 1, Map.of()),
        controller.publisher(),
        controller,
        SystemClock.INSTANCE);
  }
}
