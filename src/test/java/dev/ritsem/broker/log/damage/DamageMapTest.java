package dev.ritsem.broker.log.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which batches of a segment are believed, when offsets, epochs or lengths may be wrong. */
class DamageMapTest {
  private static final Path FILE = Path.of("/segment.log");
  private static final long OPEN = SegmentBounds.OPEN_END;

  /** The segment's base offset is 100. */
  private static final long BASE = 100;

  private final SimulatedDisk disk = new SimulatedDisk();
  private KnownEpochs epochs = KnownEpochs.NONE;
  private boolean compacted;

  /**
   * Each batch has one record and 69 bytes, and is written as its offset. A following {@code !}
   * damages its value, {@code #} its record count, {@code ?} its whole header, and {@code e2} gives
   * it epoch 2. The result has the offsets of the intact batches.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # batches                  | end | kept | intact
          100 101 102                |     | 100  | 100 101 102
          100 101! 102               |     | 100  | 100 102
          100! 101                   |     | 100  | 101
          100! 101! 102              |     | 100  | 102
          100 101# 102 103           |     | 100  | 100 102 103
          100 101# 102               |     | 100  | 100
          100 101? 102               |     | 100  | 100
          100 101? 102               |     | 103  | 100 102
          100 101? 102               | 103 | 100  | 100 102
          100 101? 102 103           |     | 100  | 100 102 103
          100 101? 102 103!          |     | 100  | 100 102
          100 101? 102 103?          |     | 103  | 100
          100 101 900                |     | 100  | 100 101
          100 900 102                |     | 100  | 100 102
          100 50 102                 |     | 100  | 100 102
          100 900 901                |     | 100  | 100
          100 900 901 103 104        |     | 101  | 100 103 104
          100 900 901                |     | 102  | 100
          100 900 901                |     | 899  | 100
          100 900 901                |     | 900  | 100
          101 900                    |     | 103  |
          100 103 166                |     | 103  | 100
          100 900 901                |     | 901  | 100 900 901
          100 101? 238 239           |     | 102  | 100 238 239
          100 101? 239 240           |     | 102  | 100
          100 101 102? 100 101 105 106 |   | 100  | 100 101 105 106
          100 101? 900 901           |     | 900  | 100 900 901
          100 101? 900 901           |     | 902  | 100 900 901
          100 101! 900 901           |     | 103  | 100
          100 110 120 121            |     | 115  | 100 110 120 121
          100 101 102                | 102 | 102  | 100 101
          100? 100 101               |     | 100  |
          100 101? 101 102           |     | 100  | 101 102
          100 103 104 102            | 105 | 105  | 100
          100 101? 102 103 105 106   | 107 | 107  | 100 105 106
          100 101 103 104 105? 106   | 107 | 107  | 100 101 106
          102 103 104?               | 105 | 105  |
          100? 101 102 103? 104      | 105 | 105  | 101 102 104
          100 102 102 103            |     | 100  | 100 102 103
          100e2 101e1 102e2          |     | 100  | 100 102
          100e1 101e7 102e1 103e1    |     | 100  | 100 102 103
          100e2 101e-1               |     | 100  | 100
          100 101e1 102e1 102e1 103e2 104e2 106e2 107e2 | 108 | 108 | 100 101 102 106 107
          """)
  void theLargestSetOfBatchesThatCanAllBeRightIsIntact(
      String batches, @Nullable Long end, long kept, @Nullable String intact) throws IOException {
    assertThat(intact(segment(batches), end == null ? OPEN : end, kept))
        .isEqualTo(Objects.requireNonNullElse(intact, ""));
  }

  @Test
  void aWrongEpochInADeletedBatchDoesNotCondemnTheLaterOnes() throws IOException {
    epochs = KnownEpochs.certain(LeaderEpochs.NONE.with(1, 102));

    assertThat(intact(segment("100e1 101e9 102e1"), 103, 103)).isEqualTo("100 102");
  }

  @Test
  void zerosAfterABatchDoNotConfirmItsOffset() throws IOException {
    byte[] segment = segment("100 102");

    assertThat(intact(Arrays.copyOf(segment, segment.length + 69), 103, 103)).isEqualTo("100");
  }

  @Test
  void gapsAreBelievedBesideDamageOnlyInACompactedSegment() throws IOException {
    byte[] segment = segment("100 110 120? 130");
    assertThat(intact(segment, 200, 200)).isEqualTo("100");

    compacted = true;
    assertThat(intact(segment, 200, 200)).isEqualTo("100 110 130");
  }

  @Test
  void aConfirmedOffsetDecidesBetweenTwoBatches() throws IOException {
    compacted = true;

    assertThat(intact(segment("100e2 110e1"), 200, 200)).isEqualTo("100");
  }

  @Test
  void theLargestPossibleLengthMayBeThatOfATornBatch() throws IOException {
    byte[] segment = lengthened(segment("100 101! 102 103"), 69, (1 << 20) - 69);

    assertThat(intact(segment, OPEN, BASE)).isEqualTo("100");
  }

  @Test
  void aCompleteSegmentIsNotTornEvenIfItEndsWithAPage() throws IOException {
    byte[] segment = lengthened(Arrays.copyOf(segment("100 101 102"), 4_096), 0, 9_000);

    assertThat(intact(segment, 103, 103)).isEqualTo("101 102");
  }

  @ParameterizedTest
  @CsvSource({"99, false", "100, true", "101, false"})
  void adjacentRunsShareNoOffset(long offset, boolean shares) {
    assertThat(runAt(100).sharesOffsetsWith(runAt(offset))).isEqualTo(shares);
  }

  /** A misdirected write begins within a batch, whose rest is too short to have been one. */
  @ParameterizedTest
  @CsvSource({"'', 0", "100 101, 138"})
  void anOriginalWinsAgainstACopyThatLeavesNoRoomForTheMissingBatches(String before, int bytes)
      throws IOException {
    byte[] rest = new byte[19];
    byte[] segment =
        OldMessages.join(
            before.isEmpty() ? new byte[0] : segment(before),
            rest,
            segment("103 104 102? 103 104 105?"));

    assertThat(map(segment, OPEN, 106).intact())
        .last()
        .extracting(BatchRun::position)
        .isEqualTo(bytes + rest.length + 3 * 69);
  }

