package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeatResult;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.wire.protocol.WireIds;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ConsumerGroupHeartbeatHandlerTest {
  private static final TopicId TOPIC = new TopicId(1, 2);

  private final RecordedGroups groups = new RecordedGroups();
  private final MemberConnections connections = new MemberConnections(groups.coordinator());
  private final ClosableConnection connection = new ClosableConnection();
  private boolean served = true;

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.CONSUMER_GROUP_HEARTBEAT);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void passesRequestsAndResponsesOn(short version) {
    groups.on(
        ConsumerHeartbeat.class,
        asked ->
            asked
                .reply()
                .send(
                    new ConsumerHeartbeatResult(
                        "m", 4, 1_000, Map.of(TOPIC, new TreeSet<>(List.of(0, 2))))));
    ConsumerGroupHeartbeatRequestData request =
        beat()
            .setRackId("r")
            .setRebalanceTimeoutMs(5_000)
            .setSubscribedTopicNames(List.of("a"))
            .setServerAssignor("range")
            .setTopicPartitions(
                List.of(
                    new TopicPartitions()
                        .setTopicId(WireIds.uuid(TOPIC))
                        .setPartitions(List.of(0))));
    if (version >= 1) {
      request.setSubscribedTopicRegex("a.*");
    }

    ConsumerGroupHeartbeatResponseData response = call(version, request);

    ConsumerHeartbeat asked = groups.last(ConsumerHeartbeat.class);
    assertThat(asked)
        .usingRecursiveComparison()
        .ignoringFields("reply", "mayDescribe", "match")
        .isEqualTo(
            new ConsumerHeartbeat(
                version,
                "g",
                "m",
                3,
                null,
                "r",
                5_000,
                List.of("a"),
                version >= 1 ? "a.*" : null,
                "range",
                Map.of(TOPIC, List.of(0)),
                "client",
                "/127.0.0.1",
                topic -> true,
                null,
                false,
                asked.reply()));
    assertThat(response.errorCode()).isZero();
    assertThat(response.memberId()).isEqualTo("m");
    assertThat(response.memberEpoch()).isEqualTo(4);
    assertThat(response.heartbeatIntervalMs()).isEqualTo(1_000);
    assertThat(response.assignment().topicPartitions())
        .extracting(
            ConsumerGroupHeartbeatResponseData.TopicPartitions::topicId,
            ConsumerGroupHeartbeatResponseData.TopicPartitions::partitions)
        .containsExactly(tuple(WireIds.uuid(TOPIC), List.of(0, 2)));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void distinguishesUnchangedFromEmptyFields(short version) {
    groups.on(
        ConsumerHeartbeat.class,
        asked -> asked.reply().send(new ConsumerHeartbeatResult("m", 3, 5_000, null)));

    ConsumerGroupHeartbeatResponseData response = call(version, beat());

    ConsumerHeartbeat asked = groups.last(ConsumerHeartbeat.class);
    assertThat(asked.ownedPartitions()).isNull();
    assertThat(asked.subscribedTopicNames()).isNull();
    assertThat(asked.rebalanceTimeoutMs()).isEqualTo(-1);
    assertThat(response.assignment()).isNull();

    call(version, beat().setTopicPartitions(List.of()));
    assertThat(groups.last(ConsumerHeartbeat.class).ownedPartitions()).isEmpty();
  }

  @Test
  void returnsTheReasonOfARejection() {
    groups.refuseAll(ErrorCode.FENCED_MEMBER_EPOCH, "too old");

    ConsumerGroupHeartbeatResponseData response = call((short) 1, beat());

    assertThat(response.errorCode()).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH.code());
    assertThat(response.errorMessage()).isEqualTo("too old");
  }

  @Test
  void rejectsAllIfTheProtocolIsDisabled() {
    served = false;

    assertThat(call((short) 1, beat()).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    assertThat(groups.requests()).isEmpty();
  }

  @Test
  void aClosedConnectionOfAMemberIsReportedToTheGroupUnlessItHasLeft() {
    groups.on(
        ConsumerHeartbeat.class,
        asked ->
            asked.reply().send(new ConsumerHeartbeatResult("m", asked.memberEpoch(), 5_000, null)));
    call((short) 1, beat());
    call((short) 1, beat().setMemberEpoch(-1));
    call((short) 1, beat());

    connection.close();

    assertThat(groups.last(MemberDisconnected.class))
        .isEqualTo(new MemberDisconnected("g", "m", connection.account()));
  }

  private ConsumerGroupHeartbeatResponseData call(
      short version, ConsumerGroupHeartbeatRequestData request) {
    return HandlerCalls.call(
        new ConsumerGroupHeartbeatHandler(groups.coordinator(), connections, () -> served),
        version,
        request,
        ConsumerGroupHeartbeatResponseData.class,
        connection);
  }

  private static ConsumerGroupHeartbeatRequestData beat() {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId("g")
        .setMemberId("m")
        .setMemberEpoch(3);
  }
}
