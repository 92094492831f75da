package dev.ritsem.broker.log.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import dev.ritsem.testing.ManualClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NioDiskTest {
  @TempDir Path directory = Path.of("");

  private final Disk disk = NioDisk.INSTANCE;

  private static ByteBuffer text(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void writesAndReadsAtPositions() throws IOException {
    Path path = directory.resolve("file");
    try (DiskFile file = disk.open(path)) {
      file.write(text("world"), 6);
      file.write(text("hello "), 0);
      file.force();
      ByteBuffer read = ByteBuffer.allocate(20);
      assertThat(file.read(read, 3)).isEqualTo(8);
      assertThat(file.read(ByteBuffer.allocate(1), 11)).isZero();
      ByteArrayOutputStream sent = new ByteArrayOutputStream();
      assertThat(file.transferTo(6, 100, Channels.newChannel(sent))).isEqualTo(5);
      assertThat(sent).hasToString("world");
      file.truncate(5);
      assertThat(file.size()).isEqualTo(5);
    }
    assertThat(Files.readString(path)).isEqualTo("hello");
    assertThat(disk.map(path)).isEqualTo(text("hello"));
  }

  /** The JDK passes heap bytes through a direct buffer of their size, which the thread keeps. */
  @Test
  void largeHeapBuffersLeaveNoDirectMemoryBehind() throws IOException {
    byte[] bytes = new byte[(64 << 20) + 5];
    bytes[bytes.length - 1] = 7;
    ByteBuffer read = ByteBuffer.allocate(bytes.length + 1);
    long before = directBytes();

    try (DiskFile file = disk.open(directory.resolve("file"))) {
      file.write(ByteBuffer.wrap(bytes), 1);
      assertThat(file.read(read, 1)).isEqualTo(bytes.length);
    }

    assertThat(directBytes() - before).isLessThan(bytes.length / 2);
    assertThat(read.flip().mismatch(ByteBuffer.wrap(bytes))).isEqualTo(-1);
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }

  @Test
  void closesFilesAndDirectoriesToOthers() throws IOException {
    assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"));
    Path file = Files.writeString(directory.resolve("file"), "text");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

    disk.closeToOthers(file);
    disk.closeToOthers(directory);
    disk.closeToOthers(directory.resolve("missing"));

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
  }

  @Test
  void openingForReadingCreatesNoFile() {
    Path missing = directory.resolve("missing");
    assertThatThrownBy(() -> disk.openForReading(missing)).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> disk.map(missing)).isInstanceOf(NoSuchFileException.class);
    assertThat(missing).doesNotExist();
  }

  @Test
  void listsWithoutTheFilesThatAreDeletedMeanwhile() throws IOException {
    Files.writeString(directory.resolve("there"), "12345");
    // As if deleted between listing and looking: the link's target does not exist.
    Files.createSymbolicLink(directory.resolve("gone"), directory.resolve("nowhere"));

    assertThat(disk.list(directory))
        .containsExactly(new Disk.Entry(directory.resolve("there"), 5, false));
  }

  @Test
  void aCopyIsToldFromTheOpenFileThatItHasReplaced() throws IOException {
    Path file = directory.resolve("original");
    try (DiskFile open = disk.open(file)) {
      Optional<Object> original = disk.identityOf(file);
      open.write(ByteBuffer.allocate(1), 0);
      assertThat(disk.identityOf(file)).isPresent().isEqualTo(original);

      disk.rename(Files.copy(file, directory.resolve("copy")), file);
      assertThat(disk.identityOf(file)).isPresent().isNotEqualTo(original);
    }
    disk.delete(file);
    assertThat(disk.identityOf(file)).isEmpty();
  }

  @Test
  void aMappingStaysValidWhenItsFileIsReplaced() throws IOException {
    Path path = directory.resolve("file");
    AtomicFile.replace(disk, path, "old content");
    ByteBuffer mapped = disk.map(path);
    AtomicFile.replaceDurably(disk, path, "new");

    assertThat(mapped).isEqualTo(text("old content"));
    assertThat(AtomicFile.readText(disk, path)).isEqualTo("new");
    assertThat(disk.list(directory)).containsExactly(new Disk.Entry(path, 3, false));
  }

  @Test
  void aLogSurvivesOnRealFiles() throws IOException {
    Path partition = directory.resolve("t-0");
    TopicIdPartition id = new TopicIdPartition(new TopicId(1, 2), "t", 0);
    ManualClock clock = new ManualClock(1_000);
    LogConfig config =
        LogConfig.defaults()
            .with(TopicSettings.SEGMENT_BYTES, 2_000)
            .with(TopicSettings.INDEX_INTERVAL_BYTES, 100);
    Log log = Log.open(disk, partition, id, config, clock, OpenState.UNKNOWN);
    for (int i = 0; i < 200; i++) {
      log.appendAsLeader(TestBatches.of(i, "value-" + i), 0);
    }
    log.advanceHighWatermark(200);
    log.truncateTo(150);
    log.abandon();

    Log again = Log.open(disk, partition, id, config, clock, new OpenState(false, 0, 0, 150));
    assertThat(again.view().logEndOffset()).isEqualTo(150);
    for (long offset = 0; offset < 150; offset++) {
      LogRead read = again.view().read(offset, 1, true, 150);
      assertThat(StandardCharsets.UTF_8.decode(read.records().toByteBuffer()).toString())
          .contains("value-" + offset);
      read.records().release();
    }
    again.close();
  }

  @Test
  void removingADirectoryLeavesWhatItsLinksLeadTo() throws IOException {
    Path kept =
        Files.writeString(
            Files.createDirectory(directory.resolve("archive")).resolve("old"), "kept");
    Path partition = Files.createDirectory(directory.resolve("t-0"));
    Files.createSymbolicLink(partition.resolve("archive"), directory.resolve("archive"));

    PartitionFiles.removeAll(disk, partition);

    assertThat(partition).doesNotExist();
    assertThat(kept).exists();
  }
}
