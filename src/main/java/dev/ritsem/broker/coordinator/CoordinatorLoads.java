package dev.ritsem.broker.coordinator;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryUse;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Loads the coordinator partitions of a node. A load reads the history that is not compacted yet,
 * so it may briefly hold a hash for as many keys as its partition ever had, and the past peaks of
 * several partitions need not fit into the heap together. So one large log is loaded at a time, and
 * one small log beside it, which need not wait for the history that another user has written. The
 * kinds of coordinators take turns. The schemas are loaded beside both: clients may write and
 * compress their log, so its size says nothing about the time, and its load keeps no hashes.
 *
 * <p>So do the accounts whose requests need a partition. A load waits in the line of each of them
 * too, and runs in the turn that comes first. An account therefore does not wait for all the
 * partitions that another has filled. Thread-safe.
 */
public final class CoordinatorLoads {
  /** Such a log is loaded within a tenth of a second, with at most 10 MB of hashes. */
  static final long SMALL_LOG_BYTES = 4 << 20;

  private final FairExecutor small;
  private final FairExecutor large;
  private final FairExecutor schemas;

  /** Logs of about the same size wait for each other, and take turns with other sizes. */
  private record Line(MemoryUse use, long powerOfTwo) {}

  public CoordinatorLoads(Executor blockingIo) {
    this.small = FairExecutor.inOrder(blockingIo, 1);
    this.large = FairExecutor.inOrder(blockingIo, 1);
    this.schemas = FairExecutor.inOrder(blockingIo, 1);
  }

  /** The executors for the loads of one kind, by the size of the log in bytes. */
  public LongFunction<LoadTurn> of(MemoryUse use) {
    if (use == MemoryUse.SCHEMAS) {
      return bytes -> new WaitingLoad(schemas, use);
    }
    return bytes ->
        bytes <= SMALL_LOG_BYTES
            ? new WaitingLoad(small, use)
            : new WaitingLoad(large, new Line(use, Long.highestOneBit(bytes)));
  }

  private static final class WaitingLoad implements LoadTurn {
    private final FairExecutor executor;
    private final Object ownLine;
    private final Queue<FairExecutor.Place> places = new ConcurrentLinkedQueue<>();

    /** Null once it has begun. */
    private final AtomicReference<@Nullable Runnable> load = new AtomicReference<>();

    WaitingLoad(FairExecutor executor, Object ownLine) {
      this.executor = executor;
      this.ownLine = ownLine;
    }

    @Override
    public void execute(Runnable task) {
      load.set(task);
      waitIn(ownLine);
    }

    @Override
    public void askedBy(String account) {
      waitIn(account);
    }

    private void waitIn(Object line) {
      FairExecutor.Place place = executor.place(line);
      // Added before the check: a load that begins after the check finds the place and leaves it.
      places.add(place);
      if (load.get() != null) {
        place.execute(this::run);
      }
    }

    private void run() {
      Runnable task = load.getAndSet(null);
      if (task != null) {
        // Otherwise each of the other lines would spend a turn on nothing.
        places.forEach(FairExecutor.Place::leave);
        task.run();
      }
    }
  }
}
