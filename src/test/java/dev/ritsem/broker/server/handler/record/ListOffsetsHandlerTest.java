package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.routing.PayerTag;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLogs.class)
class ListOffsetsHandlerTest {
  private static final Short TIMED_OUT = ErrorCode.REQUEST_TIMED_OUT.code();

  @Test
  void aSearchByTimeThatFailsClosesTheConnection() {
    ListOffsetsHandler handler =
        new ListOffsetsHandler(
            new PartitionLookup(new LedPartitions(), new ImagePublisher()),
            ForkJoinPool.commonPool(),
            () -> 0);
    ListOffsetsRequestData byTime =
        new ListOffsetsRequestData()
            .setTopics(
                List.of(
                    new ListOffsetsTopic()
                        .setName("t")
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(5)))));
    ClosableConnection connection =
        ClosableConnection.with(RequestServices.NONE.with(failingAuthorizer()));
    assertThatThrownBy(
            () -> HandlerCalls.call(handler, 7, byTime, ListOffsetsResponseData.class, connection))
        .hasMessageContaining("closed: ListOffsets failed")
        .hasMessageContaining("policy server");
    assertThat(connection.listeners()).isZero();
  }

  @Test
  void eachSlowPartitionIsSearchedInATurnOfItsOwn() {
    Queue<Runnable> turns = new ArrayDeque<>();
    LedPartition led = new LedPartitions().add(new TopicId(1, 1), "t", 0);
    AtomicInteger searched = new AtomicInteger();
    Replicas replicas =
        Replaced.methods(
            Replicas.class,
            new LedPartitions(),
            Map.of(
                "find",
                all -> {
                  searched.incrementAndGet();
                  return led;
                }));
    ListOffsetsTopic topic = new ListOffsetsTopic().setName("t");
    for (int i = 0; i < 5; i++) {
      topic.partitions().add(new ListOffsetsPartition().setPartitionIndex(i).setTimestamp(5));
    }

    CompletableFuture<ApiMessage> response =
        HandlerCalls.start(
                new ListOffsetsHandler(
                    new PartitionLookup(replicas, new ImagePublisher()),
                    turns::add,
                    () -> TimeUnit.MILLISECONDS.toNanos(10) * searched.get()),
                7,
                new ListOffsetsRequestData().setTopics(List.of(topic)),
                new ClosableConnection())
            .sent();

    for (int turn = 1; !turns.isEmpty(); turn++) {
      turns.remove().run();
      assertThat(searched).hasValueLessThanOrEqualTo(turn);
    }
    assertThat(searched).hasValue(5);
    assertThat(response).isCompleted();
  }

  @Test
  void theUsersOfAnotherNodeTakeTurns() {
    Queue<Runnable> turns = new ArrayDeque<>();
    AtomicLong nanos = new AtomicLong();
    ListOffsetsHandler handler =
        new ListOffsetsHandler(
            new PartitionLookup(new LedPartitions(), new ImagePublisher()),
            turns::add,
            () -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(1)));
    for (int i = 0; i < 100; i++) {
      var _ = search(handler, "mallory", 1);
    }
    CompletableFuture<ApiMessage> other = search(handler, "ada", 1);

    for (int i = 0; i < 20; i++) {
      turns.remove().run();
    }

    assertThat(other).isCompleted();
  }

  @Test
  void quickPartitionsShareATurn() {
    Queue<Runnable> turns = new ArrayDeque<>();
    ListOffsetsHandler handler =
        new ListOffsetsHandler(
            new PartitionLookup(new LedPartitions(), new ImagePublisher()), turns::add, () -> 0);
    CompletableFuture<ApiMessage> response = search(handler, "ada", 24);
    // They keep all threads busy.
    for (int i = 0; i < LogView.TIME_LOOKUPS_MAX; i++) {
      var _ = search(handler, "mallory", 1);
    }

    turns.remove().run();

    assertThat(response).isCompleted();
  }

  @Test
  void aSearchThatHasNotBegunEndsWithItsConnection() {
    Queue<Runnable> turns = new ArrayDeque<>();
    ListOffsetsHandler handler = slowHandler(turns);
    CompletableFuture<ApiMessage> earlier = search(handler, "ada", 3);
    ClosableConnection connection = new ClosableConnection();
    FutureReply lost = start(handler, "ada", 2, connection);

    connection.close();

    assertThat(errorsOf(lost)).containsExactly(TIMED_OUT, TIMED_OUT);
    runAll(turns);
    assertThat(earlier).isCompleted();
  }

  @Test
  void aSearchThatHasBegunEndsWithItsConnection() {
    Queue<Runnable> turns = new ArrayDeque<>();
    ClosableConnection connection = new ClosableConnection();
    FutureReply lost = start(slowHandler(turns), "ada", 3, connection);
    turns.remove().run();

    connection.close();

    assertThat(errorsOf(lost)).hasSize(3).endsWith(TIMED_OUT, TIMED_OUT);
    runAll(turns);
  }

  @Test
  void aSearchOfAConnectionThatIsAlreadyLostIsNotQueued() {
    Queue<Runnable> turns = new ArrayDeque<>();
    ClosableConnection connection = new ClosableConnection();
    connection.close();

    assertThat(errorsOf(start(slowHandler(turns), "ada", 1, connection)))
        .containsExactly(TIMED_OUT);
    assertThat(turns).isEmpty();
  }

  @Test
  void aSearchIsChargedForEachPartitionAndLeavesNoListener() {
    Queue<Runnable> turns = new ArrayDeque<>();
    ClosableConnection connection = new ClosableConnection();
    FutureReply reply = start(slowHandler(turns), "ada", 100, connection);

    assertThat(reply.held()).hasValueGreaterThan(100 * 100);
    runAll(turns);
    assertThat(errorsOf(reply)).hasSize(100).doesNotContain(TIMED_OUT);
    assertThat(connection.listeners()).isZero();
  }

  /** Each turn searches one partition. */
  private static ListOffsetsHandler slowHandler(Queue<Runnable> turns) {
    AtomicLong nanos = new AtomicLong();
    return new ListOffsetsHandler(
        new PartitionLookup(new LedPartitions(), new ImagePublisher()),
        turns::add,
        () -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(1)));
  }

  private static void runAll(Queue<Runnable> turns) {
    while (!turns.isEmpty()) {
      turns.remove().run();
    }
  }

  private static List<Short> errorsOf(FutureReply reply) {
    assertThat(reply.sent()).isCompleted();
    return ((ListOffsetsResponseData) reply.sent().join())
        .topics().get(0).partitions().stream().map(partition -> partition.errorCode()).toList();
  }

  private static CompletableFuture<ApiMessage> search(
      ListOffsetsHandler handler, String user, int partitions) {
    return start(handler, user, partitions, new ClosableConnection()).sent();
  }

  private static FutureReply start(
      ListOffsetsHandler handler, String user, int partitions, ClosableConnection connection) {
    ListOffsetsTopic topic = new ListOffsetsTopic().setName("t");
    for (int i = 0; i < partitions; i++) {
      topic.partitions().add(new ListOffsetsPartition().setPartitionIndex(i).setTimestamp(5));
    }
    ListOffsetsRequestData request = new ListOffsetsRequestData().setTopics(List.of(topic));
    PayerTag.add(request, user);
    return HandlerCalls.start(handler, 7, request, connection);
  }

  private static Authorizer failingAuthorizer() {
    return (Authorizer)
        Proxy.newProxyInstance(
            Authorizer.class.getClassLoader(),
            new Class<?>[] {Authorizer.class},
            (proxy, method, arguments) -> {
              throw new IllegalStateException("the policy server cannot be reached");
            });
  }
}
