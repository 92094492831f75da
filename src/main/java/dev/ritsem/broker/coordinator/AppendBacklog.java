package dev.ritsem.broker.coordinator;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that wait for the log or the replicas in all partitions of a coordinators' topic on
 * this node. One partition may take them all, but cannot keep another from appending a little.
 * Neither can one account: those that hold little may go on, until all hold twice the limit.
 * Thread-safe.
 */
final class AppendBacklog {
  private static final long ALWAYS_ALLOWED_BYTES = 64 * 1024;
  private static final int PART_OF_THE_BUDGET = 16;

  /** An account holds little up to this part of the limit. */
  private static final int LITTLE_PART = 8;

  private final long limit;
  private final AtomicLong total = new AtomicLong();

  /** Contains no zeros. */
  private final Map<String, Long> byAccount = new ConcurrentHashMap<>();

  /** The sum of the accounts, each up to the limit, so that one huge write does not stop all. */
  private final AtomicLong cappedTotal = new AtomicLong();

  /** The part of one partition. Not thread-safe. */
  final class Part {
    private long bytes;

    void resize(long size) {
      if (size != bytes) {
        total.addAndGet(size - bytes);
        bytes = size;
      }
    }

    /** Whether further requests of the account must be refused. */
    boolean isFull(String account) {
      return bytes > ALWAYS_ALLOWED_BYTES && total.get() > limit && !holdsLittle(account, 0);
    }

    /** Whether a write may be added. Otherwise each partition could hold a large one. */
    boolean hasRoomFor(String account, long more) {
      return more <= ALWAYS_ALLOWED_BYTES || total.get() <= limit || holdsLittle(account, more);
    }
  }

  AppendBacklog(long budgetBytes) {
    this.limit = budgetBytes / PART_OF_THE_BUDGET;
  }

  /** Adds to the bytes that an account holds; a negative number releases them. */
  void charge(String account, long bytes) {
    if (bytes != 0) {
      Long sum = byAccount.merge(account, bytes, (a, b) -> a + b == 0 ? null : a + b);
      long after = sum == null ? 0 : sum;
      cappedTotal.addAndGet(Math.min(limit, after) - Math.min(limit, after - bytes));
    }
  }

  private boolean holdsLittle(String account, long more) {
    return byAccount.getOrDefault(account, 0L) + more <= limit / LITTLE_PART
        && cappedTotal.get() <= 2 * limit;
  }
}
