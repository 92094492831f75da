package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class RemoteBatchCacheTest {
  private static final Uuid SEGMENT = new Uuid(1, 2);
  private static final int PARTS = 8;

  private final ManualClock clock = new ManualClock(0);
  private final RemoteBatchCache cache =
      new RemoteBatchCache((long) PARTS * RemoteBatchCache.PART_BYTES, clock);

  private void download(long offset) throws IOException {
    download("orders", offset);
  }

  private void download(String topic, long offset) throws IOException {
    ByteBuffer memory =
        Objects.requireNonNull(cache.allocate(topic, 1, null), "no memory for a download");
    memory.put(
        MemoryRecords.withRecords(
                offset, Compression.NONE, new SimpleRecord(1L, null, new byte[] {(byte) offset}))
            .buffer());
    cache.add(SEGMENT, RemoteBatches.of(memory.flip(), (int) offset));
  }

  private RecordsSlice read(long offset) {
    LogRead read = cache.read(SEGMENT, offset, 1, /* atLeastOneBatch= */ true, Long.MAX_VALUE);
    return Objects.requireNonNull(read, "not in memory").records();
  }

  @Test
  void theSmallestCacheHasMemoryForTwoDownloadsAndAResponse() throws IOException {
    RemoteBatchCache smallest = new RemoteBatchCache(1, clock);

    assertThat(smallest.downloadsMax()).isEqualTo(2);
    for (int i = 0; i < 3; i++) {
      assertThat(smallest.allocate("orders", 1, null)).isNotNull();
    }
  }

  @Test
  void aLargeDownloadThatHangsDelaysOthersOnlyBriefly() throws IOException {
    RemoteBatchCache smallest = new RemoteBatchCache(1, clock);
    int large = 2 * RemoteBatchCache.PART_BYTES;
    assertThat(smallest.beginDownload(large)).isTrue();

    assertThat(smallest.beginDownload(1)).isFalse();

    smallest.endDownload(large);
    assertThat(smallest.beginDownload(1)).isTrue();
  }

  @Test
  void responsesThatNoClientReadsStopNoDownload() throws IOException {
    List<RecordsSlice> unread = new ArrayList<>();
    List<ByteBuffer> before = new ArrayList<>();
    for (int offset = 0; offset < 3 * PARTS; offset++) {
      download(offset);
      RecordsSlice records = read(offset);
      unread.add(records);
      before.add(records.toByteBuffer());
    }

    for (int i = 0; i < unread.size(); i++) {
      assertThat(unread.get(i).isInMemory()).isTrue();
      assertThat(unread.get(i).toByteBuffer()).isEqualTo(before.get(i));
      unread.get(i).release();
    }
    assertThat(before).doesNotHaveDuplicates();
  }

  @Test
  void responsesThatJoinABriefReaderStopNoDownload() throws IOException {
    for (int offset = 0; offset < PARTS; offset++) {
      download(offset);
      LogRead brief = Objects.requireNonNull(cache.borrow(SEGMENT, offset, Long.MAX_VALUE));
      assertThat(read(offset).sizeInBytes()).isPositive();
      brief.records().release();
    }

    for (int i = 0; i < cache.downloadsMax(); i++) {
      assertThat(cache.allocate("orders", 1, null)).isNotNull();
    }
  }

  @Test
  void aBatchThatIsLargerThanAPartIsNotCopiedForEachReader() throws IOException {
    int size = (PARTS / 2 + 1) * RemoteBatchCache.PART_BYTES;
    ByteBuffer batch =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[size])).buffer();
    ByteBuffer memory = Objects.requireNonNull(cache.allocate("orders", batch.remaining(), null));
    cache.add(SEGMENT, RemoteBatches.of(memory.put(batch).flip(), 0));

    RecordsSlice unread = read(0);
    assertThat(cache.read(SEGMENT, 0, 1, /* atLeastOneBatch= */ true, Long.MAX_VALUE)).isNull();
    Objects.requireNonNull(cache.borrow(SEGMENT, 0, Long.MAX_VALUE)).records().release();

    unread.release();
    assertThat(read(0).sizeInBytes()).isGreaterThan(size);
  }

  @Test
  void manyTopicsOfOnePrefixDoNotEvictWhatAnotherHasYetToRead() throws IOException {
    download(0);
    download(1);
    for (int i = 2; i < 10 * PARTS; i++) {
      download("mallory-" + i % 2, i);
    }
    for (int i = 0; i < PARTS; i++) {
      var _ = cache.allocate("mallory-new-" + i, 1, null);
    }

    assertThat(cache.find(SEGMENT, 0)).isNotNull();
    assertThat(cache.find(SEGMENT, 1)).isNotNull();
  }

  @Test
  void responsesAndDownloadsCountTowardTheShareOfATopic() throws IOException {
    download(0);
    for (int i = 1; i <= PARTS / 2; i++) {
      download("mallory", i);
      assertThat(read(i).sizeInBytes()).isPositive();
    }
    for (int i = 1; i < PARTS / 2; i++) {
      assertThat(cache.allocate("mallory", 1, null)).isNotNull();
    }

    assertThat(cache.allocate("mallory", 1, null)).isNull();
    assertThat(cache.find(SEGMENT, 0)).isNotNull();
  }

  @Test
  void theHeaviestPrefixMakesRoom() throws IOException {
    download("mary", 0);
    download(1);
    for (int i = 2; i < PARTS; i++) {
      download("mallory-" + i, i);
    }

    download(PARTS);

    assertThat(cache.find(SEGMENT, 0)).isNotNull();
    assertThat(cache.find(SEGMENT, 1)).isNotNull();
    assertThat(cache.find(SEGMENT, 2)).isNull();
  }

  @Test
  void abandonedPartsMakeRoomForAnyTopic() throws IOException {
    download("bills", 0);
    download("audit", 1);
    clock.advanceMs(5_000);
    assertThat(cache.use(SEGMENT, 0)).isNotNull();
    for (int i = 2; i <= PARTS; i++) {
      download(i);
    }

    assertThat(cache.find(SEGMENT, 0)).isNotNull();
    assertThat(cache.find(SEGMENT, 1)).isNull();
    assertThat(cache.find(SEGMENT, 2)).isNotNull();
  }

  @Test
  void aBatchThatNeverFitsRemovesNoOther() throws IOException {
    download(0);

    assertThatThrownBy(
            () -> cache.allocate("orders", (PARTS + 1) * RemoteBatchCache.PART_BYTES, null))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("heap");
    assertThat(cache.find(SEGMENT, 0)).isNotNull();
  }

  @Test
  void whatConsumersHaveReadToTheEndMakesRoomForWhatTheyNeedNext() throws IOException {
    for (int offset = 0; offset < PARTS; offset++) {
      download(offset);
    }
    read(PARTS - 1).release();
    download(PARTS);

    assertThat(cache.find(SEGMENT, PARTS - 1)).isNull();
    assertThat(cache.find(SEGMENT, 0)).isNotNull();
    assertThat(cache.find(SEGMENT, PARTS)).isNotNull();
  }
}
