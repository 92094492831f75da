package dev.ritsem.simulation.invariant;

import java.util.BitSet;
import java.util.Objects;

/**
 * A consumer that seeks to a timestamp skips no record that is as new, unless it was deleted or
 * compacted away.
 */
public final class TimeSearchesSkipNothing implements Invariant {
  @Override
  public void foundByTime(CommittedLog log, long timestampMs, long offset) {
    BitSet required = log.requiredFrom(log.deletableBefore());
    for (int at = required.nextSetBit(0);
        at >= 0 && at < offset;
        at = required.nextSetBit(at + 1)) {
      StoredBatch skipped = Objects.requireNonNull(log.at(at));
      if (!skipped.isMarker() && skipped.timestampMs() >= timestampMs) {
        throw new Violation(
            TimeSearchesSkipNothing.class,
            "a search of %s for time %d has found offset %d, and skipped %s"
                .formatted(log, timestampMs, offset, skipped));
      }
    }
  }
}
