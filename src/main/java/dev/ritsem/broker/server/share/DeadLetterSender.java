package dev.ritsem.broker.server.share;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.BackgroundWork;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.wire.record.RecordIterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the dead letters of one share partition, one request at a time, and repeats it until it
 * succeeds. Thread-safe; does not block.
 */
final class DeadLetterSender {
  private static final Logger logger = LoggerFactory.getLogger(DeadLetterSender.class);
  private static final long RETRY_MS_MIN = 1_000;
  private static final long RETRY_MS_MAX = 30_000;

  /** Charged until the size of a batch is known: without copies of the records, and with them. */
  private static final long BATCH_BYTES = 2 << 20;

  private static final long COPYING_BATCH_BYTES = 2L * RecordIterator.BOUNDED_BYTES_MAX;

  /** A record of over 16 MB is copied only if it fits into this part of the memory. */
  private static final int RECORD_PART = 8;

  private final SharePartitionKey key;
  private final Partition partition;
  private final String account;
  private final SharePartitions.Parts parts;
  private final Supplier<List<GivenUpRecord>> next;
  private final Consumer<List<GivenUpRecord>> written;
  private final AtomicBoolean isSending = new AtomicBoolean();

  /** Ends the wait of the last step for its turn. */
  private volatile Waiter step = () -> {};

  /**
   * The most letters that a step takes, so that it does not build a full batch again for a topic
   * that accepts only small ones. Only {@link #adaptLettersMax} changes it.
   */
  private volatile int lettersMax = Integer.MAX_VALUE;

  /**
   * @param next the first dead letters that are not written yet
   * @param written receives those that are written now
   */
  DeadLetterSender(
      SharePartitionKey key,
      Partition partition,
      String account,
      SharePartitions.Parts parts,
      Supplier<List<GivenUpRecord>> next,
      Consumer<List<GivenUpRecord>> written) {
    this.key = key;
    this.partition = partition;
    this.account = account;
    this.parts = parts;
    this.next = next;
    this.written = written;
  }

  /** There may be dead letters. */
  void send() {
    if (!isSending.get() && !next.get().isEmpty() && isSending.compareAndSet(false, true)) {
      send(RETRY_MS_MIN);
    }
  }

  /** The share partition has ended, so no step should wait for it. */
  void cancel() {
    step.cancel();
  }

  private void send(long retryMs) {
    DeadLetterQueue.Target target = parts.values().deadLetterTarget(key.groupId());
    CompletableFuture<List<GivenUpRecord>> done =
        parts
            .memory()
            .background()
            .run(
                account,
                target.copiesRecords() ? COPYING_BATCH_BYTES : BATCH_BYTES,
                // It holds memory that others wait for, so it goes before the user's loads.
                parts.blockingIo().continuing(account),
                turn -> write(target, turn));
    step = () -> done.cancel(false);
    Callbacks.onComplete(done, (letters, fault) -> ended(letters, fault, retryMs));
  }

  /** Returns the letters that are written. They are listed only now, when they are charged. */
  private CompletionStage<List<GivenUpRecord>> write(
      DeadLetterQueue.Target target, BackgroundWork<String>.Turn turn) {
    List<GivenUpRecord> waiting = next.get();
    List<GivenUpRecord> letters = waiting.subList(0, Math.min(waiting.size(), lettersMax));
    if (letters.isEmpty()) {
      return CompletableFuture.completedStage(letters); // another broker leads now
    }
    long bytesMax = recordBytesMax(parts.memory().limit(), OperationLimit.STORED_BATCH.bytes());
    return parts
        .deadLetters()
        .write(key, account, target, partition, letters, bytesMax, turn::resize)
        .thenApply(count -> {
          adaptLettersMax(letters.size(), count);
          return letters.subList(0, count);
        });
  }

  /** Allows twice what has fitted, so that batches grow again after one large record. */
  private void adaptLettersMax(int offered, int done) {
    if (done > 0) {
      lettersMax = done < offered ? 2 * done : Math.max(lettersMax, 2 * done);
    }
  }

  /** A record that no batch may hold would be copied only to be refused. */
  static long recordBytesMax(long freeBytes, long batchBytesMax) {
    return Math.min(
        batchBytesMax, Math.max(RecordIterator.BOUNDED_BYTES_MAX, freeBytes / RECORD_PART));
  }

  private void ended(
      @Nullable List<GivenUpRecord> letters, @Nullable Throwable fault, long retryMs) {
    step = () -> {}; // its result has the letters
    if (letters != null) {
      written.accept(letters);
      isSending.set(false);
      send();
    } else if (!(fault instanceof CancellationException)) {
      logger.warn("{}: failed to write dead letters; retrying in {} ms", key, retryMs, fault);
      repeatIn(retryMs, Math.min(2 * retryMs, RETRY_MS_MAX));
    }
  }

  private void repeatIn(long delayMs, long nextRetryMs) {
    parts
        .timer()
        .runIn(
            delayMs,
            () -> {
              // None if another broker leads now, which sends them.
              if (next.get().isEmpty()) {
                isSending.set(false);
              } else {
                send(nextRetryMs);
              }
            });
  }
}
