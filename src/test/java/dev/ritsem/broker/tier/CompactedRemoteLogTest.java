package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic that was compacted before it was tiered: some offsets have no batch. */
class CompactedRemoteLogTest {
  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");

  /** Two of these are more than a part. */
  private static final int BATCH_BYTES = RemoteBatchCache.PART_BYTES * 3 / 4;

  private final RemoteCopies remote = new RemoteCopies();
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final StorageCalls calls = new StorageCalls(timer);
  private final RemoteIndexes indexes =
      new RemoteIndexes(remote.storage, calls, clock, () -> 1 << 20);
  private final ObjectScans scans =
      new ObjectScans(remote.storage, calls, indexes, any -> true, clock);
  private final RemoteReader reader =
      new RemoteReader(
          new SegmentStreams(remote.storage, clock, 4),
          calls,
          indexes,
          scans,
          new RemoteBatchCache(8L * RemoteBatchCache.PART_BYTES, clock),
          new Downloads(
              Runnable::run,
              () -> 10,
              timer,
              new TransferLimit(clock, Settings::defaults, TierSettings.FETCH_MAX_BYTES_PER_SECOND),
              1,
              clock),
          new TierMetrics());

  @TempDir Path directory;

  @AfterEach
  void stop() {
    timer.shutdown();
  }

  private RemoteLogSegmentMetadata segment(long start, long end, long... batches)
      throws IOException, RemoteStorageException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (long offset : batches) {
      ByteBuffer batch =
          MemoryRecords.withRecords(
                  offset, Compression.NONE, new SimpleRecord(1L, null, new byte[BATCH_BYTES]))
              .buffer();
      content.write(batch.array(), batch.arrayOffset() + batch.position(), batch.remaining());
    }
    Path records = Files.write(directory.resolve(start + ".log"), content.toByteArray());
    Path index = Files.write(directory.resolve(start + ".index"), new byte[0]);
    RemoteLogSegmentMetadata segment =
        new RemoteLogSegmentMetadata(
            new RemoteLogSegmentId(ORDERS, new Uuid(3, start + 1)),
            start,
            end,
            1,
            1,
            1,
            content.size(),
            Optional.empty(),
            RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
            Map.of(0, start),
            true);
    var _ =
        remote.storage.copyLogSegmentData(
            segment,
            new LogSegmentData(
                records, index, index, Optional.empty(), index, ByteBuffer.allocate(0)));
    return segment;
  }

  private static LogView log(long endOffset) {
    return (LogView)
        Proxy.newProxyInstance(
            LogView.class.getClassLoader(),
            new Class<?>[] {LogView.class},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "epochAt" -> 0;
                  case "logEndOffset" -> endOffset;
                  default -> 0L;
                });
  }

  @Test
  void readersWithinAGapGetWhatFollows() throws Exception {
    RemoteSegments segments =
        RemoteSegments.of(List.of(segment(0, 19, 0, 10), segment(20, 29, 20)), log(30));

    assertThat(firstFrom(segments, 0)).isZero();
    assertThat(firstFrom(segments, 5)).as("between two parts").isEqualTo(10);
    assertThat(firstFrom(segments, 15)).as("at the end of a segment").isEqualTo(20);
    assertThat(firstFrom(segments, 20)).isEqualTo(20);
  }

  @Test
  void gapsAreNoDamage() throws Exception {
    assertThat(scans.scan(segment(0, 19, 3, 10)).damaged()).isEmpty();
  }

  /** The batches are larger than the buffer of a scan. */
  @Test
  void aScanResumesAfterALargeBatchWithAWrongLength() throws Exception {
    RemoteLogSegmentMetadata segment = segment(0, 2, 0, 1, 2);
    remote.damageRecords(
        segment,
        records -> {
          records[records.length / 3 + RecordBatch.LENGTH_AT + 2] ^= 1;
          return records;
        });

    assertThat(scans.scan(segment).damaged()).containsExactly(new OffsetRange(1, 2));
    assertThat(firstFrom(RemoteSegments.of(List.of(segment), log(3)), 2)).isEqualTo(2);
  }

  private long firstFrom(RemoteSegments segments, long offset) throws IOException {
    RemoteLogSegmentMetadata segment = segments.find(offset).orElseThrow();
    reader.fetch(() -> segments, segment, offset).join();
    LogRead read =
        Objects.requireNonNull(
            reader.read(segment, offset, 1, /* atLeastOneBatch= */ true, Long.MAX_VALUE));
    long first = RecordBatch.at(read.records().toByteBuffer(), 0).baseOffset();
    read.records().release();
    return first;
  }
}
