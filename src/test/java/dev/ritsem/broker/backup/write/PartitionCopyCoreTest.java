package dev.ritsem.broker.backup.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.backup.ClusterSnapshot.Range;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.junit.jupiter.api.Test;

class PartitionCopyCoreTest {
  private static final long DELETE_RETENTION_MS = 1_000;
  private static final int EPOCH = 3;

  private long copies = 1;

  /** It has offsets 0 to 9, as of time 0. */
  private final PartitionCopyCore core =
      new PartitionCopyCore(
          new TopicIdPartition(new TopicId(1, 2), "t", 0),
          new Range(1, 0, 10, EPOCH, 0),
          () -> ++copies);

  private void aim(long start, long end, long timeMs) {
    core.aimAt(
        new PartitionCopyCore.Aim(new OffsetRange(start, end), EPOCH, DELETE_RETENTION_MS, timeMs));
  }

  /** One batch with one record for each offset. */
  private static ByteBuffer batches(long... offsets) {
    ByteBuffer all = ByteBuffer.allocate(1_000);
    for (long offset : offsets) {
      ByteBuffer one = BatchBuilder.endTransaction(ControlRecordType.ABORT, 0, 1, (short) 0, 0);
      RecordBatch.at(one, one.position()).assign(offset, EPOCH);
      all.put(one);
    }
    return all.flip();
  }

  @Test
  void takesNothingBeyondThePoint() {
    aim(4, 12, 1);

    assertThat(core.fetched(batches(10, 11, 12), 13, EPOCH, 1)).isNotNull();
    assertThat(core.range()).isEqualTo(new Range(1, 4, 12, EPOCH, 1));
    assertThat(core.isDone()).isTrue();
    assertThat(core.problem()).isEmpty();
  }

  @Test
  void anUnchangedEndIsConfirmedOncePerLeaderEpoch() {
    aim(0, 10, 1);
    assertThat(core.isDone()).isFalse();
    assertThat(core.request(EPOCH).lastFetchedEpoch()).isEqualTo(EPOCH);
    assertThat(core.fetched(batches(), 10, EPOCH, 1)).isNull();

    aim(0, 10, 2);
    assertThat(core.isDone()).isTrue();
  }

  @Test
  void aRecordThatGaveWayToALaterOneMakesThePointPartial() {
    aim(0, 12, 1);

    assertThat(core.fetched(batches(11, 12), 13, EPOCH, 1)).isNotNull();
    assertThat(core.range().endOffset()).isEqualTo(13);
    assertThat(core.problem()).isPresent();
  }

  @Test
  void beginsANewCopyOnceIfTombstonesMayBeGone() {
    aim(0, 12, DELETE_RETENTION_MS);
    assertThat(core.fetched(batches(11), 12, EPOCH, DELETE_RETENTION_MS)).isNull();
    assertThat(core.range()).isEqualTo(new Range(2, 0, 0, -1, DELETE_RETENTION_MS));

    assertThat(core.fetched(batches(3, 11), 12, EPOCH, 5 * DELETE_RETENTION_MS)).isNotNull();
    assertThat(core.range().copy()).isEqualTo(2);
    assertThat(core.problem()).isEmpty();
  }

  @Test
  void aShorterSourceGetsANewCopy() {
    aim(2, 9, 1);

    assertThat(core.range()).isEqualTo(new Range(2, 2, 2, -1, 1));
  }

  @Test
  void refusesACorruptOrOverlappingBatch() {
    aim(0, 12, 1);
    ByteBuffer corrupt = batches(10);
    corrupt.put(corrupt.limit() - 1, (byte) 1);

    assertThatThrownBy(() -> core.fetched(corrupt, 12, EPOCH, 1))
        .isInstanceOf(CorruptRecordException.class);
    assertThatThrownBy(() -> core.fetched(batches(9), 12, EPOCH, 1))
        .isInstanceOf(CorruptRecordException.class);
    assertThat(core.range().endOffset()).isEqualTo(10);
  }

  /** The checksum does not cover it, but no restore would accept the batch. */
  @Test
  void refusesABatchWithAnUnknownMagicByte() {
    aim(0, 12, 1);
    ByteBuffer flipped = batches(10).put(RecordBatch.MAGIC_AT, (byte) 6);

    assertThatThrownBy(() -> core.fetched(flipped, 12, EPOCH, 1))
        .isInstanceOf(CorruptRecordException.class);
  }

  @Test
  void refusesABatchFromAnEpochThatItsLeaderHasNotReached() {
    aim(0, 12, 1);
    ByteBuffer flipped = batches(10, 11);
    RecordBatch.at(flipped, 0).assign(10, EPOCH | 1 << 20);

    assertThatThrownBy(() -> core.fetched(flipped, 12, EPOCH, 1))
        .isInstanceOf(CorruptRecordException.class);
  }
}
