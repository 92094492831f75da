package dev.ritsem.replication.hosting;

import dev.ritsem.calls.IntegrityReport.Uncompared;
import dev.ritsem.log.digest.KeyHashRange;
import dev.ritsem.model.Backoff;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.replication.hosting.ComparisonCore.Portion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons that a broker owes, at most one per partition. The partitions take turns. A
 * compacted log with many keys needs a turn for each range of keys, and then rests for as long as
 * the turn took, so that it can be compacted. Pure and single-threaded.
 */
final class ComparisonSchedule {
  /**
   * A comparison is overdue after this many failures in a row, if they span {@link #FAILING_MAX}.
   */
  static final int FAILURES_MAX = 3;

  static final Duration FAILING_MAX = Duration.ofHours(1);

  /** It is also overdue if it has not got its turn for seven days and seven scrub intervals. */
  static final Duration WAITING_MAX = Duration.ofDays(7);

  private static final Backoff BACKOFF = Backoff.of(Duration.ofSeconds(1), Duration.ofHours(1));

  /** One turn of a partition. */
  record Turn(TopicIdPartition id, Portion portion, long startMs) {}

  /** A comparison that is not complete yet. */
  private static final class Owed {
    Portion next;

    /** The lowest offset at which one of its turns has ended. */
    long comparedTo = Long.MAX_VALUE;

    long notBeforeMs;

    /** When it last made progress, or could not run. */
    long waitingSinceMs;

    int failures;
    long failingSinceMs;
    String failure = "";

    Owed(Portion next, long nowMs) {
      this.next = next;
      restart(nowMs);
    }

    void restart(long nowMs) {
      notBeforeMs = nowMs;
      waitingSinceMs = nowMs;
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
  void add(TopicIdPartition id, long fromOffset, long nowMs) {
    Owed known = owed.get(id);
    if (known == null) {
      owed.put(id, new Owed(from(fromOffset), nowMs));
    } else if (fromOffset < known.next.fromOffset()) {
      known.next = from(fromOffset);
      known.comparedTo = Long.MAX_VALUE;
    }
  }

  private Portion from(long offset) {
    return new Portion(offset, KeyHashRange.all(salts.getAsLong()));
  }

  void removeIf(Predicate<TopicIdPartition> isObsolete) {
    owed.keySet().removeIf(isObsolete);
  }

  /**
   * Partitions that cannot be compared now do not become overdue: they have a problem of their own.
   */
  void excuse(Predicate<TopicIdPartition> cannotRun, long nowMs) {
    owed.forEach(
        (id, one) -> {
          if (cannotRun.test(id)) {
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
   * @param keys those that it has covered
   * @return the offsets at which the replicas are equal, if the comparison is complete; else null
   */
  @Nullable OffsetRange succeeded(Turn turn, long toOffset, KeyHashRange keys, long nowMs) {
    Owed one = moveToEnd(turn);
    if (one == null) {
      return null;
    }
    one.comparedTo = Math.min(one.comparedTo, toOffset);
    long fromOffset = turn.portion().fromOffset();
    KeyHashRange remaining = keys.next();
    if (remaining == null) {
      owed.remove(turn.id());
      return new OffsetRange(Math.min(fromOffset, one.comparedTo), one.comparedTo);
    }
    one.next = new Portion(fromOffset, remaining);
    one.restart(nowMs + (nowMs - turn.startMs()));
    return null;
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

  /** The partitions that could not be compared for long, each with the reason. */
  List<Uncompared> overdue(long scrubIntervalMs, long nowMs) {
    List<Uncompared> overdue = new ArrayList<>();
    owed.forEach(
        (id, one) -> {
          long waitingMs = nowMs - one.waitingSinceMs;
          if (one.failures >= FAILURES_MAX
              && nowMs - one.failingSinceMs >= FAILING_MAX.toMillis()) {
            overdue.add(new Uncompared(id.topic(), id.partition(), one.failure));
          } else if (waitingMs >= WAITING_MAX.toMillis()
              && waitingMs / WAITING_MAX.toDays() >= scrubIntervalMs) {
            overdue.add(
                new Uncompared(id.topic(), id.partition(), "the scrubber reads too slowly"));
          }
        });
    return overdue;
  }
}
