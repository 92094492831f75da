package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup.Leaver;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult.Left;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.testing.Replaced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ClassicGroupHandlersTest {
  private static final byte[] SUBSCRIPTION = {1, 2, 3};
  private static final byte[] ASSIGNMENT = {4, 5};

  private final RecordedGroups groups = new RecordedGroups();
  private final MemberConnections connections = new MemberConnections(groups.coordinator());
  private final ClosableConnection connection = new ClosableConnection();
  private final JoinGroupHandler join = new JoinGroupHandler(groups.coordinator(), connections);
  private final SyncGroupHandler sync = new SyncGroupHandler(groups.coordinator());
  private final HeartbeatHandler heartbeat =
      new HeartbeatHandler(groups.coordinator(), connections);
  private final LeaveGroupHandler leave = new LeaveGroupHandler(groups.coordinator(), connections);

  static Stream<Short> joinVersions() {
    return HandlerCalls.versionsOf(ApiKeys.JOIN_GROUP);
  }

  static Stream<Short> syncVersions() {
    return HandlerCalls.versionsOf(ApiKeys.SYNC_GROUP);
  }

  static Stream<Short> heartbeatVersions() {
    return HandlerCalls.versionsOf(ApiKeys.HEARTBEAT);
  }

  static Stream<Short> leaveVersions() {
    return HandlerCalls.versionsOf(ApiKeys.LEAVE_GROUP);
  }

  @ParameterizedTest
  @MethodSource("joinVersions")
  void joinsWithTheFieldsOfEachVersion(short version) {
    groups.on(JoinGroup.class, asked -> asked.reply().send(leading("m-1")));

    JoinGroupResponseData response = call(join, version, joining(), JoinGroupResponseData.class);

    JoinGroup asked = groups.last(JoinGroup.class);
    assertThat(asked.groupId()).isEqualTo("g");
    assertThat(asked.clientId()).isEqualTo("client");
    assertThat(asked.clientHost()).isEqualTo("/127.0.0.1");
    assertThat(asked.sessionTimeoutMs()).isEqualTo(10_000);
    assertThat(asked.rebalanceTimeoutMs()).isEqualTo(version == 0 ? 10_000 : 60_000);
    assertThat(asked.protocolType()).isEqualTo("consumer");
    assertThat(asked.protocols())
        .containsExactly(new ClassicProtocol("range", Bytes.wrap(SUBSCRIPTION)));
    assertThat(asked.memberIdRequired()).isEqualTo(version >= 4);
    assertThat(asked.skipAssignmentSupported()).isEqualTo(version >= 9);
    assertThat(asked.reason()).isEqualTo(version >= 8 ? "because" : null);

    assertThat(response.errorCode()).isZero();
    assertThat(response.generationId()).isEqualTo(7);
    assertThat(response.protocolType()).isEqualTo(version >= 7 ? "consumer" : null);
    assertThat(response.protocolName()).isEqualTo("range");
    assertThat(response.leader()).isEqualTo("m-1");
    assertThat(response.memberId()).isEqualTo("m-1");
    assertThat(response.skipAssignment()).isEqualTo(version >= 9);
    assertThat(response.members())
        .extracting(JoinGroupResponseMember::memberId, JoinGroupResponseMember::metadata)
        .containsExactly(tuple("m-1", SUBSCRIPTION));
  }

  @ParameterizedTest
  @MethodSource("joinVersions")
  void namesNoProtocolWithAnError(short version) {
    groups.on(
        JoinGroup.class,
        asked -> asked.reply().send(JoinGroupResult.refusal("m-9", ErrorCode.MEMBER_ID_REQUIRED)));

    JoinGroupResponseData response = call(join, version, joining(), JoinGroupResponseData.class);

    assertThat(response.errorCode()).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED.code());
    assertThat(response.memberId()).isEqualTo("m-9");
    assertThat(response.protocolName()).isEqualTo(version >= 7 ? null : "");
    assertThat(response.generationId()).isEqualTo(-1);
  }

  /** It is as large as the group, and a leader can ask for it thousands of times at once. */
  @Test
  void theResponseToAJoinIsChargedAndLeftToTheConnection() {
    groups.on(JoinGroup.class, asked -> asked.reply().send(leading("m-1")));
    List<String> calls = new ArrayList<>();
    Reply reply =
        Replaced.methods(
            Reply.class,
            new FutureReply(new CompletableFuture<>(), new AtomicLong()),
            Map.of("hold", all -> calls.add("hold"), "sendLazily", all -> calls.add("lazily")));

    join.handle(
        joining(),
        new RequestContext(connection, ApiKeys.JOIN_GROUP, (short) 9, 0, "c", false),
        reply);

    assertThat(calls).containsExactly("hold", "lazily");
  }

  @Test
  void aStaticMemberNeedsNoIdAndItsConnectionIsNotWatched() {
    groups.on(JoinGroup.class, asked -> asked.reply().send(leading("m-1")));

    call(join, 9, joining().setGroupInstanceId("i"), JoinGroupResponseData.class);

    assertThat(groups.last(JoinGroup.class).memberIdRequired()).isFalse();
    assertThat(groups.last(JoinGroup.class).instanceId()).isEqualTo("i");
    assertThat(connection.listeners()).isZero();
  }

  @Test
  void aClosedConnectionOfADynamicMemberIsReportedToTheGroup() {
    groups.on(JoinGroup.class, asked -> asked.reply().send(leading("m-1")));
    groups.on(Heartbeat.class, asked -> asked.reply().send(ErrorCode.NONE));
    call(join, 9, joining(), JoinGroupResponseData.class);
    call(heartbeat, 4, beating(), HeartbeatResponseData.class);

    connection.close();

    assertThat(groups.last(MemberDisconnected.class))
        .isEqualTo(new MemberDisconnected("g", "m-1", connection.account()));
  }

  @Test
  void rejectsInvalidGroups() {
    JoinGroupRequestData many = joining();
    IntStream.range(0, 101)
        .forEach(i ->
            many.protocols()
                .add(new JoinGroupRequestProtocol().setName("p" + i).setMetadata(new byte[0])));
    JoinGroupRequestData large = joining();
    large
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("large").setMetadata(new byte[1 << 20]));

    assertThat(joinError(joining().setGroupId(""))).isEqualTo(ErrorCode.INVALID_GROUP_ID);
    assertThat(joinError(many)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(joinError(large)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(groups.requests()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("syncVersions")
  void returnsAssignments(short version) {
    groups.on(
        SyncGroup.class,
        asked ->
            asked
                .reply()
                .send(
                    new SyncGroupResult(
                        ErrorCode.NONE, "consumer", "range", Bytes.wrap(ASSIGNMENT))));

    SyncGroupResponseData response =
        call(sync, version, syncing(version), SyncGroupResponseData.class);

    SyncGroup asked = groups.last(SyncGroup.class);
    assertThat(asked.memberId()).isEqualTo("m-1");
    assertThat(asked.generation()).isEqualTo(7);
    assertThat(asked.protocolName()).isEqualTo(version >= 5 ? "range" : null);
    assertThat(asked.assignments()).isEqualTo(Map.of("m-1", Bytes.wrap(ASSIGNMENT)));
    assertThat(response.errorCode()).isZero();
    assertThat(response.assignment()).isEqualTo(ASSIGNMENT);
    assertThat(response.protocolType()).isEqualTo(version >= 5 ? "consumer" : null);
  }

  @Test
  void anAssignmentThatIsNotWrittenYetIsLeftToTheConnection() {
    List<String> calls = new ArrayList<>();
    Supplier<SyncGroupResult> result =
        () -> {
          calls.add("written");
          return new SyncGroupResult(ErrorCode.NONE, "consumer", "range", Bytes.wrap(ASSIGNMENT));
        };
    groups.on(SyncGroup.class, asked -> asked.reply().lazily().send(result));
    Reply reply =
        Replaced.methods(
            Reply.class,
            new FutureReply(new CompletableFuture<>(), new AtomicLong()),
            Map.of("sendLazily", all -> calls.add("lazily")));

    sync.handle(
        syncing((short) 5),
        new RequestContext(connection, ApiKeys.SYNC_GROUP, (short) 5, 0, "c", false),
        reply);

    assertThat(calls).containsExactly("lazily");
    assertThat(call(sync, 5, syncing((short) 5), SyncGroupResponseData.class).assignment())
        .isEqualTo(ASSIGNMENT);
  }

  @Test
  void theProtocolOfAWaitingAssignmentIsCharged() {
    SyncGroupResult result =
        new SyncGroupResult(ErrorCode.NONE, "t".repeat(30_000), "n".repeat(30_000), Bytes.EMPTY);
    groups.on(SyncGroup.class, asked -> asked.reply().send(result));

    FutureReply reply = HandlerCalls.start(sync, 3, syncing((short) 3), connection);

    assertThat(reply.held().get()).isGreaterThan(60_000);
  }

  @Test
  void requiresTheProtocolFromNewClients() {
    SyncGroupRequestData request = syncing((short) 5).setProtocolName(null);

    assertThat(call(sync, 5, request, SyncGroupResponseData.class).errorCode())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL.code());
  }

  @ParameterizedTest
  @MethodSource("heartbeatVersions")
  void passesHeartbeatsAndTheirErrorsOn(short version) {
    groups.on(Heartbeat.class, asked -> asked.reply().send(ErrorCode.REBALANCE_IN_PROGRESS));

    HeartbeatResponseData response =
        call(heartbeat, version, beating(), HeartbeatResponseData.class);

    assertThat(response.errorCode()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS.code());
    assertThat(groups.last(Heartbeat.class).generation()).isEqualTo(7);
  }

  @Test
  void aHeldHeartbeatEndsWithTheNextRequest() {
    groups.on(Heartbeat.class, asked -> asked.reply().send(ErrorCode.NONE));
    call(heartbeat, 4, beating(), HeartbeatResponseData.class);
    assertThat(groups.last(Heartbeat.class).mayWait()).isFalse();

    connection.softwareName("apache-kafka-java");
    call(heartbeat, 4, beating(), HeartbeatResponseData.class);
    assertThat(groups.last(Heartbeat.class).mayWait()).isTrue();
    connection.nextRequest();
    assertThat(groups.last(ReleaseHeartbeat.class))
        .isEqualTo(new ReleaseHeartbeat("g", "m-1", connection.account()));
  }

  @ParameterizedTest
  @MethodSource("leaveVersions")
  void eachLeavingMemberHasItsOwnError(short version) {
    groups.on(
        LeaveGroup.class,
        asked ->
            asked
                .reply()
                .send(
                    new LeaveGroupResult(
                        asked.members().stream()
                            .map(member ->
                                new Left(
                                    member.memberId(),
                                    member.instanceId(),
                                    ErrorCode.UNKNOWN_MEMBER_ID))
                            .toList())));
    LeaveGroupRequestData request = new LeaveGroupRequestData().setGroupId("g");
    if (version < 3) {
      request.setMemberId("m-1");
    } else {
      request.setMembers(
          List.of(
              new MemberIdentity().setMemberId("m-1"),
              new MemberIdentity().setMemberId("").setGroupInstanceId("i").setReason("gone")));
    }

    LeaveGroupResponseData response = call(leave, version, request, LeaveGroupResponseData.class);

    List<Leaver> leavers = groups.last(LeaveGroup.class).members();
    assertThat(leavers.get(0)).isEqualTo(new Leaver("m-1", null, null));
    if (version < 3) {
      assertThat(leavers).hasSize(1);
      assertThat(response.errorCode()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID.code());
    } else {
      assertThat(leavers.get(1)).isEqualTo(new Leaver("", "i", version >= 5 ? "gone" : null));
      assertThat(response.errorCode()).isZero();
      assertThat(response.members())
          .extracting(
              MemberResponse::memberId, MemberResponse::groupInstanceId, MemberResponse::errorCode)
          .containsExactly(
              tuple("m-1", null, ErrorCode.UNKNOWN_MEMBER_ID.code()),
              tuple("", "i", ErrorCode.UNKNOWN_MEMBER_ID.code()));
    }
  }

  @Test
  void passesOnThatAnotherBrokerCoordinates() {
    groups.refuseAll(ErrorCode.NOT_COORDINATOR, "elsewhere");

    assertThat(joinError(joining())).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(call(sync, 5, syncing((short) 5), SyncGroupResponseData.class).errorCode())
        .isEqualTo(ErrorCode.NOT_COORDINATOR.code());
    assertThat(call(heartbeat, 4, beating(), HeartbeatResponseData.class).errorCode())
        .isEqualTo(ErrorCode.NOT_COORDINATOR.code());
    assertThat(
            call(
                    leave,
                    5,
                    new LeaveGroupRequestData()
                        .setGroupId("g")
                        .setMembers(List.of(new MemberIdentity().setMemberId("m-1"))),
                    LeaveGroupResponseData.class)
                .errorCode())
        .isEqualTo(ErrorCode.NOT_COORDINATOR.code());
  }

  @Test
  void onlyTheFirstResponseCounts() {
    groups.on(
        Heartbeat.class,
        asked -> {
          asked.reply().send(ErrorCode.NONE);
          asked.reply().refuse(ErrorCode.NOT_COORDINATOR, null);
        });

    assertThat(call(heartbeat, 4, beating(), HeartbeatResponseData.class).errorCode()).isZero();
  }

  private ErrorCode joinError(JoinGroupRequestData request) {
    return ErrorCode.of(call(join, 9, request, JoinGroupResponseData.class).errorCode());
  }

  private <R extends ApiMessage> R call(
      RequestHandler<?> handler, int version, ApiMessage request, Class<R> response) {
    return HandlerCalls.call(handler, version, request, response, connection);
  }

  private static JoinGroupResult leading(String member) {
    return new JoinGroupResult(
        ErrorCode.NONE,
        7,
        "consumer",
        "range",
        member,
        true,
        member,
        List.of(new JoinGroupResult.Member(member, null, Bytes.wrap(SUBSCRIPTION))));
  }

  private static JoinGroupRequestData joining() {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId("g")
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(60_000)
            .setMemberId("")
            .setProtocolType("consumer")
            .setReason("because");
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("range").setMetadata(SUBSCRIPTION));
    return request;
  }

  private static SyncGroupRequestData syncing(short version) {
    SyncGroupRequestData request =
        new SyncGroupRequestData()
            .setGroupId("g")
            .setGenerationId(7)
            .setMemberId("m-1")
            .setAssignments(
                List.of(
                    new SyncGroupRequestAssignment().setMemberId("m-1").setAssignment(ASSIGNMENT)));
    return version >= 5 ? request.setProtocolType("consumer").setProtocolName("range") : request;
  }

  private static HeartbeatRequestData beating() {
    return new HeartbeatRequestData().setGroupId("g").setGenerationId(7).setMemberId("m-1");
  }
}
