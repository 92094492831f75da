package dev.ritsem.client.internal.browse;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The matching records between two cursors (see {@link PageQuery}).
 *
 * @param rows in the direction of reading
 * @param older the cursor from which to read the older records, backward
 * @param newer the cursor from which to read the newer records, forward
 * @param searched the number of offsets that were searched
 * @param total the number of offsets in the direction of reading
 * @param missing why some records could not be read
 * @param warning why the filter may have missed records that were read; null if it missed none
 * @param done false while the search continues and the page can still change
 */
public record RecordPage(
    List<PageRow> rows,
    List<Long> older,
    List<Long> newer,
    boolean hasOlder,
    boolean hasNewer,
    long searched,
    long total,
    List<String> missing,
    @Nullable String warning,
    boolean done) {
  /** The objects of a row without its texts, or the progress in a partition. */
  private static final long ENTRY_BYTES = 400;

  /** Roughly what the search holds for this page. */
  public long bytesInMemory() {
    return Character.BYTES * rows.stream().mapToLong(WindowScan::weight).sum()
        + ENTRY_BYTES * (rows.size() + older.size() + missing.size());
  }

  /**
   * A record on a page.
   *
   * @param transaction null if the record is not transactional
   * @param truncated whether part of its key, value or headers is omitted
   */
  public record PageRow(
      FoundRecord record, @Nullable TransactionOutcome transaction, boolean truncated) {}

  /** What became of a record's transaction. */
  public enum TransactionOutcome {
    COMMITTED,
    ABORTED,
    /** The record is at or above the last stable offset. */
    PENDING
  }
}
