package dev.ritsem.simulation.invariant;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What the segment files of one replica contain, compared with the {@link CommittedLog}.
 *
 * @param intact the offsets of the committed records of which the files have an intact copy
 * @param uncommitted the batches with a valid checksum that are not committed ones
 * @param garbage the places of bytes that are no batch with a valid checksum
 */
public record ScannedReplica(BitSet intact, List<StoredBatch> uncommitted, List<Garbage> garbage) {

  /**
   * Unreadable bytes in a segment.
   *
   * @param afterOffset the end of the batch before them, or else the segment's base offset
   */
  public record Garbage(Path file, int position, long afterOffset) {}

  @Override
  public String toString() {
    List<String> ranges = new ArrayList<>();
    for (int from = intact.nextSetBit(0);
        from >= 0;
        from = intact.nextSetBit(intact.nextClearBit(from))) {
      ranges.add(from + "-" + (intact.nextClearBit(from) - 1));
    }
    return "intact offsets %s, uncommitted %s, garbage %s".formatted(ranges, uncommitted, garbage);
  }
}
