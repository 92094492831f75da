package dev.ritsem.broker.server.handler;

import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.coordinator.transaction.TransactionRequest;
import dev.ritsem.broker.coordinator.transaction.TransactionStateMachine;
import java.util.concurrent.CompletableFuture;

/** Transaction coordinators that record requests and have scripted responses. */
public final class RecordedTransactions
    extends RecordedCoordinators<TransactionRequest, TransactionStateMachine> {
  public TransactionCoordinator coordinator() {
    return new TransactionCoordinator(
        this,
        () -> CompletableFuture.completedFuture(1_000L),
        () -> 0,
        SystemClock.INSTANCE,
        (delayMs, task) -> {},
        new PatternThread(Runnable::run, () -> 0));
  }
}
