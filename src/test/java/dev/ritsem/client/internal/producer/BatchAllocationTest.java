package dev.ritsem.client.internal.producer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordHeader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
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

  /** No limit counts the spare room of a buffer, and thousands of partitions can have one. */
  @Test
  void aSmallRecordGetsASmallBufferWhateverWasSentBefore() {
    PartitionQueue queue = new PartitionQueue(new TopicPartition("rides", 0), false);
    queue
        .addOpen(Compression.NONE, BATCH_SIZE, 0)
        .append(0, null, ByteBuffer.allocate(8_000), List.of(), 8_000);
    var _ = queue.takeUnsent(ProducerIdAndEpoch.NONE);

    PendingProducerBatch next = queue.addOpen(Compression.NONE, BATCH_SIZE, 0);
    next.append(0, null, ByteBuffer.allocate(1), List.of(), 1);

    assertThat(next.bytes().capacity()).isLessThan(1_000);
  }

  @Test
  void theBufferDoesNotDoubleForWhatFollowsALargeValue() {
    PendingProducerBatch batch = emptyBatch();
    List<RecordHeader> headers = List.of(new RecordHeader("h", ByteBuffer.allocate(2_000)));

    batch.append(0, null, ByteBuffer.allocate(4_000_000), headers, 0);

    assertThat(batch.bytes().capacity()).isLessThan(4_010_000);
  }

  @Test
  void recordsThatAreRejectedAlikeShareTheirException() {
    List<ApiException> kept = rejectEach(index -> "reason " + index % 2);

    assertThat(kept.stream().distinct().map(ApiException::getMessage))
        .containsExactly("reason 0", "reason 1");
  }

  @Test
  void aBatchKeepsOnlyTheFirstOfManyLongReasons() {
    List<ApiException> kept = rejectEach(index -> "x".repeat(500) + index);

    assertThat(kept).hasOnlyElementsOfType(InvalidRecordException.class);
    assertThat(kept.get(99)).hasMessageEndingWith("x99");
    assertThat(kept.stream().distinct().count()).isLessThan(200);
  }

  /** Splits a batch down to its 1,000 records, and returns the rejections that it keeps. */
  private static List<ApiException> rejectEach(IntFunction<String> reason) {
    PendingProducerBatch batch = emptyBatch();
    for (int i = 0; i < 1_000; i++) {
      batch.append(0, null, null, List.of(), 0);
    }
    List<ApiException> kept = new ArrayList<>();
    for (int i = 0; i < batch.recordCount(); i++) {
      while (batch.holding(i).recordCount() > 1) {
        batch.holding(i).split();
      }
      batch.holding(i).onRejected(new InvalidRecordException(reason.apply(i)));
      kept.add(Objects.requireNonNull(batch.holding(i).rejection()));
    }
    return kept;
  }

  private static PendingProducerBatch emptyBatch() {
    return new PendingProducerBatch(
        new TopicPartition("rides", 0), Compression.NONE, 0, 1.0, false, 0);
  }
}
