package dev.ritsem.broker.keyindex;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.KeyedBatches.Numbered;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.DamageDiscard;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(QuietLogs.class)
class KeyIndexTest extends LogFixture {
  private static final int KEYS = 7;

  /** The log's records, by offset. */
  private final List<Numbered> model = new ArrayList<>();

  private int epoch;

  @BeforeEach
  void enableTheIndex() {
    config = config.with(TopicSettings.KEY_INDEX, true);
    closeAndReopen();
  }

  @Test
  void uncommittedRecordsAreNotFound() {
    commit(List.of(new Numbered("a", 1)));
    log.appendAsLeader(
        KeyedBatches.validated(KeyedBatches.of(NOW_MS, List.of(new Numbered("a", 2)))), 0);

    assertThat(KeyedBatches.values(read("a", Long.MIN_VALUE, Long.MAX_VALUE, false)))
        .containsExactly("a1");
    assertThat(read("a", Long.MAX_VALUE, Long.MIN_VALUE, true))
        .isEqualTo(new KeyPage(1, 0, 1, List.of()));
    assertThat(read("b", 1, 1, false).lastSequence()).isZero();
  }

  @Test
  @Tag("no-mutants")
  void aLongKeyIsReadInPagesFromAnySequenceNumber() {
    log.reconfigure(config.with(TopicSettings.SEGMENT_BYTES, 1 << 20));
    int count = (KeyIndex.QUERY_RUNS_MAX + 2) * KeyIndex.RUN_RECORDS;
    for (int first = 1; first <= count; first += 512) {
      commit(IntStream.range(first, first + 512).mapToObj(i -> new Numbered("a", i)).toList());
    }

    assertThatThrownBy(() -> read("a", 1, 1, false)).hasMessageContaining("is being rebuilt");
    maintain();

    assertThat(runFiles()).hasSize(2);
    assertThat(KeyedBatches.values(read("a", 32_500, count, false)))
        .hasSize(KeyIndex.PAGE_RECORDS_MAX)
        .startsWith("a32500")
        .endsWith("a33499");
    assertThat(KeyedBatches.values(read("a", 1, 41_000, true)))
        .startsWith("a41000")
        .endsWith("a40001");
  }

  @Test
  void aPageHasOneRecordOfAnySizeAndEndsAtItsLimit() {
    log.reconfigure(config.with(TopicSettings.SEGMENT_BYTES, 1 << 20));
    String large = "x".repeat(LocatedPage.PAGE_BYTES);
    log.appendAsLeader(
        KeyedBatches.validated(
            KeyedBatches.of(
                new BatchBuilder(Compression.GZIP),
                NOW_MS,
                List.of(new Numbered("a", 1, large), new Numbered("a", 2, large)))),
        0);
    log.advanceHighWatermark(2);

    assertThat(read("a", 1, 2, true).records())
        .extracting(KeyPage.KeyRecord::sequence)
        .containsExactly(2L);
  }

  @Test
  void aQueryEndsAfterOneBatchThatInflatesALot() {
    log.reconfigure(config.with(TopicSettings.SEGMENT_BYTES, 1 << 20));
    String large = "x".repeat(1 << 20);
    for (int first = 1; first <= 40; first += 20) {
      List<Numbered> records =
          IntStream.range(first, first + 20).mapToObj(i -> new Numbered("a", i, large)).toList();
      log.appendAsLeader(
          KeyedBatches.validated(
              KeyedBatches.of(new BatchBuilder(Compression.GZIP), NOW_MS, records)),
          0);
    }
    log.advanceHighWatermark(40);

    assertThatThrownBy(() -> read("a", 0, 0, false)).hasMessageContaining("is being rebuilt");
    assertThat(read("a", 0, 0, false).lastSequence()).isEqualTo(40);
  }

  @Test
  void aQueryEndsAfterFewLargeBatchesThatInflateToLittle() {
    log.reconfigure(config.with(TopicSettings.SEGMENT_BYTES, 1 << 20));
    for (int i = 1; i <= 10; i++) {
      ByteBuffer gzip =
          KeyedBatches.of(
              new BatchBuilder(Compression.GZIP), NOW_MS, List.of(new Numbered("a", i)));
      log.appendAsLeader(KeyedBatches.validated(withEmptyBlocks(gzip, 200_000)), 0);
    }
    log.advanceHighWatermark(10);

    assertThatThrownBy(() -> read("a", 0, 0, false)).hasMessageContaining("is being rebuilt");
    assertThat(read("a", 0, 0, false).lastSequence()).isEqualTo(10);
    assertThat(runFiles()).isNotEmpty();
  }

