package dev.ritsem.broker.replication.healing;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.metadata.topic.ComparedDigests.ReplicaDigest;
import dev.ritsem.broker.replication.fetch.DigestRequest.Occasion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of one comparison of replicas. In each round the replicas offer the offsets that
 * they can compare, and then compute their digests of the common ones. Logs change meanwhile, so a
 * round may fail and is repeated. A difference counts only if two rounds have seen it, the second
 * one over all offsets and keys.
 *
 * <p>A replica that has copied records is no witness for them. If it has copied only the end of a
 * log without compaction, an extra round compares that end. If all replicas agree there, the
 * difference lies in the records that the replica had before, and its vote counts. Pure and
 * single-threaded.
 */
final class ComparisonCore {
  /** Rounds that are repeated because a replica has not taken part. */
  static final int RETRIES_MAX = 10;

  /** Rounds in which the logs are read. */
  static final int READINGS_MAX = 8;

  /**
   * The part of a log that is to be compared.
   *
   * @param offsets are ignored where compaction is possible, because a tombstone or a marker shows
   *     only in its effect on earlier records
   */
  record Portion(OffsetRange offsets, KeyHashRange keys) {
    static Portion all(long salt) {
      return new Portion(OffsetRange.startingAt(0), KeyHashRange.all(salt));
    }
  }

  /** What to do next. */
  sealed interface Next {}

  /** Begin another round, after a pause if it waits for a replica. */
  record Repeat(boolean pauses) implements Next {}

  /** Ask these replicas for their digests. */
  record Read(DigestScope scope, List<BrokerId> replicas) implements Next {}

  /**
   * The comparison has a result, although some replicas may be missing from it.
   *
   * @param rest what a scrub has left of its portion for later turns; null if nothing
   */
  record Conclude(OffsetRange offsets, @Nullable Portion rest, List<ReplicaDigest> digests)
      implements Next {}

  /** The comparison has no result. */
  record GiveUp(String reason) implements Next {}

  /** What a round is for. */
  private enum Stage {
    SEARCH,
    /** A difference was seen. Is it among the copied records? */
    CHECK_COPIES,
    CONFIRM
  }

  private final LongUnaryOperator startOfTurn;
  private Occasion occasion;
  private Portion portion;
  private Stage stage = Stage.SEARCH;
  private int retries;
  private int readings;
  private long compactedBefore;
  private boolean wasCompacted;

  /** The offers of the current round. */
  private Map<BrokerId, LogDigest> offers = Map.of();

  /**
   * The replicas that were equal at the end of the log, and the offset at which that end begins.
   */
  private Set<BrokerId> equalAtEnd = Set.of();

  private long equalFrom = LogDigest.NOT_COPIED;

  /**
   * @param startOfTurn where a turn of a scrub begins that ends at the given offset. The turns go
   *     from the newest records to the oldest, so that only the last one races with retention
   */
  ComparisonCore(Occasion occasion, Portion portion, LongUnaryOperator startOfTurn) {
    this.startOfTurn = startOfTurn;
    this.occasion = occasion;
    this.portion = portion;
  }

  /** That of the next round. A difference turns it into a verification. */
  Occasion occasion() {
    return occasion;
  }

  boolean hasSeenDifference() {
    return stage != Stage.SEARCH;
  }

  /**
   * The replicas have made their offers.
   *
   * @param expected the replicas for which it is worth waiting
   */
  Next offered(BrokerId leader, List<BrokerId> expected, SortedMap<BrokerId, LogDigest> answers) {
    if (!answers.containsKey(leader)) {
      // A leader may stay damaged, and its followers must not wait for that.
      return occasion != Occasion.REJOIN && mayRetry()
          ? new Repeat(/* pauses= */ true)
          : new GiveUp("the log of the leader is suspect or unavailable");
    }
    if (!answers.keySet().containsAll(expected) && mayRetry()) {
      return new Repeat(/* pauses= */ true);
    }
    offers = new TreeMap<>(answers);
    // An idle follower offers nothing. That must not spare the others their comparison.
    boolean hasIdle =
        offers
            .entrySet()
            .removeIf(one -> !one.getKey().equals(leader) && one.getValue().equals(LogDigest.IDLE));
    compactedBefore = Math.max(compactedBefore, highest(offers, LogDigest::compactedBefore));
    wasCompacted |= offers.values().stream().anyMatch(LogDigest::wasCompacted);
    OffsetRange offsets = nextOffsets();
    if (offsets.size() == 0 || (hasIdle && offers.size() == 1)) {
      return conclude(offsets, offers);
    }
    if (++readings > READINGS_MAX) {
      return new GiveUp("the logs changed repeatedly while they were read");
    }
    return new Read(
        new DigestScope(offsets, portion.keys(), compactedBefore, wasCompacted),
        List.copyOf(offers.keySet()));
  }

