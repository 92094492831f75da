package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ListShareState;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.broker.server.handler.SteppedLoop;
import dev.ritsem.broker.server.share.LogEnds;
import dev.ritsem.broker.server.share.SharePersister;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.junit.jupiter.api.Test;

/** How many internal requests a user can cause by describing the offsets of share groups. */
class DescribeShareGroupOffsetsHandlerTest {
  private static final int PARTITIONS = 300;

  private final SteppedLoop loop = new SteppedLoop();
  private final Queue<CompletableFuture<ApiMessage>> unanswered = new ArrayDeque<>();
  private final DescribeShareGroupOffsetsHandler handler = handler();
  private boolean isLost;
  private int lookups;

  private DescribeShareGroupOffsetsHandler handler() {
    CoreController controller = CoreController.ofBrokers(1);
    controller.create(new NewTopic("t", PARTITIONS, 1, Map.of()));
    RecordedGroups groups = new RecordedGroups();
    groups.on(ListShareState.class, asked -> asked.reply().send(Map.of()));
    BrokerClient brokers = (broker, api, request, version) -> answer(api);
    return new DescribeShareGroupOffsetsHandler(
        groups.coordinator(),
        new PartitionLookup(new LedPartitions(), controller.publisher()),
        new SharePersister(
            new CoordinatorLocator(
                new CoordinatorTopic("t", PARTITIONS, 1, Map.of()),
                controller.publisher(),
                controller,
                new ManualClock(0)),
            brokers),
        new LogEnds(controller.publisher(), new ClusterClient(brokers, new BrokerId(1))));
  }

  private CompletionStage<ApiMessage> answer(ApiKeys api) {
    if (api != ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY) {
      return CompletableFuture.failedFuture(new IOException("no log end"));
    }
    lookups++;
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    unanswered.add(response);
    return response;
  }

  @Test
  void theRequestsOfAUserShareTheirLookups() {
    List<FutureReply> all = List.of(describe("mallory"), describe("mallory"));
    assertThat(lookups).isEqualTo(200);
    describe("alice");
    assertThat(lookups).isEqualTo(400);

    finishWork();

    all.forEach(reply -> assertThat(count(reply, ErrorCode.NONE)).isEqualTo(PARTITIONS));
  }

  @Test
  void aClosedConnectionBeginsNoFurtherLookups() {
    FutureReply reply = describe("mallory");

    isLost = true;
    finishWork();

    assertThat(lookups).isEqualTo(200);
    assertThat(count(reply, ErrorCode.COORDINATOR_NOT_AVAILABLE)).isEqualTo(PARTITIONS - 200);
  }

  private static long count(FutureReply reply, ErrorCode error) {
    assertThat(reply.sent()).isCompleted();
    var response = (DescribeShareGroupOffsetsResponseData) reply.sent().join();
    return response.groups().get(0).topics().get(0).partitions().stream()
        .filter(part -> part.errorCode() == error.code())
        .count();
  }

  private FutureReply describe(String account) {
    var topic =
        new DescribeShareGroupOffsetsRequestTopic()
            .setTopicName("t")
            .setPartitions(IntStream.range(0, PARTITIONS).boxed().toList());
    var group =
        new DescribeShareGroupOffsetsRequestGroup().setGroupId("g").setTopics(List.of(topic));
    Connection connection =
        Replaced.methods(
            Connection.class,
            loop.connection(),
            Map.of("account", all -> account, "isLost", all -> isLost));
    var request = new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group));
    FutureReply reply = HandlerCalls.start(handler, 1, request, connection);
    loop.runTasks();
    return reply;
  }

  private void finishWork() {
    while (!unanswered.isEmpty()) {
      unanswered
          .remove()
          .complete(
              ReadShareGroupStateSummaryResponse.toResponseData(Uuid.ZERO_UUID, 0, 0, 0, 0, 0));
      loop.runTasks();
    }
  }
}
