package dev.ritsem.service.rest.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.ReadRecords;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ConsumedRecordsTest {
  @Test
  void schemasAndPermissionsAreReadBeforeRecordsAreAdded() {
    ManualClock clock = new ManualClock(0);
    RemoteRegistry registry =
        new RemoteRegistry(
            (broker, api, request, version) ->
                CompletableFuture.completedFuture(
                    RegistryReply.json(Map.of("schema", "[\"null\",\"int\"]")).toEnvelope()),
            new BrokerId(1));
    SchemaDecoder schemas =
        SchemaDecoder.of(
                registry, Duration.ofMinutes(1), 1_000_000, MemoryBudget.unlimited(), clock)
            .forReader(registry, clock)
            .inStandardJson();
    ConsumedRecords records = new ConsumedRecords(EmbeddedFormat.JSON, schemas, 10_000);
    SimpleRecord seven = new SimpleRecord(new byte[] {0, 0, 0, 0, 1, 2, 14});
    ReadRecords read =
        ReadRecords.of(
            MemoryRecords.withRecords(Compression.NONE, seven).buffer(),
            0,
            List.of(),
            10_000,
            PeakMemory.uncharged());

    records.prepare(read).toCompletableFuture().join();

    assertThat(records.add(new TopicPartition("rides", 0), read.records().get(0))).isTrue();
    assertThat(new String(records.json(), UTF_8)).contains("\"key\":null,\"value\":{\"int\":7}");
  }
}
