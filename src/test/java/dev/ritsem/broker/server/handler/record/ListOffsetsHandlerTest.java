package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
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
    assertThatThrownBy(
            () ->
                HandlerCalls.call(
                    handler,
                    7,
                    byTime,
                    ListOffsetsResponseData.class,
                    new SomeConnection(
                        "PLAINTEXT", null, RequestServices.NONE.with(failingAuthorizer()))))
        .hasMessageContaining("closed: ListOffsets failed");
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
      var unused = search(handler, "mallory", 1);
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
      var unused = search(handler, "mallory", 1);
    }

    turns.remove().run();

    assertThat(response).isCompleted();
  }

  private static CompletableFuture<ApiMessage> search(
      ListOffsetsHandler handler, String user, int partitions) {
    ListOffsetsTopic topic = new ListOffsetsTopic().setName("t");
    for (int i = 0; i < partitions; i++) {
      topic.partitions().add(new ListOffsetsPartition().setPartitionIndex(i).setTimestamp(5));
    }
    ListOffsetsRequestData request = new ListOffsetsRequestData().setTopics(List.of(topic));
    PayerTag.add(request, user);
    return HandlerCalls.start(handler, 7, request, new ClosableConnection()).sent();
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
