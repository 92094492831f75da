package dev.ritsem.broker.log.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexesTest {
  private static final Path DIRECTORY = Path.of("/data/t-0");
  private static final Path FILE = DIRECTORY.resolve("index");
  private static final long BASE = 1000;

  private final SimulatedDisk disk = new SimulatedDisk();

  @BeforeEach
  void createDirectory() {
    disk.createDirectories(DIRECTORY);
  }

  private String bytes() throws IOException {
    return HexFormat.of().formatHex(disk.content(FILE));
  }

  @Test
  void anOffsetIndexIsWrittenAsKafkaReadsIt() throws IOException {
    OffsetIndex index = OffsetIndex.create(disk, FILE, BASE);
    index.append(1004, 0x10);
    index.append(1300, 0x1234);
    assertThat(bytes()).as("kept in memory at first").isEmpty();
    index.file().write();

    assertThat(bytes()).isEqualTo("0000000400000010" + "0000012c00001234");
  }

  @Test
  void aTimeIndexIsWrittenAsKafkaReadsIt() throws IOException {
    TimeIndex index = TimeIndex.create(disk, FILE, BASE);
    index.appendIfNewer(0x18bcfe56800L, 1004);
    index.appendIfNewer(0x18bcfe56800L, 1005);
    index.appendIfNewer(0x18bcfe56801L, 1300);
    index.file().write();

    assertThat(bytes()).isEqualTo("0000018bcfe5680000000004" + "0000018bcfe568010000012c");
  }

  @Test
  void aTransactionIndexIsWrittenImmediatelyInKafkasFormat() throws IOException {
    TransactionIndex index = TransactionIndex.of(disk, FILE, false);
    assertThat(disk.exists(FILE)).isFalse();
    index.append(new AbortedTransaction(7, 1001, 1010, 1005));

    assertThat(bytes())
        .isEqualTo(
            "0000"
                + "0000000000000007"
                + "00000000000003e9"
                + "00000000000003f2"
                + "00000000000003ed");
  }

  @Test
  void anOffsetIsFoundAmongMoreEntriesThanAreInMemory() throws IOException {
    OffsetIndex appended = withEntries(10_000);

    for (OffsetIndex index : List.of(appended, reopened(appended))) {
      assertThat(index.count()).isEqualTo(10_000);
      for (int i = 0; i < 10_000; i++) {
        assertThat(index.floor(BASE + i * 3L + 2)).isEqualTo(entry(i));
        assertThat(index.higher(BASE + i * 3L - 1)).isEqualTo(entry(i));
        assertThat(index.floorByPosition(i * 100L)).isEqualTo(entry(i));
      }
      assertThat(index.floor(BASE - 1)).isNull();
      assertThat(index.higher(Long.MAX_VALUE)).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 255, 256, 257, 512, 600})
  void aTruncatedIndexContinuesWithTheChecksumOfItsFile(int kept) throws IOException {
    OffsetIndex index = withEntries(600);

    index.truncateToPosition(kept * 100);
    index.append(BASE + 9_000, 900_000);
    index.file().write();

    OffsetIndex again = reopened(index);
    assertThat(again.count()).isEqualTo(kept + 1);
    assertThat(again.floor(BASE + 8_999)).isEqualTo(kept == 0 ? null : entry(kept - 1));
  }

  @Test
  void entriesAreReadFromTheFileAgain() throws IOException {
    TimeIndex index = TimeIndex.create(disk, FILE, BASE);
    index.appendIfNewer(10, 1001);
    index.appendIfNewer(20, 1005);
    index.file().write();

    TimeIndex again = TimeIndex.of(disk, FILE, BASE);
    assertThat(again.lastBelow(20, 2000)).isEqualTo(new TimeIndex.Entry(10, 1001));
    assertThat(again.lastBelow(21, 2000)).isEqualTo(new TimeIndex.Entry(20, 1005));
    assertThat(again.lastBelow(21, 1005)).isEqualTo(new TimeIndex.Entry(10, 1001));
    again.truncateToOffset(1005);
    assertThat(again.last()).isEqualTo(new TimeIndex.Entry(10, 1001));
  }

  @Test
  void aFileThatCannotBeAnIndexIsDamagedEvenWithoutAChecksum() throws IOException {
    disk.put(FILE, new byte[OffsetIndex.ENTRY_BYTES + 1]);
    OffsetIndex index = OffsetIndex.of(disk, FILE, BASE);

    assertThat(index.last()).isNull();
    assertThat(index.file().damage()).isNotNull();
  }

  @Test
  void aFileThatHasLostWholeEntriesIsDamaged() throws IOException {
    OffsetIndex index = reopened(withEntries(10));
    disk.put(FILE, Arrays.copyOf(disk.content(FILE), 9 * OffsetIndex.ENTRY_BYTES));

    assertThat(index.floor(BASE)).isNull();
    assertThat(index.file().damage()).isNotNull();
  }

  @Test
  void aBlockThatChangesAfterTheFileWasLoadedIsNeverUsed() throws IOException {
    OffsetIndex index = reopened(withEntries(600));
    AtomicInteger reports = new AtomicInteger();
    index.file().reportDamageTo(reports::incrementAndGet);
    assertThat(index.last()).isEqualTo(entry(599));
    disk.corrupt(FILE, 15);

    assertThat(index.floor(BASE + 3)).isNull();
    assertThat(index.last()).isNull();
    assertThat(reports).hasValue(1);
  }

  @Test
  void aVerificationFindsDamageThatNoSearchReads() throws IOException {
    OffsetIndex index = withEntries(10);
    index.file().verify();
    assertThat(index.file().damage()).isNull();
    disk.corrupt(FILE, 15);

    index.file().verify();

    assertThat(index.file().damage()).isNotNull();
  }

  private OffsetIndex withEntries(int count) throws IOException {
    OffsetIndex index = OffsetIndex.create(disk, FILE, BASE);
    for (int i = 0; i < count; i++) {
      index.append(entry(i).lastOffset(), entry(i).position());
    }
    index.file().write();
    return index;
  }

  private static OffsetIndex.Entry entry(int number) {
    return new OffsetIndex.Entry(BASE + number * 3L, number * 100);
  }

  private OffsetIndex reopened(OffsetIndex closed) {
    OffsetIndex index = OffsetIndex.of(disk, FILE, BASE);
    index.file().expect(closed.file().checksum(), /* isForeign= */ false);
    return index;
  }

  @Test
  void onADiskErrorEntriesStayInMemory() throws IOException {
    OffsetIndex index = OffsetIndex.create(disk, FILE, BASE);
    index.append(1001, 10);
    disk.fullAfter(0);
    assertThatThrownBy(() -> index.file().write()).isInstanceOf(IOException.class);
    disk.emptied();

    assertThat(index.count()).isOne();
    index.file().write();
    assertThat(bytes()).isEqualTo("000000010000000a");
  }

  @Test
  void abortedTransactionsAreFoundByTheRangeThatTheyOverlap() throws IOException {
    TransactionIndex index = TransactionIndex.of(disk, FILE, false);
    AbortedTransaction early = new AbortedTransaction(1, 10, 20, 15);
    AbortedTransaction late = new AbortedTransaction(2, 15, 30, 31);
    index.append(early);
    index.append(late);

    assertThat(overlapping(index, 0, 12)).containsExactly(early);
    assertThat(overlapping(index, 0, 16)).containsExactly(early, late);
    assertThat(overlapping(index, 21, 40)).containsExactly(late);
    assertThat(overlapping(index, 31, 40)).isEmpty();
    index.truncateToOffset(30);
    assertThat(overlapping(index, 0, 100)).containsExactly(early);
  }

  private static List<AbortedTransaction> overlapping(TransactionIndex index, long from, long upTo)
      throws IOException {
    List<AbortedTransaction> found = new ArrayList<>();
    index.collect(from, upTo, found);
    return found;
  }
}