  private OffsetRange nextOffsets() {
    long from = highest(offers, offer -> offer.offsets().from());
    long to = highest(offers, offer -> offer.offsets().to());
    if (stage == Stage.CHECK_COPIES) {
      OptionalLong firstCopy =
          offers.values().stream()
              .mapToLong(LogDigest::copiedFrom)
              .filter(offset -> from < offset && offset < to && offset >= compactedBefore)
              .min();
      if (firstCopy.isPresent()) {
        return new OffsetRange(firstCopy.getAsLong(), to);
      }
      stage = Stage.CONFIRM;
    }
    OffsetRange wanted = portion.offsets();
    if (wanted.from() < compactedBefore) {
      return new OffsetRange(from, to);
    }
    long end = Math.max(from, Math.min(wanted.to(), to));
    long start = Math.max(from, Math.min(wanted.from(), end));
    return occasion == Occasion.SCRUB
        ? new OffsetRange(Math.max(start, Math.min(startOfTurn.applyAsLong(end), end - 1)), end)
        : new OffsetRange(start, end);
  }

  /** The replicas have computed their digests; those that could not are left out. */
  Next computed(BrokerId leader, Read read, SortedMap<BrokerId, LogDigest> digests) {
    if (digests.containsValue(LogDigest.TOO_LATE)) {
      // No failure: a later turn compares those of the records that still exist then.
      long end = read.scope().offsets().to();
      return conclude(new OffsetRange(end, end), offers);
    }
    if (digests.size() < read.replicas().size() && readings < READINGS_MAX / 2) {
      return new Repeat(/* pauses= */ true);
    }
    if (!digests.containsKey(leader)) {
      return new GiveUp("the leader could not read its log");
    }
    long keysEnd = digests.values().stream().mapToLong(LogDigest::keysEnd).min().orElseThrow();
    portion = new Portion(portion.offsets(), portion.keys().endingAt(keysEnd));
    boolean areEqual =
        digests.values().stream().mapToLong(LogDigest::value).distinct().count() == 1;
    if (keysEnd < highest(digests, LogDigest::keysEnd)
        || (!areEqual && learnOfCompaction(digests))) {
      return new Repeat(/* pauses= */ false);
    }
    if (stage == Stage.CHECK_COPIES) {
      equalAtEnd = areEqual ? Set.copyOf(digests.keySet()) : Set.of();
      equalFrom = read.scope().offsets().from();
      stage = Stage.CONFIRM;
    } else if (areEqual || stage == Stage.CONFIRM) {
      return conclude(read.scope().offsets(), digests);
    } else {
      stage = Stage.CHECK_COPIES;
      occasion = Occasion.VERIFICATION;
      portion = Portion.all(portion.keys().salt());
    }
    return new Repeat(/* pauses= */ false);
  }

  /**
   * The topic may have been compacted once, whatever its cleanup policy is now. Returns whether
   * that changes the scope.
   */
  private boolean learnOfCompaction(Map<BrokerId, LogDigest> digests) {
    long traces = highest(digests, LogDigest::compactedBefore);
    boolean isKnown = traces > 0 && digests.values().stream().anyMatch(LogDigest::wasCompacted);
    boolean isNews = traces > compactedBefore || (isKnown && !wasCompacted);
    compactedBefore = Math.max(compactedBefore, traces);
    wasCompacted |= isKnown;
    return isNews;
  }

  private boolean mayRetry() {
    return ++retries <= RETRIES_MAX;
  }

  private Conclude conclude(OffsetRange offsets, Map<BrokerId, LogDigest> digests) {
    long unprovenBefore = equalAtEnd.containsAll(digests.keySet()) ? equalFrom : offsets.to();
    return new Conclude(
        offsets,
        restAfter(offsets),
        digests.entrySet().stream()
            .map(one ->
                new ReplicaDigest(
                    one.getKey(),
                    one.getValue().value(),
                    Objects.requireNonNull(offers.get(one.getKey())).copiedFrom() < unprovenBefore))
            .toList());
  }

  private @Nullable Portion restAfter(OffsetRange compared) {
    long wanted = portion.offsets().from();
    if (compared.from() > Math.max(wanted, highest(offers, offer -> offer.offsets().from()))) {
      return new Portion(new OffsetRange(wanted, compared.from()), portion.keys());
    }
    KeyHashRange keys = portion.keys().next();
    return keys == null ? null : new Portion(OffsetRange.startingAt(wanted), keys);
  }

  private static long highest(Map<BrokerId, LogDigest> digests, ToLongFunction<LogDigest> field) {
    return digests.values().stream().mapToLong(field).max().orElseThrow();
  }
}
