package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.LoopShares;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Finds the accounts that keep an event loop from finishing its round of all connections: with many
 * requests that are each short, with some that are slow to decode, or with slow TLS records. Their
 * next requests and TLS reads take turns. Thread-safe.
 */
public final class LongRounds {
  /**
   * The one account of all connections that have not logged in: a client can have many addresses.
   */
  public static final String BEFORE_LOGIN = "";

  /** So much work is not attributed, which spares most requests the effort. */
  private static final long UNWATCHED_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long ACCOUNT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private final Clock clock;
  private final long accountNanosMax;
  private final SlowClients culprits;
  private final Map<ScheduledExecutorService, Round> rounds = new ConcurrentHashMap<>();

  /** The present round of one event loop. Used on that loop. */
  public final class Round {
    private final ScheduledExecutorService loop;
    private final Map<String, Long> nanosByAccount = new HashMap<>();

    /** Divides the turns of {@link #BEFORE_LOGIN} among the addresses. */
    private final FairExecutor addresses;

    private long nanos;

    /** Of all rounds so far. */
    private long totalNanos;

    private Round(ScheduledExecutorService loop) {
      this.loop = loop;
      this.addresses =
          FairExecutor.inOrder(
              turn -> culprits.place(loop, BEFORE_LOGIN).execute(turn), SlowClients.LOGIN_TURNS);
    }

    /**
     * A place for one turn of a culprit.
     *
     * @param address of the client, compared by {@code equals}
     */
    public FairExecutor.Place place(String account, Object address) {
      return account.equals(BEFORE_LOGIN)
          ? addresses.place(address)
          : culprits.place(loop, account);
    }

    /**
     * Does work. Parts of it that are counted by themselves count only once.
     *
     * @param account for which it was; asked afterwards
     */
    public void run(Supplier<String> account, Runnable work) {
      long since = clock.nanoTime();
      long countedBefore = totalNanos;
      long sharedBefore = LoopShares.totalNanos(loop);
      work.run();
      long now = clock.nanoTime();
      String payer = account.get();
      long shared = LoopShares.totalNanos(loop) - sharedBefore;
      LoopShares.worked(loop, payer, now - since - shared, now);
      count(payer, since + (totalNanos - countedBefore), now);
    }

    /** A piece of work for the account has ended. */
    public void worked(String account, long sinceNanos) {
      long now = clock.nanoTime();
      LoopShares.worked(loop, account, now - sinceNanos, now);
      count(account, sinceNanos, now);
    }

    private void count(String account, long sinceNanos, long now) {
      nanos += now - sinceNanos;
      totalNanos += now - sinceNanos;
      if (nanos < UNWATCHED_NANOS) {
        return;
      }
      if (nanosByAccount.isEmpty()) {
        // A scheduled task runs only after the loop has read its sockets.
        var _ = loop.schedule(this::end, 0, TimeUnit.NANOSECONDS);
      }
      if (nanosByAccount.merge(account, now - sinceNanos, Long::sum) > accountNanosMax) {
        culprits.add(account, now);
      }
    }

    private void end() {
      nanos = 0;
      nanosByAccount.clear();
    }
  }

  public LongRounds(Clock clock) {
    this(clock, ACCOUNT_NANOS_MAX);
  }

  /**
   * @param accountNanosMax an account that takes more of one round is a culprit
   */
  public LongRounds(Clock clock, long accountNanosMax) {
    this.accountNanosMax = accountNanosMax;
    this.clock = clock;
    this.culprits = new SlowClients(clock);
  }

  public Round of(ScheduledExecutorService loop) {
    return rounds.computeIfAbsent(loop, Round::new);
  }

  public SlowClients culprits() {
    return culprits;
  }
}
