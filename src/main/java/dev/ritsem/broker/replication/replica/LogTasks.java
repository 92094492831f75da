package dev.ritsem.broker.replication.replica;

import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.concurrent.TaskSlot;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Blocking tasks of one log on the blocking-I/O dispatcher: one at a time, the most urgent first.
 * Notifies the log's owner with {@link LogOwnerCommand.TaskDone}.
 */
final class LogTasks {
  /** In order of urgency. */
  enum Task {
    /** Removes records from the end, durably. Meanwhile only this task changes the log. */
    TRUNCATION,
    /**
     * Makes everything durable that was in the log when it began, or only the oldest of many closed
     * segments: then another flush is due.
     */
    FLUSH,
    /** Rebuilds damaged indexes and producer snapshots, which reads a segment. */
    INDEX_REBUILD,
    /** Closes the log and repairs its files. */
    REPAIR,
    CLOSE,
    DELETE
  }

  /** How many closed segments a flush covers in one turn. Without a turn, it covers one. */
  private static final int SEGMENTS_PER_TURN = 16;

  private final LogHome home;
  private final BrokerTopicMetrics metrics;
  private final Clock clock;
  private final Executor blockingIo;
  private final ActorContext<LogOwnerCommand> owner;
  private final Set<Task> due = EnumSet.noneOf(Task.class);
  private @Nullable Task running;

  /** The running task, while it is a flush that waits for its turn. */
  private final TaskSlot awaitingTurn = new TaskSlot();

  /** What the next truncation removes. */
  private Runnable truncation = () -> {};

  private @Nullable LogRepair repair;

  LogTasks(
      ReplicaHandle partition,
      Clock clock,
      Executor blockingIo,
      ActorContext<LogOwnerCommand> owner) {
    this.home = partition.home();
    this.metrics = partition.metrics();
    this.clock = clock;
    this.blockingIo = home.threads().of(blockingIo);
    this.owner = owner;
  }

  boolean isRunning() {
    return running != null;
  }

  /** Runs a task after the current one. */
  void doSoon(Task task, Log log) {
    due.add(task);
    doNext(log);
  }

  /** Truncates the log after the current task, but before a flush that waits for its turn. */
  void truncateSoon(Runnable next, Log log) {
    truncation = next;
    if (dropAwaitingTurn()) {
      due.add(Task.FLUSH);
    }
    doSoon(Task.TRUNCATION, log);
  }

  /** Repairs the log after the current task, in place of those that have not begun. */
  void repairSoon(LogRepair next, Log log) {
    repair = next;
    forgetAll();
    doSoon(Task.REPAIR, log);
  }

  /** Starts a flush, unless a task is running; the owner then calls this again. */
  void flushUnlessBusy(Log log) {
    if (running == null) {
      doSoon(Task.FLUSH, log);
    }
  }

  void doNext(Log log) {
    if (running != null || due.isEmpty()) {
      return;
    }
    Task next = due.iterator().next();
    due.remove(next);
    running = next;
    boolean takesTurn = next == Task.FLUSH && flushesInTurn(log);
    owner.pipeToSelf(
        CompletableFuture.supplyAsync(
                () -> run(next, log, takesTurn ? SEGMENTS_PER_TURN : 1),
                takesTurn ? turnOf(log) : executorOf(next, log))
            .thenCompose(end -> end),
        (nothing, fault) -> new LogOwnerCommand.TaskDone(next, fault));
  }

  /** Closed segments wait for a turn, except for a single one if the topic asks for flushes. */
  private static boolean flushesInTurn(Log log) {
    boolean asksForFlushes =
        log.config().flushMessages() < Long.MAX_VALUE || log.config().flushMs() < Long.MAX_VALUE;
    return asksForFlushes
        ? log.endOfFlushStep(1) < Long.MAX_VALUE
        : log.hasUnflushedClosedSegments();
  }

  private Executor turnOf(Log log) {
    return flush -> awaitingTurn.offer(flush, home.flushes().inTurn(log.id().topic(), blockingIo));
  }

  private Executor executorOf(Task task, Log log) {
    return switch (task) {
      case TRUNCATION -> home.replays().truncations(log.id().topic(), blockingIo);
      case INDEX_REBUILD -> home.replays().rebuilds(log.id().topic(), blockingIo);
      case FLUSH ->
          flushesInRound(log)
              ? flush -> home.flushes().execute(flush, blockingIo, owner.getExecutionContext())
              : blockingIo;
      case REPAIR, CLOSE, DELETE -> blockingIo;
    };
  }

  /** Appends may wait for the flush. But closed segments can be many, and all logs would wait. */
  static boolean flushesInRound(Log log) {
    return log.config().flushMessages() < Long.MAX_VALUE && !log.hasUnflushedClosedSegments();
  }

  /** The owner has got {@link LogOwnerCommand.TaskDone}. */
  void ended() {
    running = null;
  }

  /** Drops the tasks that have not begun, also a flush that waits for its turn. */
  void forgetAll() {
    due.clear();
    var _ = dropAwaitingTurn();
  }

  private boolean dropAwaitingTurn() {
    boolean waited = awaitingTurn.drop();
    if (waited) {
      running = null;
    }
    return waited;
  }

  /** On the blocking-I/O dispatcher. Returns the end of the task, which others may bring about. */
  private CompletionStage<Void> run(Task task, Log log, int closedSegmentsMax) {
    switch (task) {
      case TRUNCATION -> {
        return log.changeFiles(() -> truncate(log));
      }
      case FLUSH -> {
        long begunNanos = clock.nanoTime();
        log.flushUpTo(log.endOfFlushStep(closedSegmentsMax));
        metrics.flushed(clock.nanoTime() - begunNanos);
      }
      case INDEX_REBUILD -> log.derivedFiles().rebuild();
      case REPAIR -> {
        return log.changeFiles(() -> home.repair(log, Objects.requireNonNull(repair)));
      }
      case CLOSE -> log.close();
      case DELETE -> home.delete(log);
    }
    return CompletableFuture.completedStage(null);
  }

  private CompletionStage<Void> truncate(Log log) {
    truncation.run();
    return home.checkpointTruncation(log);
  }
}
