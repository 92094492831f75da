package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.SlowClients;
import dev.ritsem.broker.server.handler.AskedVerifier;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.WireNode;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.routing.PayerTag;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProduceFaultTest {
  /** A reply at once would release the records that other partitions are still appending. */
  @Test
  void aFaultOfOnePartitionIsItsOwnResult() {
    LedPartitions partitions = new LedPartitions();
    LedPartition good = partitions.add(new TopicId(1, 1), "good", 0);
    ProduceHandler handler =
        new ProduceHandler(
            new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher()),
            (broker, api, sent, highest) -> new CompletableFuture<>(),
            new AskedVerifier(),
            NoSchemas.INSTANCE,
            Settings::defaults,
            MemoryBudget.unlimited(),
            new ManualClock(SystemClock.INSTANCE.nowMs()));

    ProduceResponseData response =
        HandlerCalls.call(
            handler,
            9,
            new ProduceRequestData()
                .setAcks((short) 1)
                .setTopicData(
                    new TopicProduceDataCollection(
                        Stream.of("good", "bad").map(ProduceFaultTest::batch).iterator())),
            ProduceResponseData.class,
            new SomeConnection("PLAINTEXT", null, RequestServices.NONE.with(failingFor("bad"))));

    List<ErrorCode> errors = new ArrayList<>();
    response
        .responses()
        .forEach(topic -> errors.add(ErrorCode.of(topic.partitionResponses().get(0).errorCode())));
    assertThat(errors).containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_SERVER_ERROR);
    assertThat(good.log().view().logEndOffset()).isEqualTo(1);
  }

  /**
   * Kafka lets this client ID write there. Coordinators would load its records without a charge.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        SystemTopics.CONSUMER_OFFSETS,
        SystemTopics.TRANSACTION_STATE,
        SystemTopics.SHARE_GROUP_STATE
      })
  void noClientWritesToAnInternalTopic(String topic) {
    LedPartitions partitions = new LedPartitions();
    LedPartition internal = partitions.add(new TopicId(1, 1), topic, 0);
    ProduceRequestData request = new ProduceRequestData().setAcks((short) 1);
    request.topicData().add(batch(topic));

    Object response =
        HandlerCalls.start(
                handlerOf(partitions), 9, request, new ClosableConnection(), "__admin_client")
            .sent()
            .join();

    assertThat(ErrorCode.of(WireNode.onlyPart(response).errorCode()))
        .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
    assertThat(internal.log().view().logEndOffset()).isZero();
  }

  @Test
  void slowBatchesTakeTurnsAndKeepTheirOrder() {
    assertThat(inTurns(() -> batch("good").partitionData().get(0), 3))
        .extracting(PartitionProduceResponse::baseOffset)
        .containsExactly(0L, 1L, 2L);
  }

  @Test
  void theTurnsOfARequestShareOneLimitOnDecompression() {
    List<PartitionProduceResponse> results = inTurns(ProduceFaultTest::inflating, 12);

    assertThat(ErrorCode.of(results.get(0).errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(ErrorCode.of(results.get(11).errorCode())).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
  }

  @Test
  void theErrorsOfRecordsAreCharged() {
    LedPartitions partitions = new LedPartitions();
    partitions.add(new TopicId(1, 1), "good", 0);
    TopicProduceData topic = batch("good");
    try (BatchBuilder future = new BatchBuilder(Compression.ZSTD)) {
      for (int i = 0; i < 100; i++) {
        future.append(Long.MAX_VALUE, null, null, List.of());
      }
      topic.partitionData().get(0).setRecords(MemoryRecords.readableRecords(future.build()));
    }

    HandlerCalls.FutureReply reply =
        HandlerCalls.start(
            handlerOf(partitions),
            9,
            new ProduceRequestData()
                .setAcks((short) 1)
                .setTopicData(new TopicProduceDataCollection(List.of(topic).iterator())),
            new ClosableConnection());

    assertThat(reply.held()).hasValueGreaterThan(100 * 200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyABrokerMayNameThePayer(boolean isBroker) {
    LedPartitions partitions = new LedPartitions();
    LedPartition good = partitions.add(new TopicId(1, 1), "good", 0);
    ProduceRequestData request = new ProduceRequestData().setAcks((short) 1);
    request.topicData().add(batch("good"));
    PayerTag.add(request, "User:bob");
    Authorizer authorizer =
        (Authorizer)
            Proxy.newProxyInstance(
                Authorizer.class.getClassLoader(),
                new Class<?>[] {Authorizer.class},
                (proxy, method, arguments) -> {
                  Action action = (Action) ((List<?>) arguments[1]).get(0);
                  return List.of(
                      isBroker || action.operation() == AclOperation.WRITE
                          ? AuthorizationResult.ALLOWED
                          : AuthorizationResult.DENIED);
                });

    HandlerCalls.call(
        handlerOf(partitions),
        9,
        request,
        ProduceResponseData.class,
        new SomeConnection("PLAINTEXT", null, RequestServices.NONE.with(authorizer)));

    assertThat(good.lastPayer()).isEqualTo(isBroker ? "User:bob" : MemoryBudget.NODE);
  }

  private static ProduceHandler handlerOf(LedPartitions partitions) {
    return new ProduceHandler(
        new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher()),
        (broker, api, sent, highest) -> new CompletableFuture<>(),
        new AskedVerifier(),
        NoSchemas.INSTANCE,
        Settings::defaults,
        MemoryBudget.unlimited(),
        new ManualClock(0));
  }

  private static PartitionProduceData inflating() {
    try (BatchBuilder batch = new BatchBuilder(Compression.ZSTD)) {
      batch.append(-1, null, ByteBuffer.allocate(16 << 20), List.of());
      return new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch.build()));
    }
  }

  /** Produces to one partition with a clock by which every batch takes a whole turn. */
  private static List<PartitionProduceResponse> inTurns(
      Supplier<PartitionProduceData> batches, int count) {
    LedPartitions partitions = new LedPartitions();
    partitions.add(new TopicId(1, 1), "good", 0);
    ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(1);
    AtomicLong nanos = new AtomicLong();
    Clock racing =
        new Clock() {
          @Override
          public long nowMs() {
            return 0;
          }

          @Override
          public long nanoTime() {
            return nanos.addAndGet(SlowClients.TURN_NANOS + 1);
          }
        };
    TopicProduceData topic = batch("good");
    topic.setPartitionData(Stream.generate(batches).limit(count).toList());
    try {
      ProduceResponseData response =
          HandlerCalls.call(
              new ProduceHandler(
                  new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher()),
                  (broker, api, sent, highest) -> new CompletableFuture<>(),
                  new AskedVerifier(),
                  NoSchemas.INSTANCE,
                  Settings::defaults,
                  MemoryBudget.unlimited(),
                  racing),
              9,
              new ProduceRequestData()
                  .setAcks((short) 1)
                  .setTopicData(new TopicProduceDataCollection(List.of(topic).iterator())),
              ProduceResponseData.class,
              new InProcessConnection("PLAINTEXT", loop));

      assertThat(loop.getTaskCount()).as("turns").isGreaterThanOrEqualTo(2);
      return response.responses().iterator().next().partitionResponses();
    } finally {
      loop.shutdownNow();
    }
  }

  private static TopicProduceData batch(String topic) {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(-1, null, null, List.of());
      return new TopicProduceData()
          .setName(topic)
          .setPartitionData(
              List.of(
                  new PartitionProduceData()
                      .setRecords(MemoryRecords.readableRecords(batch.build()))));
    }
  }

  private static Authorizer failingFor(String topic) {
    return (Authorizer)
        Proxy.newProxyInstance(
            Authorizer.class.getClassLoader(),
            new Class<?>[] {Authorizer.class},
            (proxy, method, arguments) -> {
              Action action = (Action) ((List<?>) arguments[1]).get(0);
              if (action.resourcePattern().name().equals(topic)) {
                throw new IllegalStateException("the plugin failed");
              }
              return List.of(AuthorizationResult.ALLOWED);
            });
  }
}
