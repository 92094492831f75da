package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.group.DeleteGroupsHandler;
import dev.ritsem.broker.server.handler.topic.CreatePartitionsHandler;
import dev.ritsem.broker.server.handler.topic.CreateTopicsHandler;
import dev.ritsem.broker.server.handler.topic.DeleteTopicsHandler;
import dev.ritsem.broker.server.handler.transaction.AddPartitionsToTxnHandler;
import dev.ritsem.testing.Replaced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** A response that can be slow to make must not hold up the controller or a coordinator. */
class LazyResponsesTest {
  private final CoreController controller = CoreController.ofBrokers(1);
  private final FutureReply reply = new FutureReply(new CompletableFuture<>(), new AtomicLong());

  @Test
  void deleteTopics() {
    assertLazy(
        new DeleteTopicsHandler(controller, controller.publisher()),
        5,
        new DeleteTopicsRequestData().setTimeoutMs(1_000).setTopicNames(List.of("a")));
  }

  @Test
  void createTopics() {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(1_000);
    request.topics().add(new CreatableTopic().setName("not valid"));
    @SuppressWarnings("NullAway") // no topic is created
    CreateTopicsHandler handler = new CreateTopicsHandler(controller, null);

    assertLazy(handler, 5, request);
  }

  @Test
  void createPartitions() {
    CreatePartitionsRequestData request = new CreatePartitionsRequestData().setTimeoutMs(1_000);
    request.topics().add(new CreatePartitionsTopic().setName("a").setCount(2));

    assertLazy(new CreatePartitionsHandler(controller), 3, request);
  }

  @Test
  void deleteGroups() {
    RecordedGroups groups = new RecordedGroups();
    groups.refuseAll(ErrorCode.NOT_COORDINATOR, "moved");

    assertLazy(
        new DeleteGroupsHandler(groups.coordinator()),
        2,
        new DeleteGroupsRequestData().setGroupsNames(List.of("g")));
  }

  @Test
  void addPartitionsToTxn() {
    controller.create(new NewTopic("a", 1, 1, Map.of()));
    RecordedTransactions transactions = new RecordedTransactions();
    transactions.refuseAll(ErrorCode.NOT_COORDINATOR, "moved");
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId("t");
    request
        .v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName("a").setPartitions(List.of(0)));

    assertLazy(
        new AddPartitionsToTxnHandler(transactions.coordinator(), controller.publisher()),
        3,
        request);
  }

  @Test
  void aResponseThatCannotBeMadeClosesTheConnection() {
    ResponseSender.sendLazilyWhenDone(
        CompletableFuture.completedFuture("result"),
        result -> {
          throw new IllegalStateException("expected");
        },
        refusal -> new DeleteTopicsRequestData(),
        reply);

    assertThat(reply.sent()).isCompletedExceptionally();
  }

  private <Q extends ApiMessage> void assertLazy(
      RequestHandler<Q> handler, int version, Q request) {
    List<String> calls = new ArrayList<>();
    handler.handle(
        request,
        new RequestContext(
            new SomeConnection("PLAINTEXT", null),
            ApiKeys.forId(request.apiKey()),
            (short) version,
            0,
            null,
            false),
        Replaced.methods(Reply.class, reply, Map.of("sendLazily", all -> calls.add("lazily"))));

    assertThat(calls).containsExactly("lazily");
  }
}
