package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeatResult;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.broker.server.share.ShareGroupStates;
import dev.ritsem.broker.server.share.SharePersister;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import dev.ritsem.testing.RetainedHeap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ShareGroupHeartbeatHandlerTest {
  private final RecordedGroups groups = new RecordedGroups();

  private final CoreController controller = CoreController.ofBrokers(1);

  /** No state can be created. */
  private final SharePersister persister =
      new SharePersister(
          new CoordinatorLocator(
              new CoordinatorTopic("state", 1, 1, Map.of()),
              controller.publisher(),
              controller,
              new ManualClock(0)),
          (broker, api, request, version) ->
              CompletableFuture.failedFuture(new IllegalStateException("unreachable")));

  private final ShareGroupHeartbeatHandler handler =
      new ShareGroupHeartbeatHandler(
          new ShareVersion(controller.publisher()),
          groups.coordinator(),
          new MemberConnections(groups.coordinator()),
          new ShareGroupStates(groups.coordinator(), persister, Runnable::run));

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

    heartbeat(reply);

    assertThat(calls).containsExactly("hold", "lazily");
  }

  @Test
  void aResponseThatWaitsKeepsNoPartitionsThatLackState() {
    controller.create(new NewTopic("state", 1, 1, Map.of()));
    var partitions =
        new TopicPartitions("t", new TreeSet<>(IntStream.range(0, 500).boxed().toList()));
    ShareStateChange missing = new ShareStateChange(1, Map.of(new TopicId(1, 2), partitions));
    groups.on(
        ShareHeartbeat.class,
        asked -> asked.reply().send(new ShareHeartbeatResult(1, 1, null, missing)));
    groups.on(ShareStateInitialized.class, asked -> asked.reply().send(ErrorCode.NONE));
    List<Object> waiting = new ArrayList<>();

    heartbeat(
        Replaced.methods(
            Reply.class,
            new FutureReply(new CompletableFuture<>(), new AtomicLong()),
            Map.of("sendLazily", all -> waiting.add(all[0]))));

    assertThat(waiting).hasSize(1);
    assertThat(RetainedHeap.of(waiting)).isLessThan(1_000);
  }

  private void heartbeat(Reply reply) {
    handler.handle(
        new ShareGroupHeartbeatRequestData().setGroupId("g").setMemberId("m").setMemberEpoch(1),
        new RequestContext(
            new ClosableConnection(), ApiKeys.SHARE_GROUP_HEARTBEAT, (short) 1, 0, "c", false),
        reply);
  }
}
