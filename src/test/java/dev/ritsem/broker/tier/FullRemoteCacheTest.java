package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.Log;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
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

    cache.free(all);
    assertThat(read(log, 0).remaining()).isPositive();
    log.abandon();
  }
}