  private static BatchRun runAt(long offset) {
    return BatchRun.of(
        RecordBatch.at(ByteBuffer.wrap(batch(offset, 0)), 0), 0, BatchRun.Evidence.NONE, false);
  }

  /** A misdirected copy of later batches can pass for the result of a compaction. */
  @ParameterizedTest
  @CsvSource({
    "104 105 106 104? 105 106, ",
    "104 106 103? 104 106 108, 108",
    "100 102 104 106? 102 104 120, 100 120",
    "104 105 106 104, 104 105 106",
    "100 101 100? 100 101, 100 101",
    "104 105 106? 107? 108, 104 105 108"
  })
  void aGapIsNotBelievedBesideBatchesThatTheSegmentHasTwice(String batches, @Nullable String intact)
      throws IOException {
    compacted = true;
    assertThat(intact(segment(batches), 200, 200))
        .isEqualTo(Objects.requireNonNullElse(intact, ""));
  }

  @Test
  void aCompactedSegmentCanHaveMoreGapsThanASearchHasRuns() throws IOException {
    compacted = true;
    int batches = 9_000;
    byte[] segment =
        segment(
            IntStream.range(0, batches)
                .mapToObj(i -> Long.toString(BASE + 2L * i))
                .collect(Collectors.joining(" ")));

    DamageMap map = map(segment, 1_000_000, 1_000_000);

    assertThat(map.damage()).isEmpty();
    assertThat(map.intact().stream().mapToInt(BatchRun::batches).sum()).isEqualTo(batches);
  }

  @Test
  void theCheckpointDecidesBetweenTwoEpochsAndDoubtsASingleLastBatch() throws IOException {
    LeaderEpochs first = LeaderEpochs.NONE.with(1, 0);
    epochs = new KnownEpochs(first, 0, first, 9);

    assertThat(intact(segment("100e3 101e1"), OPEN, BASE)).isEqualTo("101");
    assertThat(intact(segment("100e1 101e3"), OPEN, BASE)).isEqualTo("100");
    assertThat(intact(segment("100e1 101e3"), 102, BASE)).isEqualTo("100 101");
    assertThat(intact(segment("100e1 101e3 102e3"), OPEN, BASE)).isEqualTo("100 101 102");
  }

