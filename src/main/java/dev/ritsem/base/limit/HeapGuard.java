package dev.ritsem.base.limit;

import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.time.Clock;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Ends an operation before it fills the heap, whatever its estimates say. An operation retains at
 * most what its thread has allocated, so an ordinary one is never refused. A larger one goes on as
 * long as the heap has room, however much garbage it makes. Thread-safe.
 *
 * <p>The operation is found by its thread, so that any loop can have a {@link #checkpoint}.
 */
public final class HeapGuard {
  /** What any operation may allocate. */
  static final long ORDINARY_BYTES = 4 << 20;

  /** A larger one looks at the heap whenever it has allocated this much more. */
  static final long STEP_BYTES = 1 << 20;

  /** What a collection must leave at most. The gap keeps the next collection far away. */
  private static final double ROOMY = 0.75;

  /** Collections are expensive, so each is followed by a pause of this many times its length. */
  private static final int PAUSE_FACTOR = 9;

  private static final ThreadLocal<Operation> CURRENT = new ThreadLocal<>();

  /** The work of an operation. */
  public interface Work<T, E extends Exception> {
    T run() throws E;
  }

  private static final class Operation {
    final PeakMemory memory;
    final @Nullable HeapGuard guard;

    /** In bytes that the thread has allocated. */
    long nextLook;

    /** Whether it has allocated more than an ordinary one. */
    boolean isLarge;

    boolean hasCollected;
    boolean isRefused;

    Operation(PeakMemory memory, @Nullable HeapGuard guard) {
      this.memory = memory;
      this.guard = guard;
      this.nextLook = guard == null ? 0 : guard.heap.allocatedByThisThread() + ORDINARY_BYTES;
    }
  }

  private final Heap heap;
  private final Clock clock;
  private final AtomicLong nextCollectionNanos;

  public HeapGuard(Heap heap, Clock clock) {
    this.heap = heap;
    this.clock = clock;
    this.nextCollectionNanos = new AtomicLong(clock.nanoTime());
  }

  /** See {@link PeakMemory#guarded}. */
  static <T, E extends Exception> T run(
      @Nullable HeapGuard guard, PeakMemory memory, Work<T, E> work) throws E {
    if (CURRENT.get() != null) {
      return work.run();
    }
    Operation operation = new Operation(memory, guard);
    CURRENT.set(operation);
    try {
      return work.run();
    } finally {
      CURRENT.remove();
      // Or the node takes what the operation held for lasting state, and refuses that of others.
      if (guard != null && operation.hasCollected && guard.heap.isFullerThan(Heap.NEARLY_FULL)) {
        guard.collect();
      }
    }
  }

  /** The memory of this thread's operation; without one, a memory that charges nothing. */
  public static PeakMemory currentMemory() {
    Operation operation = CURRENT.get();
    return operation == null ? PeakMemory.uncharged() : operation.memory;
  }

  /**
   * To be called in each loop that builds something. Does nothing outside of {@link
   * PeakMemory#guarded}. May block for a garbage collection. Is also a {@link
   * TaskAttempt#checkpoint}.
   *
   * @throws PeakMemory.NoMemoryNow if the operation has to end; then also at each later call
   */
  public static void checkpoint() {
    TaskAttempt.checkpoint();
    Operation operation = CURRENT.get();
    if (operation != null && operation.guard != null) {
      operation.isRefused = operation.isRefused || !operation.guard.mayGoOn(operation);
      if (operation.isRefused) {
        throw PeakMemory.NoMemoryNow.forSchema();
      }
    }
  }

  /**
   * To be called before each of many parts that leave only garbage behind. An operation stays
   * ordinary as long as each part is.
   */
  public static void beginPart() {
    checkpoint();
    Operation operation = CURRENT.get();
    if (operation != null && operation.guard != null && !operation.isLarge) {
      operation.nextLook = operation.guard.heap.allocatedByThisThread() + ORDINARY_BYTES;
    }
  }

  private boolean mayGoOn(Operation operation) {
    long allocated = heap.allocatedByThisThread();
    if (allocated < operation.nextLook) {
      return true;
    }
    operation.isLarge = true;
    operation.nextLook = allocated + STEP_BYTES;
    if (!heap.isFullerWithGarbageThan(Heap.NEARLY_FULL)) {
      return true;
    }
    if (clock.nanoTime() - nextCollectionNanos.get() < 0) {
      return false;
    }
    operation.hasCollected = true;
    collect();
    return !heap.isFullerWithGarbageThan(ROOMY);
  }

  private void collect() {
    long begun = clock.nanoTime();
    heap.collect();
    long now = clock.nanoTime();
    long pause = PAUSE_FACTOR * (now - begun);
    nextCollectionNanos.updateAndGet(next -> (next - now > 0 ? next : now) + pause);
  }
}
