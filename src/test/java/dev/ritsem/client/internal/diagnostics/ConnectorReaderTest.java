package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus.Part;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConnectorReaderTest {
  private static final String TOPIC = ConnectorReader.TOPIC;
  private static final String RUNNING = "{\"state\":\"RUNNING\"}";

  private final ClusterState state =
      new ClusterState(
          "c",
          1,
          new TreeMap<>(),
          new TreeMap<>(Map.of(TOPIC, GroupReaderTest.topic(TOPIC, 2))),
          List.of(),
          List.of());

  /** The batches of each partition. */
  private final List<List<ByteBuffer>> logs = List.of(new ArrayList<>(), new ArrayList<>());

  private final long[] ends = new long[2];
  private final TickingClock clock = new TickingClock();
  private final ConnectorReader reader =
      new ConnectorReader(
          new ClusterReader(
              (broker, api, request, version) ->
                  CompletableFuture.completedFuture(respond(request)),
              new BrokerId(1),
              Runnable::run),
          clock);

  private int fetches;

  /** Advances whenever it is read, as if each record took that long. */
  private static final class TickingClock implements Clock {
    long tickMs;
    long nowMs;

    @Override
    public long nowMs() {
      nowMs += tickMs;
      return nowMs;
    }

    @Override
    public long nanoTime() {
      return TimeUnit.MILLISECONDS.toNanos(nowMs());
    }
  }

  @Test
  void aPartitionWhoseLeaderDoesNotRespondIsReported() {
    ClusterReader down =
        new ClusterReader(
            (broker, api, request, version) ->
                CompletableFuture.failedFuture(new DisconnectException()),
            new BrokerId(1),
            Runnable::run);

    Connectors found = new ConnectorReader(down, clock).read(state).toCompletableFuture().join();

    assertThat(found.missing()).contains(TOPIC);
  }

  @Test
  void longTextsAreCut() {
    String text = "x ".repeat(30_000);
    String status = "{\"state\":\"%s\",\"worker_id\":\"%s\",\"trace\":\"%s\"}";
    write(0, 1, i -> "status-connector-c", status.formatted(text, text, text));

    Part part = read().connectors().get(0).connector();

    assertThat(List.of(part.state(), part.worker(), part.error()))
        .allMatch(kept -> kept.length() <= 1_003 && kept.endsWith("..."));
  }

  @Test
  void aTraceWithAnEndlessPackageNameIsRead() {
    write(0, 1, i -> "status-connector-c", "{\"trace\":\"%sE\"}".formatted("a.".repeat(100_000)));

    assertThat(read().connectors()).extracting(one -> one.connector().error()).containsExactly("E");
  }

  @Test
  void aValueWithManyTokensIsNotParsed() {
    write(0, 1, i -> "status-connector-c", "[%s{}]".formatted("{},".repeat(50_000)));

    assertThat(read().connectors().get(0).connector().error()).contains("cannot be read");
  }

  @Test
  void statesBeyondTheMemoryLimitAreReportedUntilTheyFit() {
    String longName = "status-connector-" + "x".repeat(60_000);
    int count = (int) (Runtime.getRuntime().maxMemory() / 100 / 120_000);
    write(0, count, i -> longName + i, RUNNING);
    write(0, 1, i -> longName + "last", RUNNING);

    Connectors full = read();
    assertThat(full.connectors()).hasSizeBetween(1, count - 1);
    assertThat(full.missing()).contains("memory");

    write(0, count, i -> longName + i, null);
    assertThat(read().missing()).contains("memory");

    // Compaction removes the deleted states.
    logs.get(0).remove(0);
    Connectors all = read();
    assertThat(all.connectors()).hasSize(1);
    assertThat(all.missing()).isEmpty();
  }

  @Test
  void aSlowBatchIsReadInStepsOverSeveralReadings() {
    clock.tickMs = 1;
    write(0, 4_000, i -> "status-connector-c" + i, RUNNING);
    write(1, 1, i -> "status-connector-other", RUNNING);

    Connectors first = read();
    assertThat(first.missing()).contains("not been read to its end");
    assertThat(first.connectors()).extracting(ConnectorStatus::name).contains("other");
    assertThat(first.connectors().size() / fetches).isLessThanOrEqualTo(50);

    Connectors second = read();
    assertThat(second.missing()).isEmpty();
    assertThat(second.connectors()).hasSize(4_001);
  }

  private Connectors read() {
    return reader.read(state).toCompletableFuture().join();
  }

  /** Appends one batch. */
  private void write(int partition, int count, IntFunction<String> key, @Nullable String value) {
    try (BatchBuilder batch = new BatchBuilder(Compression.ZSTD)) {
      batch.baseOffset(ends[partition]);
      for (int i = 0; i < count; i++) {
        batch.append(1, bytes(key.apply(i)), value == null ? null : bytes(value), List.of());
      }
      logs.get(partition).add(batch.build());
      ends[partition] += count;
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private ApiMessage respond(ApiMessage request) {
    if (request instanceof FetchRequestData fetch) {
      fetches++;
      FetchPartition wanted = fetch.topics().get(0).partitions().get(0);
      PartitionData found = new PartitionData().setHighWatermark(ends[wanted.partition()]);
      logs.get(wanted.partition()).stream()
          .filter(batch -> RecordBatch.at(batch, 0).nextOffset() > wanted.fetchOffset())
          .findFirst()
          .ifPresent(batch ->
              found.setRecords(new WireRecords(new MemoryRecordsSlice(batch.duplicate()))));
      return new FetchResponseData()
          .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(found))));
    }
    List<ListOffsetsPartitionResponse> starts =
        List.of(
            new ListOffsetsPartitionResponse().setPartitionIndex(0).setOffset(0),
            new ListOffsetsPartitionResponse().setPartitionIndex(1).setOffset(0));
    return new ListOffsetsResponseData()
        .setTopics(List.of(new ListOffsetsTopicResponse().setName(TOPIC).setPartitions(starts)));
  }
}
