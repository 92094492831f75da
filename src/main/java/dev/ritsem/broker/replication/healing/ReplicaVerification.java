package dev.ritsem.broker.replication.healing;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.LogWorkers;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The verification of one replica's whole log. A repair opens the log again, often because of
 * damage that this verification has found; it then continues in the new log.
 */
final class ReplicaVerification extends AbstractBehavior<ReplicaVerification.Command> {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** Attempts in a row that verify no further segment: about a minute. */
  private static final int ATTEMPTS_MAX = 600;

  sealed interface Command {}

  private record Attempt() implements Command {}

  private record Ended(Log log, LogVerification work, boolean done, @Nullable Throwable fault)
      implements Command {}

  /**
   * What a verification has found.
   *
   * @param rebuiltFiles the number of damaged indexes and producer snapshots
   * @param failure why it is incomplete; null if it is complete
   */
  record Result(List<OffsetRange> damaged, int rebuiltFiles, @Nullable String failure) {
    Result(List<OffsetRange> damaged, @Nullable String failure) {
      this(damaged, 0, failure);
    }

    static final Result INTACT = new Result(List.of(), null);

    static String reason(Throwable fault) {
      Throwable cause = CompletionCause.of(fault);
      return Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
    }
  }

  /**
   * @param bytesPerSecond the current limit; called on any thread
   * @param onRead receives the bytes of each step, on any thread
   */
  record Parts(
      TopicIdPartition id,
      ReplicaRegistry registry,
      Clock clock,
      Executor blockingIo,
      DoubleSupplier bytesPerSecond,
      LongConsumer onRead,
      CompletableFuture<Result> result) {}

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final LogWorkers workers;
  private final long startMs;
  private final SortedSet<OffsetRange> damaged =
      new TreeSet<>(Comparator.comparingLong(OffsetRange::from));
  private @Nullable LogVerification overtaken;
  private long nextOffset;
  private int rebuiltFiles;
  private int attempts;

  private ReplicaVerification(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.startMs = parts.clock().nowMs();
    this.workers =
        new LogWorkers(context, parts.blockingIo(), parts.clock(), parts.bytesPerSecond());
    context.getSelf().tell(new Attempt());
  }

  static Behavior<Command> create(Parts parts) {
    return Supervised.replaceable(
        "verification",
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> new ReplicaVerification(context, timers, parts))));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Attempt.class, message -> onAttempt())
        .onMessage(Ended.class, this::onEnded)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onAttempt() {
    ReplicaHandle replica = parts.registry().find(parts.id().topicId(), parts.id().partition());
    if (replica == null || replica.isUnwritten()) {
      return finish(null);
    }
    if (replica.status().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR) {
      return finish("the replica is offline");
    }
    if (++attempts > ATTEMPTS_MAX) {
      return finish("the log was closed repeatedly");
    }
    IdleState idle = replica.idle();
    Log log = replica.log();
    if (idle != null) {
      getContext().pipeToSelf(idle.whenOpen(), (open, fault) -> new Attempt());
    } else if (log == null || !log.isOpen()) {
      timers.startSingleTimer(new Attempt(), RETRY_DELAY);
    } else {
      LogVerification work =
          overtaken == null
              ? LogVerification.from(log, 0, parts.onRead())
              : overtaken.continuedIn(log);
      getContext()
          .pipeToSelf(
              workers.start(replica, CompletableFuture.completedStage(Optional.of(work))).end(),
              (done, fault) -> new Ended(log, work, done != null && done.isPresent(), fault));
    }
    return this;
  }

  private Behavior<Command> onEnded(Ended ended) {
    // A log that was replaced by its repaired successor still knows its damage.
    damaged.addAll(ended.log().integrity().damage());
    rebuiltFiles += ended.work().damagedDerivedFiles();
    if (ended.done()) {
      return finish(null);
    }
    if (ended.fault() != null && ended.log().isOpen()) {
      return finish(Result.reason(ended.fault()));
    }
    overtaken = ended.work();
    if (ended.work().nextOffset() > nextOffset) {
      nextOffset = ended.work().nextOffset();
      attempts = 0;
    }
    return onAttempt();
  }

  private Behavior<Command> finish(@Nullable String failure) {
    // Between two attempts a log can be opened, found damaged by another reader, and replaced.
    damaged.addAll(
        parts.registry().repairMetrics().repairedSince(parts.id().topicPartition(), startMs));
    parts.result().complete(new Result(List.copyOf(damaged), rebuiltFiles, failure));
    return Behaviors.stopped();
  }

  private Behavior<Command> onPostStop() {
    parts
        .result()
        .complete(new Result(List.copyOf(damaged), rebuiltFiles, "the verification was stopped"));
    return this;
  }
}
