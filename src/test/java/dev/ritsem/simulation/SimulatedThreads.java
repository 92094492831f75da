package dev.ritsem.simulation;

import akka.actor.setup.Setup;
import dev.ritsem.wire.transport.LoopShares;
import dev.ritsem.wire.transport.SimulatedLoopShares;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one broker process. Each task is an event of the simulation's {@link Scheduler}
 * after a random delay, so tasks of different threads overtake each other. A task is never
 * interrupted by another one.
 */
final class SimulatedThreads extends Setup {
  static final int EVENT_LOOPS = 2;

  private static final Delay CPU = new Delay(60, 200, 5_000);
  private static final Delay DISK = new Delay(2_000, 100, 400_000);

  private final Machine machine;
  private final Random random;
  private final ClusterMutation mutation;
  private final int life;
  private final List<EventLoop> loops = new ArrayList<>();
  private @Nullable EventLoop running;

  SimulatedThreads(Machine machine, Random random, ClusterMutation mutation) {
    this.mutation = mutation;
    this.machine = machine;
    this.random = random;
    this.life = machine.life();
    for (int i = 0; i < EVENT_LOOPS; i++) {
      loops.add(new EventLoop());
    }
  }

  List<EventLoop> eventLoops() {
    return loops;
  }

  /** A pool for tasks that do not block. */
  ExecutorService pool() {
    return new Pool(after(CPU));
  }

  /** A pool for tasks that wait for the disk. */
  ExecutorService blockingPool() {
    return new Pool(mutation.blockingPool(machine, after(DISK)));
  }

  private Executor after(Delay delay) {
    return task ->
        machine.scheduler().afterUs(delay.drawUs(random), () -> machine.execute(life, task));
  }

  ScheduledExecutorService timer() {
    return new Timer(task -> machine.afterMs(0, task), task -> machine.execute(life, task));
  }

  /** An event loop with its timer. */
  ScheduledExecutorService timer(EventLoop loop) {
    return new LoopTimer(loop);
  }

  /** How long a task waits: usually briefly, and once in a while for long. */
  private record Delay(int usualMaxUs, int oneInSlow, int slowMaxUs) {
    long drawUs(Random random) {
      return random.nextInt(random.nextInt(oneInSlow) == 0 ? slowMaxUs : usualMaxUs);
    }
  }

  /** A thread that runs its tasks in order. */
  final class EventLoop extends Endless implements LoopShares.Host {
    private final Deque<Runnable> backlog = new ArrayDeque<>();
    private final Executor entrance = mutation.eventLoop(this, this::enqueue);
    private final LoopShares shares =
        SimulatedLoopShares.of(
            task -> machine.scheduler().afterUs(0, () -> runNow(task)), this::nanoTime, loops);
    private long lastDueUs;
    private long stalledUntilUs;

    @Override
    public void execute(Runnable task) {
      entrance.execute(task);
    }

    private void enqueue(Runnable task) {
      long nowUs = machine.scheduler().nowUs();
      lastDueUs = Math.max(lastDueUs, nowUs + CPU.drawUs(random));
      machine.scheduler().afterUs(lastDueUs - nowUs, () -> runNow(task));
    }

    /** Runs the handler of a socket or a timer, which does not wait behind the queued tasks. */
    void runNow(Runnable task) {
      if (isStalled() || !backlog.isEmpty()) {
        backlog.add(task);
      } else {
        run(task);
      }
    }

    /** Starts no task for so long, as if the current one took that time. */
    void stallFor(long ms) {
      Scheduler scheduler = machine.scheduler();
      stalledUntilUs =
          Math.max(stalledUntilUs, scheduler.nowUs() + TimeUnit.MILLISECONDS.toMicros(ms));
      scheduler.afterMs(ms, this::catchUp);
    }

    @Override
    public LoopShares shares() {
      return shares;
    }

    /** The task that has caused a stall sees the time at its end. */
    private long nanoTime() {
      return TimeUnit.MICROSECONDS.toNanos(Math.max(machine.scheduler().nowUs(), stalledUntilUs));
    }

    private boolean isStalled() {
      return machine.scheduler().nowUs() < stalledUntilUs;
    }

    private void catchUp() {
      while (!backlog.isEmpty() && !isStalled()) {
        run(backlog.remove());
      }
    }

    private void run(Runnable task) {
      machine.execute(
          life,
          () -> {
            running = this;
            try {
              task.run();
            } finally {
              running = null;
            }
          });
    }

    boolean isCurrent() {
      return running == this;
    }
  }

  private static final class Pool extends Endless {
    private final Executor threads;

    Pool(Executor threads) {
      this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
      threads.execute(task);
    }
  }

  private class Timer extends Endless implements ScheduledExecutorService {
    private final Executor soon;
    private final Executor now;

    Timer(Executor soon, Executor now) {
      this.soon = soon;
      this.now = now;
    }

    @Override
    public void execute(Runnable task) {
      soon.execute(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
      Scheduled<V> scheduled = new Scheduled<>(task);
      machine
          .scheduler()
          .afterUs(
              unit.toMicros(delay),
              () -> {
                if (!scheduled.isCancelled()) {
                  now.execute(scheduled);
                }
              });
      return scheduled;
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
        Runnable task, long first, long period, TimeUnit unit) {
      return scheduleWithFixedDelay(task, first, period, unit);
    }

    /** Only the first run can be cancelled. */
    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        Runnable task, long first, long delay, TimeUnit unit) {
      return schedule(
          () -> {
            task.run();
            var _ = scheduleWithFixedDelay(task, delay, delay, unit);
          },
          first,
          unit);
    }
  }

  private final class LoopTimer extends Timer implements LoopShares.Host {
    private final EventLoop loop;

    LoopTimer(EventLoop loop) {
      super(loop, loop::runNow);
      this.loop = loop;
    }

    @Override
    public LoopShares shares() {
      return loop.shares();
    }
  }

  /** A task of the {@link Timer}; nothing asks for its delay. */
  private static final class Scheduled<V> extends FutureTask<V> implements ScheduledFuture<V> {
    Scheduled(Callable<V> task) {
      super(task);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int compareTo(Delayed other) {
      throw new UnsupportedOperationException();
    }
  }

  /** An executor that ends only with its process. */
  private abstract static class Endless extends AbstractExecutorService {
    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
