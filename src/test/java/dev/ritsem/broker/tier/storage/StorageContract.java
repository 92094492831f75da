package dev.ritsem.broker.tier.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node expects of each storage for segments (KIP-405). */
public abstract class StorageContract {
  /** More than the storage backends read at once. */
  private static final int LOG_BYTES = 1_500_000;

  /** Kafka's default limit. */
  private static final int CUSTOM_METADATA_BYTES_MAX = 128;

  @TempDir protected Path directory;

  /** Missing if it cannot be opened. */
  @SuppressWarnings("NullAway.Init")
  private RemoteStorageManager storage;

  /** Opens an empty storage. */
  protected abstract RemoteStorageManager open() throws Exception;

  /** Whether it notices missing files, and takes a segment again; a storage for tests may not. */
  protected boolean isForProduction() {
    return true;
  }

  @BeforeEach
  final void openStorage() throws Exception {
    storage = open();
  }

  @AfterEach
  final void closeStorage() throws IOException {
    if (storage != null) {
      storage.close();
    }
  }

  private CopiedSegment copied(long baseOffset, boolean aborted) throws Exception {
    CopiedSegment segment =
        CopiedSegment.write(directory, "orders", baseOffset, LOG_BYTES, aborted);
    segment.copyTo(storage);
    return segment;
  }

  private byte[] read(CopiedSegment segment, int start, int end) throws Exception {
    try (InputStream in = storage.fetchLogSegment(segment.metadata(), start, end)) {
      return in.readAllBytes();
    }
  }

  @Test
  void aSegmentIsReadAsItWasCopied() throws Exception {
    CopiedSegment segment = copied(0, true);

    try (InputStream in = storage.fetchLogSegment(segment.metadata(), 0)) {
      assertThat(in.readAllBytes()).isEqualTo(segment.log());
    }
    try (InputStream in = storage.fetchLogSegment(segment.metadata(), LOG_BYTES - 7)) {
      assertThat(in.readAllBytes())
          .isEqualTo(Arrays.copyOfRange(segment.log(), LOG_BYTES - 7, LOG_BYTES));
    }
  }

  /**
   * Checks that Arabic digits reach neither names nor requests. Third-party plugins need not pass.
   */
  final void checkArabicLocale() throws Exception {
    Locale usual = Locale.getDefault(Locale.Category.FORMAT);
    CopiedSegment segment;
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      segment = copied(42, true);
      assertThat(read(segment, 10, 19)).isEqualTo(Arrays.copyOfRange(segment.log(), 10, 20));
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, usual);
    }

    assertThat(read(segment, 0, LOG_BYTES - 1)).isEqualTo(segment.log());
  }

  @Test
  void bothEndsOfARangeBelongToIt() throws Exception {
    CopiedSegment segment = copied(0, false);
    byte[] log = segment.log();

    assertThat(read(segment, 0, 0)).containsExactly(log[0]);
    assertThat(read(segment, 10, 19)).isEqualTo(Arrays.copyOfRange(log, 10, 20));
    assertThat(read(segment, LOG_BYTES - 1, LOG_BYTES - 1)).containsExactly(log[LOG_BYTES - 1]);
    assertThat(read(segment, LOG_BYTES - 2, Integer.MAX_VALUE - 1))
        .as("the range ends with the segment")
        .isEqualTo(Arrays.copyOfRange(log, LOG_BYTES - 2, LOG_BYTES));
  }

  @Test
  void allIndexesAreReadAsTheyWereCopied() throws Exception {
    CopiedSegment segment = copied(0, true);
    LogSegmentData data = segment.data();
    Map<IndexType, byte[]> expected =
        Map.of(
            IndexType.OFFSET,
            Files.readAllBytes(data.offsetIndex()),
            IndexType.TIMESTAMP,
            Files.readAllBytes(data.timeIndex()),
            IndexType.TRANSACTION,
            Files.readAllBytes(data.transactionIndex().orElseThrow()),
            IndexType.PRODUCER_SNAPSHOT,
            Files.readAllBytes(data.producerSnapshotIndex()),
            IndexType.LEADER_EPOCH,
            data.leaderEpochIndex().array());

    for (IndexType index : IndexType.values()) {
      try (InputStream in = storage.fetchIndex(segment.metadata(), index)) {
        assertThat(in.readAllBytes()).as(index.name()).isEqualTo(expected.get(index));
      }
    }
  }

  @Test
  void aSegmentWithoutAbortedTransactionsHasNoIndexOfThem() throws Exception {
    CopiedSegment segment = copied(0, false);

    assertThatThrownBy(() -> storage.fetchIndex(segment.metadata(), IndexType.TRANSACTION))
        .isInstanceOf(RemoteResourceNotFoundException.class);
  }

  @Test
  void aRepeatedCopyReplacesTheFirst() throws Exception {
    assumeThat(isForProduction()).isTrue();
    CopiedSegment segment = copied(0, false);
    segment.rewrite();

    segment.copyTo(storage);

    assertThat(read(segment, 0, LOG_BYTES - 1)).isEqualTo(segment.log());
  }

  @Test
  void aDeletedSegmentIsNotFoundAndOthersRemain() throws Exception {
    CopiedSegment deleted = copied(0, false);
    CopiedSegment other = copied(100, false);

    storage.deleteLogSegmentData(deleted.metadata());

    assertThatThrownBy(() -> read(deleted, 0, 9))
        .isInstanceOf(RemoteResourceNotFoundException.class);
    assertThatThrownBy(() -> storage.fetchIndex(deleted.metadata(), IndexType.OFFSET))
        .isInstanceOf(RemoteResourceNotFoundException.class);
    assertThat(read(other, 0, LOG_BYTES - 1)).isEqualTo(other.log());
  }

  @Test
  void aDeletionCanBeRepeated() throws Exception {
    CopiedSegment segment = copied(0, false);
    CopiedSegment never = CopiedSegment.write(directory, "orders", 200, 10, false);

    storage.deleteLogSegmentData(segment.metadata());

    assertThatNoException()
        .isThrownBy(() -> {
          storage.deleteLogSegmentData(segment.metadata());
          storage.deleteLogSegmentData(never.metadata());
        });
  }

  @Test
  void theCustomMetadataOfASegmentAreSmall() throws Exception {
    CopiedSegment segment = copied(0, true);

    assertThat(segment.metadata().customMetadata().map(custom -> custom.value().length).orElse(0))
        .isLessThanOrEqualTo(CUSTOM_METADATA_BYTES_MAX);
  }

  @Test
  void aCopyOfMissingFilesFails() throws Exception {
    assumeThat(isForProduction()).isTrue();
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 300, 10, false);
    Files.delete(segment.data().logSegment());

    assertThatThrownBy(() -> segment.copyTo(storage)).isInstanceOf(RemoteStorageException.class);
  }
}
