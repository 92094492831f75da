package dev.ritsem.simulation;

import dev.ritsem.base.concurrent.UnorderedTask;
import dev.ritsem.simulation.ContentionSimulationTest.Wait;
import dev.ritsem.simulation.SimulatedThreads.EventLoop;
import dev.ritsem.wire.transport.LoopBacklogs;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the actors of an event loop through the product's {@code LoopBacklog}, as {@code
 * PollingEventLoop} does. A turn takes no simulated time, so the backlog has a clock of its own.
 */
final class BusyLoop implements Executor {
  private static final int SLICE_NANOS = (int) UnorderedTask.SLICE.toNanos();

  /** So short that one or two actors fill it. */
  private static final long TURN_NANOS = SLICE_NANOS;

  private static final int FRAMES_MAX = 24;
  private static final int ONE_IN_STALLS = 300;
  private static final int STALL_MS_MAX = 60;

  private final EventLoop loop;
  private final Executor queue;
  private final Random random;
  private final Set<Wait> reached;
  private final Consumer<UnorderedTask> backlog;
  private long nanos;
  private long lastQueued;
  private long lastRun;

  /** The actor that is running, if it has used up its slice. */
  private @Nullable UnorderedTask slow;

  BusyLoop(EventLoop loop, Executor queue, Random random, Set<Wait> reached) {
    this.loop = loop;
    this.queue = queue;
    this.random = random;
    this.reached = reached;
    this.backlog = LoopBacklogs.of(queue, loop::isCurrent, () -> nanos, TURN_NANOS);
  }

  @Override
  public void execute(Runnable task) {
    if (task instanceof UnorderedTask actor) {
      if (actor.equals(slow)) {
        reached.add(Wait.ACTOR_WITH_MESSAGES_LEFT);
      }
      backlog.accept(new TimedTurn(actor, ++lastQueued));
    } else {
      if (!reached.contains(Wait.TRANSACTIONAL_COMMIT) && resumesAccount()) {
        reached.add(Wait.TRANSACTIONAL_COMMIT);
      }
      queue.execute(task);
    }
  }

  /** {@code CoordinatorTurns} asks for a turn there only if work has waited during a pause. */
  private static boolean resumesAccount() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .limit(FRAMES_MAX)
                .anyMatch(frame -> frame.getMethodName().equals("resumeUnless")));
  }

  private final class TimedTurn implements UnorderedTask {
    private final UnorderedTask actor;
    private final long number;

    TimedTurn(UnorderedTask actor, long number) {
      this.actor = actor;
      this.number = number;
    }

    @Override
    public void run() {
      if (number < lastRun) {
        reached.add(Wait.OVERTAKEN_ACTOR);
      }
      lastRun = number;
      int tookNanos = random.nextInt(2 * SLICE_NANOS);
      nanos += tookNanos;
      slow = tookNanos >= SLICE_NANOS ? actor : null;
      actor.run();
      slow = null;
      if (random.nextInt(ONE_IN_STALLS) == 0) {
        loop.stallFor(1 + random.nextInt(STALL_MS_MAX));
      }
    }

    @Override
    public String name() {
      return actor.name();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof TimedTurn turn && actor.equals(turn.actor);
    }

    @Override
    public int hashCode() {
      return actor.hashCode();
    }
  }
}
