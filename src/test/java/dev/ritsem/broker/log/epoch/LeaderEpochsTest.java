package dev.ritsem.broker.log.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.flush.LeaderEpochFile;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderEpochsTest {
  private static final LeaderEpochs EPOCHS = LeaderEpochs.NONE.with(2, 10).with(4, 20).with(7, 35);

  @Test
  void returnsTheEndOfAnEpoch() {
    assertThat(EPOCHS.endOffsetFor(2, 50)).isEqualTo(new OffsetAndEpoch(20, 2));
    assertThat(EPOCHS.endOffsetFor(3, 50)).isEqualTo(new OffsetAndEpoch(20, 2));
    assertThat(EPOCHS.endOffsetFor(4, 50)).isEqualTo(new OffsetAndEpoch(35, 4));
    assertThat(EPOCHS.endOffsetFor(7, 50)).isEqualTo(new OffsetAndEpoch(50, 7));
  }

  @Test
  void dropsTheEpochsThatThePartitionNeverHad() {
    assertThat(EPOCHS.upTo(4)).isEqualTo(LeaderEpochs.NONE.with(2, 10).with(4, 20));
  }

  @Test
  void returnsTheBeginningForEpochsBeforeTheFirst() {
    assertThat(EPOCHS.endOffsetFor(1, 50)).isEqualTo(new OffsetAndEpoch(10, 1));
  }

  @Test
  void doesNotKnowLaterEpochs() {
    OffsetAndEpoch unknown = new OffsetAndEpoch(-1, -1);
    assertThat(EPOCHS.endOffsetFor(8, 50)).isEqualTo(unknown);
    assertThat(EPOCHS.endOffsetFor(-1, 50)).isEqualTo(unknown);
    assertThat(LeaderEpochs.NONE.endOffsetFor(0, 50)).isEqualTo(unknown);
  }

  @Test
  void anEpochThatBeginsEarlierReplacesContradictingOnes() {
    assertThat(EPOCHS.with(8, 20)).isEqualTo(LeaderEpochs.NONE.with(2, 10).with(8, 20));
    assertThat(EPOCHS.with(7, 99)).isEqualTo(EPOCHS);
  }

  @Test
  void followsTruncationAtBothEnds() {
    assertThat(EPOCHS.truncatedTo(20)).isEqualTo(LeaderEpochs.NONE.with(2, 10));
    assertThat(EPOCHS.truncatedTo(21)).isEqualTo(LeaderEpochs.NONE.with(2, 10).with(4, 20));
    assertThat(EPOCHS.startingAt(25)).isEqualTo(LeaderEpochs.NONE.with(4, 25).with(7, 35));
    assertThat(EPOCHS.startingAt(100)).isEqualTo(LeaderEpochs.NONE.with(7, 100));
    assertThat(EPOCHS.startingAt(5)).isEqualTo(EPOCHS);
  }

  @Test
  void isWrittenAsKafkaReadsIt() throws IOException {
    assertThat(LeaderEpochFile.text(EPOCHS)).isEqualTo("0\n3\n2 10\n4 20\n7 35\n");
    assertThat(read("0\n3\n2 10\n4 20\n7 35\n")).isEqualTo(EPOCHS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0\n",
        "1\n0\n",
        "0\n1\n2 10",
        "0\n2\n2 10\n",
        "0\n1\n2 10 3\n",
        "0\n1\nx 10\n",
        "0\n1\n2 -10\n",
        "0\n1\n2 10\n4 20\n"
      })
  void refusesAFileThatIsTornOrMadeUp(String text) {
    assertThatThrownBy(() -> read(text)).isInstanceOf(CorruptFileException.class);
  }

  /** The file grows in place until it is larger than a page, and is replaced when it shrinks. */
  @Test
  void theFileHasExactlyTheEpochsThatWereWrittenLast() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/data/rides-0");
    Path path = directory.resolve("leader-epoch-checkpoint");
    disk.createDirectories(directory);
    LeaderEpochs epochs = LeaderEpochs.NONE;
    LeaderEpochFile file =
        new LeaderEpochFile(disk, directory, new LogFlusher(disk, 0, 0, 0), epochs);

    for (int epoch = 0; epoch < 500; epoch++) {
      epochs = epochs.with(epoch, epoch * 1_000L);
      if (epoch == 50) {
        epochs = epochs.startingAt(45_000);
      }
      file.write(epochs);
      assertThat(LeaderEpochFile.read(disk, path)).isEqualTo(epochs);
    }
  }

  private static LeaderEpochs read(String text) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    Path file = Path.of("/data/t-0/leader-epoch-checkpoint");
    disk.put(file, text.getBytes(StandardCharsets.UTF_8));
    return LeaderEpochFile.read(disk, file);
  }

  /**
   * A leader of epoch 4 has appended nothing, has lost records of epoch 3, and fetches them again.
   */
  @Test
  void anEpochKeepsItsStartWhenALaterOneWithoutRecordsIsDropped() {
    LeaderEpochs epochs = LeaderEpochs.NONE.with(2, 0).with(3, 13).with(4, 189);

    assertThat(epochs.followedBy(3, 189)).isEqualTo(LeaderEpochs.NONE.with(2, 0).with(3, 13));
  }

  @Test
  void coversOnlyOffsetsFromTheFirstEpochOn() {
    assertThat(EPOCHS.cover(9)).isFalse();
    assertThat(EPOCHS.cover(10)).isTrue();
  }

  @Test
  void anEpochThatBeginsAgainKeepsOneEntry() {
    assertThat(EPOCHS.with(4, 40).entries())
        .containsExactly(new LeaderEpochs.Entry(2, 10), new LeaderEpochs.Entry(4, 40));
    assertThat(EPOCHS.followedBy(7, 30)).isEqualTo(EPOCHS);
  }

  @ParameterizedTest
  @CsvSource({"20, 4, true", "20, 2, false", "9, 1, true", "9, 2, true", "9, 3, false"})
  void aBatchMustHaveTheEpochOfItsOffsetOrPrecedeTheKnownOnes(
      long offset, int epoch, boolean agrees) {
    ByteBuffer batch = TestBatches.placed(offset, epoch, 0, "a");

    assertThat(EPOCHS.agreeWith(RecordBatch.at(batch, batch.position()))).isEqualTo(agrees);
  }

  @Test
  void onlyNewerEpochsFromTheOffsetOnContinueTheKnownOnes() {
    LeaderEpochs known = LeaderEpochs.NONE.with(2, 10).with(4, 20);

    assertThat(EPOCHS.continuedAt(30, LeaderEpochs.NONE.with(5, 29).with(6, 30)))
        .isEqualTo(known.with(6, 30));
    assertThat(EPOCHS.continuedAt(30, LeaderEpochs.NONE.with(3, 31))).isEqualTo(known);
  }
}
