package dev.ritsem.broker.http;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.SharedBudget;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges a user with what one {@linkplain UserMemory#reading reading} keeps between its calls of
 * brokers. A small reading is never refused. Thread-safe.
 */
public final class ReadingMemory {
  /** A partition or topic in the maps, requests and responses of a reading. */
  private static final long PARTITION_BYTES = 1 << 10;

  /** The limit on pending requests bounds the sum of the readings that are never refused. */
  private static final long SMALL_BYTES_MAX = 32 * PARTITION_BYTES;

  private final SharedBudget<String> budget;
  private final String user;
  private final CompletionStage<?> end;
  private final AtomicLong bytes = new AtomicLong();

  ReadingMemory(SharedBudget<String> budget, String user, CompletionStage<?> end) {
    this.budget = budget;
    this.user = user;
    this.end = end;
  }

  /** Like {@link #add}, for this many further partitions or topics. */
  public void addPartitions(long count) {
    add(count * PARTITION_BYTES);
  }

  /** Like {@link #add}, for what is too late to refuse. */
  void addAnyway(long moreBytes) {
    Callbacks.onSuccess(end, budget.pin(user, moreBytes)::release);
  }

  /**
   * Holds more until the reading ends.
   *
   * @throws HttpException with status 429 if the user or all users hold too much
   */
  public void add(long moreBytes) {
    if (moreBytes > 0) {
      SharedBudget<String>.Claim claim =
          bytes.addAndGet(moreBytes) <= SMALL_BYTES_MAX
              ? budget.pin(user, moreBytes)
              : UserMemory.orRefuse(budget.tryPinSparingReserve(user, moreBytes));
      Callbacks.onSuccess(end, claim::release);
    }
  }
}
