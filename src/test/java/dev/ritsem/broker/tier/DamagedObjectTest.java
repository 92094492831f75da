package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ForgedHeaders;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage in an object costs only the batches that it hits. */
class DamagedObjectTest extends TieredPartitionInMemory {
  private static final int BATCHES_PER_SEGMENT = 5;

  @TempDir Path directory;
  private Log log;
  private RemoteLogSegmentMetadata second;
  private int batchBytes;

  @BeforeEach
  void copy() throws Exception {
    log =
        Log.open(
            NioDisk.INSTANCE,
            directory,
            ID,
            config.with(TopicSettings.INDEX_INTERVAL_BYTES, 1),
            clock,
            OpenState.UNKNOWN);
    append(log, RECORDS, 0);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isPositive();
    second = remote.segments().get(1);
    assertThat(second.startOffset()).isEqualTo(BATCHES_PER_SEGMENT);
    batchBytes = second.segmentSizeInBytes() / BATCHES_PER_SEGMENT;
  }

  @AfterEach
  void close() {
    log.abandon();
  }

  /** The offsets of the second segment at which a consumer gets an error; no read may skip any. */
  private List<Long> unreadable(boolean backwards) throws Exception {
    List<Long> failed = new ArrayList<>();
    for (int i = 0; i < BATCHES_PER_SEGMENT; i++) {
      long offset = backwards ? second.endOffset() - i : second.startOffset() + i;
      try {
        ByteBuffer batches = read(log, offset);
        assertThat(batches.hasRemaining()).isTrue();
        long expected = offset;
        for (RecordBatch batch : BatchIterator.over(batches)) {
          assertThat(batch.baseOffset()).isEqualTo(expected++);
          assertThat(batch.hasValidCrc()).isTrue();
          assertThat(batch.magic()).isEqualTo(RecordBatch.MAGIC_V2);
        }
      } catch (WireException e) {
        failed.add(offset);
      }
    }
    failed.sort(null);
    return failed;
  }

  private void flip(int position, int bits) {
    remote.damageRecords(
        second,
        records -> {
          records[position] ^= (byte) bits;
          return records;
        });
  }

  @Test
  @Tag("pre-merge")
  void aFlippedBitAnywhereInABatchCostsOnlyThatBatch() throws Exception {
    int[] fields = {
      RecordBatch.LENGTH_AT - 1,
      RecordBatch.LENGTH_AT,
      RecordBatch.PARTITION_LEADER_EPOCH_AT - 1,
      RecordBatch.MAGIC_AT - 1,
      RecordBatch.MAGIC_AT,
      RecordBatch.CRC_AT,
      RecordBatch.HEADER_BYTES + 30
    };
    for (int batch = 0; batch < BATCHES_PER_SEGMENT; batch++) {
      for (int field : fields) {
        for (int bits : new int[] {1, 2, 128}) {
          flip(batch * batchBytes + field, bits);
          restartNode();
          assertThat(lead(log, 2).refresh()).isTrue();

          assertThat(unreadable(bits == 2))
              .as("bits %d of byte %d of batch %d", bits, field, batch)
              .containsExactly(second.startOffset() + batch);

          flip(batch * batchBytes + field, bits);
        }
      }
    }
  }

  @Test
  void aZeroedBlockCostsOnlyTheBatchesThatItTouches() throws Exception {
    remote.damageRecords(
        second,
        records -> {
          Arrays.fill(records, batchBytes + 30, 2 * batchBytes + 30, (byte) 0);
          return records;
        });

    assertThat(unreadable(false)).containsExactly(6L, 7L);
  }

  /** The checksum of that batch is valid, and its offset seems to be the first of the object. */
  @Test
  void zerosThatEndWithABaseOffsetCostThatBatch() throws Exception {
    RemoteLogSegmentMetadata first = remote.segments().get(0);
    remote.damageRecords(
        first,
        records -> {
          Arrays.fill(records, 0, 2 * batchBytes + Long.BYTES, (byte) 0);
          return records;
        });

    assertThat(ObjectScan.of(remote.storage, first).damaged())
        .containsExactly(new OffsetRange(0, 3));
  }

  @Test
  void theSearchForAnIntactBatchGivesUpAmongForgedHeaders() throws Exception {
    remote.damageRecords(
        second, records -> ForgedHeaders.over(records, 2 * batchBytes, second.startOffset() + 1));

    assertThat(ObjectScan.of(remote.storage, second).damaged())
        .containsExactly(new OffsetRange(second.startOffset(), second.endOffset() + 1));
  }

  @Test
  void theRestOfATruncatedObjectIsRead() throws Exception {
    remote.damageRecords(second, records -> Arrays.copyOf(records, 3 * batchBytes + 70));

    assertThat(unreadable(false)).containsExactly(8L, 9L);
  }

  @Test
  void anOffsetIndexThatPointsBehindTheBatchSkipsNothing() throws Exception {
    remote.damageFile(
        second,
        IndexType.OFFSET.name(),
        index -> ByteBuffer.allocate(8).putInt(1).putInt(3 * batchBytes).array());

    assertThat(RecordBatch.at(read(log, 7), 0).baseOffset()).isEqualTo(7);
  }

  @Test
  void recordsAreReadWithoutTheirDamagedOffsetIndex() throws Exception {
    remote.damageFile(
        second,
        IndexType.OFFSET.name(),
        index -> ByteBuffer.allocate(8).putInt(-1).putInt(-1).array());

    assertThat(unreadable(true)).isEmpty();
  }

  @Test
  void laterBatchesInThePlaceOfEarlierOnesDoNotPassForAGap() throws Exception {
    remote.damageRecords(
        second,
        bytes -> {
          System.arraycopy(bytes, 3 * batchBytes, bytes, batchBytes, 2 * batchBytes);
          return bytes;
        });

    assertThat(unreadable(false)).contains(6L, 7L).doesNotContain(5L);
  }

  @Test
  void aRestoredObjectIsReadAgain() throws Exception {
    flip(2 * batchBytes + RecordBatch.CRC_AT, 1);
    assertThatThrownBy(() -> read(log, 7)).hasMessageContaining("offsets 7 of");

    flip(2 * batchBytes + RecordBatch.CRC_AT, 1);

    assertThat(unreadable(false)).isEmpty();
  }

  /** The cache has room for two parts. */
  @Test
  void aPrefetchDoesNotEvictThePartThatItsConsumerIsAboutToRead() throws Exception {
    assertThat(read(log, 0).hasRemaining()).isTrue();
    log.view().remote().fetch(30, 1_000, true).toCompletableFuture().join();

    assertThat(read(log, 1).hasRemaining()).isTrue();
  }
}
