package dev.ritsem.replication.hosting;

import dev.ritsem.log.digest.DigestScope;
import dev.ritsem.log.digest.LogDigest;
import dev.ritsem.metadata.topic.ComparedDigests.ReplicaDigest;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.replication.peer.DigestRequest.Occasion;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/**
 * The decisions of one comparison of replicas. In each round the replicas offer the offsets that
 * they can compare, and then compute their digests of the common ones. Logs change meanwhile, so a
 * round may fail and is repeated. A difference counts only if two rounds have seen it, the second
 * one over all offsets. Pure and single-threaded.
 */
final class ComparisonCore {
  /** Rounds that are repeated because a replica has not taken part. */
  static final int RETRIES_MAX = 10;

  /** Rounds in which the logs are read. */
  static final int READINGS_MAX = 6;

  /** What to do next. */
  sealed interface Next {}

  /** Begin another round, after a pause if it waits for a replica. */
  record Repeat(boolean pauses) implements Next {}

  /** Ask these replicas for their digests. */
  record Read(DigestScope scope, List<BrokerId> replicas) implements Next {}

  /** The comparison has a result, although some replicas may be missing from it. */
  record Conclude(OffsetRange offsets, List<ReplicaDigest> digests) implements Next {}

  /** The comparison has no result. */
  record GiveUp(String reason) implements Next {}

  private Occasion occasion;
  private int retries;
  private int readings;
  private long compactedBefore;
  private boolean hasSeenDifference;

  ComparisonCore(Occasion occasion) {
    this.occasion = occasion;
  }

  /** That of the next round. A difference turns it into a verification. */
  Occasion occasion() {
    return occasion;
  }

  boolean hasSeenDifference() {
    return hasSeenDifference;
  }

  /**
   * The replicas have made their offers.
   *
   * @param expected the replicas for which it is worth waiting
   */
  Next offered(BrokerId leader, List<BrokerId> expected, SortedMap<BrokerId, LogDigest> offers) {
    if (!offers.containsKey(leader)) {
      // A leader may stay damaged, and its followers must not wait for that.
      return occasion != Occasion.REJOIN && mayRetry()
          ? new Repeat(/* pauses= */ true)
          : new GiveUp("the log of the leader is suspect or unavailable");
    }
    if (!offers.keySet().containsAll(expected) && mayRetry()) {
      return new Repeat(/* pauses= */ true);
    }
    long from = highest(offers, offer -> offer.offsets().from());
    long to = highest(offers, offer -> offer.offsets().to());
    OffsetRange offsets = new OffsetRange(from, to);
    if (from == to) {
      return conclude(offsets, offers);
    }
    if (++readings > READINGS_MAX) {
      return new GiveUp("the logs changed repeatedly while they were read");
    }
    compactedBefore = Math.max(compactedBefore, highest(offers, LogDigest::compactedBefore));
    return new Read(new DigestScope(offsets, compactedBefore), List.copyOf(offers.keySet()));
  }

  /** The replicas have computed their digests; those that could not are left out. */
  Next computed(BrokerId leader, Read read, SortedMap<BrokerId, LogDigest> digests) {
    if (digests.size() < read.replicas().size() && readings < READINGS_MAX / 2) {
      return new Repeat(/* pauses= */ true);
    }
    if (!digests.containsKey(leader)) {
      return new GiveUp("the leader could not read its log");
    }
    if (digests.values().stream().mapToLong(LogDigest::value).distinct().count() == 1) {
      return conclude(read.scope().offsets(), digests);
    }
    long traces = highest(digests, LogDigest::compactedBefore);
    if (traces > compactedBefore) {
      // The topic was compacted once, whatever its cleanup policy is now.
      compactedBefore = traces;
      return new Repeat(/* pauses= */ false);
    }
    if (hasSeenDifference) {
      return conclude(read.scope().offsets(), digests);
    }
    hasSeenDifference = true;
    occasion = occasion == Occasion.REJOIN ? Occasion.VERIFICATION : occasion;
    return new Repeat(/* pauses= */ false);
  }

  private boolean mayRetry() {
    return ++retries <= RETRIES_MAX;
  }

  private static Conclude conclude(OffsetRange offsets, Map<BrokerId, LogDigest> digests) {
    return new Conclude(
        offsets,
        digests.entrySet().stream()
            .map(one -> new ReplicaDigest(one.getKey(), one.getValue().value()))
            .toList());
  }

  private static long highest(Map<BrokerId, LogDigest> digests, ToLongFunction<LogDigest> field) {
    return digests.values().stream().mapToLong(field).max().orElseThrow();
  }
}
