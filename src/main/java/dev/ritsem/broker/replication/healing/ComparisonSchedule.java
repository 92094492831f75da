package dev.ritsem.broker.replication.healing;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.replication.healing.ComparisonCore.Portion;
import dev.ritsem.wire.calls.IntegrityReport.Uncompared;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons that a broker owes, at most one per partition. The partitions take turns. A large
 * log needs a turn for each range of offsets or, if it is compacted, of keys. It then rests for as
 * long as the turn took, so that it can be compacted. Pure and single-threaded.
 */
final class ComparisonSchedule {
  /**
   * A comparison is overdue after this many failures in a row, if they span {@link #FAILING_MAX}.
   */
  static final int FAILURES_MAX = 3;

  static final Duration FAILING_MAX = Duration.ofHours(1);

  private static final Backoff BACKOFF = Backoff.of(Duration.ofSeconds(1), Duration.ofHours(1));

  /** One turn of a partition. */
  record Turn(TopicIdPartition id, Portion portion, long startMs) {}

  /** A comparison that is not complete yet. */
  private static final class Owed {
    Portion next;

    /** The lowest end of the log that one of its turns has seen. */
    long comparedTo = Long.MAX_VALUE;

    long notBeforeMs;

    int failures;
    long failingSinceMs;
    String failure = "";

    Owed(Portion next, long notBeforeMs) {
      this.next = next;
      restart(notBeforeMs);
    }

    void restart(long atMs) {
      notBeforeMs = atMs;
      failures = 0;
    }
  }

  private final LongSupplier salts;

  /** In the order of their turns. */
  private final Map<TopicIdPartition, Owed> owed = new LinkedHashMap<>();

  ComparisonSchedule(LongSupplier salts) {
    this.salts = salts;
  }

  /** Adds a comparison of the records from an offset on, unless one that includes them is owed. */
  void add(TopicIdPartition id, long fromOffset, long notBeforeMs) {
    Owed known = owed.get(id);
    if (known == null) {
      owed.put(id, new Owed(from(fromOffset), notBeforeMs));
    } else if (fromOffset < known.next.offsets().from()) {
      known.next = from(fromOffset);
      known.comparedTo = Long.MAX_VALUE;
      known.notBeforeMs = Math.min(known.notBeforeMs, notBeforeMs);
    }
  }

  private Portion from(long offset) {
    return new Portion(OffsetRange.startingAt(offset), KeyHashRange.all(salts.getAsLong()));
  }

  void removeIf(Predicate<TopicIdPartition> isObsolete) {
    owed.keySet().removeIf(isObsolete);
  }

  /**
   * Partitions that cannot be compared now do not become overdue: they have a problem of their own.
   */
  void excuse(Predicate<TopicIdPartition> cannotRun, long nowMs) {
    owed.forEach((id, one) -> {
      if (one.failures > 0 && cannotRun.test(id)) {
        one.restart(nowMs);
      }
    });
  }

  /** The next turn; null if none is due. */
  @Nullable Turn next(Predicate<TopicIdPartition> canRun, long nowMs) {
    return owed.entrySet().stream()
        .filter(one -> one.getValue().notBeforeMs <= nowMs && canRun.test(one.getKey()))
        .findFirst()
        .map(one -> new Turn(one.getKey(), one.getValue().next, nowMs))
        .orElse(null);
  }

  /**
   * A turn has found all replicas equal.
   *
   * @param rest what it has left for later turns; null if the comparison is complete
   * @return the offsets at which the turns so far have found all records equal; null if there are
   *     none
   */
  @Nullable OffsetRange succeeded(Turn turn, long toOffset, @Nullable Portion rest, long nowMs) {
    Owed one = moveToEnd(turn);
    if (one == null) {
      return null;
    }
    if (turn.portion().offsets().isOpenEnded()) {
      one.comparedTo = Math.min(one.comparedTo, toOffset);
    }
    if (rest == null) {
      owed.remove(turn.id());
      return new OffsetRange(
          Math.min(turn.portion().offsets().from(), one.comparedTo), one.comparedTo);
    }
    one.next = rest;
    one.restart(nowMs + (nowMs - turn.startMs()));
    boolean hasAllKeys = rest.keys().equals(KeyHashRange.all(rest.keys().salt()));
    return hasAllKeys && rest.offsets().to() < one.comparedTo
        ? new OffsetRange(rest.offsets().to(), one.comparedTo)
        : null;
  }

  /** A turn has not shown that all replicas are equal, so it is repeated. */
  void failed(Turn turn, String reason, long nowMs) {
    Owed one = moveToEnd(turn);
    if (one != null) {
      one.failingSinceMs = one.failures == 0 ? nowMs : one.failingSinceMs;
      one.failure = reason;
      one.notBeforeMs = nowMs + Math.max(BACKOFF.pauseMs(++one.failures), nowMs - turn.startMs());
    }
  }

  /** Null if the comparison was removed or extended during the turn. */
  private @Nullable Owed moveToEnd(Turn turn) {
    Owed one = owed.get(turn.id());
    if (one == null || !one.next.equals(turn.portion())) {
      return null;
    }
    owed.remove(turn.id());
    owed.put(turn.id(), one);
    return one;
  }

  /**
   * The partitions whose comparison keeps failing, each with the reason. One that only waits for
   * its turn is not among them: like the scrubber, a broker with much data takes longer.
   */
  List<Uncompared> overdue(long nowMs) {
    return owed.keySet().stream()
        .filter(id -> isOverdue(id, nowMs))
        .map(id ->
            new Uncompared(
                id.topic(), id.partition(), Objects.requireNonNull(owed.get(id)).failure))
        .toList();
  }

  boolean isOverdue(TopicIdPartition id, long nowMs) {
    Owed one = owed.get(id);
    return one != null
        && one.failures >= FAILURES_MAX
        && nowMs - one.failingSinceMs >= FAILING_MAX.toMillis();
  }
}
