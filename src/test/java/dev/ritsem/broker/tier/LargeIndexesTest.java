package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.Allocations;
import dev.ritsem.broker.log.IndexCrcs;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.index.TransactionIndex;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;

/** The owner of a topic can have each batch indexed, and abort any number of transactions. */
class LargeIndexesTest extends TieredPartitionInMemory {
  private static final int BATCHES = 1_000_000;
  private static final int BATCH_BYTES = 100;

  private final RemoteLogSegmentMetadata segment = stored(0);

  @Test
  void anOffsetIndexIsThinnedOut() throws Exception {
    ByteBuffer index = ByteBuffer.allocate(8 * BATCHES);
    IntStream.range(0, BATCHES).forEach(i -> index.putInt(i).putInt(i * BATCH_BYTES));
    remote.damage(content -> index.array());

    assertThat(indexes.positionOf(segment, 777_777)).isBetween(77_770_000, 77_777_700);
    assertThat(indexes.count()).isOne();
  }

  @Test
  void aTimeIndexIsThinnedOut() throws Exception {
    ByteBuffer index = ByteBuffer.allocate(12 * BATCHES);
    IntStream.range(0, BATCHES).forEach(i -> index.putLong(i).putInt(i));
    remote.damage(content -> index.array());

    assertThat(indexes.offsetBefore(segment, 777_777)).isBetween(777_700L, 777_776L);
    assertThat(indexes.count()).isOne();
  }

  @Test
  void anUploadIsCheckedWithoutHoldingItsIndexes() throws Exception {
    byte[] index = new byte[8 * BATCHES];
    remote.damage(content -> index);
    RemoteLogSegmentMetadata plain =
        new RemoteLogSegmentMetadata(
            segment.remoteLogSegmentId(), 0, 9, 1, 1, 1, 100, new TreeMap<>(Map.of(0, 0L)), true);
    long crc = CheckpointFile.checksum(ByteBuffer.wrap(index));
    IndexCrcs expected = new IndexCrcs(crc, crc, 0);

    assertThat(scans.hasIndexes(plain, expected)).isTrue();
    assertThat(Allocations.bytesOf(() -> scans.hasIndexes(plain, expected))).isLessThan(1 << 20);
  }

  @Test
  void abortedTransactionsAreDecodedOneAtATime() throws Exception {
    List<AbortedTransaction> all =
        IntStream.range(0, 25_000).mapToObj(i -> new AbortedTransaction(1, i, i, i)).toList();
    byte[] index = TransactionIndex.encode(all).array();
    remote.damage(content -> index);
    Callable<List<AbortedTransaction>> lookup =
        () -> indexes.abortedTransactions(RemoteSegments.NONE, segment);

    assertThat(lookup.call()).isEqualTo(all);
    assertThat(Allocations.bytesOf(lookup)).isLessThan(100_000);
  }

  @Test
  void emptyIndexesAlsoFillTheCache() throws Exception {
    for (int i = 0; i < 10_000; i++) {
      assertThat(indexes.positionOf(stored(i), 3)).isZero();
    }

    assertThat(indexes.count()).isLessThan(5_000);
  }

  private RemoteLogSegmentMetadata stored(int number) {
    RemoteLogSegmentMetadata stored =
        new RemoteLogSegmentMetadata(
            new RemoteLogSegmentId(
                new TopicIdPartition(new Uuid(1, 2), 0, "orders"), new Uuid(3, number)),
            0,
            BATCHES,
            1,
            1,
            1,
            BATCHES * BATCH_BYTES,
            new TreeMap<>(Map.of(0, 0L)));
    remote.storeEmpty(stored);
    return stored;
  }
}
