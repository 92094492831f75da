package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.jupiter.api.Test;

class RecordFetchTest {
  private static final int LARGE = 2 * PeakMemory.ORDINARY_BYTES_MAX;

  private final MemoryBudget budget = new MemoryBudget(20 << 20);

  @Test
  void aLargeBatchIsChargedWhileItIsInspected() {
    assertThat(usedWhileInspecting(LARGE)).isGreaterThan(LARGE);
    assertThat(budget.used()).isZero();
  }

  @Test
  void onlyLargeBatchesAreRefusedWithoutMemory() {
    budget.transients().pin("mallory", budget.limit());

    assertThatThrownBy(() -> usedWhileInspecting(LARGE))
        .hasCauseInstanceOf(PeakMemory.NoMemoryNow.class);
    assertThat(usedWhileInspecting(1 << 20)).isEqualTo(budget.limit());
  }

  private long usedWhileInspecting(int valueBytes) {
    ClusterReader reader =
        new ClusterReader(
            (broker, api, request, version) ->
                CompletableFuture.completedFuture(response(valueBytes)),
            new BrokerId(1),
            Runnable::run,
            budget);
    return RecordFetch.inspect(
            reader,
            new RecordFetch.Source("t", new Uuid(1, 1), 0, 1),
            0,
            1,
            IsolationLevel.READ_UNCOMMITTED,
            fetched -> budget.used())
        .toCompletableFuture()
        .join();
  }

  private static FetchResponseData response(int valueBytes) {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(1, null, ByteBuffer.allocate(valueBytes), List.of());
      PartitionData records =
          new PartitionData().setRecords(new WireRecords(new MemoryRecordsSlice(batch.build())));
      return new FetchResponseData()
          .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(records))));
    }
  }
}