  private static ByteBuffer withEmptyBlocks(ByteBuffer gzip, int count) {
    byte[] block = {0, 0, 0, -1, -1};
    int headers = RecordBatch.HEADER_BYTES + 10;
    ByteBuffer padded = ByteBuffer.allocate(gzip.remaining() + count * block.length);
    padded.put(gzip.slice(0, headers));
    IntStream.range(0, count).forEach(i -> padded.put(block));
    padded.put(gzip.position(headers)).flip();
    padded.putInt(RecordBatch.LENGTH_AT, padded.limit() - RecordBatch.PARTITION_LEADER_EPOCH_AT);
    RecordBatch.at(padded, 0).writeCrc();
    return padded;
  }

  @Test
  void aTailThatCannotBeSpilledIsReadFromTheLogAgain() {
    commitRandom(Seeds.random(1), 1);
    assertEqualsModel();
    assertThat(index().tailSize()).isPositive();
    disk.beforeChange(() -> {
      throw new UncheckedIOException(new IOException("injected"));
    });

    index().spillTail();

    assertThat(index().tailSize()).isZero();
    disk.beforeChange(() -> {});
    assertEqualsModel();
    index().spillTail();
    assertThat(runFiles()).as("runs written during the backoff").isEmpty();
  }

  @Test
  void aRestartKeepsTheRuns() {
    commitRandom(Seeds.random(1), 100);
    maintain();
    List<Path> before = runFiles();

    closeAndReopen();

    assertThat(runFiles()).isNotEmpty().isEqualTo(before);
    assertEqualsModel();
  }

  @Test
  void runsOfAnotherHistoryAreNotUsed() throws IOException {
    commitRandom(Seeds.random(1), 100);
    maintain();
    Path run = runFiles().get(0);
    byte[] outdated = disk.content(run);
    log.truncateTo(0);
    model.clear();
    epoch++;
    commitRandom(Seeds.random(2), 100);

    disk.put(run, outdated);
    closeAndReopen();

    assertEqualsModel();
  }

  @Test
  void aDamagedRecordIsNeitherReturnedNorSkipped() throws IOException {
    commit(List.of(new Numbered("a", 1)));
    assertThat(read("a", 1, 1, false).records()).hasSize(1);

    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.HEADER_BYTES + 7);

    assertThatThrownBy(() -> read("a", 1, 1, false)).hasMessageContaining("damaged");
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void afterAnAcceptedLossOnlyTheLostRecordsCannotBeRead(boolean leads) throws IOException {
    commit(List.of(new Numbered("a", 1)));
    int position = (int) log.view().sizeInBytes();
    commit(List.of(new Numbered("a", 2), new Numbered("b", 1)));
    commit(List.of(new Numbered("a", 3)));
    commitRandom(Seeds.random(1), 30);
    maintain();
    disk.corrupt(
        LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), position + RecordBatch.HEADER_BYTES);
    log.view().readAhead(1, 1);
    Segment segment = log.published().segments().get(0);
    SegmentPatch patch =
        new SegmentPatch(disk, log, log.published(), segment, segment.health().damage().get(0));

    if (leads) {
      patch = new DamageDiscard(log).of(List.of(patch)).get(0);
    } else {
      patch.add(patch.emptyBatch(1, 3));
    }
    new LogRepair.Patch(List.of(patch)).run(log);
    closeAndReopen();