  @Test
  void aDisputedEpochIsAlsoDoubtedInTheLastCommittedBatchOfALog() throws IOException {
    LeaderEpochs first = LeaderEpochs.NONE.with(1, 0);
    epochs = new KnownEpochs(first, 0, first, 9);
    byte[] segment = segment("100e1 101e3");
    disk.put(FILE, segment);

    try (DiskFile file = disk.openForReading(FILE)) {
      SegmentBounds bounds = bounds(segment, OPEN, 102).endingAtKeptOffset();
      assertThat(DamageMap.of(file, BASE, bounds).nextOffset()).isEqualTo(101);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "99, 2, true, false",
    "99, 3, false, false",
    "100, 1, false, true",
    "100, 2, true, true",
    "100, 4, true, false",
    "100, 5, true, true",
    "100, 6, false, true",
    "100, -1, false, true"
  })
  void anEpochIsCertainBelowTheManifestsEndAndLimitedAboveIt(
      long offset, int epoch, boolean allowed, boolean disputed) {
    LeaderEpochs known = LeaderEpochs.NONE.with(2, 0).with(4, 100);
    KnownEpochs limits = new KnownEpochs(known, 100, known, 5);
    RecordBatch batch = RecordBatch.at(ByteBuffer.wrap(batch(offset, epoch)), 0);

    assertThat(limits.allow(batch)).isEqualTo(allowed);
    assertThat(limits.dispute(batch)).isEqualTo(disputed);
  }

  @ParameterizedTest
  @CsvSource({"99, false", "100, true", "2147483747, true", "2147483748, false"})
  void aBatchMustFitIntoTheIndexOfItsSegment(long offset, boolean allowed) {
    RecordBatch batch = RecordBatch.at(ByteBuffer.wrap(batch(offset, 0)), 0);

    assertThat(SegmentBounds.complete(0, OPEN, epochs, false).allow(batch, BASE))
        .isEqualTo(allowed);
  }

  @ParameterizedTest
  @CsvSource({
    "100 101e1, 101, false",
    "100 101e1, 102, true",
    "100 101!, 102, false",
    "100 100, 102, false"
  })
  void damageMayHideAKeptBatchIfItHasAValidOneBelowTheKeptOffset(
      String batches, long kept, boolean hides) throws IOException {
    int size = batch(0, 0).length;
    DamageMap map = map(segment(batches), OPEN, kept);

    assertThat(map.mayHideKeptBatch(new Damage(OffsetRange.startingAt(101), size, 2 * size)))
        .isEqualTo(hides);
    assertThat(map.mayHideKeptBatch(new Damage(OffsetRange.startingAt(101), 1, size))).isFalse();
  }

  @Test
  void theNextOffsetIsThatAfterTheLastIntactBatch() throws IOException {
    assertThat(map(segment("100!"), OPEN, BASE).nextOffset()).isEqualTo(BASE);
    assertThat(map(segment("100 101! 102"), OPEN, BASE).nextOffset()).isEqualTo(103);
  }

  /** The length of the first batch is changed, and sometimes its value too. */
  @ParameterizedTest
  @CsvSource({
    "100 101 102, 1, 100, 101 102",
    "100 101 102, -1, 100, 101 102",
    "100 101 102, 69, 100, 101 102",
    "100 101 102, 9000, 100, 101 102",
    "100 101, 9000, 100, 101",
    "100 101! 102 103, 9000, 100, 102 103",
    "100! 101, 1, 100, ",
    "100! 101 102, 1, 100, 101 102",
    "100! 101 102, 138, 103, ",
    "100! 101 102, 9000, 100, ",
    "100! 101 102, 9000, 103, 101 102",
    "100! 101 102, 9000, 104, "
  })
  void batchesWithinAStatedLengthCountOnlyIfThatLengthIsDisproved(
      String batches, int excess, long kept, @Nullable String intact) throws IOException {
    assertThat(intact(lengthened(segment(batches), 0, excess), OPEN, kept))
        .isEqualTo(Objects.requireNonNullElse(intact, ""));
  }

  /** The last confirmed batch is 101, and ends 138 bytes before the batches in question. */
  @ParameterizedTest
  @CsvSource({"240 241, 100 101 102 240 241", "241 242, 100 101 102"})
  void damageHidesNoMoreOffsetsThanItHasBytes(String later, String intact) throws IOException {
    assertThat(intact(segment("100 101 102 103? " + later), OPEN, BASE)).isEqualTo(intact);
  }

  @Test
  void aBatchWithAShortenedLengthStillConfirmsTheNextOffset() throws IOException {
    assertThat(intact(lengthened(segment("100 101 102"), 69, -4), OPEN, BASE)).isEqualTo("100 102");
  }

