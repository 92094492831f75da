package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.TaskSlot;
import dev.ritsem.base.limit.Limiter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocking work on a replica's key index, one task at a time and in order. It is apart from
 * {@code LogTasks} so that flushes and lookups do not wait for each other. Used by the log's owner.
 */
final class KeyIndexTasks {
  private static final Logger logger = LoggerFactory.getLogger(KeyIndexTasks.class);

  /** Of reads, including the reserve for users who have few. */
  static final int PENDING_MAX = 1_000;

  static final int SHARED_READS_MAX = 800;

  /** So many tasks may be pending however many the other indexes have. */
  private static final int PENDING_GUARANTEED = 2;

  private final KeyIndex index;
  private final KeyIndexMemory memory;

  /** Used only by the running task. */
  private final KeyIndexMemory.Reservation tailMemory;

  private final Executor inTurn;
  private final Executor blockingIo;
  private final Runnable wake;
  private final AtomicInteger pending = new AtomicInteger();
  private final Limiter<String> reads = new Limiter<>();
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
  private volatile boolean maintaining;
  private volatile boolean isClosed;

  /** The task that waits for its turn. */
  private final TaskSlot offered = new TaskSlot();

  /**
   * @param inTurn runs the tasks; a topic may wait there for long
   * @param blockingIo cleans up after {@link #close}
   * @param wake notifies the log's owner, on any thread, after each task
   */
  KeyIndexTasks(
      KeyIndex index,
      TopicId topic,
      KeyIndexMemory memory,
      Executor inTurn,
      Executor blockingIo,
      Runnable wake) {
    this.index = index;
    this.memory = memory;
    this.tailMemory = memory.forTail(topic);
    this.inTurn = inTurn;
    this.blockingIo = blockingIo;
    this.wake = wake;
  }

  /**
   * Only reads can be refused. Appends and maintenance have one task each at most.
   *
   * @throws WireException REQUEST_TIMED_OUT if too many are pending
   */
  <T> CompletableFuture<T> submitRead(String account, Function<KeyIndex, T> read) {
    if ((memory.hasManyTasks() && pending.get() >= PENDING_GUARANTEED)
        || !reads.tryAcquireWithReserve(account, 1, SHARED_READS_MAX, SHARED_READS_MAX)) {
      throw new WireException(
          ErrorCode.REQUEST_TIMED_OUT, "Too many reads of this partition are pending");
    }
    return submit(read).whenComplete((found, failure) -> reads.release(account, 1));
  }

  <T> CompletableFuture<T> submit(Function<KeyIndex, T> task) {
    pending.incrementAndGet();
    memory.addTasks(1);
    CompletableFuture<T> result =
        last.handleAsync((value, failure) -> runWithinMemory(task), this::offer);
    last =
        result.handle((value, failure) -> {
          if (failure != null && !(CompletionCause.of(failure) instanceof WireException)) {
            logger.error("A task of a key index failed", failure);
          }
          pending.decrementAndGet();
          memory.addTasks(-1);
          wake.run();
          return null;
        });
    return result;
  }

  private void offer(Runnable task) {
    // Asked after the slot is filled, so that close() sees the task or has been seen.
    offered.offer(task, turn -> (isClosed ? blockingIo : inTurn).execute(turn));
  }

  private <T> T runWithinMemory(Function<KeyIndex, T> task) {
    if (isClosed) {
      throw new WireException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The replica's role has ended");
    }
    try {
      return task.apply(index);
    } finally {
      if (!tailMemory.growTo(index.tailSize())) {
        index.spillTail();
      }
      tailMemory.shrinkTo(index.tailSize());
    }
  }

  /**
   * Fails the tasks that have not begun and frees the index's memory, without waiting for a turn.
   * No task may follow.
   */
  void close() {
    isClosed = true;
    offered.runNow(); // only fails now, so it does not block
    Callbacks.onComplete(
        last.thenRunAsync(index::discardTail, blockingIo),
        (done, rejected) -> tailMemory.shrinkTo(0));
  }

  /** Followers do this too, so that a new leader has little to index. */
  void maintainIfDue() {
    if (!maintaining && index.isDue()) {
      maintaining = true;
      var _ = submit(due -> maintain());
    }
  }

  private boolean maintain() {
    try {
      index.maintain();
      return true;
    } finally {
      maintaining = false;
    }
  }
}
