package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.server.HeldHandler.Held;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.broker.server.handler.group.JoinGroupHandler;
import dev.ritsem.broker.server.handler.group.MemberConnections;
import dev.ritsem.broker.server.handler.group.SyncGroupHandler;
import java.util.Map;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Requests that wait in a classic group when their connection closes. */
class WaitingMembersTest {
  private final RecordedGroups groups = new RecordedGroups();

  @Test
  void aWaitingJoinEndsWithItsConnectionAndItsMemberIsReportedLater() throws Exception {
    HeldHandler<JoinGroupRequestData> handler = new HeldHandler<>(ApiKeys.JOIN_GROUP);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler)) {
      try (RawClient client = fixture.connect()) {
        client.send(ApiKeys.JOIN_GROUP, 5, new JoinGroupRequestData().setGroupId("g"));
        Held<JoinGroupRequestData> held = handler.next();
        new JoinGroupHandler(groups.coordinator(), new MemberConnections(groups.coordinator()))
            .handle(held.request(), held.context(), held.reply());
        groups.last(JoinGroup.class).reply().awaitsOthers();
        assertThat(fixture.server.requestBytes()).isPositive();
      }
      await("its memory is free", () -> fixture.server.requestBytes() == 0);

      groups.last(JoinGroup.class).reply().send(JoinGroupResult.refusal("m", ErrorCode.NONE));

      assertThat(groups.last(MemberDisconnected.class).memberId()).isEqualTo("m");
    }
  }

  @Test
  void aSyncOfAClosedConnectionIsChargedUntilItsGroupHasTakenIt() throws Exception {
    HeldHandler<SyncGroupRequestData> handler = new HeldHandler<>(ApiKeys.SYNC_GROUP);
    try (ServerFixture fixture = ServerFixture.serving(Map.of(), handler)) {
      try (RawClient client = fixture.connect()) {
        client.send(ApiKeys.SYNC_GROUP, 3, new SyncGroupRequestData().setGroupId("g"));
        Held<SyncGroupRequestData> held = handler.next();
        new SyncGroupHandler(groups.coordinator())
            .handle(held.request(), held.context(), held.reply());
      }
      ResponseCallback<?> reply = groups.last(SyncGroup.class).reply();
      await("the request is abandoned", reply::isAbandoned);
      assertThat(fixture.server.requestBytes()).isPositive();

      reply.awaitsOthers();

      await("its memory is free", () -> fixture.server.requestBytes() == 0);
    }
  }
}
