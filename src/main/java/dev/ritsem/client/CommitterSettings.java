package dev.ritsem.client;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import dev.ritsem.client.internal.ClientBlock;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The settings of {@link Committer}. Immutable: every {@code with} method returns a modified copy.
 * A commit is sent when enough records or bytes are collected, when the first of them has waited
 * long enough, when a partition is revoked, and at the end of the stream.
 *
 * @param maxBatch number of records that triggers a commit, at least 1
 * @param maxBatchBytes size of keys and values, in bytes, that triggers a commit, at least 1
 * @param maxInterval maximum time that a record waits to be committed
 * @param parallelism maximum number of in-flight commits, at least 1
 * @param order whether committing a record also commits the earlier records of its partition
 * @param failurePolicy whether a failed commit fails the stream
 * @param failureListener notified of every failed commit, on the stream's thread
 */
public record CommitterSettings(
    int maxBatch,
    long maxBatchBytes,
    Duration maxInterval,
    int parallelism,
    CommitOrder order,
    CommitFailurePolicy failurePolicy,
    Consumer<Throwable> failureListener) {
  private static final int MAX_BATCH = 1_000;
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(5);
  private static final int PARALLELISM = 100;

  public CommitterSettings {
    if (maxBatch < 1
        || maxBatchBytes < 1
        || parallelism < 1
        || maxInterval.isNegative()
        || maxInterval.isZero()) {
      throw new IllegalArgumentException(
          "batch %s, bytes %s, interval %s and parallelism %s must be positive"
              .formatted(maxBatch, maxBatchBytes, maxInterval, parallelism));
    }
  }

  /**
   * The defaults: 1,000 records or 5 seconds, 100 commits at a time, {@link
   * CommitOrder#CONTIGUOUS}, and {@link CommitFailurePolicy#FAIL_UNLESS_LATE}.
   */
  public static CommitterSettings create() {
    return new CommitterSettings(
        MAX_BATCH,
        Long.MAX_VALUE,
        MAX_INTERVAL,
        PARALLELISM,
        CommitOrder.CONTIGUOUS,
        CommitFailurePolicy.FAIL_UNLESS_LATE,
        failure -> {});
  }

  /**
   * Settings from {@code ritsem.client.committer} in the actor system's configuration, usually
   * {@code application.conf}.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static CommitterSettings create(ClassicActorSystemProvider system) {
    return create(ClientBlock.of(system));
  }

  /**
   * Settings from a block with the layout of {@code ritsem.client}, for example for a second
   * cluster.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static CommitterSettings create(Config block) {
    return CommitterSection.read(block);
  }

  /** The number of records that triggers a commit, at least 1. */
  public CommitterSettings withMaxBatch(int records) {
    return copy(records, maxBatchBytes, maxInterval, parallelism);
  }

  /** The size of keys and values, in bytes, that triggers a commit, at least 1. */
  public CommitterSettings withMaxBatchBytes(long bytes) {
    return copy(maxBatch, bytes, maxInterval, parallelism);
  }

  /** The maximum time that a record waits to be committed. */
  public CommitterSettings withMaxInterval(Duration interval) {
    return copy(maxBatch, maxBatchBytes, interval, parallelism);
  }

  /** The maximum number of in-flight commits, at least 1. */
  public CommitterSettings withParallelism(int commits) {
    return copy(maxBatch, maxBatchBytes, maxInterval, commits);
  }

  /** Whether committing a record also commits the earlier records of its partition. */
  public CommitterSettings withOrder(CommitOrder order) {
    return new CommitterSettings(
        maxBatch, maxBatchBytes, maxInterval, parallelism, order, failurePolicy, failureListener);
  }

  /** The policy for failed commits. */
  public CommitterSettings withFailurePolicy(CommitFailurePolicy policy) {
    return new CommitterSettings(
        maxBatch, maxBatchBytes, maxInterval, parallelism, order, policy, failureListener);
  }

  /** A listener that is notified of every failed commit, on the stream's thread. */
  public CommitterSettings withFailureListener(Consumer<Throwable> listener) {
    return new CommitterSettings(
        maxBatch, maxBatchBytes, maxInterval, parallelism, order, failurePolicy, listener);
  }

  private CommitterSettings copy(int records, long bytes, Duration interval, int commits) {
    return new CommitterSettings(
        records, bytes, interval, commits, order, failurePolicy, failureListener);
  }
}
