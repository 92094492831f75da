package dev.ritsem.testkit;

import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.node.internal.akka.TicklessScheduler;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The scheduler of an actor system that follows a {@link TestClock}: tasks that become due when the
 * clock is moved run at once. A periodic task runs once per move.
 *
 * <p>Akka creates it by reflection, so the configuration has the number of its clock.
 */
final class ClockScheduler extends TicklessScheduler {
  private static final String CLOCK = "ritsem.testkit.clock";

  /** A journal call that is in progress when the clock moves has not really taken that long. */
  private static final Config PATIENT_JOURNAL =
      ConfigFactory.parseString(
          "circuit-breaker.call-timeout = 0s, recovery-event-timeout = 3650d");

  private static final Map<Long, TestClock> CLOCKS = new ConcurrentHashMap<>();
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final TestClock clock;
  private final Set<Timer> timers = ConcurrentHashMap.newKeySet();
  private final Runnable onMove = this::moved;

  /** Guarded by this. */
  private boolean closed;

  /**
   * Akka's way of making a scheduler.
   *
   * @param config of the actor system
   */
  public ClockScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    super(config, log, threads);
    this.clock = clockOf(config);
    clock.listen(onMove);
  }

  /** Makes a clock known, for as long as the registration is not closed. */
  static Registration register(TestClock clock) {
    long number = NUMBERS.incrementAndGet();
    CLOCKS.put(number, clock);
    return new Registration(number);
  }

  /** A clock that actor systems can be configured with. */
  record Registration(long number) implements AutoCloseable {
    /** What makes an actor system's scheduler follow the clock. */
    Config config() {
      return ConfigFactory.parseMap(
              Map.of(
                  "akka.scheduler.implementation", ClockScheduler.class.getName(), CLOCK, number))
          .withFallback(PATIENT_JOURNAL.atPath("ritsem.journal"))
          .withFallback(PATIENT_JOURNAL.atPath("ritsem.snapshots"));
    }

    @Override
    public void close() {
      CLOCKS.remove(number);
    }
  }

  private static TestClock clockOf(Config config) {
    TestClock known = CLOCKS.get(config.getLong(CLOCK));
    if (known == null) {
      throw new IllegalStateException("the test clock is closed");
    }
    return known;
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    if (task instanceof TaskRunOnClose) {
      return super.scheduleOnce(delay, task, executor);
    }
    Timer timer = new Timer(clock.nanoTime() + delay.toNanos(), task, executor);
    timers.add(timer);
    timer.start();
    return timer;
  }

  private synchronized void moved() {
    if (!closed) {
      timers.forEach(Timer::start);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    clock.forget(onMove);
    super.close();
  }

  /** A task that is started again, for the rest of its time, whenever the clock was moved. */
  private final class Timer implements Runnable, Cancellable {
    private final long dueNanos;
    private final Runnable task;
    private final ExecutionContext executor;
    private @Nullable Cancellable started;

    Timer(long dueNanos, Runnable task, ExecutionContext executor) {
      this.dueNanos = dueNanos;
      this.task = task;
      this.executor = executor;
    }

    synchronized void start() {
      if (started == null || started.cancel()) {
        long restNanos = Math.max(0, dueNanos - clock.nanoTime());
        started =
            ClockScheduler.super.scheduleOnce(
                new FiniteDuration(restNanos, TimeUnit.NANOSECONDS), this, executor);
      }
    }

    @Override
    public void run() {
      timers.remove(this);
      task.run();
    }

    @Override
    public synchronized boolean cancel() {
      timers.remove(this);
      return started != null && started.cancel();
    }

    @Override
    public synchronized boolean isCancelled() {
      return started != null && started.isCancelled();
    }
  }
}
