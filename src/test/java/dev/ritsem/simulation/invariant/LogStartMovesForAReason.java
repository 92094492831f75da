package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;

/** No replica has a higher log start offset than DeleteRecords or the retention settings allow. */
public final class LogStartMovesForAReason implements Invariant {
  @Override
  public void startsAt(CommittedLog log, BrokerId broker, long logStartOffset) {
    if (logStartOffset > log.deletableBefore()) {
      throw new Violation(
          LogStartMovesForAReason.class,
          "%s starts at offset %d on broker %s, but only the records before %d may be deleted"
              .formatted(log, logStartOffset, broker, log.deletableBefore()));
    }
  }
}
