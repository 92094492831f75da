package dev.ritsem.broker.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResponseTurnsTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Map<ApiKeys, RequestHandler<?>> handlers = new EnumMap<>(ApiKeys.class);
  private final List<Reply> inWork = new ArrayList<>();

  private record Client(String listenerName, ScheduledExecutorService eventLoop)
      implements Connection {}

  private record Closable(
      String listenerName, ScheduledExecutorService eventLoop, AtomicBoolean closed)
      implements Connection {
    @Override
    public boolean isLost() {
      return closed.get();
    }
  }

  private record Discarded(String account) implements Reply {
    @Override
    public void send(ApiMessage response) {}

    @Override
    public void sendNothing() {}

    @Override
    public void closeConnection(String reason) {}
  }

  @BeforeEach
  void addHandler() {
    handlers.put(ApiKeys.OFFSET_FETCH, (request, context, reply) -> inWork.add(reply));
    ResponseTurns.addTo(handlers);
  }

  @Test
  void aUsersRequestsForOneGroupTakeTurns() {
    for (int i = 0; i < 5; i++) {
      fetch("mallory", "large");
    }
    assertThat(inWork).hasSize(2);

    inWork.get(0).send(new OffsetFetchResponseData());
    inWork.get(1).closeConnection("a fault");
    channel.runPendingTasks();

    assertThat(inWork).hasSize(4);
  }

  @Test
  void otherUsersAndGroupsDoNotWait() {
    fetch("mallory", "large");
    fetch("mallory", "large");

    fetch("mallory", "other");
    fetch("alice", "large");

    assertThat(inWork).hasSize(4);
  }

  @Test
  void descriptionsOfProducersTakeTurns() {
    RequestHandler<?> handler = (request, context, reply) -> inWork.add(reply);
    Map<ApiKeys, RequestHandler<?>> all =
        new EnumMap<>(Map.of(ApiKeys.DESCRIBE_PRODUCERS, handler));
    ResponseTurns.addTo(all);

    for (int i = 0; i < 5; i++) {
      var _ =
          HandlerCalls.start(
              requireNonNull(all.get(ApiKeys.DESCRIBE_PRODUCERS)),
              0,
              new DescribeProducersRequestData(),
              new Client("PLAINTEXT", channel.eventLoop()));
    }

    assertThat(inWork).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "OFFSET_FETCH",
        "LIST_GROUPS",
        "DESCRIBE_GROUPS",
        "CONSUMER_GROUP_DESCRIBE",
        "SHARE_GROUP_DESCRIBE",
        "STREAMS_GROUP_DESCRIBE",
        "DESCRIBE_SHARE_GROUP_OFFSETS",
        "DESCRIBE_PRODUCERS",
        "LIST_TRANSACTIONS",
        "DESCRIBE_TRANSACTIONS"
      })
  void waitingRequestsOfAClosedConnectionEndWithoutTheirHandler(ApiKeys api) {
    RequestHandler<?> handler = (request, context, reply) -> inWork.add(reply);
    Map<ApiKeys, RequestHandler<?>> all = new EnumMap<>(Map.of(api, handler));
    ResponseTurns.addTo(all);
    Closable leaving = new Closable("PLAINTEXT", channel.eventLoop(), new AtomicBoolean());
    List<CompletableFuture<ApiMessage>> replies = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      replies.add(start(requireNonNull(all.get(api)), api, leaving));
    }
    CompletableFuture<ApiMessage> ofOpenConnection =
        start(requireNonNull(all.get(api)), api, new Client("PLAINTEXT", channel.eventLoop()));

    leaving.closed().set(true);
    inWork.get(0).send(api.messageType.newResponse());
    channel.runPendingTasks();

    assertThat(replies.subList(2, 5))
        .allMatch(reply -> reply.isDone() && !reply.isCompletedExceptionally());
    assertThat(inWork).hasSize(3);
    inWork.get(2).send(api.messageType.newResponse());
    assertThat(ofOpenConnection).isCompleted();
  }

  @Test
  void aWaitingRequestEndsWithItsConnectionWhileEarlierOnesStillRun() {
    ClosableConnection staying = new ClosableConnection();
    ClosableConnection leaving = new ClosableConnection();
    var _ = List.of(fetch(staying), fetch(staying));
    CompletableFuture<ApiMessage> lost = fetch(leaving);
    CompletableFuture<ApiMessage> behind = fetch(staying);

    leaving.close();

    assertThat(lost).isCompleted();
    assertThat(fetch(leaving)).as("of a connection that is already lost").isCompleted();
    assertThat(inWork).hasSize(2);

    inWork.get(0).send(new OffsetFetchResponseData());
    assertThat(inWork).hasSize(3);
    inWork.get(2).send(new OffsetFetchResponseData());
    assertThat(behind).isCompleted();
    assertThat(staying.listeners()).isZero();
  }

  @Test
  void aWaitingRequestOfAStoppingNodeKeepsItsPlace() {
    Connection stopping =
        new Connection() {
          @Override
          public String listenerName() {
            return "PLAINTEXT";
          }

          @Override
          public ScheduledExecutorService eventLoop() {
            return channel.eventLoop();
          }

          @Override
          public void onClose(Runnable listener) {
            listener.run();
          }
        };
    assertThat(List.of(fetch(stopping), fetch(stopping), fetch(stopping)))
        .noneMatch(CompletableFuture::isDone);

    inWork.get(0).send(new OffsetFetchResponseData());
    channel.runPendingTasks();

    assertThat(inWork).hasSize(3);
  }

  @SuppressWarnings("unchecked")
  private static CompletableFuture<ApiMessage> start(
      RequestHandler<?> handler, ApiKeys api, Connection client) {
    CompletableFuture<ApiMessage> sent = new CompletableFuture<>();
    ((RequestHandler<ApiMessage>) handler)
        .handle(
            api.messageType.newRequest(),
            new RequestContext(client, api, api.latestVersion(), 0, null, false),
            new HandlerCalls.FutureReply(sent, new AtomicLong()));
    return sent;
  }

  private CompletableFuture<ApiMessage> fetch(Connection client) {
    return start(requireNonNull(handlers.get(ApiKeys.OFFSET_FETCH)), ApiKeys.OFFSET_FETCH, client);
  }

  @SuppressWarnings("unchecked")
  private void fetch(String user, String group) {
    Connection client = new Client("PLAINTEXT", channel.eventLoop());
    ((RequestHandler<OffsetFetchRequestData>) requireNonNull(handlers.get(ApiKeys.OFFSET_FETCH)))
        .handle(
            new OffsetFetchRequestData().setGroupId(group),
            new RequestContext(client, ApiKeys.OFFSET_FETCH, (short) 7, 0, null, false),
            new Discarded(user));
  }
}
