package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.LoopShares;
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
 * turns, and the loop serves all other connections between two turns. An account gets no turn while
 * it rests ({@link LoopShares}). Thread-safe.
 */
public final class SlowClients {
  public static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * The turns of {@link LongRounds#BEFORE_LOGIN} in a round, besides that of a user. They are
   * short, a login needs several, and all new connections share them.
   */
  static final int LOGIN_TURNS = 4;

  private static final long LONG_TURN_NANOS = 5 * TURN_NANOS;
  private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A turn also seems long if the whole JVM has stood still. */
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final Clock clock;
  private final Map<String, Long> slowUntil = new ConcurrentHashMap<>();
  private final Map<ScheduledExecutorService, Turns> userTurns = new ConcurrentHashMap<>();
  private final Map<ScheduledExecutorService, Turns> loginTurns = new ConcurrentHashMap<>();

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

  /** The same, or whether it has just had its share of this loop. On the loop. */
  public boolean contain(ScheduledExecutorService loop, String account) {
    return contain(account) || LoopShares.takesTurns(loop, account);
  }

  /** An account's work has ended, or was interrupted. */
  public void worked(String account, long sinceNanos) {
    worked(account, sinceNanos, clock.nanoTime());
  }

  /** The same for a caller that has just read the clock. */
  public void worked(String account, long sinceNanos, long nowNanos) {
    if (nowNanos - sinceNanos > TURN_NANOS) {
      add(account, nowNanos);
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
    Turns turns =
        account.equals(LongRounds.BEFORE_LOGIN)
            ? loginTurns.computeIfAbsent(loop, first -> new Turns(loop, LOGIN_TURNS))
            : userTurns.computeIfAbsent(loop, first -> new Turns(loop, 1));
    return turns.place(account);
  }

  /** The turns of one account on one loop. They wait here during a rest, and hold up no others. */
  private static final class AccountLane implements Executor {
    private final FairExecutor waiting;
    private final Turns turns;
    private final String account;

    private volatile boolean hasNext;

    AccountLane(Turns turns, String account) {
      this.waiting = FairExecutor.inOrder(this, turns.perRound);
      this.turns = turns;
      this.account = account;
    }

    @Override
    public void execute(Runnable turn) {
      hasNext = true;
      turns.accounts.place(account).execute(() -> run(turn));
    }

    private void run(Runnable turn) {
      long rest = LoopShares.restNanos(turns.loop, account);
      if (rest > 0) {
        var _ = turns.loop.schedule(() -> execute(turn), rest, TimeUnit.NANOSECONDS);
        return;
      }
      hasNext = false;
      try {
        turn.run();
      } finally {
        if (!hasNext) {
          turns.lanes.remove(account, this);
        }
      }
    }
  }

  /** Runs turns on one loop. After a long one, the other connections get about as much time. */
  private final class Turns implements Executor {
    private final ScheduledExecutorService loop;
    private final int perRound;
    private final FairExecutor accounts;

    /** Of the accounts that have turns waiting. */
    private final Map<String, AccountLane> lanes = new ConcurrentHashMap<>();

    /** When the pause after a long turn ends; null without one. Used on the loop. */
    private @Nullable Long pausedUntil;

    Turns(ScheduledExecutorService loop, int perRound) {
      this.loop = loop;
      this.perRound = perRound;
      this.accounts = FairExecutor.inOrder(this, perRound);
    }

    FairExecutor.Place place(String account) {
      return lanes
          .computeIfAbsent(account, first -> new AccountLane(this, account))
          .waiting
          .place(account);
    }

    /** Unlike other tasks, a scheduled one runs only after the loop has read its sockets. */
    @Override
    public void execute(Runnable turn) {
      var _ = loop.schedule(() -> run(turn), 0, TimeUnit.NANOSECONDS);
    }

    private void run(Runnable turn) {
      long start = clock.nanoTime();
      if (pausedUntil != null) {
        var _ = loop.schedule(() -> run(turn), pausedUntil - start, TimeUnit.NANOSECONDS);
        pausedUntil = null;
        return;
      }
      turn.run();
      long end = clock.nanoTime();
      if (end - start > LONG_TURN_NANOS) {
        pausedUntil = end + Math.min(end - start, PAUSE_NANOS_MAX);
      }
    }
  }
}
