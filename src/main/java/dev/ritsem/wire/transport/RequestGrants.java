package dev.ritsem.wire.transport;

import dev.ritsem.wire.transport.RequestMemory.Share;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The max-min fair division of the {@link RequestMemory} among its owners. An owner that had to
 * wait is granted its fair share, which is at least the limit divided by one more than the number
 * of owners that hold memory or wait. If the owner is still refused memory within that share, the
 * largest connections of the owners above their fair share are closed. Only amounts count: no
 * progress protects a connection, because a client can fake any.
 *
 * <p>Time is counted in checks, which one thread makes.
 */
final class RequestGrants {
  private static final String REASON =
      "other clients wait for queued.max.request.bytes, and this client's requests hold more than"
          + " its fair share";

  /** For so many checks, responses have the chance to make room before connections are closed. */
  private static final int STARVED_CHECKS_MAX = 3;

  /** A grant outlasts the last wait by so many checks, so that not every request waits for one. */
  private static final int GRANT_CHECKS = 10;

  /** A connection that may be closed. */
  final class Holder {
    private final Share share;
    private final Consumer<String> evict;
    private volatile long heldBytes;

    private Holder(Share share, Consumer<String> evict) {
      this.share = share;
      this.evict = evict;
    }

    /** Called on the connection's event loop. */
    void holds(long bytes) {
      heldBytes = bytes;
    }

    void remove() {
      holders.remove(this);
    }
  }

  /** What is known about an owner that has waited recently. */
  private static final class Grant {
    private long lastWaitCheck;

    /** Falls by only one with a good check, so that letting the owner in now and then is no use. */
    private int starvedChecks;
  }

  /**
   * @param ownerBytes what the owner holds once its larger connections are closed
   */
  private record Candidate(Holder holder, long heldBytes, long ownerBytes) {}

  private final long limitBytes;
  private final Set<Holder> holders = ConcurrentHashMap.newKeySet();
  private final Map<Share, Grant> grants = new HashMap<>();
  private long checks;

  RequestGrants(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  Holder add(Share share, Consumer<String> evict) {
    Holder holder = new Holder(share, evict);
    holders.add(holder);
    return holder;
  }

  /**
   * @param roomBytes how much more may be reserved after an eviction; negative if it must be less
   */
  void check(Collection<Share> shares, long roomBytes) {
    checks++;
    shares.forEach(this::noteWaits);
    grants.values().removeIf(grant -> checks - grant.lastWaitCheck > GRANT_CHECKS);
    long fairBytes = grants.isEmpty() ? 0 : fairBytes(shares);
    long missingBytes = 0;
    for (Share share : shares) {
      Grant grant = grants.get(share);
      if (grant != null && grant.starvedChecks == STARVED_CHECKS_MAX) {
        missingBytes += Math.max(0, fairBytes - share.reservedBytes());
      }
      share.grant(grant == null ? 0 : fairBytes);
    }
    if (missingBytes > 0) {
      evict(fairBytes, missingBytes - roomBytes);
    }
  }

  private void noteWaits(Share share) {
    long refusedAt = share.takeLeastRefusedBytes();
    if (refusedAt != Long.MAX_VALUE) {
      grants.computeIfAbsent(share, key -> new Grant()).lastWaitCheck = checks;
    }
    Grant grant = grants.get(share);
    if (grant != null) {
      grant.starvedChecks =
          refusedAt < share.grantedBytes()
              ? Math.min(STARVED_CHECKS_MAX, grant.starvedChecks + 1)
              : Math.max(0, grant.starvedChecks - 1);
    }
  }

  /** Owners that hold less and do not wait leave the rest to the others. One part remains free. */
  private long fairBytes(Collection<Share> shares) {
    long[] content =
        shares.stream()
            .filter(share -> !grants.containsKey(share))
            .mapToLong(Share::reservedBytes)
            .sorted()
            .toArray();
    long leftBytes = limitBytes;
    int parts = content.length + grants.size() + 1;
    for (int i = 0; i < content.length && content[i] < leftBytes / parts; i++) {
      leftBytes -= content[i];
      parts--;
    }
    return leftBytes / parts;
  }

  /** Closes the largest connection of the heaviest owner, again and again. */
  private void evict(long fairBytes, long neededBytes) {
    long leftBytes = neededBytes;
    for (Candidate candidate : candidates()) {
      if (leftBytes <= 0 || candidate.ownerBytes() <= fairBytes) {
        return;
      }
      leftBytes -= candidate.heldBytes();
      candidate.holder().remove();
      candidate.holder().evict.accept(REASON);
    }
  }

  private List<Candidate> candidates() {
    List<Candidate> largestFirst =
        holders.stream()
            .map(holder -> new Candidate(holder, holder.heldBytes, 0))
            .filter(candidate -> candidate.heldBytes() > 0)
            .sorted(Comparator.comparingLong(Candidate::heldBytes).reversed())
            .toList();
    Map<Share, Long> remaining = new HashMap<>();
    List<Candidate> candidates = new ArrayList<>();
    for (Candidate next : largestFirst) {
      Share share = next.holder().share;
      long ownerBytes = remaining.computeIfAbsent(share, Share::reservedBytes);
      remaining.put(share, ownerBytes - next.heldBytes());
      candidates.add(new Candidate(next.holder(), next.heldBytes(), ownerBytes));
    }
    candidates.sort(Comparator.comparingLong(Candidate::ownerBytes).reversed());
    return candidates;
  }
}
