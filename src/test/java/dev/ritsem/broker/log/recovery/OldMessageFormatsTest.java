package dev.ritsem.broker.log.recovery;

import static dev.ritsem.testing.OldMessages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages in the formats v0 and v1 are neither served nor taken for damage. */
class OldMessageFormatsTest extends LogFixture {
  private static final Path COPIED = Path.of("/kafka/orders-0");

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aCopiedPartitionWithOldMessagesInAnySegmentIsLeftUntouched(int magic) throws IOException {
    write(0, OldMessages.of(2, 0, 5, 10));
    write(
        5,
        join(
            OldMessages.of(2, 5, 5, 10),
            OldMessages.of(magic, 10, 3, 0),
            OldMessages.of(2, 13, 1, 10)));
    write(14, OldMessages.of(2, 14, 5, 10));
    AtomicFile.replace(disk, COPIED.resolve("00000000000000000000.log.deleted"), "left");
    AtomicFile.replace(
        disk,
        COPIED.resolve(LogFileNames.PARTITION_METADATA),
        "version: 0\ntopic_id: " + ID.topicId());
    Map<Path, ByteBuffer> before = files();

    for (OpenState state : new OpenState[] {OpenState.UNKNOWN, new OpenState(true, 0, 0, 0)}) {
      assertThatThrownBy(() -> Log.open(disk, COPIED, ID, config, clock, state))
          .isInstanceOf(LogIoException.class)
          .hasMessageContainingAll(COPIED.toString(), "offsets 10-12", "format v0 or v1");
      assertThat(files()).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aBatchWithADamagedMagicByteIsOrdinaryDamage(int magic) throws IOException {
    byte[] damaged = OldMessages.of(2, 5, 5, 10);
    damaged[RecordBatch.MAGIC_AT] = (byte) magic;
    write(0, join(OldMessages.of(2, 0, 5, 10), damaged, OldMessages.of(2, 10, 5, 10)));

    log = Log.open(disk, COPIED, ID, config, clock, new OpenState(false, 0, 0, 15));

    assertThat(log.view().logEndOffset()).isEqualTo(15);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(5, 10));
  }

  @Test
  void theOffsetsInsideACompressedMessageAreReported() throws IOException {
    assertThat(search(new OldFormatScan(20), OldMessages.compressed(1, 20, 10)))
        .contains(new OffsetRange(20, 30));
  }

  @Test
  void aDamagedMessageDoesNotHideALargeOneAfterIt() throws IOException {
    byte[] damaged = OldMessages.of(1, 0, 1, 10);
    damaged[damaged.length - 1] ^= 1;

    assertThat(search(new OldFormatScan(0), damaged)).isEmpty();
    assertThat(search(new OldFormatScan(0), join(damaged, OldMessages.of(1, 1, 1, 100_000))))
        .contains(new OffsetRange(0, 2));
  }

  @Test
  void zerosAndIncompleteBatchesAtTheEndAreNoMessages() throws IOException {
    byte[] batch = OldMessages.of(2, 0, 5, 10);

    assertThat(search(new OldFormatScan(0), join(batch, new byte[100]))).isEmpty();
    assertThat(search(new OldFormatScan(0), join(batch, new byte[3]))).isEmpty();
  }

  @Test
  void aSecondSearchFindsWhatWasAppended() throws IOException {
    byte[] batches = join(OldMessages.of(2, 0, 5, 10), OldMessages.of(2, 5, 5, 10));
    OldFormatScan scan = new OldFormatScan(0);

    assertThat(search(scan, batches)).isEmpty();
    assertThat(search(scan, join(batches, OldMessages.of(0, 10, 2, 10))))
        .contains(new OffsetRange(10, 12));
  }

  @Test
  void aSecondSearchStartsOverInAFileThatWasReplaced() throws IOException {
    OldFormatScan scan = new OldFormatScan(0);

    assertThat(search(scan, join(OldMessages.of(2, 0, 5, 10), OldMessages.of(2, 5, 5, 10))))
        .isEmpty();
    assertThat(search(scan, join(OldMessages.of(0, 0, 1, 1), OldMessages.of(2, 1, 50, 10))))
        .contains(new OffsetRange(0, 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldMessagesInThePartitionOfARitsemNodeAreNotCut(boolean cleanShutdown) throws IOException {
    fill(1);
    log.close();
    Path segment = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
    byte[] records = join(disk.content(segment), OldMessages.of(1, 1, 3, 10));
    disk.put(segment, records);

    assertThatThrownBy(() -> open(new OpenState(cleanShutdown, 1, 0, 1)))
        .hasMessageContaining("offsets 1-3 have message format v0 or v1");
    assertThat(disk.content(segment)).isEqualTo(records);
  }

  private Optional<OffsetRange> search(OldFormatScan scan, byte[] segment) throws IOException {
    try (DiskFile file = disk.openForReading(write(0, segment))) {
      return scan.search(file);
    }
  }

  private Path write(long baseOffset, byte[] bytes) throws IOException {
    disk.createDirectories(COPIED);
    Path path = LogFileNames.file(COPIED, baseOffset, LogFileNames.LOG);
    try (DiskFile file = disk.open(path)) {
      file.truncate(0);
      file.write(ByteBuffer.wrap(bytes), 0);
    }
    return path;
  }

  private Map<Path, ByteBuffer> files() throws IOException {
    Map<Path, ByteBuffer> files = new HashMap<>();
    for (Path file : disk.files()) {
      ByteBuffer content = disk.map(file);
      files.put(file, ByteBuffer.allocate(content.remaining()).put(content).flip());
    }
    return files;
  }
}
