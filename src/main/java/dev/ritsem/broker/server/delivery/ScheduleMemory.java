package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.limit.SharedBudget;
import org.jspecify.annotations.Nullable;

/**
 * Charges the records of one {@link DeliverySchedule} to the memory budget, and drops them when the
 * claim is lost: at once between steps, otherwise when the step ends. For one step at a time.
 */
final class ScheduleMemory {
  /** One for all topics: with many small accounts, other users would be the heaviest. */
  private static final String ACCOUNT = "(delayed records)";

  private static final long RECORD_BYTES = 80;

  /** The records of each kind that stay after the loss of the claim; fewer after further losses. */
  private static final int KEPT_MAX = 256;

  private static final int KEPT_MIN = 16;

  private final SharedBudget<String>.Claim claim;

  /** Null while a step uses it. Guarded by this, under which the claim is never changed. */
  private @Nullable DeliverySchedule resting;

  ScheduleMemory(SharedBudget<String> budget) {
    this.claim = budget.claim(ACCOUNT, 0, this::trimIfLost);
  }

  /** A step begins. Until {@link #rest}, only {@link #charge} drops records. */
  synchronized void use() {
    resting = null;
  }

  /** A step has ended. Until {@link #use}, any thread may drop records. */
  void rest(DeliverySchedule schedule) {
    charge(schedule);
    synchronized (this) {
      resting = schedule;
    }
    trimIfLost();
  }

  private void trimIfLost() {
    int kept;
    synchronized (this) {
      if (resting == null || !claim.isLost()) {
        return;
      }
      trim(resting);
      kept = resting.size();
    }
    // What cannot shrink is charged by the next step: here, it could be lost again without end.
    if (kept > 2 * KEPT_MIN) {
      claim.resize(kept * RECORD_BYTES);
    }
  }

  /** A third for each of the two kinds of records, so that their sum shrinks. */
  private static void trim(DeliverySchedule schedule) {
    schedule.keepAtMost(Math.max(KEPT_MIN, Math.min(KEPT_MAX, schedule.size() / 3)));
  }

  /** Drops records if the claim is lost, so it must not be called during a read. */
  void charge(DeliverySchedule schedule) {
    if (!claim.isLost()) {
      claim.resize(schedule.size() * RECORD_BYTES);
    }
    if (claim.isLost()) {
      trim(schedule);
      claim.resize(schedule.size() * RECORD_BYTES);
    }
  }

  void release() {
    claim.release();
  }
}
