package dev.ritsem.replication.hosting;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.log.LogWork;
import dev.ritsem.model.Clock;
import dev.ritsem.model.TokenBucket;
import dev.ritsem.replication.PartitionHandle;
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
final class LogWorkers {
  /**
   * Work that has started.
   *
   * @param end the work if it is done; empty if it was cancelled or overtaken. After a failure it
   *     is abandoned, too
   */
  record Started<W>(ActorRef<LogWorker.Command> worker, CompletionStage<Optional<W>> end) {
    /** Abandons the work after its current step, unless that is the last one. */
    void cancel() {
      worker.tell(new LogWorker.Cancel());
    }
  }

  private final ActorContext<?> parent;
  private final Executor blockingIo;
  private final LongUnaryOperator restMs;

  /**
   * @param bytesPerSecond the current limit; called on any thread
   */
  LogWorkers(
      ActorContext<?> parent, Executor blockingIo, Clock clock, DoubleSupplier bytesPerSecond) {
    this.parent = parent;
    this.blockingIo = blockingIo;
    TokenBucket throttle = new TokenBucket(Duration.ZERO);
    this.restMs =
        bytes -> throttle.pauseMsAfter(bytes, bytesPerSecond.getAsDouble(), clock.nanoTime());
  }

  /**
   * Runs work beside the log of a partition.
   *
   * @param begun empty if it cannot begin now
   */
  <W extends LogWork> Started<W> start(
      PartitionHandle partition, CompletionStage<Optional<W>> begun) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    ActorRef<LogWorker.Command> worker =
        parent.spawnAnonymous(
            LogWorker.create(new LogWorker.Parts(partition, blockingIo, restMs, done), begun));
    return new Started<>(
        worker,
        done.thenCompose(
            isDone -> isDone ? begun : CompletableFuture.completedStage(Optional.empty())));
  }
}
