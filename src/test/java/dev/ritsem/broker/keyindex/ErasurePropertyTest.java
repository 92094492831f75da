package dev.ritsem.broker.keyindex;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Erasure markers, compaction, crashes and rebuilt indexes, compared with a model. */
@ExtendWith(QuietLogs.class)
class ErasurePropertyTest {
  private static final int KEYS = 5;

  @Test
  void erasedRecordsLeaveTheLogAndAllOthersStayReadable() {
    Seeds.forEach(getClass(), 60, seed -> new Run(Seeds.random(seed)).run());
  }

  @Test
  void consumersHaveHalfTheLagToReadErasedRecords() {
    Run run = new Run(Seeds.random(1));
    run.log.reconfigure(run.config.with(TopicSettings.ERASURE_LAG_MS, 1_000L));
    run.append("marker");
    run.log.roll();
    run.log.flush();

    run.clock.advanceMs(499);
    assertThat(run.log.cleaning().candidate(0).isWorthCleaning()).isFalse();
    run.clock.advanceMs(2);
    assertThat(run.log.cleaning().candidate(0).overdue()).isTrue();
  }

  private static final class Run extends LogFixture {
    private final Random random;
    private final long[] last = new long[KEYS];
    private final long[] erasedTo = new long[KEYS];
    private long cleanedUpTo;

    Run(Random random) {
      this.random = random;
    }

    void run() {
      config = config.with(TopicSettings.KEY_INDEX, true).with(TopicSettings.ERASURE_LAG_MS, 0L);
      closeAndReopen();
      for (int step = 0; step < 80; step++) {
        switch (random.nextInt(10)) {
          case 0 -> compact();
          case 1 -> killAndReopen();
          case 2 -> rebuildIndex();
          case 3 -> checkReads();
          default -> append();
        }
        log.advanceHighWatermark(Long.MAX_VALUE);
      }
      log.roll();
      while (cleanedUpTo < log.view().logEndOffset()) {
        compact();
      }
      rebuildIndex();
      checkReads();
      assertThat(storedValues())
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, KEYS).boxed().flatMap(key -> expected(key).stream()).toList());
    }

    private void append() {
      try (BatchBuilder batch =
          new BatchBuilder(random.nextBoolean() ? Compression.NONE : Compression.GZIP)) {
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
          int key = random.nextInt(KEYS);
          List<RecordHeader> headers =
              new ArrayList<>(List.of(header(KeySequences.EXPECTED_HEADER, last[key])));
          if (random.nextInt(5) == 0) {
            long to = 1 + random.nextLong(last[key] + 2);
            headers.add(header(KeySequences.ERASED_HEADER, to));
            batch.append(NOW_MS, UTF_8.encode("k" + key), null, headers);
            erasedTo[key] = Math.max(erasedTo[key], to);
            last[key] = Math.max(last[key], to);
          } else {
            batch.append(
                NOW_MS, UTF_8.encode("k" + key), UTF_8.encode(key + ":" + ++last[key]), headers);
          }
        }
        log.appendAsLeader(KeyedBatches.validated(batch.build()), 0);
      }
    }

    private static RecordHeader header(String name, long number) {
      return new RecordHeader(name, ByteBuffer.wrap(KeySequences.headerValue(number)));
    }

    /** With a map for only two keys, so that scans end within batches. */
    private void compact() {
      log.flush();
      CleanerLimits limits = new CleanerLimits(72, 1, 4_096, 500);
      LogCompaction work =
          LogCompaction.begin(log, log.cleaning().candidate(cleanedUpTo), limits, true);
      for (LogWork.Step step = work.step(); step != LogWork.End.DONE; step = work.step()) {
        assertThat(step).isNotEqualTo(LogWork.End.OVERTAKEN);
        if (step instanceof LogWork.Commit commit) {
          assertThat(commit.change().test(log)).isTrue();
        }
      }
      cleanedUpTo = work.result().cleanedUpToOffset();
    }

    private void rebuildIndex() {
      try {
        KeyIndex.of(log).truncateTo(random.nextLong(log.view().logEndOffset() + 1));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void checkReads() {
      KeyIndex index = KeyIndex.of(log);
      while (index.isDue()) {
        index.maintain();
      }
      for (int key = 0; key < KEYS; key++) {
        byte[] bytes = ("k" + key).getBytes(UTF_8);
        KeyPage page =
            index.locate(new KeyRead(ID.topic(), 0, bytes, 1, Long.MAX_VALUE, 1_000, false)).read();
        assertThat(KeyedBatches.values(page)).isEqualTo(expected(key));
        assertThat(page.erasedTo()).isEqualTo(erasedTo[key]);
        assertThat(page.lastSequence()).isEqualTo(last[key]);
        assertThat(index.lastSequencesOfFirst(List.of(KeyHash.of(ByteBuffer.wrap(bytes)))))
            .containsExactly(last[key]);
      }
    }

    private List<String> expected(int key) {
      return LongStream.rangeClosed(erasedTo[key] + 1, last[key])
          .mapToObj(number -> key + ":" + number)
          .toList();
    }

    private List<String> storedValues() {
      List<String> values = new ArrayList<>();
      for (long offset = 0; offset < log.view().logEndOffset(); offset++) {
        for (LogRecord record :
            records(log.view().read(offset, 1, true, Long.MAX_VALUE).records())) {
          if (record.offset() == offset && record.value() != null) {
            values.add(UTF_8.decode(record.value()).toString());
          }
        }
      }
      return values;
    }

    @Override
    public Log open(OpenState state) {
      Log opened = super.open(state);
      KeyedBatches.attachIndex(opened);
      return opened;
    }
  }
}
