package dev.ritsem.client.internal.browse;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request for one page of a topic's records. A cursor is a list with one offset for each selected
 * partition; it separates the records below that offset from the rest.
 *
 * @param partition null for all partitions
 * @param backward whether to read from newer to older records
 * @param cursor where the page starts; if empty, at {@code timeMs}
 * @param timeMs null to start at the beginning of the topic, or at its end when reading backward
 * @param floor a cursor below which nothing is read; may be empty
 * @param size the maximum number of records
 */
public record PageQuery(
    String topic,
    @Nullable Integer partition,
    boolean backward,
    List<Long> cursor,
    @Nullable Long timeMs,
    List<Long> floor,
    int size,
    RecordFilter filter,
    RecordDecoder keys,
    RecordDecoder values) {
  /** The offset in a cursor for a partition that has been unavailable so far. */
  public static final long UNKNOWN = -1;

  /** Limits a page of large records, and the matches of one fetch. */
  private static final int CHARACTERS_MAX = 2_000_000;

  /** Whether this many rows exceed a page. A single row always fits. */
  boolean isExceededBy(int rows, long characters) {
    return rows > size || (rows > 1 && characters > CHARACTERS_MAX);
  }
}
