package dev.ritsem.broker.server.handler.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.GroupDriver;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorMetrics;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareStateEvent;
import dev.ritsem.broker.coordinator.share.ShareStateFormat;
import dev.ritsem.broker.coordinator.share.ShareStateMachine;
import dev.ritsem.broker.coordinator.share.ShareStateRequest;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.InitializeShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.WriteShareState;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedCoordinators;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.WireIds;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leaders of all share partitions write with the same login, so that must not pay. */
class ShareStatePayerTest {
  private static final SharePartitionKey KEY = new SharePartitionKey("g", new TopicId(1, 1), 0);

  private final StateMachineDriver<ShareStateEvent, ShareStateRequest, ShareStateMachine> driver =
      new StateMachineDriver<>(
          KEY.text(), id -> new ShareStateMachine(KEY, 10), new ShareStateFormat());
  private final MemoryBudget memory = driver.memory();
  private final RecordedCoordinators<ShareStateRequest, ShareStateMachine> states =
      new RecordedCoordinators<>() {};

  @BeforeEach
  void initialize() {
    states.on(WriteShareState.class, driver::tell);
    driver.topics(GroupDriver.with(ClusterImage.EMPTY, "jobs", KEY.topicId()));
    driver.tell(new InitializeShareState(KEY, 0, 0, new Answer<ErrorCode>().paidBy("alice")));
  }

  @Test
  void thePayerThatAnotherNodeNamesArrivesAtTheCoordinator() {
    states.on(InitializeShareState.class, driver::tell);
    var request =
        new InitializeShareGroupStateRequestData()
            .setGroupId(KEY.groupId())
            .setTopics(
                List.of(
                    new InitializeShareGroupStateRequestData.InitializeStateData()
                        .setTopicId(WireIds.uuid(KEY.topicId()))
                        .setPartitions(
                            List.of(new InitializeShareGroupStateRequestData.PartitionData()))));
    request
        .unknownTaggedFields()
        .add(new RawTaggedField(10_062, "bob".getBytes(StandardCharsets.UTF_8)));

    HandlerCalls.call(
        new ShareGroupStateHandlers(states).initialize(),
        0,
        request,
        InitializeShareGroupStateResponseData.class);

    assertThat(states.last(InitializeShareState.class).reply().account()).isEqualTo("bob");
  }

  @Test
  void theUserWhoCreatedThePartitionPaysForItsBatches() {
    long created = memory.used();

    assertThat(write(100)).isEqualTo(ErrorCode.NONE);

    assertThat(memory.used()).isGreaterThan(created);
    assertThat(memory.heaviest(2)).extracting(MemoryBudget.Holder::owner).containsExactly("alice");
  }

  @Test
  void afterALoadTheUserWhoseAcknowledgementsAddBatchesPays() {
    driver.reload();
    memory.charge(MemoryBudget.NODE, MemoryUse.SHARE_STATE).resize(memory.accountLimit() * 6 / 5);

    assertThat(write(100, new RawTaggedField(10_062, "bob".getBytes(StandardCharsets.UTF_8))))
        .isEqualTo(ErrorCode.NONE);

    assertThat(memory.heaviest(2)).extracting(MemoryBudget.Holder::owner).contains("bob");
  }

  @Test
  void aUserWithoutRoomStillWritesAFewBatches() {
    memory.charge("alice", MemoryUse.GROUPS).resize(memory.limit());

    assertThat(write(100)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(write(10)).isEqualTo(ErrorCode.NONE);
  }

  private ErrorCode write(int batches, RawTaggedField... tags) {
    PartitionData partition = new PartitionData();
    for (int i = 0; i < batches; i++) {
      partition
          .stateBatches()
          .add(
              new StateBatch()
                  .setFirstOffset(2L * i)
                  .setLastOffset(2L * i)
                  .setDeliveryState(DeliveryState.ARCHIVED.number())
                  .setDeliveryCount((short) 1));
    }
    var handler =
        new ShareGroupStateHandlers(states)
            .write(new ShareCoordinatorMetrics(new Metrics(), new ManualClock(0)));
    RequestHandler<WriteShareGroupStateRequestData> ofLeader =
        (request, context, reply) -> handler.handle(request, context, new LeaderReply(reply));
    var written =
        new WriteShareGroupStateRequestData()
            .setGroupId(KEY.groupId())
            .setTopics(
                List.of(
                    new WriteStateData()
                        .setTopicId(WireIds.uuid(KEY.topicId()))
                        .setPartitions(List.of(partition))));
    written.unknownTaggedFields().addAll(List.of(tags));
    var response = HandlerCalls.call(ofLeader, 1, written, WriteShareGroupStateResponseData.class);
    return ErrorCode.of(response.results().get(0).partitions().get(0).errorCode());
  }

  private record LeaderReply(Reply reply) implements Reply {
    @Override
    public String account() {
      return "leader";
    }

    @Override
    public void send(ApiMessage response) {
      reply.send(response);
    }

    @Override
    public void sendNothing() {
      reply.sendNothing();
    }

    @Override
    public void closeConnection(String reason) {
      reply.closeConnection(reason);
    }
  }
}
