package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The accounts whose requests have just kept an event loop busy for long. Their next ones take
 * turns, and the loop serves all other connections between two turns. Thread-safe.
 */
public final class SlowClients {
  public static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long LONG_TURN_NANOS = 5 * TURN_NANOS;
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
      add(account, now);
    }
  }

  void add(String account, long nowNanos) {
    slowUntil.put(account, nowNanos + REMEMBERED_NANOS);
  }

  public CompletionStage<Void> nextTurn(Connection connection, String account) {
    return CompletableFuture.runAsync(() -> {}, place(connection.eventLoop(), account));
  }

  /** A place for one turn, which can be given up. */
  public FairExecutor.Place place(ScheduledExecutorService loop, String account) {
    return turns
        .computeIfAbsent(loop, first -> FairExecutor.inOrder(new Turns(loop), 1))
        .place(account);
  }

  /** Runs turns on one loop. After a long one, the other connections get about as much time. */
  private final class Turns implements Executor {
    private final ScheduledExecutorService loop;

    /** When the pause after a long turn ends; null without one. Used on the loop. */
    private @Nullable Long pausedUntil;

    Turns(ScheduledExecutorService loop) {
      this.loop = loop;
    }

    /** Unlike other tasks, a scheduled one runs only after the loop has read its sockets. */
    @Override
    public void execute(Runnable turn) {
      var unused = loop.schedule(() -> run(turn), 0, TimeUnit.NANOSECONDS);
    }

    private void run(Runnable turn) {
      long start = clock.nanoTime();
      if (pausedUntil != null) {
        var unused = loop.schedule(() -> run(turn), pausedUntil - start, TimeUnit.NANOSECONDS);
        pausedUntil = null;
        return;
      }
      turn.run();
      long end = clock.nanoTime();
      if (end - start > LONG_TURN_NANOS) {
        pausedUntil = end + (end - start);
      }
    }
  }
}
