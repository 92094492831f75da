package dev.ritsem.service.rest.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.ReadRecords;
import dev.ritsem.wire.routing.ReadRecords.ReadRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ConsumedRecordsTest {
  private static final TopicPartition RIDES = new TopicPartition("rides", 0);
  private static final RegistryReply SCHEMA =
      RegistryReply.json(Map.of("schema", "[\"null\",\"int\"]"));
  private static final RegistryReply NOT_FOUND =
      RegistryReply.of(RegistryException.noSchema("no such schema"));

  private final ManualClock clock = new ManualClock(0);
  private final ReadRecords seven = read(new byte[] {0, 0, 0, 0, 1, 2, 14});

  @Test
  void schemasAndPermissionsAreReadBeforeRecordsAreAdded() {
    RemoteRegistry registry = registry(() -> SCHEMA);
    ConsumedRecords records = prepared(decoder(registry).forReader(registry, clock));

    assertThat(records.add(RIDES, seven.records().get(0))).isTrue();
    assertThat(new String(records.json(), UTF_8)).contains("\"key\":null,\"value\":{\"int\":7}");
  }

  @Test
  void aRecordWhoseSchemaIsNotKnownYetIsToBeRetriedAndNotSkipped() {
    RemoteRegistry available = registry(() -> SCHEMA);
    RemoteRegistry unavailable =
        registry(() -> RegistryReply.of(new RegistryException(500, 50_003, "no leader")));

    assertRefused(new ConsumedRecords(EmbeddedFormat.JSON, decoder(available), 10_000), 503);
    assertRefused(prepared(decoder(unavailable)), 503);
    assertRefused(prepared(decoder(available).forReader(unavailable, clock)), 503);
  }

  @Test
  void aSchemaThatAnotherAccountHasAskedForTooEarlyIsFound() {
    AtomicReference<RegistryReply> reply = new AtomicReference<>(NOT_FOUND);
    SchemaDecoder all = decoder(registry(reply::get));
    assertRefused(prepared(all.forAccount("eve")), 422);

    reply.set(SCHEMA);

    assertThat(prepared(all.forAccount("ada")).add(RIDES, seven.records().get(0))).isTrue();
  }

  @Test
  void aLargeValueWaitsForRoomInTheBudget() {
    RegistryReply schema =
        RegistryReply.json(
            Map.of(
                "schemaType",
                "PROTOBUF",
                "schema",
                "syntax = \"proto3\"; message M { repeated M all = 1; }"));
    ByteBuffer value = ByteBuffer.allocate(40_006).put((byte) 0).putInt(1).put((byte) 0);
    while (value.hasRemaining()) {
      value.put(new byte[] {0x0a, 0});
    }
    ReadRecord large = read(value.array()).records().get(0);
    MemoryBudget budget = new MemoryBudget(100 << 20);
    ConsumedRecords records =
        prepared(
            SchemaDecoder.of(
                    registry(() -> schema), Duration.ofMinutes(1), 1_000_000, budget, clock)
                .forAccount("eve"));
    var others = budget.transients().pin("eve", budget.limit());

    assertRefused(records, large, 503);
    others.release();
    assertThat(records.add(RIDES, large)).isTrue();
  }

  private static ReadRecords read(byte[] value) {
    return ReadRecords.of(
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value)).buffer(),
        0,
        List.of(),
        100_000,
        PeakMemory.uncharged());
  }

  private void assertRefused(ConsumedRecords records, int status) {
    assertRefused(records, seven.records().get(0), status);
  }

  private static void assertRefused(ConsumedRecords records, ReadRecord record, int status) {
    assertThatThrownBy(() -> records.add(RIDES, record))
        .isInstanceOfSatisfying(
            HttpException.class,
            refusal -> {
              assertThat(refusal.status()).isEqualTo(status);
              assertThat(refusal).hasMessageContaining(status == 422 ? "Skip it" : "Poll again");
            });
  }

  private ConsumedRecords prepared(SchemaDecoder schemas) {
    ConsumedRecords records = new ConsumedRecords(EmbeddedFormat.JSON, schemas, 10_000);
    records.prepare(seven).toCompletableFuture().join();
    return records;
  }

  private SchemaDecoder decoder(RemoteRegistry registry) {
    return SchemaDecoder.of(
            registry, Duration.ofMinutes(1), 1_000_000, MemoryBudget.unlimited(), clock)
        .inStandardJson();
  }

  private static RemoteRegistry registry(Supplier<RegistryReply> reply) {
    return new RemoteRegistry(
        (broker, api, request, version) ->
            CompletableFuture.completedFuture(reply.get().toEnvelope()),
        new BrokerId(1));
  }
}
