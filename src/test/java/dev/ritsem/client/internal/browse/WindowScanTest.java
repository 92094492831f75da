package dev.ritsem.client.internal.browse;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.FetchedBatches;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class WindowScanTest {
  /** Hexadecimal digits double a value; a schema can make it a thousand times as long. */
  @Test
  void aScanIsLimitedByTheTextThatItFilters() {
    SimpleRecord[] records = new SimpleRecord[6];
    Arrays.fill(records, new SimpleRecord(new byte[1_100_000]));
    MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, records);
    PageQuery query =
        new PageQuery(
            "orders",
            null,
            false,
            List.of(),
            null,
            List.of(),
            10,
            RecordFilter.parse("needle"),
            RecordDecoder.AUTO,
            RecordDecoder.AUTO);

    WindowScan scan =
        new WindowScan(query, new TopicPartition("orders", 0), null, new ManualClock(0), 0, 6)
            .scan(
                new FetchedBatches((short) 0, false, batch.buffer(), 6, 6, List.of()),
                true,
                PeakMemory.uncharged());

    assertThat(scan.earlyEnd()).hasValue(4);
  }
}
