package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.Log;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullRemoteCacheTest extends TieredPartitionInMemory {
  @Test
  void aReadIsEmptyUntilThereIsMemoryForItsDownload(@TempDir Path directory) throws Exception {
    int bytes = 3 * RemoteBatchCache.PART_BYTES;
    RemoteBatchCache cache = new RemoteBatchCache(bytes, clock);
    Log log = fill(directory);
    work(lead(log, 1, newReader(cache)));
    assertThat(log.applyRetention()).isPositive();
    ByteBuffer all = Objects.requireNonNull(cache.allocate("orders", bytes, null));

    assertThat(read(log, 0).remaining()).isZero();
    assertThat(errors()).isPositive();

    cache.free(all);
    assertThat(read(log, 0).remaining()).isPositive();
    log.abandon();
  }

  @Test
  void aDownloadThatWaitsForItsShareIsNoError(@TempDir Path directory) throws Exception {
    RemoteBatchCache cache = new RemoteBatchCache(3L * RemoteBatchCache.PART_BYTES, clock);
    Log log = fill(directory);
    work(lead(log, 1, newReader(cache)));
    assertThat(log.applyRetention()).isPositive();
    for (String topic : List.of("audit", "bills")) {
      ByteBuffer unread = Objects.requireNonNull(cache.allocate(topic, 1, null));
      unread.put(
          MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])).buffer());
      cache.add(new Uuid(1, topic.charAt(0)), RemoteBatches.of(unread.flip(), 0));
    }
    ByteBuffer ofAnotherPartition = Objects.requireNonNull(cache.allocate("orders", 1, null));

    assertThat(read(log, 0).remaining()).isZero();
    assertThat(errors()).isZero();

    cache.free(ofAnotherPartition);
    assertThat(read(log, 0).remaining()).isPositive();
    log.abandon();
  }

  private long errors() {
    return readerMetrics.all().meter(TierMetrics.Event.FETCH_ERRORS).count();
  }
}
