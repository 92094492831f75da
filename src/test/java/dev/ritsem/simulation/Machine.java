package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The machine of a process: a disk, a clock, and whether the process runs, is paused, or has ended.
 * All actions of a process use {@link #execute}: an ended process drops them, and a paused one
 * (SIGSTOP) runs them when it continues.
 */
final class Machine {
  private final BrokerId id;
  private final Scheduler scheduler;
  private final MachineClock clock;
  private final SimulatedDisk disk = new SimulatedDisk();
  private final Forgeries forgeries = new Forgeries();
  private final Deque<Runnable> backlog = new ArrayDeque<>();

  /** Counts the processes: which one a timer or a message was meant for. */
  private int life;

  private boolean alive;
  private boolean paused;
  private long pausedAtMs;
  private long resumedAtMs;
  private long stoodStillMs;

  /** The thread of the simulation while it runs an action of the process; otherwise null. */
  private volatile @Nullable Thread executing;

  /** Whether the disk refuses all changes, because the process is about to die. */
  private boolean dying;

  private Runnable afterAction = () -> {};

  Machine(BrokerId id, Scheduler scheduler, MachineClock clock) {
    this.id = id;
    this.scheduler = scheduler;
    this.clock = clock;
    disk.stampWith(clock::nowMs);
  }

  BrokerId id() {
    return id;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  MachineClock clock() {
    return clock;
  }

  SimulatedDisk disk() {
    return disk;
  }

  Forgeries forgeries() {
    return forgeries;
  }

  int life() {
    return life;
  }

  boolean isAlive() {
    return alive;
  }

  /** Whether the current action is the last one, and its changes of the disk throw. */
  boolean isDying() {
    return dying;
  }

  boolean isPaused() {
    return paused;
  }

  /** A process begins. */
  int started() {
    alive = true;
    paused = false;
    stoodStillMs = 0;
    return ++life;
  }

  /** The process is killed; the machine, and all that was written, stays. */
  void killed() {
    died();
    disk.killProcess();
  }

  /** Power loss: the disk loses data that was not flushed. */
  void lostPower(Random random) {
    died();
    disk.crash(random);
  }

  /**
   * Lets the process, or the next one if there is none, die within an operation that makes several
   * changes to the disk.
   *
   * @param changes how many more succeed
   * @param death ends the process, after the action that has met the first failure
   */
  void dieAfter(int changes, Runnable death) {
    int[] left = {changes};
    disk.beforeChange(() -> {
      if (left[0]-- == 0 && !dying) {
        dying = true;
        scheduler.afterMs(0, death);
      }
      if (dying) {
        throw new UncheckedIOException(new IOException("the process dies"));
      }
    });
  }

  /** Withdraws {@link #dieAfter}, unless the process is dying already. */
  void spare() {
    if (!dying) {
      disk.beforeChange(() -> {});
    }
  }

  /** Sets what follows each action of the process. */
  void afterAction(Runnable listener) {
    afterAction = listener;
  }

  /** The current action continues on another thread; see {@link Baton}. */
  void continuesOn(Thread thread) {
    executing = thread;
  }

  /** Whether the caller is an action of the process. */
  boolean isExecuting() {
    return Thread.currentThread().equals(executing);
  }

  private void died() {
    dying = false;
    spare();
    alive = false;
    paused = false;
    backlog.clear();
  }

  void paused() {
    if (alive && !paused) {
      paused = true;
      pausedAtMs = scheduler.nowMs();
    }
  }

  /**
   * When the process last went on after it had stood still for so long, in simulated time; -1 if it
   * never did.
   */
  long stoodStillUntilMs(long atLeastMs) {
    return stoodStillMs >= atLeastMs ? resumedAtMs : -1;
  }

  void resumed() {
    if (!paused) {
      return;
    }
    paused = false;
    resumedAtMs = scheduler.nowMs();
    stoodStillMs = resumedAtMs - pausedAtMs;
    while (!backlog.isEmpty() && alive && !paused) {
      backlog.removeFirst().run();
    }
  }

  /** Does something in the process that lives now, or drops it if that one is dead by then. */
  void execute(int inLife, Runnable action) {
    if (!alive || dying || inLife != life) {
      return;
    }
    if (paused) {
      backlog.addLast(() -> execute(inLife, action));
      return;
    }
    executing = Thread.currentThread();
    try {
      action.run();
    } catch (UncheckedIOException e) {
      if (!dying) {
        throw e;
      }
    } finally {
      executing = null;
    }
    afterAction.run();
  }

  /** A timer of the process that lives now. */
  void afterMs(long delayMs, Runnable action) {
    int inLife = life;
    scheduler.afterMs(delayMs, () -> execute(inLife, action));
  }
}
