package dev.ritsem.broker.server.handler;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.SlowClients;
import java.util.concurrent.TimeUnit;

/**
 * Bounds how long one fetch keeps its event loop busy. Records can take long to read, for example
 * if they inflate, and one append can wake thousands of requests. Used on the event loop.
 */
public final class ReadingTurns {
  private static final long READING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private final LongRounds rounds;
  private final Clock clock;
  private final Connection connection;
  private long startNanos;

  public ReadingTurns(LongRounds rounds, Clock clock, Connection connection) {
    this.rounds = rounds;
    this.clock = clock;
    this.connection = connection;
  }

  /** Reads at once, or in the client's turn if it is slow. */
  public void take(Runnable reading) {
    SlowClients slow = rounds.culprits();
    if (slow.contain(connection.account())) {
      Callbacks.logFailure(
          slow.nextTurn(connection, connection.account()).thenRun(() -> run(reading)));
    } else {
      run(reading);
    }
  }

  private void run(Runnable reading) {
    startNanos = clock.nanoTime();
    reading.run();
    rounds.culprits().worked(connection.account(), startNanos);
    rounds.of(connection.eventLoop()).worked(connection.account(), startNanos);
  }

  /** Whether the present reading should leave further partitions for the next request. */
  public boolean isTimeUp() {
    return clock.nanoTime() - startNanos > READING_NANOS_MAX;
  }
}
