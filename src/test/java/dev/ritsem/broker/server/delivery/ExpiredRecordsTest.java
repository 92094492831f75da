package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdOutputStream;
import com.sun.management.ThreadMXBean;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ExpiredRecordsTest {
  private static final String USER = "User:alice";
  private static final long TTL_MS = 1_000;
  private static final LogConfig CONFIG =
      LogConfig.defaults().with(TopicSettings.RECORD_TTL_MS, TTL_MS);

  private final ManualClock clock = new ManualClock(1_800_000_000_000L);
  private final SharedBudget<String> budget = new SharedBudget<>(20 << 20);
  private final ExpiredRecords expired = new ExpiredRecords(budget, clock);
  private final long nowMs = clock.nowMs();
  private final long oldMs = nowMs - TTL_MS;

  private record Timed(long timestampMs, long expireAtMs) {}

  @ParameterizedTest
  @EnumSource(Compression.class)
  void removesSingleRecordsOfABatch(Compression codec) throws IOException {
    RecordsSlice slice =
        slice(
            batch(codec, 10, new Timed(oldMs, 0), new Timed(nowMs, 0), new Timed(nowMs, nowMs)),
            batch(codec, 13, new Timed(nowMs, nowMs + 1), new Timed(oldMs + 1, 0)));

    List<RecordBatch> remaining = batches(expired.removeFrom(slice, CONFIG, USER));

    assertThat(remaining).hasSize(2).allMatch(RecordBatch::hasValidCrc);
    assertThat(offsets(remaining)).containsExactly(11L, 13L, 14L);
    assertThat(remaining.get(0).nextOffset()).isEqualTo(13);
  }

  /** The event loop of the consumer decompresses the batches. */
  @Test
  void aResponseEndsWhereItsBatchesHaveInflatedTooFar() throws IOException {
    ByteBuffer[] large = new ByteBuffer[4];
    for (int i = 0; i < large.length; i++) {
      try (BatchBuilder batch = new BatchBuilder(Compression.ZSTD).baseOffset(i)) {
        batch.append(nowMs, null, ByteBuffer.allocate(70 << 20), List.of());
        large[i] = batch.build();
      }
    }

    assertThat(offsets(batches(expired.removeFrom(slice(large), CONFIG, USER))))
        .containsExactly(0L, 1L);
  }

  @Test
  void aResponseEndsWhenRewritingItsBatchesHasTakenLong() throws IOException {
    RecordsSlice slice =
        slice(
            batch(Compression.GZIP, 11, new Timed(oldMs, 0), new Timed(nowMs, 0)),
            batch(Compression.GZIP, 13, new Timed(oldMs, 0), new Timed(nowMs, 0)));

    assertThat(offsets(removeSlowly(slice))).containsExactly(12L);
  }

  @Test
  void aResponseEndsWhenReadingUnchangedBatchesHasTakenLong() throws IOException {
    RecordsSlice slice =
        slice(
            batch(Compression.LZ4, 10, new Timed(nowMs, 0)),
            batch(Compression.LZ4, 11, new Timed(nowMs, 0)));

    assertThat(offsets(removeSlowly(slice))).containsExactly(10L);
  }

  @Test
  void aResponseThatEndsAmongExpiredBatchesMovesTheConsumerOn() throws IOException {
    RecordsSlice slice =
        slice(
            batch(Compression.LZ4, 10, new Timed(nowMs, nowMs)),
            batch(Compression.LZ4, 11, new Timed(nowMs, nowMs)));

    assertThat(removeSlowly(slice)).map(RecordBatch::nextOffset).containsExactly(11L);
  }

  @Test
  void tinyRewrittenBatchesCountWithTheirBuffers() throws IOException {
    int count = 10_000;
    ByteBuffer one = batch(Compression.NONE, 0, new Timed(oldMs, 0), new Timed(nowMs, 0));
    ByteBuffer all = ByteBuffer.allocate(count * one.remaining());
    for (int i = 0; i < count; i++) {
      all.put(at(2L * i, one.duplicate()));
    }

    List<Long> sent =
        offsets(batches(expired.removeFrom(new MemoryRecordsSlice(all.flip()), CONFIG, USER)));

    assertThat(sent.size()).as("each has a buffer of 512 bytes").isEqualTo((4 << 20) / 512 + 1);
    assertThat(sent).startsWith(1L).endsWith(2L * sent.size() - 1);
  }

  /** A second passes whenever the time is read. */
  private List<RecordBatch> removeSlowly(RecordsSlice slice) throws IOException {
    Clock hasty =
        new Clock() {
          @Override
          public long nowMs() {
            return nowMs;
          }

          @Override
          public long nanoTime() {
            clock.advanceMs(1_000);
            return clock.nanoTime();
          }
        };
    return batches(new ExpiredRecords(budget, hasty).removeFrom(slice, CONFIG, USER));
  }

  @Test
  void aBatchThatGrowsLargeIsSentAloneAndNotCopied() throws IOException {
    ByteBuffer small = batch(Compression.NONE, 0, new Timed(nowMs, 0));
    ByteBuffer growing = at(1, growingToNineMegabytes());
    ByteBuffer both = ByteBuffer.allocate(small.remaining() + growing.remaining());
    both.put(small).put(growing.duplicate()).flip();
    assertThat(offsets(batches(expired.removeFrom(new MemoryRecordsSlice(both), CONFIG, USER))))
        .containsExactly(0L);

    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    RecordsSlice alone = expired.removeFrom(new MemoryRecordsSlice(growing), CONFIG, USER);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16 << 20);
    assertThat(offsets(batches(alone))).containsExactly(2L, 3L, 4L);
  }

  @Test
  void onlyLargeBatchesWaitWhileOthersHoldTheMemory() throws IOException {
    ByteBuffer growing = growingToNineMegabytes();
    RecordsSlice ordinary =
        slice(batch(Compression.SNAPPY, 0, new Timed(oldMs, 0), new Timed(nowMs, 0)));
    SharedBudget<String>.Claim others = budget.pin("User:mallory", budget.limit());

    assertThatThrownBy(() -> expired.removeFrom(new MemoryRecordsSlice(growing), CONFIG, USER))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE));
    assertThat(offsets(batches(expired.removeFrom(ordinary, CONFIG, USER)))).containsExactly(1L);

    others.release();
    assertThat(offsets(batches(expired.removeFrom(new MemoryRecordsSlice(growing), CONFIG, USER))))
        .containsExactly(1L, 2L, 3L);
    assertThat(budget.used()).isZero();
  }

  /** Four equal values, too far apart for the broker's window. The first has expired. */
  private ByteBuffer growingToNineMegabytes() throws IOException {
    byte[] value = new byte[3 << 20];
    Seeds.random(1).nextBytes(value);
    ByteBuffer plain;
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      for (int i = 0; i < 4; i++) {
        builder.append(i == 0 ? oldMs : nowMs, null, ByteBuffer.wrap(value), List.of());
      }
      plain = builder.build();
    }
    int header = RecordBatch.HEADER_BYTES;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(plain.array(), 0, header);
    try (ZstdOutputStream zstd = new ZstdOutputStream(bytes)) {
      zstd.setLong(23).write(plain.array(), header, plain.limit() - header);
    }
    ByteBuffer batch = ByteBuffer.wrap(bytes.toByteArray());
    batch.putInt(RecordBatch.LENGTH_AT, batch.limit() - RecordBatch.LOG_OVERHEAD_BYTES);
    batch.putShort(RecordBatch.ATTRIBUTES_AT, (short) Compression.ZSTD.id());
    RecordBatch.at(batch, 0).writeCrc();
    return batch;
  }

  @Test
  void aBatchWhoseOffsetIsInDoubtDoesNotBecomeTheFirst() throws IOException {
    RecordsSlice slice =
        slice(
            batch(Compression.NONE, 0, new Timed(oldMs, 0)),
            batch(Compression.NONE, 65, new Timed(nowMs, 0)),
            batch(Compression.NONE, 2, new Timed(nowMs, 0)));

    assertThat(batches(expired.removeFrom(slice, CONFIG, USER)))
        .map(RecordBatch::nextOffset)
        .containsExactly(1L);
  }

  @Test
  void aDamagedBatchGetsNoNewChecksum() throws IOException {
    ByteBuffer damaged = batch(Compression.NONE, 0, new Timed(oldMs, 0), new Timed(nowMs, 0));
    damaged.put(damaged.limit() - 10, (byte) 1);

    assertThat(batches(expired.removeFrom(slice(damaged), CONFIG, USER)))
        .hasSize(1)
        .noneMatch(RecordBatch::hasValidCrc);
  }

  @Test
  void anExpiredEndLeavesItsOffsets() throws IOException {
    ByteBuffer marker =
        BatchBuilder.endTransaction(ControlRecordType.ABORT, 0, 7, (short) 0, oldMs);
    RecordsSlice slice =
        slice(
            batch(Compression.NONE, 0, new Timed(oldMs, 0)),
            at(1, marker),
            batch(Compression.NONE, 2, new Timed(oldMs, 0)),
            batch(Compression.NONE, 3, new Timed(oldMs, 0), new Timed(nowMs, 5)));

    List<RecordBatch> remaining = batches(expired.removeFrom(slice, CONFIG, USER));

    assertThat(remaining).extracting(RecordBatch::isControl).containsExactly(true, false);
    assertThat(remaining.get(1).recordsCount()).isZero();
    assertThat(remaining.get(1).nextOffset()).isEqualTo(5);
    assertThat(remaining.get(1).hasValidCrc()).isTrue();
  }

  @Test
  void otherRecordsAreSentFromTheFile() {
    RecordsSlice slice = slice(batch(Compression.NONE, 0, new Timed(nowMs, 0)));
    assertThat(expired.removeFrom(slice, CONFIG, USER)).isSameAs(slice);
    RecordsSlice old = slice(batch(Compression.NONE, 0, new Timed(oldMs, 1)));
    assertThat(expired.removeFrom(old, LogConfig.defaults(), USER))
        .as("without limit")
        .isSameAs(old);
  }

  private static ByteBuffer batch(Compression codec, long baseOffset, Timed... records) {
    try (BatchBuilder builder = new BatchBuilder(codec).baseOffset(baseOffset)) {
      for (Timed record : records) {
        ByteBuffer expireAt =
            ByteBuffer.wrap(Long.toString(record.expireAtMs()).getBytes(StandardCharsets.UTF_8));
        builder.append(
            record.timestampMs(),
            null,
            ByteBuffer.allocate(100),
            record.expireAtMs() == 0
                ? List.of()
                : List.of(new RecordHeader(DeliveryHeaders.EXPIRE_AT, expireAt)));
      }
      return builder.build();
    }
  }

  private static ByteBuffer at(long baseOffset, ByteBuffer batch) {
    return batch.putLong(RecordBatch.BASE_OFFSET_AT, baseOffset);
  }

  private static RecordsSlice slice(ByteBuffer... batches) {
    ByteBuffer all = ByteBuffer.allocate(10_000);
    for (ByteBuffer batch : batches) {
      all.put(batch);
    }
    return new MemoryRecordsSlice(all.flip());
  }

  private static List<RecordBatch> batches(RecordsSlice records) throws IOException {
    ByteBuffer bytes = records.toByteBuffer();
    List<RecordBatch> batches = new ArrayList<>();
    for (int position = 0;
        RecordBatch.fits(bytes, position);
        position += RecordBatch.at(bytes, position).sizeInBytes()) {
      batches.add(RecordBatch.at(bytes, position));
    }
    return batches;
  }

  private static List<Long> offsets(List<RecordBatch> batches) {
    return batches.stream()
        .flatMap(batch -> RecordIterator.toList(batch).stream())
        .map(LogRecord::offset)
        .toList();
  }
}
