package dev.ritsem.broker.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.testing.RetainedHeap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Appends and searches are never refused, so what they leave in the heap must be small. */
class IndexHeapTest {
  /** The charge for an active replica, which may take twice as much with its indexes. */
  private static final long BYTES_MAX = 20_000;

  private static final int ENTRIES = 3 * IndexEntries.BLOCK_ENTRIES;

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void theIndexesOfASegmentStaySmallAfterAppendsAndSearches() throws IOException {
    disk.createDirectories(Path.of("/log"));
    OffsetIndex offsets = OffsetIndex.create(disk, Path.of("/log/0.index"), 0);
    TimeIndex times = TimeIndex.create(disk, Path.of("/log/0.timeindex"), 0);
    TransactionIndex aborted = TransactionIndex.of(disk, Path.of("/log/0.txnindex"), false);
    for (int i = 1; i <= ENTRIES; i++) {
      offsets.append(i, i);
      times.appendIfNewer(i, i);
      aborted.append(new AbortedTransaction(7, i, i, i + 1));
    }
    assertThat(bytesOf(offsets, times, aborted)).as("after appends").isLessThan(BYTES_MAX);

    for (int i = 2; i < ENTRIES; i += IndexEntries.BLOCK_ENTRIES) {
      assertThat(offsets.floor(i)).isEqualTo(new OffsetIndex.Entry(i, i));
      assertThat(times.lastBelow(i + 1, ENTRIES)).isEqualTo(new TimeIndex.Entry(i, i));
    }
    List<AbortedTransaction> found = new ArrayList<>();
    aborted.collect(0, ENTRIES + 1, found);

    assertThat(found).hasSize(ENTRIES);
    assertThat(bytesOf(offsets, times, aborted)).as("after searches").isLessThan(BYTES_MAX);
  }

  private long bytesOf(Object... indexes) {
    return RetainedHeap.of(indexes) - RetainedHeap.of(disk);
  }
}
