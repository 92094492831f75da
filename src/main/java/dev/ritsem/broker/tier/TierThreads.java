package dev.ritsem.broker.tier;

import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.PrefixExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.tier.config.TierSettings;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/**
 * The threads of tiered storage. Plugins block them, so nothing else uses them. They begin with the
 * first task and end when they have none.
 */
final class TierThreads {
  private static final int UNLIMITED = Integer.MAX_VALUE;
  private static final long CLOSE_S_MAX = 1;

  private final ScheduledExecutorService timer;
  private final UnaryOperator<Executor> executorOf;
  private final StorageCalls calls;
  private final BlockingWaits waits;
  private final Pool copiers;
  private final Pool expirations;
  private final Pool followers;
  private final Pool readers;
  private final Pool searches;
  private final Pool decoders;
  private final Pool scrubber;
  private final Pool deletionChecks;
  private final Pool sweeper;
  private final List<Pool> all;
  private final Supplier<Settings> settings;

  TierThreads(Supplier<Settings> settings) {
    this(settings, newTimer(), pool -> pool, BlockingWaits.BLOCKING);
  }

  /**
   * Creates threads that a simulation controls.
   *
   * @param executorOf gives what runs the tasks of a pool
   */
  TierThreads(
      Supplier<Settings> settings,
      ScheduledExecutorService timer,
      UnaryOperator<Executor> executorOf,
      BlockingWaits waits) {
    this.waits = waits;
    this.settings = settings;
    this.timer = timer;
    this.executorOf = executorOf;
    this.calls = new StorageCalls(timer);
    // Each partition has at most one task, so these queues need no limit.
    this.copiers = new Pool("tier-copier", UNLIMITED, now -> now.get(TierSettings.COPIER_THREADS));
    this.expirations =
        new Pool("tier-expiration", UNLIMITED, now -> now.get(TierSettings.EXPIRATION_THREADS));
    this.followers = new Pool("tier-follower", UNLIMITED, TierSettings::followerThreads);
    // Downloads limits the tasks that wait.
    this.readers = new Pool("tier-reader", UNLIMITED, now -> now.get(TierSettings.READER_THREADS));
    // Apart from the readers, for whose downloads they wait.
    this.searches =
        new Pool(
            "tier-search",
            settings.get().get(TierSettings.READER_MAX_PENDING_TASKS),
            now -> now.get(TierSettings.READER_THREADS));
    // Each one holds a copy of a batch, and the memory to decompress it.
    this.decoders =
        new Pool(
            "tier-decoder",
            settings.get().get(TierSettings.READER_MAX_PENDING_TASKS),
            now -> LogView.TIME_LOOKUPS_MAX);
    // At most one task for each partition, and one for the next object that is due.
    this.scrubber = new Pool("tier-scrubber", UNLIMITED, now -> 1);
    // One task for each partition. Each upload is followed by a check, so they need as many
    // threads.
    this.deletionChecks =
        new Pool("tier-deletion-check", UNLIMITED, now -> now.get(TierSettings.COPIER_THREADS));
    // One task for each partition of the metadata topic. No client waits for it, and a single
    // thread holds only one page of segments.
    this.sweeper = new Pool("tier-sweeper", UNLIMITED, now -> 1);
    this.all =
        List.of(
            copiers,
            expirations,
            followers,
            readers,
            searches,
            decoders,
            scrubber,
            deletionChecks,
            sweeper);
    adapt();
  }

  private static ScheduledExecutorService newTimer() {
    ScheduledThreadPoolExecutor timer = IdleThreads.scheduled("ritsem-tier-timer", 1);
    timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    return timer;
  }

  /** Some threads for one kind of task; their number follows a setting. */
  final class Pool implements Executor {
    private final ThreadPoolExecutor threads;
    private final Executor executor;
    private final PrefixExecutor turns = new PrefixExecutor(this);
    private final ToIntFunction<Settings> size;

    private Pool(String name, int waitingMax, ToIntFunction<Settings> size) {
      this.size = size;
      int now = size.applyAsInt(settings.get());
      this.threads = IdleThreads.of("ritsem-" + name, now, waitingMax, 0);
      this.executor = executorOf.apply(threads);
    }

    @Override
    public void execute(Runnable task) {
      executor.execute(task);
    }

    /** For the tasks of a topic, which take turns by its prefix. The queue must have no limit. */
    Executor of(String topic) {
      return turns.of(topic);
    }

    /** The share of the threads that have no task. */
    double idleShare() {
      return 1 - (double) threads.getActiveCount() / threads.getCorePoolSize();
    }

    /** The number of tasks that wait for a thread. */
    int waiting() {
      return threads.getQueue().size();
    }

    private void adapt() {
      int now = size.applyAsInt(settings.get());
      if (now > threads.getMaximumPoolSize()) {
        threads.setMaximumPoolSize(now);
        threads.setCorePoolSize(now);
      } else if (now < threads.getCorePoolSize()) {
        threads.setCorePoolSize(now);
        threads.setMaximumPoolSize(now);
      }
    }
  }

  ScheduledExecutorService timer() {
    return timer;
  }

  /** Runs a task on the timer's thread, unless that has ended. */
  void onTimer(Runnable task) {
    timer.execute(task);
  }

  Pool copiers() {
    return copiers;
  }

  Pool expirations() {
    return expirations;
  }

  Pool followers() {
    return followers;
  }

  Pool readers() {
    return readers;
  }

  Pool searches() {
    return searches;
  }

  Pool decoders() {
    return decoders;
  }

  Pool scrubber() {
    return scrubber;
  }

  Pool deletionChecks() {
    return deletionChecks;
  }

  Pool sweeper() {
    return sweeper;
  }

  /** Follows changed settings. */
  void adapt() {
    all.forEach(Pool::adapt);
  }

  BlockingWaits waits() {
    return waits;
  }

  /** The calls of the storage. */
  StorageCalls calls() {
    return calls;
  }

  /** Ends all tasks, without waiting. They are not interrupted where they use a log. */
  void shutdown() {
    calls.close();
    timer.shutdownNow();
    for (Pool pool : all) {
      pool.threads.getQueue().clear();
      pool.threads.shutdown();
    }
  }

  /** Like {@link #shutdown}, and waits briefly for the tasks. */
  void close() {
    shutdown();
    try {
      for (Pool pool : all) {
        var _ = pool.threads.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
