package dev.ritsem.broker.tier.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.NioDisk;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Segments in a directory that nodes share. */
class DirectoryStorageTest extends StorageContract {
  @Override
  protected RemoteStorageManager open() throws IOException {
    return new SegmentStorage(
        NioDisk.INSTANCE,
        new DirectoryStore(
            NioDisk.INSTANCE,
            Files.createDirectories(directory.resolve("tier")),
            IdSource.from(new Random(1))));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(directory.resolve("tier"))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  void aSegmentCopiedUnderAnArabicLocaleIsReadUnderEveryLocale() throws Exception {
    checkArabicLocale();
  }

  @Test
  void aLostTransactionIndexDoesNotPassForAnEmptyOne() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 0, 100, true);
    segment.copyTo(storage);

    Files.delete(files().get(0));

    assertThatThrownBy(
            () -> storage.fetchIndex(segment.metadata(), IndexType.TRANSACTION).readAllBytes())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("checksum mismatch");
  }

  @Test
  void aTruncatedFileIsReadUpToItsEnd() throws Exception {
    DirectoryStore store =
        new DirectoryStore(NioDisk.INSTANCE, directory, IdSource.from(new Random(1)));
    store.put("short", ByteSource.of(new byte[] {1, 2, 3}));

    try (InputStream in = store.read("short", 1, 10)) {
      assertThat(in.readNBytes(2)).containsExactly(2, 3);
      assertThatThrownBy(in::read).isInstanceOf(EOFException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", "../..", "/etc", "a/../../../b", ".", "ü*?"})
  void noTopicLeadsOutOfTheDirectory(String topic) throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = CopiedSegment.write(directory, topic, 0, 100, false);

    segment.copyTo(storage);

    assertThat(files()).hasSize(1);
    storage.deleteLogSegmentData(segment.metadata());
    try (Stream<Path> left = Files.list(directory.resolve("tier"))) {
      assertThat(left).as("no empty directories").isEmpty();
    }
  }

  @Test
  void aDeletionRemovesWhatAnInterruptedCopyHasLeft() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 0, 100, false);
    RemoteLogSegmentMetadata started = segment.metadata();
    segment.copyTo(storage);
    Path file = files().get(0);
    Files.move(file, file.resolveSibling(file.getFileName() + ".1.tmp"));

    storage.deleteLogSegmentData(started);

    assertThat(files()).isEmpty();
  }

  @Test
  void whereTheDirectoryIsMissingNothingIsWrittenOrTakenForDeleted() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 0, 100, false);
    Files.delete(directory.resolve("tier"));

    assertThatThrownBy(() -> segment.copyTo(storage))
        .isInstanceOf(RetriableRemoteStorageException.class)
        .hasMessageContaining("mount or create");
    assertThatThrownBy(() -> storage.deleteLogSegmentData(segment.metadata()))
        .isInstanceOf(RetriableRemoteStorageException.class);
  }

  /** A lost metadata topic can be made again from the objects. */
  @Test
  void anObjectDescribesItself() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 0, 100, false);
    RemoteLogSegmentMetadata withoutCustomMetadata = segment.metadata();
    segment.copyTo(storage);

    try (InputStream in = storage.fetchLogSegment(withoutCustomMetadata, 0)) {
      assertThat(in.readAllBytes()).isEqualTo(segment.log());
    }
  }

  @ParameterizedTest
  @EnumSource(IndexType.class)
  void aFlippedBitInAnIndexIsDetected(IndexType type) throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 0, 100, true);
    segment.copyTo(storage);
    byte[] object = Files.readAllBytes(files().get(0));
    SegmentLayout layout =
        SegmentLayout.read(
            Arrays.copyOfRange(object, object.length - SegmentLayout.BYTES, object.length));
    object[(int) layout.position(type)] ^= 1;
    Files.write(files().get(0), object);

    try (InputStream in = storage.fetchIndex(segment.metadata(), type)) {
      assertThatThrownBy(in::readAllBytes).isInstanceOf(CorruptFileException.class);
    }
  }

  @Test
  void theFormatDoesNotChange() throws Exception {
    assertThat(
            new SegmentLayout(1, Collections.nCopies(5, new SegmentLayout.StoredIndex(2, 3)))
                .toBytes())
        .asHexString()
        .isEqualTo("0200000001" + "0000000200000003".repeat(5));
    assertThat(SegmentStorage.name(CopiedSegment.write(directory, "a", 42, 1, false).metadata()))
        .isEqualTo(
            "a/AAAAAAAAAAUAAAAAAAAABw/3/00000000000000000042-AAAAAAAAACsAAAAAAAAACQ.segment");
  }
}
