package dev.ritsem.simulation.transaction;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.log.index.AbortedTransaction;
import java.util.List;

/**
 * The hooks for breaking a rule on purpose, to test that an invariant detects it. Each subclass
 * breaks one rule.
 */
class TransactionMutation {
  static final TransactionMutation NONE = new TransactionMutation();

  /** The marker that a partition receives. */
  TransactionEnd told(int partition, TransactionEnd end) {
    return end;
  }

  /** Whether a marker that a coordinator takes for written is written. */
  boolean writesMarkers(int partition) {
    return true;
  }

  /** How many of the committed appends the log of a new coordinator has. */
  int keptOf(int committed) {
    return committed;
  }

  /** Whether a transaction may begin in a partition that its coordinator does not know of. */
  boolean verifies() {
    return true;
  }

  /** Whether timers of coordinators fire. */
  boolean hasTimers() {
    return true;
  }

  /** The aborted transactions that a read-committed consumer receives. */
  List<AbortedTransaction> aborted(List<AbortedTransaction> aborted) {
    return aborted;
  }

  /** The offset that a committed reader may not reach. */
  long readableUpTo(long lastStableOffset, long highWatermark) {
    return lastStableOffset;
  }

  /** Where the log of a partition's new leader ends. */
  long keptUpTo(long offset, long highWatermark) {
    return offset;
  }
}
