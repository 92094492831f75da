package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The accounts whose requests have just kept an event loop busy for long. Their next ones take
 * turns, and the loop serves all other connections between two turns. Thread-safe.
 */
public final class SlowClients {
  public static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Clock clock;
  private final Map<String, Long> slowUntil = new ConcurrentHashMap<>();
  private final Map<ScheduledExecutorService, FairExecutor> turns = new ConcurrentHashMap<>();

  public SlowClients(Clock clock) {
    this.clock = clock;
  }

  public boolean contain(String account) {
    if (slowUntil.isEmpty()) {
      return false;
    }
    long now = clock.nanoTime();
    slowUntil.values().removeIf(until -> now - until > 0);
    return slowUntil.containsKey(account);
  }

  /** An account's work has ended, or was interrupted. */
  public void worked(String account, long sinceNanos) {
    long now = clock.nanoTime();
    if (now - sinceNanos > TURN_NANOS) {
      slowUntil.put(account, now + REMEMBERED_NANOS);
    }
  }

  public CompletionStage<Void> nextTurn(Connection connection, String account) {
    return CompletableFuture.runAsync(
        () -> {}, turns.computeIfAbsent(connection.eventLoop(), SlowClients::turnsOn).of(account));
  }

  /** Unlike other tasks, a scheduled one runs only after the loop has read its sockets. */
  private static FairExecutor turnsOn(ScheduledExecutorService loop) {
    return FairExecutor.inOrder(
        turn -> {
          var unused = loop.schedule(turn, 0, TimeUnit.NANOSECONDS);
        },
        1);
  }
}
