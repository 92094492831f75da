package dev.ritsem.broker.keyindex;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.TaskSlot;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reader of a leader's conditions, one batch at a time: a small batch on the caller's thread,
 * and a large one on another. It is apart from {@link KeyIndexTasks} so that a batch does not wait
 * for the index, and can be withdrawn. Used by the log's owner.
 */
final class ConditionsReader {
  /** A batch within both limits takes less than a {@link KeyedLeader#SLICE_NANOS slice}. */
  private static final int SMALL_RECORDS_MAX = 512;

  /** Applies both as stored and after decompression. */
  private static final int SMALL_BYTES_MAX = 128 << 10;

  private static final CompletableFuture<?> NOT_READING = CompletableFuture.completedFuture(null);

  private final TaskSlot offered = new TaskSlot();
  private final Executor inTurn;
  private final Runnable wake;

  /** The read of a large batch, until its result is taken or it is abandoned. */
  private @Nullable CompletableFuture<ConditionalBatch> reading;

  /**
   * @param threads read large batches; a topic may wait there for long
   * @param wake notifies the log's owner, on any thread, after each large batch
   */
  ConditionsReader(Executor threads, Runnable wake) {
    this.inTurn = oneTurnAtMost(threads);
    this.wake = wake;
  }

  /** Each turn runs whatever is in the slot, so that of an abandoned read serves the next read. */
  private static Executor oneTurnAtMost(Executor threads) {
    AtomicBoolean isQueued = new AtomicBoolean();
    return turn -> {
      if (isQueued.compareAndSet(false, true)) {
        threads.execute(() -> {
          isQueued.set(false);
          turn.run();
        });
      }
    };
  }

  /** Whether a large batch waits for a thread, or is being read. */
  boolean isBusy() {
    return reading != null && !reading.isDone();
  }

  /**
   * Returns the conditions of a batch, or throws what {@code read} has thrown. Not to be called
   * while this {@link #isBusy}.
   *
   * @return null if another thread reads them. Then call again with the same batch, or {@link
   *     #abandon} it
   */
  @Nullable ConditionalBatch read(ValidatedBatches batches, Supplier<ConditionalBatch> read) {
    if (reading != null) {
      CompletableFuture<ConditionalBatch> done = reading;
      reading = null;
      return resultOf(done);
    }
    if (batches.recordCount() <= SMALL_RECORDS_MAX
        && Math.max(batches.sizeInBytes(), batches.decompressedBytes()) <= SMALL_BYTES_MAX) {
      return read.get();
    }
    reading = CompletableFuture.supplyAsync(read, task -> offered.offer(task, inTurn));
    Callbacks.onComplete(
        reading,
        (conditions, failure) -> {
          if (failure != null) {
            HeapExhaustion.report(CompletionCause.of(failure));
          }
          wake.run();
        });
    return null;
  }

  private static ConditionalBatch resultOf(CompletableFuture<ConditionalBatch> done) {
    try {
      return done.join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException thrown ? thrown : failure;
    }
  }

  /**
   * Gives up the current batch, if there is one.
   *
   * @return completes when no thread uses the batch's buffer any more
   */
  CompletableFuture<?> abandon() {
    CompletableFuture<?> end = reading == null || offered.drop() ? NOT_READING : reading;
    reading = null;
    return end;
  }
}
