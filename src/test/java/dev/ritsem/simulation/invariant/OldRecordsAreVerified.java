package dev.ritsem.simulation.invariant;

import dev.ritsem.model.TopicIdPartition;
import java.util.HashSet;
import java.util.Set;

/**
 * No consumer receives a damaged batch. Only damage under a running broker can get through, because
 * a broker trusts records for a while after it has appended or verified them.
 */
public final class OldRecordsAreVerified implements Invariant {
  private final Set<TopicIdPartition> damagedWhileRunning = new HashSet<>();

  @Override
  public void damagedWhileRunning(CommittedLog log) {
    damagedWhileRunning.add(log.partition());
  }

  @Override
  public void consumedDamage(CommittedLog log, long fetchOffset) {
    if (!damagedWhileRunning.contains(log.partition())) {
      throw new Violation(
          OldRecordsAreVerified.class,
          "a consumer of %s got damaged bytes for offset %d".formatted(log, fetchOffset));
    }
  }
}
