package dev.ritsem.tool.cli.record;

import java.util.concurrent.atomic.LongAdder;

/** Counts the records that a command sends and the brokers acknowledge. */
final class Unacknowledged {
  private final LongAdder sent = new LongAdder();
  private final LongAdder acknowledged = new LongAdder();
  private volatile long sentBefore;
  private volatile long acknowledgedBefore;

  void addSent() {
    sent.increment();
  }

  void addAcknowledged() {
    acknowledged.increment();
  }

  /** All records so far. */
  long sent() {
    return sent.sum();
  }

  /** Whether none was acknowledged since the last call, although one has waited since then. */
  boolean hasWaited() {
    long sentNow = sent.sum();
    long acknowledgedNow = acknowledged.sum();
    boolean waited = sentBefore > acknowledgedNow && acknowledgedNow == acknowledgedBefore;
    sentBefore = sentNow;
    acknowledgedBefore = acknowledgedNow;
    return waited;
  }
}
