package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.Shrinking;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads that other brokers have requested of one replica, and that have not begun. They wait
 * here, where they can be withdrawn; the threads have at most one waiting task for all of them.
 * Thread-safe.
 */
final class PeerReads {
  private final Supplier<CompletionStage<Executor>> threads;

  // Guarded by this.
  private final Set<Runnable> waiting = Shrinking.linkedSet();
  private boolean isScheduled;

  /**
   * @param threads complete once the log can be read
   */
  PeerReads(Supplier<CompletionStage<Executor>> threads) {
    this.threads = threads;
  }

  /** Reads on the threads of the replica's log directory. An idle replica is started first. */
  static PeerReads of(ReplicaHandle partition) {
    return new PeerReads(() -> {
      IdleState idle = partition.idle();
      CompletableFuture<Void> opened =
          idle == null || idle.log().isUnwritten()
              ? CompletableFuture.completedFuture(null)
              : idle.whenOpen();
      return opened.handle((open, failure) -> partition.home().reads(partition.id().topic()));
    });
  }

  /**
   * @param read may block
   */
  void add(Runnable read) {
    synchronized (this) {
      waiting.add(read);
    }
    schedule();
  }

  /** Returns false if the read has begun, or was withdrawn before. */
  synchronized boolean withdraw(Runnable read) {
    return waiting.remove(read);
  }

  private void schedule() {
    synchronized (this) {
      if (isScheduled || waiting.isEmpty()) {
        return;
      }
      isScheduled = true;
    }
    Callbacks.onSuccess(threads.get(), this::submit);
  }

  private void submit(Executor executor) {
    try {
      executor.execute(this::runNext);
    } catch (RuntimeException rejected) {
      synchronized (this) {
        isScheduled = false;
      }
      throw rejected;
    }
  }

  private void runNext() {
    Runnable read = take();
    schedule();
    if (read != null) {
      read.run();
    }
  }

  private synchronized @Nullable Runnable take() {
    isScheduled = false;
    if (waiting.isEmpty()) {
      return null;
    }
    Runnable first = waiting.iterator().next();
    waiting.remove(first);
    return first;
  }
}
