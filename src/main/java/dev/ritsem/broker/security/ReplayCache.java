package dev.ritsem.broker.security;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.Sha256;
import dev.ritsem.base.limit.Limiter;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * A bounded cache of the Kerberos authenticators that have been used (RFC 4120, section 3.2.3). No
 * entry is removed before it expires, so a lack of room refuses logins and never admits a replay.
 * The principals with the most entries are refused first. Thread-safe.
 */
final class ReplayCache {
  enum Admission {
    ADMITTED,
    REPLAYED,
    TOO_MANY
  }

  private static final int ENTRY_BYTES = 128;

  /** The part of the room that is kept for principals with few entries. */
  private static final int RESERVED_PART = 8;

  /** A principal has few entries while it holds less than this part of the room. */
  private static final int SMALL_PART = 1_024;

  private record Use(long hash, String principal, long expiryMs) {}

  private final long entriesMax;

  /** The hashes of the authenticators. Guarded by this, like all below. */
  private final Set<Long> used = new HashSet<>();

  /** Not in the order of arrival, because the clock can be set back. */
  private final Queue<Use> byExpiry = new PriorityQueue<>(Comparator.comparingLong(Use::expiryMs));

  private final Limiter<String> entries = new Limiter<>();

  ReplayCache(long bytesMax) {
    this.entriesMax = bytesMax / ENTRY_BYTES;
  }

  /**
   * Records the use of an authenticator, unless it is refused.
   *
   * @param validMs for how long from now the authenticator can be valid
   */
  synchronized Admission admit(String principal, byte[] authenticator, long nowMs, long validMs) {
    expire(nowMs);
    long hash = ByteBuffer.wrap(Sha256.of(authenticator)).getLong();
    if (used.contains(hash)) {
      return Admission.REPLAYED;
    }
    // Active Directory issues tickets for a name in any letter case. Entries share one string.
    String owner = LetterCase.lower(principal).intern();
    // A principal may hold as much as it leaves to the others.
    long left = entriesMax - (entriesMax / RESERVED_PART) - used.size();
    if (!entries.tryAcquire(owner, 1, entriesMax, Math.max(left, entriesMax / SMALL_PART))) {
      return Admission.TOO_MANY;
    }
    used.add(hash);
    byExpiry.add(new Use(hash, owner, nowMs + validMs));
    return Admission.ADMITTED;
  }

  private void expire(long nowMs) {
    while (!byExpiry.isEmpty() && byExpiry.element().expiryMs() < nowMs) {
      Use expired = byExpiry.remove();
      used.remove(expired.hash());
      entries.release(expired.principal(), 1);
    }
  }
}
