package dev.ritsem.simulation.invariant;

import dev.ritsem.base.TopicIdPartition;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * No consumer receives a damaged batch, unless a broker had just appended or verified that batch
 * when it was damaged.
 */
public final class OldRecordsAreVerified implements Invariant {
  private final Map<TopicIdPartition, BitSet> damagedInPageCache = new HashMap<>();

  @Override
  public void damagedInPageCache(CommittedLog log, BitSet offsets) {
    excused(log).or(offsets);
  }

  @Override
  public void consumedDamage(CommittedLog log, long offset, long statedOffset) {
    // A batch whose last offset is too high is also sent in the place of later ones.
    boolean isEarlierBatch =
        statedOffset >= 0 && statedOffset < offset && excused(log).get((int) statedOffset);
    if (!excused(log).get((int) offset) && !isEarlierBatch) {
      throw new Violation(
          OldRecordsAreVerified.class,
          "a consumer of %s got damaged bytes for offset %d".formatted(log, offset));
    }
  }

  private BitSet excused(CommittedLog log) {
    return damagedInPageCache.computeIfAbsent(log.partition(), partition -> new BitSet());
  }
}