  @ParameterizedTest
  @CsvSource({
    "100 101! 102 103, 101, true",
    "100 101! 102 103, 102, false",
    "100 101 102 103!, 101, false"
  })
  void intactBatchesResumeOnlyBehindDamageFromTheOffsetOn(
      String batches, long offset, boolean resumes) throws IOException {
    assertThat(map(segment(batches), OPEN, BASE).resumesAfter(offset)).isEqualTo(resumes);
  }

  @Test
  void theSearchPassesSeveralDamagedBatchesThatNothingContinues() throws IOException {
    assertThat(intact(segment("100# 100! 107! 120 121"), OPEN, BASE)).isEqualTo("120 121");
  }

  @Test
  void aLengthThatNoProducerCanHaveSentHidesNoBatch() throws IOException {
    assertThat(intact(lengthened(segment("100! 101 102"), 0, 1 << 20), OPEN, BASE))
        .isEqualTo("101 102");
  }

  @ParameterizedTest
  @CsvSource({"69, 102", "138, ", "9000, 101 102"})
  void theLengthInADamagedHeaderIsBelievedIfItLeadsToABatchOrToTheEnd(
      int excess, @Nullable String intact) throws IOException {
    byte[] segment = lengthened(segment("100! 101 102"), 0, excess);
    segment[RecordBatch.MAGIC_AT] = 7;

    assertThat(intact(segment, 103, BASE)).isEqualTo(Objects.requireNonNullElse(intact, ""));
  }

  @ParameterizedTest
  @CsvSource({"100! 101 102, 101, 0", "100! 101 102, 103, 1", "100! 50 101, 102, 1"})
  void theFirstEnclosedBatchThatMayBeCommittedIsNoted(String batches, long kept, int noted)
      throws IOException {
    assertThat(runs(lengthened(segment(batches), 0, 138), kept))
        .hasSize(noted)
        .allMatch(BatchRun::isContradicted);
  }

  @Test
  void theSearchContinuesAtTheBatchThatDisprovesALength() throws IOException {
    assertThat(runs(lengthened(segment("100 101! 102"), 69, 1), BASE))
        .extracting(BatchRun::position)
        .containsExactly(0, 138);
  }

  private List<BatchRun> runs(byte[] segment, long kept) throws IOException {
    disk.put(FILE, segment);
    try (DiskFile file = disk.openForReading(FILE)) {
      return BatchSearch.runsIn(file, BASE, bounds(segment, OPEN, kept));
    }
  }

  private static byte[] lengthened(byte[] segment, int position, int excess) {
    ByteBuffer bytes = ByteBuffer.wrap(segment);
    int at = position + RecordBatch.LENGTH_AT;
    return bytes.putInt(at, bytes.getInt(at) + excess).array();
  }

  private String intact(byte[] segment, long end, long kept) throws IOException {
    return map(segment, end, kept).intact().stream()
        .flatMapToLong(run -> LongStream.range(run.baseOffset(), run.nextOffset()))
        .mapToObj(Long::toString)
        .collect(Collectors.joining(" "));
  }

  private DamageMap map(byte[] segment, long end, long kept) throws IOException {
    disk.put(FILE, segment);
    try (DiskFile file = disk.openForReading(FILE)) {
      return DamageMap.of(file, BASE, bounds(segment, end, kept));
    }
  }

  private SegmentBounds bounds(byte[] segment, long end, long kept) {
    return new SegmentBounds(segment.length, end, kept, epochs, compacted, 1 << 20);
  }

  private static byte[] segment(String batches) {
    return OldMessages.join(
        Stream.of(batches.split(" ", -1)).map(DamageMapTest::batch).toArray(byte[][]::new));
  }

  private static byte[] batch(String text) {
    String[] numbers = text.replaceAll("[!#?]", "").split("e", -1);
    byte[] batch =
        batch(Long.parseLong(numbers[0]), numbers.length > 1 ? Integer.parseInt(numbers[1]) : 0);
    if (text.endsWith("!")) {
      batch[batch.length - 2] ^= 1;
    } else if (text.endsWith("#")) {
      batch[RecordBatch.HEADER_BYTES - 1] ^= 2;
    } else if (text.endsWith("?")) {
      Arrays.fill(batch, 0, RecordBatch.HEADER_BYTES, (byte) 0x55);
    }
    return batch;
  }

  private static byte[] batch(long offset, int epoch) {
    ByteBuffer batch = TestBatches.placed(offset, epoch, 0, "a");
    byte[] bytes = new byte[batch.remaining()];
    batch.get(bytes);
    return bytes;
  }
}
