package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.IdSource;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.GroupMeters;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.group.GroupStateMachine;
import dev.ritsem.broker.coordinator.group.GroupStateMachineFactory;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDescription;
import dev.ritsem.broker.coordinator.group.classic.DescribeClassicGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.server.HeldHandler.Held;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.broker.server.handler.group.JoinGroupHandler;
import dev.ritsem.broker.server.handler.group.MemberConnections;
import dev.ritsem.broker.server.handler.group.SyncGroupHandler;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** Requests that wait in a classic group when their connection closes. */
class WaitingMembersTest {
  private static final int MEMBERS = 50;
  private static final int SESSION_MS = 30_000;

  /** The longest that a connection remembers with a member ID, at two bytes for each character. */
  private static final String GROUP = "\u0100".repeat(900);

  private final RecordedGroups groups = new RecordedGroups();
  private final HeldHandler<JoinGroupRequestData> joins = new HeldHandler<>(ApiKeys.JOIN_GROUP);
  private final HeldHandler<SyncGroupRequestData> syncs = new HeldHandler<>(ApiKeys.SYNC_GROUP);
  private final StateMachineDriver<GroupEvent, GroupRequest, GroupStateMachine> group =
      new StateMachineDriver<>(
          GROUP,
          new GroupStateMachineFactory(
              GroupSettings.of(Settings.defaults()),
              () -> ClusterImage.EMPTY,
              IdSource.from(Seeds.random(3)),
              new GroupMeters(new Metrics()),
              (id, patterns, permissions) -> {}),
          GroupTypes.RECORDS);

  @Test
  void theChargeOfMembersCoversWhatIsLeftOfTheirJoins() throws Exception {
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), joins)) {
      joinAndClose(fixture);
      long uncharged = unchargedBytes();

      for (int i = 0; i < MEMBERS; i++) {
        joinAndClose(fixture);
      }

      assertThat(members()).hasSize(1 + MEMBERS);
      assertThat(unchargedBytes()).isLessThanOrEqualTo(uncharged);
    }
  }

  @Test
  void theChargeOfMembersCoversWhatIsLeftOfTheirSyncs() throws Exception {
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), joins, syncs)) {
      joinAndClose(fixture);
      long uncharged = unchargedBytes();
      for (int i = 0; i < MEMBERS; i++) {
        joinAndClose(fixture);
      }
      group.advanceMs(1_000);

      for (String follower : members().subList(1, 1 + MEMBERS)) {
        try (RawClient client = fixture.connect()) {
          client.send(
              ApiKeys.SYNC_GROUP,
              3,
              new SyncGroupRequestData()
                  .setGroupId(GROUP)
                  .setMemberId(follower)
                  .setGenerationId(1));
          handle(syncs, new SyncGroupHandler(groups.coordinator()));
          group.tell(groups.last(SyncGroup.class));
          assertThat(groups.last(SyncGroup.class).reply().isAbandoned()).isFalse();
        }
        await("its memory is free", () -> fixture.server.requestBytes() == 0);
      }

      assertThat(unchargedBytes()).isLessThanOrEqualTo(uncharged);
    }
  }

  @Test
  void theJoinsOfClosedConnectionsShareTheNameOfTheirAccount() throws Exception {
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), joins)) {
      String account = joinAndClose(fixture).reply().account();

      assertThat(joinAndClose(fixture).reply().account())
          .isNotEqualTo(MemoryBudget.NODE)
          .isSameAs(account);
    }
  }

  @Test
  void aMemberWhoseJoinEndedWithItsConnectionGetsAThirdOfASession() throws Exception {
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), joins)) {
      joinAndClose(fixture);
      group.advanceMs(1_000);

      group.advanceMs(SESSION_MS / 3 - 1);
      assertThat(members()).hasSize(1);
      group.advanceMs(1);
      assertThat(members()).isEmpty();
    }
  }

  private JoinGroup joinAndClose(ServerFixture fixture) throws Exception {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(GROUP)
            .setSessionTimeoutMs(SESSION_MS)
            .setRebalanceTimeoutMs(SESSION_MS)
            .setProtocolType("any");
    request.protocols().add(new JoinGroupRequestProtocol().setName("any"));
    try (RawClient client = fixture.connect()) {
      client.send(ApiKeys.JOIN_GROUP, 3, request);
      GroupCoordinator coordinator = groups.coordinator();
      handle(joins, new JoinGroupHandler(coordinator, new MemberConnections(coordinator)));
      group.tell(groups.last(JoinGroup.class));
      assertThat(fixture.server.requestBytes()).isPositive();
    }
    await("its memory is free", () -> fixture.server.requestBytes() == 0);
    return groups.last(JoinGroup.class);
  }

  private static <Q extends ApiMessage> void handle(HeldHandler<Q> from, RequestHandler<Q> handler)
      throws InterruptedException {
    Held<Q> held = from.next();
    handler.handle(held.request(), held.context(), held.reply());
  }

  private long unchargedBytes() {
    return RetainedHeap.of(group.machine()) - group.machine().heapBytes();
  }

  /** The leader is the first. */
  private List<String> members() {
    Answer<ClassicGroupDescription> answer = new Answer<>();
    group.tell(new DescribeClassicGroup(GROUP, answer));
    return answer.response().members().stream()
        .map(ClassicGroupDescription.Member::memberId)
        .toList();
  }

  @Test
  void aSyncOfAClosedConnectionIsChargedUntilItsGroupHasTakenIt() throws Exception {
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), syncs)) {
      try (RawClient client = fixture.connect()) {
        client.send(ApiKeys.SYNC_GROUP, 3, new SyncGroupRequestData().setGroupId("g"));
        handle(syncs, new SyncGroupHandler(groups.coordinator()));
      }
      ResponseCallback<?> reply = groups.last(SyncGroup.class).reply();
      await("the request is abandoned", reply::isAbandoned);
      assertThat(fixture.server.requestBytes()).isPositive();

      reply.awaitsOthers();

      await("its memory is free", () -> fixture.server.requestBytes() == 0);
    }
  }
}