    assertEqualsModel();
    assertThat(read("b", 1, 3, false).lastSequence()).isZero();
    assertThat(KeyedBatches.values(read("a", 1, 3, false))).containsExactly("a1");
    assertThat(KeyedBatches.values(read("a", 1, 3, true))).containsExactly("a3");
    assertThatThrownBy(() -> read("a", 2, 3, false))
        .hasMessageContaining("Record 2 of the key was lost");
  }

  @Test
  @Tag("no-mutants")
  void theIndexEqualsAModelAfterAnyFault() {
    Seeds.forEach(
        getClass(),
        20,
        seed -> {
          KeyIndexTest fresh = new KeyIndexTest();
          fresh.enableTheIndex();
          Random random = Seeds.random(Seeds.scramble(seed));
          for (int round = 0; round < 12; round++) {
            fresh.commitRandom(random, random.nextInt(60));
            fresh.injectFault(random);
            fresh.assertEqualsModel();
          }
        });
  }

  @Test
  void truncatedRecordsAreNotFound() {
    commit(List.of(new Numbered("a", 1)));
    commit(List.of(new Numbered("a", 2)));
    assertThat(read("a", 1, 2, false).lastSequence()).isEqualTo(2);
    index().spillTail();

    log.truncateTo(1);
    commit(List.of(new Numbered("b", 1)));

    assertThat(read("a", 1, 2, false).lastSequence()).isOne();
    assertThat(read("b", 1, 2, false).lastSequence()).isOne();
  }

  private void injectFault(Random random) {
    switch (random.nextInt(4)) {
      case 0 -> log.truncateTo(random.nextInt(model.size() + 1));
      case 1 ->
          runFiles().stream()
              .filter(run -> random.nextBoolean())
              .forEach(run -> damage(run, random));
      case 2 -> failWithinMaintenance(random);
      default -> {
        failWithinMaintenance(random);
        disk.crash(random);
        log = open(OpenState.UNKNOWN);
      }
    }
    model.subList((int) log.view().logEndOffset(), model.size()).clear();
  }

  private void damage(Path run, Random random) {
    try {
      byte[] bytes = disk.content(run);
      switch (bytes.length == 0 ? 0 : random.nextInt(3)) {
        case 0 -> disk.lose(run);
        case 1 -> disk.corrupt(run, random.nextInt(bytes.length));
        default -> disk.put(run, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** From a random change of the disk on, all changes fail. */
  private void failWithinMaintenance(Random random) {
    AtomicInteger left = new AtomicInteger(random.nextInt(20));
    disk.beforeChange(() -> {
      if (left.decrementAndGet() < 0) {
        throw new UncheckedIOException(new IOException("injected"));
      }
    });
    try {
      maintain();
      if (random.nextBoolean()) {
        index().spillTail();
        assertThat(index().tailSize()).isZero();
      }
    } catch (WireException e) {
      assertThat(index().isDue()).as("retries at once").isFalse();
    }
    disk.beforeChange(() -> {});
  }

  private void assertEqualsModel() {
    log.advanceHighWatermark(Long.MAX_VALUE);
    for (int i = 0; i < KEYS; i++) {
      String key = "k" + i;
      assertThat(KeyedBatches.values(readWithRetries(key, 30)))
          .isEqualTo(
              model.stream()
                  .filter(record -> record.key().equals(key))
                  .map(Numbered::value)
                  .toList());
    }
  }

  private KeyPage readWithRetries(String key, int retries) {
    try {
      return read(key, 1, Long.MAX_VALUE, false);
    } catch (WireException e) {
      assertThat(e.error().retriable() && retries > 0).as(e.getMessage()).isTrue();
      return readWithRetries(key, retries - 1);
    }
  }

  private void commitRandom(Random random, int batches) {
    for (int i = 0; i < batches; i++) {
      String key = "k" + random.nextInt(KEYS);
      long last = model.stream().filter(record -> record.key().equals(key)).count();
      commit(
          LongStream.rangeClosed(1, 1 + random.nextInt(2))
              .mapToObj(next -> new Numbered(key, last + next, "v" + random.nextInt()))
              .toList());
    }
  }

  private void commit(List<Numbered> records) {
    log.appendAsLeader(KeyedBatches.validated(KeyedBatches.of(NOW_MS, records)), epoch);
    log.advanceHighWatermark(Long.MAX_VALUE);
    model.addAll(records);
  }

  private void maintain() {
    while (index().isDue()) {
      index().maintain();
    }
  }

  private KeyPage read(String key, long from, long to, boolean newestFirst) {
    return index()
        .locate(
            new KeyRead(
                ID.topic(), 0, key.getBytes(UTF_8), from, to, Integer.MAX_VALUE, newestFirst))
        .read();
  }

  private KeyIndex index() {
    return KeyIndex.of(log);
  }

  @Override
  public Log open(OpenState state) {
    Log opened = super.open(state);
    KeyedBatches.attachIndex(opened);
    return opened;
  }

  private List<Path> runFiles() {
    return disk.files().stream()
        .filter(file -> file.toString().endsWith(LogFileNames.KEY_RUN))
        .sorted()
        .toList();
  }
}
