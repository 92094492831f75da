package dev.ritsem.simulation;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.FlushTurns;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.LogHome;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.simulation.ContentionSimulationTest.Wait;
import java.lang.StackWalker.StackFrame;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A pool in which the tasks that hold a turn are slow, so that others wait for theirs. Only the
 * stack shows what a task is for.
 */
final class SlowTurns implements Executor {
  private static final int DELAY_MS_MAX = 100;

  private static final int FLUSH_DELAY_MS_MAX = 300;

  /** As in {@code FlushRounds}. */
  private static final int FLUSH_TURNS = 4;

  /** By the class that submits the work to a {@link FairExecutor}. */
  private static final Map<String, Wait> WAITS =
      Map.of(
          "LogTasks", Wait.FLUSH_OF_CLOSED_SEGMENTS,
          "ReplicaDirectory", Wait.LOG_OPENING,
          "ListOffsetsHandler", Wait.TIMESTAMP_SEARCH,
          "ColdReads", Wait.COLD_READ);

  private final Cluster cluster;
  private final Machine machine;
  private final Executor pool;
  private final BooleanSupplier isSlow;
  private final Set<Wait> reached;

  /** The kind of the turn that is running. */
  private @Nullable Wait running;

  private final Set<LogHome> flooded = new HashSet<>();
  private int greedyFlushes;
  private boolean isSubmittingFlush;

  SlowTurns(
      Cluster cluster, Machine machine, Executor pool, BooleanSupplier isSlow, Set<Wait> reached) {
    this.cluster = cluster;
    this.machine = machine;
    this.pool = pool;
    this.isSlow = isSlow;
    this.reached = reached;
  }

  @Override
  public void execute(Runnable task) {
    List<StackFrame> callers = callersInProduct();
    String caller = callers.isEmpty() ? "" : classOf(callers.get(0));
    switch (caller) {
      case "FairExecutor" -> takeTurn(task, callers);
      case "LogWorker" -> slowly(DELAY_MS_MAX, task);
      case "LogCleaner" ->
          pool.execute(() -> {
            lookForDirtyTopics();
            task.run();
          });
      default -> pool.execute(task);
    }
  }

  private void takeTurn(Runnable task, List<StackFrame> callers) {
    // A turn is handed on only to a task that has found all turns taken.
    boolean hasWaited = callers.get(0).getMethodName().equals("handOn");
    Wait kind = hasWaited ? running : kindOf(callers);
    boolean isFlush = kind == Wait.FLUSH_OF_CLOSED_SEGMENTS;
    if (hasWaited && kind != null && !isFlush) {
      reached.add(kind);
    }
    List<ReplicaHandle> needed = kind == Wait.LOG_OPENING ? neededButIdle() : List.of();
    long sinceMs = machine.scheduler().nowMs();
    slowly(
        isFlush ? FLUSH_DELAY_MS_MAX : DELAY_MS_MAX,
        () -> {
          if (machine.scheduler().nowMs() - sinceMs > DELAY_MS_MAX / 2
              && needed.stream().anyMatch(neededButIdle()::contains)) {
            reached.add(Wait.WAKING_REPLICA);
          }
          int greedyBefore = greedyFlushes;
          running = kind;
          try {
            task.run();
          } finally {
            running = null;
          }
          if (hasWaited && isFlush && greedyFlushes == greedyBefore) {
            reached.add(Wait.FLUSH_OF_CLOSED_SEGMENTS);
          }
          if (kind == Wait.LOG_OPENING) {
            replicas().stream().map(ReplicaHandle::home).forEach(this::flood);
          }
        });
  }

  /** Another user's topic takes all turns of the directory for flushes. */
  private void flood(LogHome home) {
    if (flooded.add(home)) {
      Executor blockingIo =
          cluster
              .process(machine.id())
              .system()
              .dispatchers()
              .lookup(ActorDispatchers.blockingIo());
      for (int i = 0; i < FLUSH_TURNS; i++) {
        keepFlushing(FlushTurns.of(home, "greedy", blockingIo));
      }
    }
  }

  private void keepFlushing(Executor turns) {
    if (isSlow.getAsBoolean()) {
      isSubmittingFlush = true;
      turns.execute(() -> {
        greedyFlushes++;
        keepFlushing(turns);
      });
      isSubmittingFlush = false;
    }
  }

  private void slowly(int delayMsMax, Runnable task) {
    machine.afterMs(
        isSlow.getAsBoolean() ? cluster.random().nextInt(delayMsMax) : 0, () -> pool.execute(task));
  }

  private List<ReplicaHandle> neededButIdle() {
    return replicas().stream().filter(SlowTurns::isNeededButIdle).toList();
  }

  private static boolean isNeededButIdle(ReplicaHandle replica) {
    IdleState idle = replica.idle();
    return idle != null && idle.isNeeded();
  }

  /** The cleaner has one thread, so one of two topics waits. */
  private void lookForDirtyTopics() {
    if (!reached.contains(Wait.COMPACTION)
        && replicas().stream()
                .filter(SlowTurns::isDirty)
                .map(one -> one.id().topic())
                .distinct()
                .count()
            > 1) {
      reached.add(Wait.COMPACTION);
    }
  }

  private static boolean isDirty(ReplicaHandle replica) {
    Log log = replica.status().log();
    try {
      return log != null
          && log.config().compacts()
          && !log.integrity().isSuspect()
          && log.cleaning().candidate(replica.home().cleanedUpTo(log)).isWorthCleaning();
    } catch (LogIoException e) {
      return false;
    }
  }

  private List<ReplicaHandle> replicas() {
    return cluster.isRunning(machine.id())
        ? cluster.process(machine.id()).replicas().all().stream()
            .map(ReplicaHandle.class::cast)
            .toList()
        : List.of();
  }

  private @Nullable Wait kindOf(List<StackFrame> callers) {
    if (isSubmittingFlush) {
      return Wait.FLUSH_OF_CLOSED_SEGMENTS;
    }
    // LogTasks also gives turns to truncations and rebuilds, but not from this method.
    return callers.stream()
        .filter(
            frame -> !classOf(frame).equals("LogTasks") || frame.getMethodName().contains("turnOf"))
        .map(frame -> WAITS.get(classOf(frame)))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** The nearest first, without the wrapper that a node puts around its pools. */
  private static List<StackFrame> callersInProduct() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .filter(frame ->
                    frame.getClassName().startsWith("dev.ritsem.base.")
                        || frame.getClassName().startsWith("dev.ritsem.broker."))
                // A directory's share of the pool only passes tasks on.
                .dropWhile(frame -> Set.of("DirectoryThreads", "Limiter").contains(classOf(frame)))
                .limit(8)
                .toList());
  }

  private static String classOf(StackFrame frame) {
    String name = frame.getClassName();
    return name.substring(name.lastIndexOf('.') + 1);
  }
}
