package dev.ritsem.base.limit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of each of the node's pools that the logs of one log directory may take together, so
 * that a hung disk leaves some to the others. Tasks beyond the limit wait in order, without a
 * thread. Each log has at most one, and each other kind of work has a few. Thread-safe.
 */
public final class DirectoryThreads {
  private static final Logger log = LoggerFactory.getLogger(DirectoryThreads.class);

  /** For the only directory of a node. */
  public static final DirectoryThreads ALL = new DirectoryThreads(Integer.MAX_VALUE);

  private final int threadsMax;
  private final Limiter<Executor> running = new Limiter<>();

  /** By pool. A share keeps its identity, because it is a key of narrower limits. */
  private final Map<Executor, Executor> shares = new ConcurrentHashMap<>();

  public DirectoryThreads(int threadsMax) {
    this.threadsMax = threadsMax;
  }

  /** This directory's share of the pool. */
  public Executor of(Executor pool) {
    return shareOf(pool, threadsMax);
  }

  /** This directory's share of an executor that runs only a few tasks at a time, at least two. */
  public Executor allButOneOf(Executor few, int threads) {
    return shareOf(few, threads - 1);
  }

  private Executor shareOf(Executor all, int threads) {
    return threadsMax == Integer.MAX_VALUE
        ? all
        : shares.computeIfAbsent(
            all, pool -> task -> running.runWhenFree(pool, threads, () -> start(task, pool)));
  }

  private void start(Runnable task, Executor pool) {
    pool.execute(() -> {
      try {
        task.run();
      } finally {
        startNext(pool);
      }
    });
  }

  private void startNext(Executor pool) {
    try {
      running.release(pool, 1);
    } catch (RejectedExecutionException stopped) {
      log.debug("A task of a log directory has ended with the node");
    }
  }
}
