package dev.ritsem.broker.server.handler;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.SlowClients;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
  private final String account;

  /** Of the readings that wait for their turn. */
  private final List<FairExecutor.Place> places = new ArrayList<>(0);

  private long startNanos;
  private boolean isEnded;

  public ReadingTurns(LongRounds rounds, Clock clock, Connection connection) {
    this(rounds, clock, connection, connection.account());
  }

  /** The same for a request that a node sends for a user. */
  public ReadingTurns(LongRounds rounds, Clock clock, Connection connection, String account) {
    this.account = account;
    this.rounds = rounds;
    this.clock = clock;
    this.connection = connection;
  }

  /** Reads at once, or in the client's turn if it is slow. */
  public void take(Runnable reading) {
    if (isEnded) {
      return;
    }
    SlowClients slow = rounds.culprits();
    if (slow.contain(connection.eventLoop(), account)) {
      FairExecutor.Place place = slow.place(connection.eventLoop(), account);
      places.add(place);
      Callbacks.logFailure(
          CompletableFuture.runAsync(
              () -> {
                places.remove(place);
                run(reading);
              },
              place));
    } else {
      run(reading);
    }
  }

  /** Drops waiting and later readings. They would keep a request that is no longer charged. */
  public void end() {
    isEnded = true;
    for (FairExecutor.Place place : places) {
      var _ = place.leave();
    }
  }

  private void run(Runnable reading) {
    startNanos = clock.nanoTime();
    rounds.of(connection.eventLoop()).run(() -> account, reading);
    rounds.culprits().worked(account, startNanos);
  }

  /** Whether the present reading should leave further partitions for the next request. */
  public boolean isTimeUp() {
    return clock.nanoTime() - startNanos > READING_NANOS_MAX;
  }
}
