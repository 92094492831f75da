package dev.ritsem.client.internal.producer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.ritsem.wire.record.Compression;
import java.lang.management.ManagementFactory;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class BatchAllocationTest {
  private static final int BATCH_SIZE = 100_000_000;

  /** The producer's memory limit counts records, and each partition has an open batch. */
  @Test
  void anEmptyBatchDoesNotAllocateTheWholeBatchSize() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    PendingProducerBatch batch =
        new PendingProducerBatch(
            new TopicPartition("rides", 0), Compression.NONE, BATCH_SIZE, 1.0, false, 0);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(BATCH_SIZE / 2);
    assertThat(batch.hasRoom(BATCH_SIZE / 2, BATCH_SIZE)).isTrue();
  }
}
