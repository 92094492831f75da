package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** A known producer's writes are never refused, so its charge must cover its largest state. */
class ProducerChargeTest {
  private static final int PRODUCERS = 200;
  private static final long NOW_MS = 1_700_000_000_000L;

  /** Beyond the numbers whose boxes the JDK shares, like the offsets. */
  private static final long FIRST_PRODUCER = 1_000;

  private final ProducerStates producers = new ProducerStates(new TopicPartition("t", 0));
  private final long emptyBytes = RetainedHeap.of(producers);
  private long nextOffset = 1_000_000;

  @Test
  void aProducerInATransactionAfterManyLeaders() {
    for (int i = 0; i < 6 * ProducerState.BATCHES_MAX; i++) {
      int sequence = i;
      appendForEach(
          sequence / ProducerState.BATCHES_MAX,
          id -> TestBatches.transactional(id, 0, sequence, NOW_MS, 1).buffer());
    }

    assertThat(bytesOfEach()).isBetween(LogMemory.PRODUCER_BYTES / 2, LogMemory.PRODUCER_BYTES);
  }

  @Test
  void aProducerThatHasOnlyMarkers() {
    for (int leaderEpoch = 0; leaderEpoch < 6; leaderEpoch++) {
      appendForEach(
          leaderEpoch, id -> TestBatches.marker(id, ControlRecordType.ABORT, NOW_MS).buffer());
    }

    assertThat(producers.countWithoutRecords()).isEqualTo(PRODUCERS);
    assertThat(bytesOfEach()).isLessThanOrEqualTo(LogMemory.WITHOUT_RECORDS_BYTES);
  }

  private void appendForEach(int leaderEpoch, LongFunction<ByteBuffer> batchOfProducer) {
    for (int i = 0; i < PRODUCERS; i++) {
      ByteBuffer buffer = batchOfProducer.apply(FIRST_PRODUCER + i);
      RecordBatch batch = RecordBatch.at(buffer, buffer.position());
      batch.assign(nextOffset++, leaderEpoch);
      producers.update(batch, batch.isControl() ? EndTransactionMarker.in(batch) : null);
    }
  }

  private long bytesOfEach() {
    return (RetainedHeap.of(producers) - emptyBytes) / PRODUCERS;
  }
}
