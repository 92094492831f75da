package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeatResult;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.testing.Replaced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ShareGroupHeartbeatHandlerTest {
  private final RecordedGroups groups = new RecordedGroups();

  @SuppressWarnings("NullAway") // no state is created
  private final ShareGroupHeartbeatHandler handler =
      new ShareGroupHeartbeatHandler(
          new ShareVersion(CoreController.ofBrokers(1).publisher()),
          groups.coordinator(),
          new MemberConnections(groups.coordinator()),
          null);

  /** A short request can ask for all partitions of the member again. */
  @Test
  void anAssignmentIsChargedAndLeftToTheConnection() {
    ShareHeartbeatResult result =
        new ShareHeartbeatResult(1, 1, Map.of(new TopicId(1, 2), new TreeSet<>(List.of(0))), null);
    groups.on(ShareHeartbeat.class, asked -> asked.reply().send(result));
    List<String> calls = new ArrayList<>();
    Reply reply =
        Replaced.methods(
            Reply.class,
            new FutureReply(new CompletableFuture<>(), new AtomicLong()),
            Map.of("hold", all -> calls.add("hold"), "sendLazily", all -> calls.add("lazily")));

    handler.handle(
        new ShareGroupHeartbeatRequestData().setGroupId("g").setMemberId("m").setMemberEpoch(1),
        new RequestContext(
            new ClosableConnection(), ApiKeys.SHARE_GROUP_HEARTBEAT, (short) 1, 0, "c", false),
        reply);

    assertThat(calls).containsExactly("hold", "lazily");
  }
}
