package dev.ritsem.broker.server.handler.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.ScriptedAuthorizer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class WriteTxnMarkersHandlerTest {
  private final List<TopicPartition> partitions = new ArrayList<>();
  private final List<TransactionEnd> ends = new ArrayList<>();
  private final Map<TopicPartition, ErrorCode> errors = new HashMap<>();
  private final ArrayDeque<CompletableFuture<ErrorCode>> held = new ArrayDeque<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private boolean holds;
  private boolean isAbandoned;
  private final WriteTxnMarkersHandler handler = new WriteTxnMarkersHandler(this::end);

  private CompletionStage<ErrorCode> end(TopicPartition partition, TransactionEnd end) {
    partitions.add(partition);
    ends.add(end);
    CompletableFuture<ErrorCode> answer = new CompletableFuture<>();
    if (holds) {
      held.add(answer);
    } else {
      answer.complete(errors.getOrDefault(partition, ErrorCode.NONE));
    }
    return answer;
  }

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.WRITE_TXN_MARKERS);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void writesEachMarkerInEachOfItsPartitions(short version) {
    errors.put(new TopicPartition("b", 7), ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    WriteTxnMarkersResponseData response =
        call(
            version,
            marker(7, 2).setTopics(List.of(topic("a", 0, 1), topic("b", 7))),
            marker(8, 3).setTransactionResult(false).setTopics(List.of(topic("a", 1))));

    int transactionVersion = version >= 2 ? 2 : 0;
    assertThat(ends)
        .containsExactly(
            new TransactionEnd(7, (short) 2, 5, true, (short) transactionVersion),
            new TransactionEnd(7, (short) 2, 5, true, (short) transactionVersion),
            new TransactionEnd(7, (short) 2, 5, true, (short) transactionVersion),
            new TransactionEnd(8, (short) 3, 5, false, (short) transactionVersion));
    assertThat(partitions)
        .containsExactly(
            new TopicPartition("a", 0),
            new TopicPartition("a", 1),
            new TopicPartition("b", 7),
            new TopicPartition("a", 1));
    assertThat(answers(response))
        .containsExactly(
            tuple(7L, "a", 0, ErrorCode.NONE),
            tuple(7L, "a", 1, ErrorCode.NONE),
            tuple(7L, "b", 7, ErrorCode.TRANSACTION_COORDINATOR_FENCED),
            tuple(8L, "a", 1, ErrorCode.NONE));
  }

  /** Kafka's own response merges them in a hash map, which is slow if names have equal hashes. */
  @Test
  void aRefusalListsThePartitionsAsTheRequestDoes() {
    ScriptedAuthorizer.allow(permission -> false);
    try {
      WriteTxnMarkersResponseData response =
          HandlerCalls.call(
              handler,
              1,
              new WriteTxnMarkersRequestData()
                  .setMarkers(
                      List.of(marker(7, 2).setTopics(List.of(topic("b", 0, 0), topic("a", 1))))),
              WriteTxnMarkersResponseData.class,
              new HandlerCalls.SomeConnection(
                  "PLAINTEXT", null, RequestServices.NONE.with(new ScriptedAuthorizer())));

      assertThat(answers(response))
          .containsExactly(
              tuple(7L, "b", 0, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
              tuple(7L, "b", 0, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
              tuple(7L, "a", 1, ErrorCode.CLUSTER_AUTHORIZATION_FAILED));
      assertThat(ends).isEmpty();
    } finally {
      ScriptedAuthorizer.allow(permission -> true);
    }
  }

  @Test
  void rejectsInvalidMarkersAndWritesTheOthers() {
    WriteTxnMarkersResponseData response =
        call(
            (short) 2,
            marker(-1, 2).setTopics(List.of(topic("a", 0))),
            marker(7, -1).setTopics(List.of(topic("a", 0))),
            marker(7, 2).setTransactionVersion((byte) -3).setTopics(List.of(topic("a", 0))),
            marker(7, 2).setTopics(List.of(topic("a", -1, 0))));
    assertThat(answers(response))
        .extracting(answer -> answer.toArray()[3])
        .containsExactly(
            ErrorCode.INVALID_REQUEST,
            ErrorCode.INVALID_REQUEST,
            ErrorCode.INVALID_REQUEST,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.NONE);
    assertThat(ends).hasSize(1);
    assertThat(call((short) 1).markers()).isEmpty();
    assertThat(answers(call((short) 1, marker(7, 2)))).isEmpty();
  }

  @Test
  void theNumberOfMarkersInFlightIsLimited() {
    holds = true;
    int count = 20_000;
    CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    handler.handle(
        new WriteTxnMarkersRequestData()
            .setMarkers(
                List.of(
                    marker(7, 2)
                        .setTopics(List.of(topic("a", IntStream.range(0, count).toArray()))))),
        context(),
        new FutureReply(answer));
    assertThat(held).hasSize(1_000);
    held.remove().complete(ErrorCode.NONE);
    assertThat(held).as("the next one has started").hasSize(1_000);
    // From here on each one is answered at once, within the call of another.
    holds = false;
    List.copyOf(held).forEach(waiting -> waiting.complete(ErrorCode.NONE));
    assertThat(answer).isDone();
    assertThat(answers((WriteTxnMarkersResponseData) answer.join())).hasSize(count);
  }

  /** With a stalled follower, the others would keep their memory for many minutes. */
  @Test
  void noFurtherMarkerStartsForAClientThatHasGone() {
    holds = true;
    CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    handler.handle(
        new WriteTxnMarkersRequestData()
            .setMarkers(
                List.of(
                    marker(7, 2)
                        .setTopics(List.of(topic("a", IntStream.range(0, 20_000).toArray()))))),
        context(),
        new FutureReply(answer));

    isAbandoned = true;
    List.copyOf(held).forEach(waiting -> waiting.complete(ErrorCode.NONE));

    assertThat(ends).hasSize(1_000);
    assertThat(answer).isDone();
  }

  @Test
  void aMarkerThatIsNotCommittedTimesOutOnTheEventLoop() {
    holds = true;
    CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    handler.handle(
        new WriteTxnMarkersRequestData()
            .setMarkers(List.of(marker(7, 2).setTopics(List.of(topic("a", 0))))),
        context(),
        new FutureReply(answer));

    channel.advanceTimeBy(3, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();

    assertThat(answer).isDone();
    assertThat(
            ((WriteTxnMarkersResponseData) answer.join())
                .markers()
                .get(0)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode())
        .isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());
  }

  private RequestContext context() {
    channel.freezeTime();
    return new RequestContext(
        new InProcessConnection("PLAINTEXT", channel.eventLoop()),
        ApiKeys.WRITE_TXN_MARKERS,
        (short) 1,
        0,
        "client",
        false);
  }

  private final class FutureReply implements Reply {
    private final CompletableFuture<ApiMessage> answer;

    FutureReply(CompletableFuture<ApiMessage> answer) {
      this.answer = answer;
    }

    @Override
    public boolean isAbandoned() {
      return isAbandoned;
    }

    @Override
    public void send(ApiMessage response) {
      assertThat(answer.complete(response)).as("one answer").isTrue();
    }

    @Override
    public void sendNothing() {
      throw new AssertionError("no answer");
    }

    @Override
    public void closeConnection(String reason) {
      throw new AssertionError("closed: " + reason);
    }
  }

  private WriteTxnMarkersResponseData call(short version, WritableTxnMarker... markers) {
    return HandlerCalls.call(
        handler,
        version,
        new WriteTxnMarkersRequestData().setMarkers(List.of(markers)),
        WriteTxnMarkersResponseData.class);
  }

  private static WritableTxnMarker marker(long producerId, int epoch) {
    return new WritableTxnMarker()
        .setProducerId(producerId)
        .setProducerEpoch((short) epoch)
        .setCoordinatorEpoch(5)
        .setTransactionResult(true)
        .setTransactionVersion((byte) 2);
  }

  private static WritableTxnMarkerTopic topic(String name, int... partitions) {
    return new WritableTxnMarkerTopic()
        .setName(name)
        .setPartitionIndexes(IntStream.of(partitions).boxed().toList());
  }

  private static List<Tuple> answers(WriteTxnMarkersResponseData response) {
    List<Tuple> answers = new ArrayList<>();
    response
        .markers()
        .forEach(marker ->
            marker
                .topics()
                .forEach(topic ->
                    topic
                        .partitions()
                        .forEach(partition ->
                            answers.add(
                                tuple(
                                    marker.producerId(),
                                    topic.name(),
                                    partition.partitionIndex(),
                                    ErrorCode.of(partition.errorCode()))))));
    return answers;
  }
}
