package dev.ritsem.service.console.action;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.console.FaultyCluster;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.wire.routing.BrokerClient;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordActionsTest {
  private static final int VALUE_BYTES = 100_000;
  private static final int MB = 1 << 20;

  /** The end of the partitions of {@link FaultyCluster}. */
  private static final long END = 100;

  private final MemoryBudget memory = new MemoryBudget(10_000_000);
  private CompletableFuture<ApiMessage> response = new CompletableFuture<>();
  private BrokerClient brokers = (broker, api, request, version) -> response;
  private Clock clock = SystemClock.INSTANCE;
  private final ServiceContext node =
      (ServiceContext)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServiceContext.class},
              (self, method, arguments) ->
                  switch (method.getName()) {
                    case "nodeId" -> new BrokerId(1);
                    case "clock" -> clock;
                    case "memory" -> memory;
                    case "brokersOf" -> brokers;
                    default -> throw new AssertionError(method);
                  });

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"value\":\"%s\"}",
        "{\"key\":\"%s\"}",
        "{\"schema\":true,\"value\":\"%s\"}",
        "{\"schema\":true,\"value\":\"1\",\"key\":\"%s\"}",
        "{\"headers\":[{\"name\":\"h\",\"value\":\"%s\"}]}"
      })
  void aRecordIsChargedUntilItIsWritten(String body) {
    CompletableFuture<?> written = run(0, body.formatted("x".repeat(VALUE_BYTES)));

    assertThat(written).isNotDone();
    assertThat(memory.used()).isGreaterThan(VALUE_BYTES);
    response.completeExceptionally(new TimeoutException());
    assertThat(written).isCompletedExceptionally();
    assertThat(memory.used()).isZero();
  }

  /** The tree of each body takes about 6 MB. */
  @Test
  @Tag("pre-merge")
  void aRecordThatWaitsForItsSchemaDoesNotKeepTheTreeOfItsBody() {
    String body =
        "{\"schema\":true,\"value\":\"1\",\"unknown\":[%s0]}"
            .formatted("{\"a\":{}},".repeat(19_000));

    long bytes =
        RetainedHeap.growthBy(
            () -> IntStream.range(0, 30).forEach(i -> assertThat(run(0, body)).isNotDone()));

    assertThat(bytes).isLessThan(60 * MB);
  }

  @Test
  void aResentRecordIsChargedWithItsCopiesUntilItIsWritten() {
    serve(Compression.gzip().build(), 16 * MB, 1);

    CompletableFuture<?> resent = resend(0);

    assertThat(resent).isNotDone();
    assertThat(memory.used()).isGreaterThanOrEqualTo(3 * 16 * MB);
    response.completeExceptionally(new TimeoutException());
    assertThat(resent).isCompletedExceptionally();
    assertThat(memory.used()).isZero();
  }

  @Test
  void theBatchOfAResentRecordIsCharged() {
    serve(Compression.NONE, 1, 1);
    assertThat(resend(0)).isNotDone();
    long ofSmallBatch = memory.used();
    response.completeExceptionally(new TimeoutException());
    response = new CompletableFuture<>();
    serve(Compression.NONE, MB, 7);

    assertThat(resend(0)).isNotDone();

    assertThat(memory.used()).isGreaterThan(ofSmallBatch + 7 * MB);
  }

  @Test
  void aResendWithoutMemoryIsRefused() {
    serve(Compression.NONE, 1, 1);
    assertThat(resend(0)).isNotDone();

    assertThat(failureOf(() -> resend(0)).status()).isEqualTo(429);
  }

  @Test
  void theRecordsBeforeAResentOneAreNotCopied() throws Exception {
    serve(Compression.gzip().build(), MB, 40);
    response.completeExceptionally(new TimeoutException());

    assertThat(Allocations.bytesOf(() -> resend(39).isDone())).isLessThan(10 * MB);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void aRecordIsFoundAmongTheGapsOfItsBatch(long offset) {
    List<Long> kept = List.of(1L, 2L, 5L, 7L);
    MemoryRecordsBuilder batch =
        MemoryRecords.builder(
            ByteBuffer.allocate(MB), Compression.NONE, TimestampType.CREATE_TIME, 0);
    kept.forEach(one -> batch.appendWithOffset(one, new SimpleRecord(new byte[1])));
    serve(batch.build());

    // One that is found waits for its write.
    assertThat(resend(offset).isDone()).isEqualTo(!kept.contains(offset));
  }

  /** Tiered storage responds so until it has downloaded the record. */
  @Test
  void anEmptyResponseDoesNotMeanThatARecordIsMissing() {
    serve(MemoryRecords.EMPTY);

    assertThat(failureOf(() -> resend(0))).hasMessageContaining("Try again");
    assertThat(failureOf(() -> resend(END))).hasMessageContaining("There is no record");
  }

  /** Each response stays charged until the request ends, and that of a wide topic is large. */
  @Test
  void aResendDoesNotAskForTheMetadataOfEachRecord() {
    clock = new ManualClock(0);
    serve(Compression.NONE, 1, 1);
    ProduceResponseData stored = new ProduceResponseData();
    stored
        .responses()
        .add(
            new TopicProduceResponse()
                .setPartitionResponses(List.of(new PartitionProduceResponse())));
    response.complete(stored);
    List<ApiKeys> sent = new ArrayList<>();
    BrokerClient cluster = brokers;
    brokers =
        (broker, api, request, version) -> {
          sent.add(api);
          return cluster.send(broker, api, request, version);
        };

    String records = String.join(",", Collections.nCopies(50, "{\"partition\":0,\"offset\":0}"));
    run(1, "{\"to\":\"orders\",\"records\":[%s]}".formatted(records)).join();

    assertThat(Collections.frequency(sent, ApiKeys.PRODUCE)).isEqualTo(50);
    assertThat(Collections.frequency(sent, ApiKeys.METADATA)).isOne();
  }

  private static HttpException failureOf(Supplier<CompletableFuture<?>> action) {
    return HttpException.of(catchThrowable(() -> action.get().getNow(null)));
  }

  private void serve(Compression codec, int valueBytes, int count) {
    SimpleRecord[] records = new SimpleRecord[count];
    Arrays.fill(records, new SimpleRecord(new byte[valueBytes]));
    serve(MemoryRecords.withRecords(codec, records));
  }

  private void serve(MemoryRecords records) {
    FaultyCluster cluster = new FaultyCluster();
    brokers =
        (broker, api, request, version) ->
            api == ApiKeys.PRODUCE
                ? response
                : cluster
                    .send(broker, api, request, version)
                    .thenApply(reply -> withRecords(reply, records));
  }

  private static ApiMessage withRecords(ApiMessage reply, MemoryRecords records) {
    if (reply instanceof FetchResponseData fetched) {
      fetched.responses().get(0).partitions().get(0).setRecords(records);
    }
    if (reply instanceof MetadataResponseData metadata) {
      metadata.brokers().add(new MetadataResponseBroker().setNodeId(1));
      metadata.topics().forEach(one -> one.partitions().forEach(part -> part.setLeaderId(1)));
    }
    return reply;
  }

  private CompletableFuture<?> resend(long offset) {
    return run(
        1, "{\"to\":\"orders\",\"records\":[{\"partition\":0,\"offset\":%s}]}".formatted(offset));
  }

  private CompletableFuture<?> run(int action, String body) {
    HttpCall call =
        LimitedCalls.of("ada", Map.of("topic", "orders"), "application/json", body.getBytes(UTF_8));
    ConsoleActions.Parts parts =
        new ConsoleActions.Parts(
            node,
            UserThreads.allButOne(Runnable::run, 2, () -> 0),
            new AttemptThreads(Runnable::run, Runnable::run, new ManualClock(0)),
            Runnable::run,
            CompletableFuture::new,
            List::of);
    return RecordActions.all()
        .get(action)
        .work()
        .run(call, UserCluster.of(call.access(), parts))
        .toCompletableFuture();
  }
}
