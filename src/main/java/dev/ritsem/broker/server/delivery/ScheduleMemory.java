package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.limit.SharedBudget;

/** Charges the records of one {@link DeliverySchedule} to the memory budget. Not thread-safe. */
final class ScheduleMemory {
  /** One for all topics: with many small accounts, other users would be the heaviest. */
  private static final String ACCOUNT = "(delayed records)";

  private static final long RECORD_BYTES = 80;

  /** The records that stay in memory after the loss of the claim. Each further loss halves them. */
  private static final int KEPT_MAX = 256;

  private static final int KEPT_MIN = 16;

  private final SharedBudget<String>.Claim claim;

  ScheduleMemory(SharedBudget<String> budget) {
    // The next charge notices the loss.
    this.claim = budget.claim(ACCOUNT, 0, () -> {});
  }

  /** Drops records if the claim is lost, so it must not be called during a read. */
  void charge(DeliverySchedule schedule) {
    if (!claim.isLost()) {
      claim.resize(schedule.size() * RECORD_BYTES);
    }
    if (claim.isLost()) {
      schedule.keepAtMost(Math.max(KEPT_MIN, Math.min(KEPT_MAX, schedule.size() / 2)));
      claim.resize(schedule.size() * RECORD_BYTES);
    }
  }

  void release() {
    claim.release();
  }
}
