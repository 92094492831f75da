package dev.ritsem.broker.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.link.MirrorStop.Reason;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** What a mirror takes of its source's response. */
class SourceBatchesTest {
  private static final int LEADER_EPOCH = 100;
  private static final int BATCH_BYTES = RecordBatch.HEADER_BYTES;

  @Test
  void aCutBatchIsLeftOut() {
    ByteBuffer bytes = joined(batch(0, 1), batch(10, 1));

    assertThat(of(bytes.limit(bytes.limit() - 1)).usable().remaining()).isEqualTo(BATCH_BYTES);
  }

  @Test
  void anOldFormatStopsTheMirrorOnlyWhenItIsNext() {
    ByteBuffer old = ByteBuffer.allocate(30).put(RecordBatch.MAGIC_AT, (byte) 1);

    assertThat(of(joined(batch(0, 1), old)).stop()).isNull();
    assertThat(of(old).stop()).isEqualTo(Reason.OLD_FORMAT);
  }

  @Test
  void offsetsMustNeitherOverlapNorLeap() {
    assertThat(SourceBatches.of(batch(0, 1), 5, LEADER_EPOCH).stop()).isEqualTo(Reason.BAD_OFFSETS);
    assertThat(of(batch(Long.MAX_VALUE / 2, 1)).stop()).isEqualTo(Reason.BAD_OFFSETS);
  }

  @Test
  void noBatchHasTheEpochOfTheMirrorsLeader() {
    SourceBatches first = of(batch(0, LEADER_EPOCH));

    assertThat(first.isTooNew()).isTrue();
    assertThat(first.usable().hasRemaining()).isFalse();
    assertThat(of(joined(batch(0, 1), batch(10, LEADER_EPOCH))).usable().remaining())
        .isEqualTo(BATCH_BYTES);
  }

  @Test
  void theBatchesFitIntoOneSegment() {
    assertThat(of(joined(batch(0, 1), batch(1L << 31, 1))).usable().remaining())
        .isEqualTo(BATCH_BYTES);
  }

  private static SourceBatches of(ByteBuffer bytes) {
    return SourceBatches.of(bytes, 0, LEADER_EPOCH);
  }

  private static ByteBuffer batch(long offset, int epoch) {
    return BatchBuilder.empty(offset, offset + 10, epoch);
  }

  private static ByteBuffer joined(ByteBuffer first, ByteBuffer second) {
    return ByteBuffer.allocate(first.remaining() + second.remaining())
        .put(first.duplicate())
        .put(second.duplicate())
        .flip();
  }
}
