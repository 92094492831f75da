package dev.ritsem.wire.transport;

import dev.ritsem.base.limit.MemoryBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The time that accounts take of one event loop, over all kinds of work. Each round trip of a
 * client waits for the loop's present round, and a client needs dozens to start. So while other
 * accounts use the node, an account that makes a round long takes turns, and rests for as long as
 * its slow work took beyond {@link #NO_REST_NANOS}. Used on the loop.
 */
public final class LoopShares {
  /** So much work is not attributed, and shorter pieces of work are followed by no rest. */
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long ROUND_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  /** Ordinary large batches take up to so much of a round, and a rest may leave the loop idle. */
  private static final long NO_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A pause of the whole JVM also counts as work. */
  private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  /** An account takes turns for so many times its part of the round. */
  private static final int TURNS_FACTOR = 4;

  private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A younger {@link Seen} is not renewed, which spares most requests the effort. */
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** An event loop of another kind than those of {@link EventLoops}, such as a simulated one. */
  public interface Host {
    LoopShares shares();
  }

  private record Seen(String account, long nanos) {}

  /** By {@link #loopTime}. The rest ends first. */
  private record Limit(long restUntil, long turnsUntil) {}

  private final Executor afterRound;
  private final LongSupplier loopTime;
  private final Iterable<? extends Executor> loopsOfNode;
  private final Map<String, Long> roundNanosByAccount = new HashMap<>();
  private final Map<String, Limit> limits = new HashMap<>();

  private long roundNanos;
  private long totalNanos;

  /** Two different accounts that had work lately. Read by all loops. */
  private volatile @Nullable Seen latest;

  private volatile @Nullable Seen earlier;

  LoopShares(Executor afterRound, LongSupplier loopTime, Iterable<? extends Executor> loopsOfNode) {
    this.afterRound = afterRound;
    this.loopTime = loopTime;
    this.loopsOfNode = loopsOfNode;
  }

  /** Null for a loop without shares. The test for a class is cheaper than that for an interface. */
  private static @Nullable LoopShares of(Executor loop) {
    if (loop instanceof PollingEventLoop polling) {
      return polling.shares();
    }
    return loop instanceof Host host ? host.shares() : null;
  }

  /** All work so far. Work that contains other work subtracts by how much this has grown. */
  public static long totalNanos(Executor loop) {
    LoopShares shares = of(loop);
    return shares == null ? 0 : shares.totalNanos;
  }

  /** A piece of work has ended. The node's own work neither waits nor makes others wait. */
  public static void worked(Executor loop, String account, long tookNanos, long nowNanos) {
    LoopShares shares = of(loop);
    if (shares != null) {
      shares.totalNanos += tookNanos;
      if (!account.equals(MemoryBudget.NODE)) {
        shares.see(account, nowNanos);
        shares.add(account, tookNanos, nowNanos);
      }
    }
  }

  /** Whether the account's next work has to wait for a turn. */
  public static boolean takesTurns(Executor loop, String account) {
    LoopShares shares = of(loop);
    return shares != null && shares.limitOf(account) != null;
  }

  /** For how long the account gets no turn; 0 or less if it does not rest. */
  public static long restNanos(Executor loop, String account) {
    LoopShares shares = of(loop);
    Limit limit = shares == null ? null : shares.limitOf(account);
    return shares == null || limit == null ? 0 : limit.restUntil - shares.loopTime.getAsLong();
  }

  private @Nullable Limit limitOf(String account) {
    if (limits.isEmpty()) {
      return null;
    }
    long now = loopTime.getAsLong();
    limits.values().removeIf(limit -> now - limit.turnsUntil > 0);
    return limits.get(account);
  }

  private void see(String account, long now) {
    Seen last = latest;
    if (last == null || !last.account.equals(account)) {
      Seen before = earlier;
      if (before == null || now - before.nanos > FRESH_NANOS) {
        earlier = last;
        latest = new Seen(account, now);
      }
    } else if (now - last.nanos > FRESH_NANOS) {
      latest = new Seen(account, now);
    }
  }

  private void add(String account, long took, long now) {
    roundNanos += took;
    if (roundNanos < SHORT_NANOS) {
      return;
    }
    if (roundNanosByAccount.isEmpty()) {
      afterRound.execute(this::endRound);
    }
    long inRound = roundNanosByAccount.merge(account, took, Long::sum);
    // Others could do nothing during the work, so what counts is the time before it.
    if (inRound > ROUND_NANOS_MAX && areOthersActive(account, now - inRound)) {
      long excess = Math.max(0, inRound - NO_REST_NANOS);
      limit(account, took > SHORT_NANOS ? Math.min(took, excess) : 0, inRound * TURNS_FACTOR);
    }
  }

  private void limit(String account, long rest, long turns) {
    long now = loopTime.getAsLong();
    Limit old = limits.getOrDefault(account, new Limit(now, now));
    long restLeft = Math.min(Math.max(0, old.restUntil - now) + rest, REST_NANOS_MAX);
    long turnsLeft = Math.max(Math.max(restLeft, old.turnsUntil - now), turns);
    limits.put(account, new Limit(now + restLeft, now + Math.min(turnsLeft, REST_NANOS_MAX)));
  }

  /** On any loop: a connection's partitions and coordinators can be on this one. */
  private boolean areOthersActive(String account, long now) {
    Predicate<@Nullable Seen> isOther =
        seen -> seen != null && now - seen.nanos < ACTIVE_NANOS && !seen.account.equals(account);
    for (Executor loop : loopsOfNode) {
      LoopShares shares = of(loop);
      if (shares != null && (isOther.test(shares.latest) || isOther.test(shares.earlier))) {
        return true;
      }
    }
    return false;
  }

  private void endRound() {
    roundNanos = 0;
    roundNanosByAccount.clear();
  }
}
