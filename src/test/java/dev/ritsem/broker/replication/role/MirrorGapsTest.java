package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a mirror crosses the offsets that its source no longer has. */
class MirrorGapsTest {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
  private static final int EPOCH = 3;

  @Test
  void aGapOfCompactionNeedsNothing() {
    assertThat(offsets(10, 0, BatchBuilder.empty(50, 60, EPOCH))).containsExactly("50-59");
  }

  @Test
  void theLogReachesTheStartOfAnEmptySource() {
    assertThat(offsets(10, 50, NOTHING)).containsExactly("49-49");
  }

  @Test
  void theSourceMayStartWithinABatch() {
    assertThat(offsets(0, 55, BatchBuilder.empty(50, 60, EPOCH))).containsExactly("49-49", "50-59");
    assertThat(offsets(50, 55, BatchBuilder.empty(50, 60, EPOCH))).containsExactly("50-59");
  }

  @Test
  void noStepIsLongerThanASegment() {
    long far = 5_000_000_000L;

    assertThat(offsets(0, 0, BatchBuilder.empty(far, far + 1, EPOCH)))
        .containsExactly(
            "2147483646-2147483646",
            "4294967293-4294967293",
            "4999999999-4999999999",
            "5000000000-5000000000");
  }

  @Test
  void aVeryLongGapTakesSeveralReads() {
    long far = 1L << 40;

    assertThat(offsets(0, far, BatchBuilder.empty(far, far + 1, EPOCH)))
        .hasSize(32)
        .noneMatch(range -> range.startsWith(far + "-"));
  }

  @Test
  void aTransactionWhoseMarkerMayBeDeletedIsAborted() {
    ProducerListing open = new ProducerListing(7, (short) 2, 0, 1_000, 4, 5);
    ProducerListing ended = new ProducerListing(8, (short) 2, 0, 1_000, 4, -1);

    List<ByteBuffer> batches =
        MirrorGaps.bridge(new MirrorAppend(0, 10, 50, NOTHING), EPOCH, () -> List.of(ended, open));

    RecordBatch marker = RecordBatch.at(batches.getFirst(), 0);
    assertThat(EndTransactionMarker.in(marker))
        .isEqualTo(new EndTransactionMarker(ControlRecordType.ABORT, 4));
    assertThat(List.of(marker.baseOffset(), marker.producerId())).containsExactly(10L, 7L);
    assertThat(RecordBatch.at(batches.get(1), 0).isEmpty()).isTrue();
  }

  private static List<String> offsets(long endOffset, long sourceStart, ByteBuffer batches) {
    return MirrorGaps.bridge(new MirrorAppend(0, endOffset, sourceStart, batches), EPOCH, List::of)
        .stream()
        .filter(ByteBuffer::hasRemaining)
        .map(bytes -> RecordBatch.at(bytes, 0))
        .map(batch -> batch.baseOffset() + "-" + batch.lastOffset())
        .toList();
  }
}
