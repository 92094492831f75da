package dev.ritsem.wire.transport;

import dev.ritsem.wire.transport.RequestMemory.Share;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Closes connections whose requests are stuck in the {@link RequestMemory} while a small owner
 * starves: first those of the heaviest owner, and among small owners the oldest. Further
 * connections of these could take the room at once, so the light owners that have starved the
 * longest may read without room until the next check. Time is counted in checks, which one thread
 * makes.
 */
final class StuckRequests {
  private static final String REASON =
      "other clients wait for queued.max.request.bytes, and this client's requests have held the"
          + " most of it, or for the longest";

  /** An owner starves, or a connection is stuck, after so many checks in a row without progress. */
  private static final int CHECKS = 2;

  /** A light owner is more likely a victim, so its connections are stuck only after so many. */
  private static final int CHECKS_OF_LIGHT = 5;

  /** An owner below this part of the memory is small. Twice as much is freed for it. */
  private static final int SMALL_PART = 16;

  /** So many light owners fit into the room that is freed. */
  private static final int ADMITTED_MAX = 8;

  /** Ordinary requests that wait for long, such as joins, take less. */
  private static final int HELD_BYTES_MIN = 8_192;

  /** A connection that may be closed. */
  final class Holder {
    private final Share share;
    private final Consumer<String> evict;
    private volatile long heldBytes;

    /** Only grows. */
    private volatile long answeredBytes;

    private long checkedAnsweredBytes;
    private int stuckChecks;

    private Holder(Share share, Consumer<String> evict) {
      this.share = share;
      this.evict = evict;
    }

    /** Called on the connection's event loop. */
    void holds(long bytes, long answeredSoFar) {
      heldBytes = bytes;
      answeredBytes = answeredSoFar;
    }

    void remove() {
      if (holders.remove(this)) {
        answeredOfRemovedBytes.addAndGet(answeredBytes);
      }
    }
  }

  private record Candidate(Holder holder, long weight, int stuckChecks) {}

  private final long limitBytes;
  private final long smallBytes;
  private final Set<Holder> holders = ConcurrentHashMap.newKeySet();
  private final AtomicLong answeredOfRemovedBytes = new AtomicLong();
  private long checkedAnsweredBytes;
  private Map<Share, Integer> starvedChecks = new HashMap<>();

  StuckRequests(long limitBytes) {
    this.limitBytes = limitBytes;
    this.smallBytes = limitBytes / SMALL_PART;
  }

  Holder add(Share share, Consumer<String> evict) {
    Holder holder = new Holder(share, evict);
    holders.add(holder);
    return holder;
  }

  void check(Collection<Share> waiting, long reservedBytes) {
    Set<Share> answered = new HashSet<>();
    long allAnswered = answeredOfRemovedBytes.get();
    for (Holder holder : holders) {
      long soFar = holder.answeredBytes;
      long more = soFar - holder.checkedAnsweredBytes;
      holder.checkedAnsweredBytes = soFar;
      holder.stuckChecks = more > 0 || holder.heldBytes == 0 ? 0 : holder.stuckChecks + 1;
      allAnswered += soFar;
      if (more > 0) {
        answered.add(holder.share);
      }
    }
    // Many small owners that wait while much is answered are under back pressure.
    boolean flows = allAnswered - checkedAnsweredBytes > smallBytes;
    checkedAnsweredBytes = allAnswered;

    Map<Share, Integer> starved = new HashMap<>();
    for (Share share : waiting) {
      if (share.waitsForOthers()
          && share.reservedBytes() < smallBytes
          && !answered.contains(share)) {
        starved.put(share, starvedChecks.getOrDefault(share, 0) + 1);
      }
    }
    starvedChecks.keySet().forEach(share -> share.admit(false));
    starvedChecks = starved;
    starved.entrySet().stream()
        .filter(entry -> entry.getValue() >= CHECKS && entry.getKey().isLight())
        .sorted(Map.Entry.<Share, Integer>comparingByValue().reversed())
        .limit(ADMITTED_MAX)
        .forEach(entry -> entry.getKey().admit(true));
    starved.entrySet().stream()
        .filter(entry -> entry.getValue() >= CHECKS)
        .min(Map.Entry.comparingByValue())
        .ifPresent(
            newest ->
                evict(
                    candidates(newest.getKey(), flows),
                    reservedBytes - (limitBytes - 2 * smallBytes)));
  }

  private List<Candidate> candidates(Share starved, boolean sparesSmall) {
    List<Candidate> candidates = new ArrayList<>();
    for (Holder holder : holders) {
      long weight = Math.max(holder.share.reservedBytes(), smallBytes);
      if (!holder.share.equals(starved)
          && holder.stuckChecks >= (holder.share.isLight() ? CHECKS_OF_LIGHT : CHECKS)
          && holder.heldBytes >= HELD_BYTES_MIN
          && (weight > smallBytes || !sparesSmall)) {
        candidates.add(new Candidate(holder, weight, holder.stuckChecks));
      }
    }
    candidates.sort(
        Comparator.comparingLong(Candidate::weight)
            .thenComparingInt(Candidate::stuckChecks)
            .reversed());
    return candidates;
  }

  private static void evict(List<Candidate> candidates, long neededBytes) {
    long left = neededBytes;
    for (Candidate candidate : candidates) {
      if (left <= 0) {
        return;
      }
      Holder holder = candidate.holder();
      left -= holder.heldBytes;
      holder.remove();
      holder.evict.accept(REASON);
    }
  }
}
