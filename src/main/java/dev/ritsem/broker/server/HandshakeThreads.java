package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.time.Clock;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of the TLS handshakes that remoting accepts. A client without a certificate can
 * make one take a third of a second, and Akka would run it on a thread that established links need.
 * Here the address that has used the least time is next. Thread-safe.
 *
 * <p>Akka cannot resume a handshake later, so its thread waits. Its dispatcher is a fork-join pool,
 * which replaces a thread that waits in {@link CompletableFuture#join}. The caller must bound the
 * number of connections.
 */
public final class HandshakeThreads {
  private final HandshakeTurns turns;

  public HandshakeThreads(int threads, Clock clock) {
    this.turns =
        new HandshakeTurns(
            FairExecutor.leastUsedFirst(
                IdleThreads.of("ritsem-node-handshake", threads), threads, clock::threadCpuNanos),
            threads);
  }

  /** The tasks of one connection, which has one at a time. */
  public final class Tasks {
    /** Null unless a task waits or runs. Guarded by this, like the next one. */
    private @Nullable Runnable giveUp;

    private boolean isClosed;

    /**
     * Returns when the task has run.
     *
     * @throws CancellationException if the connection is closed before the task begins
     */
    public void run(String address, long receivedBytes, Runnable task) {
      FairExecutor.Place place = turns.place(address, receivedBytes);
      try {
        submit(place, task).join();
      } finally {
        synchronized (this) {
          giveUp = null;
        }
      }
    }

    private synchronized CompletableFuture<Void> submit(FairExecutor.Place place, Runnable task) {
      if (isClosed) {
        throw new CancellationException("the connection is closed");
      }
      CompletableFuture<Void> done = CompletableFuture.runAsync(task, place);
      giveUp =
          () -> {
            if (place.leave()) {
              done.cancel(false);
            }
          };
      return done;
    }

    /**
     * Drops the waiting task and all later ones, unless the handshake is over.
     *
     * @param isUnfinished not asked while there is a task, which may hold the engine's lock
     * @return whether the handshake was unfinished
     */
    public synchronized boolean closeIf(BooleanSupplier isUnfinished) {
      isClosed = giveUp != null || isUnfinished.getAsBoolean();
      if (giveUp != null) {
        giveUp.run();
      }
      return isClosed;
    }
  }
}
