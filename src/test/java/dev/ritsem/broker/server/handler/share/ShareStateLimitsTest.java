package dev.ritsem.broker.server.handler.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorMetrics;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.coordinator.share.ShareStateMachine;
import dev.ritsem.broker.coordinator.share.ShareStateRequest;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.ReadShareState;
import dev.ritsem.broker.coordinator.share.StateBatch;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.RecordedCoordinators;
import dev.ritsem.testing.ManualClock;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without an authorizer, any client can send the requests for share state. */
class ShareStateLimitsTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final short RETRY = ErrorCode.COORDINATOR_NOT_AVAILABLE.code();

  private final RecordedCoordinators<ShareStateRequest, ShareStateMachine> states =
      new RecordedCoordinators<>() {};
  private final ShareGroupStateHandlers handlers = new ShareGroupStateHandlers(states);

  @Test
  void aPartitionIsReadOncePerRequest() {
    states.on(ReadShareState.class, read -> read.reply().send(state(3)));

    List<PartitionResult> results = results(read("g", IntStream.of(0, 1, 0)));

    assertThat(states.requests()).hasSize(2);
    assertThat(results).extracting(result -> result.stateBatches().size()).containsExactly(3, 3, 0);
    assertThat(results.get(2).errorCode()).isEqualTo(RETRY);
  }

  /** Kafka's brokers combine the writes that wait for a coordinator. */
  @Test
  void aPartitionMayBeWrittenSeveralTimesInOneRequest() {
    var partition = new WriteShareGroupStateRequestData.PartitionData();
    var topic = new WriteStateData().setTopicId(TOPIC).setPartitions(List.of(partition, partition));

    start(
        handlers.write(new ShareCoordinatorMetrics(new Metrics(), new ManualClock(0))),
        new WriteShareGroupStateRequestData().setGroupId("g").setTopics(List.of(topic)));

    assertThat(states.requests()).hasSize(2);
  }

  @Test
  @Tag("pre-merge")
  void statesThatWaitForOthersAreChargedAndLimited() {
    long bytesMax = OperationLimit.WAITING_PARTS.bytes();
    ShareState large = state((int) (bytesMax / 1_000));
    FutureReply reply = read("g", IntStream.range(0, 100));
    long ofKeys = reply.held().get();

    states.requests().subList(0, 99).forEach(read -> ((ReadShareState) read).reply().send(large));
    assertThat(reply.held().get() - ofKeys).isBetween(bytesMax / 2, bytesMax);
    states.last(ReadShareState.class).reply().send(large);

    List<PartitionResult> results = results(reply);
    assertThat(reply.held()).hasValue(ofKeys);
    assertThat(results.get(0).stateBatches()).hasSameSizeAs(large.batches());
    assertThat(results.get(98).stateBatches()).isEmpty();
    assertThat(results.get(98).errorCode()).isEqualTo(RETRY);
    assertThat(results.get(98).partition()).isEqualTo(98);
    assertThat(results.get(99).stateBatches()).hasSameSizeAs(large.batches());
  }

  @Test
  void theKeysOfALongGroupIdAreChargedAndLimited() {
    FutureReply reply = read("\u0101" + "g".repeat(32_000), IntStream.range(0, 1_000));

    assertThat(states.requests().size()).isEqualTo(65);
    assertThat(reply.held()).hasValueGreaterThan(65 * 64_000L);
    states.requests().forEach(read -> ((ReadShareState) read).reply().send(state(1)));
    assertThat(results(reply).subList(65, 1_000)).allMatch(result -> result.errorCode() == RETRY);
  }

  @Test
  void thousandsOfPartitionsOfAnOrdinaryGroupAreRead() {
    states.on(ReadShareState.class, read -> read.reply().send(state(1)));

    assertThat(results(read("g".repeat(100), IntStream.range(0, 10_000))))
        .allMatch(result -> result.stateBatches().size() == 1);
  }

  private FutureReply read(String groupId, IntStream partitions) {
    var topic = new ReadStateData().setTopicId(TOPIC);
    partitions.forEach(index -> topic.partitions().add(new PartitionData().setPartition(index)));
    return start(
        handlers.read(),
        new ReadShareGroupStateRequestData().setGroupId(groupId).setTopics(List.of(topic)));
  }

  private static FutureReply start(RequestHandler<?> handler, ApiMessage request) {
    return HandlerCalls.start(handler, 0, request, new SomeConnection("PLAINTEXT", null));
  }

  private static List<PartitionResult> results(FutureReply reply) {
    assertThat(reply.sent()).isDone();
    return ((ReadShareGroupStateResponseData) reply.sent().join()).results().get(0).partitions();
  }

  private static ShareState state(int batches) {
    StateBatch batch = new StateBatch(0, 0, DeliveryState.ARCHIVED, (short) 1);
    return new ShareState(0, 0, 0, 0, Collections.nCopies(batches, batch));
  }
}
