package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the responses that make a follower give up records which may be committed, for as long
 * as the leader may need them for a repair. Thread-safe.
 */
final class DiscardGate {
  private final PeerReads reads;

  /** For each follower that waits for such a response; usually empty. */
  private final Map<BrokerId, DiscardCheck> checks = new ConcurrentHashMap<>(2);

  /** The mark under which each follower was last told to copy the log. */
  private final Map<BrokerId, PurgeMark> copies = new ConcurrentHashMap<>(2);

  DiscardGate(PeerReads reads) {
    this.reads = reads;
  }

  /** Whether the response may be sent. If not, the follower asks again. */
  boolean allows(
      BrokerId follower, Log log, FollowerFetchRequest request, FollowerFetchResponse response) {
    if (response instanceof FollowerFetchResponse.Unverifiable) {
      return isIntact(follower, log, request.seenHighWatermark(), request.fetchOffset());
    }
    if (response instanceof FollowerFetchResponse.Purged) {
      return mayStartOver(follower, log, request);
    }
    cancel(checks.remove(follower));
    return true;
  }

  /** The follower is told to copy the log under this mark. */
  void copyBegins(BrokerId follower, PurgeMark mark) {
    copies.put(follower, mark);
  }

  void forget(BrokerId follower) {
    cancel(checks.remove(follower));
    copies.remove(follower);
  }

  void forgetAll() {
    checks.keySet().forEach(this::forget);
    copies.clear();
  }

  private static void cancel(@Nullable DiscardCheck check) {
    if (check != null) {
      check.cancel();
    }
  }

  private boolean mayStartOver(BrokerId follower, Log log, FollowerFetchRequest request) {
    if (request.lastFetchedEpoch() == FollowerFetchRequest.NO_EPOCH) {
      return true;
    }
    // An incomplete copy was never in sync, and a check after each purge would delay it further.
    boolean isIncompleteCopy =
        !request.purgeMark().equals(PurgeMark.NONE)
            && request.purgeMark().equals(copies.get(follower));
    return isIncompleteCopy
        ? log.integrity().damage().isEmpty()
        : isIntact(follower, log, 0, request.fetchOffset());
  }

  /** Whether the leader has read its copy of the records, and knows of no damage. */
  private boolean isIntact(BrokerId follower, Log log, long fromOffset, long toOffset) {
    OffsetRange offsets = new OffsetRange(fromOffset, toOffset);
    DiscardCheck check = checks.get(follower);
    if (check == null || !check.covers(log, offsets)) {
      cancel(checks.put(follower, DiscardCheck.begin(log, offsets, reads)));
      return false;
    }
    return check.isDone() && log.integrity().damage().isEmpty();
  }
}
