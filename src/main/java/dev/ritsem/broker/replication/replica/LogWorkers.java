package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.limit.TokenBucket;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.LogWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Starts a {@link LogWorker} for each work of one kind. Together they keep to one limit of bytes
 * per second. For the thread of the actor that chooses the work; they end with it.
 */
public final class LogWorkers {
  /**
   * Work that has started.
   *
   * @param end the work if it is done; empty if it was cancelled or overtaken. After a failure it
   *     is abandoned, too
   */
  public record Started<W>(ActorRef<LogWorker.Command> worker, CompletionStage<Optional<W>> end) {
    /** Abandons the work after its current step, unless that is the last one. */
    public void cancel() {
      worker.tell(new LogWorker.Cancel());
    }
  }

  private final ActorContext<?> parent;
  private final Executor blockingIo;
  private final LongUnaryOperator restMs;

  /**
   * @param bytesPerSecond the current limit; called on any thread
   */
  public LogWorkers(
      ActorContext<?> parent, Executor blockingIo, Clock clock, DoubleSupplier bytesPerSecond) {
    this(parent, blockingIo, clock, bytesPerSecond, new TokenBucket(Duration.ZERO));
  }

  /** The same for work that shares its limit with the workers of other actors. */
  public LogWorkers(
      ActorContext<?> parent,
      Executor blockingIo,
      Clock clock,
      DoubleSupplier bytesPerSecond,
      TokenBucket throttle) {
    this.parent = parent;
    this.blockingIo = blockingIo;
    this.restMs =
        bytes -> throttle.pauseMsAfter(bytes, bytesPerSecond.getAsDouble(), clock.nanoTime());
  }

  /**
   * Runs work beside the log of a partition.
   *
   * @param begun empty if it cannot begin now
   */
  public <W extends LogWork> Started<W> start(
      ReplicaHandle partition, CompletionStage<Optional<W>> begun) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Executor threads = partition.threads().of(blockingIo);
    ActorRef<LogWorker.Command> worker =
        parent.spawnAnonymous(
            LogWorker.create(new LogWorker.Parts(partition, threads, restMs, done), begun));
    return new Started<>(
        worker,
        done.thenCompose(
            isDone -> isDone ? begun : CompletableFuture.completedStage(Optional.empty())));
  }
}
