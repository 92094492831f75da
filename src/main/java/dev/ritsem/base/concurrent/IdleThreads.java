package dev.ritsem.base.concurrent;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The factory of all thread pools except Akka's and Netty's. A pool has no threads before its first
 * task. Its threads stop when they are idle, and never keep the JVM running.
 */
public final class IdleThreads {
  private static final int IDLE_S = 10;

  private IdleThreads() {}

  /** A pool that also runs delayed tasks. One thread remains while a task is scheduled. */
  public static ScheduledThreadPoolExecutor scheduled(String name, int threads) {
    ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(threads, named(name, 0));
    pool.setRemoveOnCancelPolicy(true);
    pool.setKeepAliveTime(IDLE_S, TimeUnit.SECONDS);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** A pool whose callers bound the number of waiting tasks. */
  public static ThreadPoolExecutor of(String name, int threads) {
    return of(name, threads, Integer.MAX_VALUE, 0);
  }

  /**
   * A pool with a bounded queue.
   *
   * @param waitingMax tasks that may wait; the executor rejects further ones
   * @param stackBytes of each thread; 0 for the JVM's default
   */
  public static ThreadPoolExecutor of(String name, int threads, int waitingMax, long stackBytes) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_S,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(waitingMax),
            named(name, stackBytes));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  private static ThreadFactory named(String name, long stackBytes) {
    AtomicInteger created = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(null, task, name + "-" + created.incrementAndGet(), stackBytes);
      thread.setDaemon(true);
      return thread;
    };
  }
}
