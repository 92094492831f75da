package dev.ritsem.client;

import java.time.Duration;

/**
 * The settings of the transactions of a stream. Immutable: every {@code with} method returns a
 * changed copy.
 *
 * @param transactionalId the name of the stream's producer, the same after a restart; a new
 *     producer with this id fences the earlier one and aborts its open transaction. Each running
 *     stream needs its own
 * @param maxBatch consumed records after which a transaction is committed, at least 1
 * @param maxInterval longest time that a transaction is open before its commit
 * @param order whether committing a record also commits the earlier records of its partition
 */
public record TransactionalSourceSettings(
    String transactionalId, int maxBatch, Duration maxInterval, CommitOrder order) {
  private static final int MAX_BATCH = 1_000;
  private static final Duration MAX_INTERVAL = Duration.ofMillis(100);

  public TransactionalSourceSettings {
    if (transactionalId.isBlank()) {
      throw new IllegalArgumentException("a transactional stream requires a transactional id");
    }
    if (maxBatch < 1 || maxInterval.isNegative() || maxInterval.isZero()) {
      throw new IllegalArgumentException(
          "batch %s and interval %s must be positive".formatted(maxBatch, maxInterval));
    }
  }

  /** The defaults: 1,000 records or 100 milliseconds, and {@link CommitOrder#CONTIGUOUS}. */
  public static TransactionalSourceSettings create(String transactionalId) {
    return new TransactionalSourceSettings(
        transactionalId, MAX_BATCH, MAX_INTERVAL, CommitOrder.CONTIGUOUS);
  }

  /** The consumed records after which a transaction is committed, at least 1. */
  public TransactionalSourceSettings withMaxBatch(int records) {
    return new TransactionalSourceSettings(transactionalId, records, maxInterval, order);
  }

  /** The longest time that a transaction is open before its commit. */
  public TransactionalSourceSettings withMaxInterval(Duration interval) {
    return new TransactionalSourceSettings(transactionalId, maxBatch, interval, order);
  }

  /** Whether committing a record also commits the earlier records of its partition. */
  public TransactionalSourceSettings withOrder(CommitOrder order) {
    return new TransactionalSourceSettings(transactionalId, maxBatch, maxInterval, order);
  }
}
