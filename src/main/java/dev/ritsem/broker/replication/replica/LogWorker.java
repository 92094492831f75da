package dev.ritsem.broker.replication.replica;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link LogWork} to its end: each step on blocking I/O, each commit in the turn of the
 * log's owner, and a rest after each if the throttle asks for one.
 */
final class LogWorker extends AbstractBehavior<LogWorker.Command> {
  sealed interface Command {}

  /** Abandon the work after its current step. */
  record Cancel() implements Command, DeadLetterSuppression {}

  private record Begun(@Nullable LogWork work, @Nullable Throwable fault) implements Command {}

  private record StepDue(LogWork work, boolean hasRested) implements Command {}

  private record Stepped(LogWork work, LogWork.@Nullable Step step, @Nullable Throwable fault)
      implements Command {}

  private record Ended(boolean done, @Nullable Throwable fault) implements Command {}

  /**
   * @param restMs the pause after so many bytes
   * @param done gets whether the work is done, or its failure
   */
  record Parts(
      ReplicaHandle partition,
      Executor blockingIo,
      LongUnaryOperator restMs,
      CompletableFuture<Boolean> done) {}

  /** After this time a resting worker looks whether the limit has changed. */
  private static final long REST_MS_MAX = 1_000;

  private static final long LATER_MS = 100;

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private @Nullable LogWork resting;
  private boolean cancelled;

  /** The work, once nothing runs on it any more; empty if it needs no abandoning. */
  private CompletionStage<? extends Optional<? extends LogWork>> unfinished;

  private LogWorker(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Parts parts,
      CompletionStage<? extends Optional<? extends LogWork>> begun) {
    super(context);
    this.unfinished = begun;
    this.timers = timers;
    this.parts = parts;
  }

  static <W extends LogWork> Behavior<Command> create(
      Parts parts, CompletionStage<Optional<W>> begun) {
    return Supervised.replaceable(
        "log-worker",
        Behaviors.setup(context -> {
          context.pipeToSelf(
              begun, (work, fault) -> new Begun(work == null ? null : work.orElse(null), fault));
          return Behaviors.withTimers(timers -> new LogWorker(context, timers, parts, begun));
        }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Begun.class, this::onBegun)
        .onMessage(StepDue.class, this::onStepDue)
        .onMessage(Stepped.class, this::onStepped)
        .onMessage(Cancel.class, this::onCancel)
        .onMessage(Ended.class, this::onEnded)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onBegun(Begun begun) {
    LogWork work = begun.work();
    return work == null ? onEnded(new Ended(/* done= */ false, begun.fault())) : step(work);
  }

  private Behavior<Command> onStepDue(StepDue due) {
    return due.hasRested() ? step(due.work()) : rest(due.work(), 0);
  }

  private Behavior<Command> step(LogWork work) {
    resting = null;
    if (cancelled) {
      return abandon(work, null);
    }
    CompletionStage<LogWork.Step> stepped =
        CompletableFuture.supplyAsync(work::step, parts.blockingIo()).thenCompose(this::commit);
    unfinished = stepped.handle((step, fault) -> Optional.of(work));
    getContext().pipeToSelf(stepped, (step, fault) -> new Stepped(work, step, fault));
    return this;
  }

  /** On any thread. The work finds out by itself whether the change was made. */
  private CompletionStage<LogWork.Step> commit(LogWork.Step step) {
    return step instanceof LogWork.Commit commit
        ? parts
            .partition()
            .runOnLog("a segment update", commit.change()::test)
            .thenApply(made -> new LogWork.More(commit.bytes()))
        : CompletableFuture.completedStage(step);
  }

  private Behavior<Command> onStepped(Stepped stepped) {
    if (stepped.fault() != null) {
      return abandon(stepped.work(), stepped.fault());
    }
    if (stepped.step() instanceof LogWork.Later) {
      return restFor(stepped.work(), LATER_MS);
    }
    if (!(stepped.step() instanceof LogWork.More more)) {
      return onEnded(new Ended(stepped.step() == LogWork.End.DONE, null));
    }
    return rest(stepped.work(), more.bytes());
  }

  private Behavior<Command> rest(LogWork work, long bytes) {
    return restFor(work, parts.restMs().applyAsLong(bytes));
  }

  private Behavior<Command> restFor(LogWork work, long restMs) {
    if (restMs <= 0 || cancelled) {
      return step(work);
    }
    resting = work;
    timers.startSingleTimer(
        StepDue.class,
        new StepDue(work, restMs <= REST_MS_MAX),
        Duration.ofMillis(Math.min(restMs, REST_MS_MAX)));
    return this;
  }

  private Behavior<Command> onCancel(Cancel cancel) {
    cancelled = true;
    timers.cancelAll();
    return resting == null ? this : step(resting);
  }

  private Behavior<Command> abandon(LogWork work, @Nullable Throwable cause) {
    CompletionStage<Void> abandoned = CompletableFuture.runAsync(work::abandon, parts.blockingIo());
    unfinished = abandoned.thenApply(nothing -> Optional.empty());
    getContext()
        .pipeToSelf(
            abandoned,
            (nothing, fault) -> new Ended(/* done= */ false, cause == null ? fault : cause));
    return this;
  }

  private Behavior<Command> onEnded(Ended ended) {
    end(ended.done(), ended.fault());
    return Behaviors.stopped();
  }

  /** After a failure of this actor, or a stop of its parent, the work counts as cancelled. */
  private Behavior<Command> onPostStop() {
    if (!parts.done().isDone()) {
      Callbacks.onComplete(
          unfinished.thenAcceptAsync(work -> work.ifPresent(LogWork::abandon), parts.blockingIo()),
          (nothing, fault) -> end(/* done= */ false, fault));
    }
    return this;
  }

  private void end(boolean done, @Nullable Throwable fault) {
    if (fault == null) {
      parts.done().complete(done);
    } else {
      parts.done().completeExceptionally(fault);
    }
  }
}
