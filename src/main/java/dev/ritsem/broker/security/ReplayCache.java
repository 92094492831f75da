package dev.ritsem.broker.security;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.Sha256;
import dev.ritsem.base.limit.Limiter;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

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

  private record Use(String principal, long expiryMs) {}

  private final long entriesMax;

  /** By a hash of the authenticator, the oldest first. Guarded by this. */
  private final Map<Long, Use> used = new LinkedHashMap<>();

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
    if (used.containsKey(hash)) {
      return Admission.REPLAYED;
    }
    // Active Directory issues tickets for a name in any letter case. Entries share one string.
    String owner = LetterCase.lower(principal).intern();
    // A principal may hold as much as it leaves to the others.
    long left = entriesMax - (entriesMax / RESERVED_PART) - used.size();
    if (!entries.tryAcquire(owner, 1, entriesMax, Math.max(left, entriesMax / SMALL_PART))) {
      return Admission.TOO_MANY;
    }
    used.put(hash, new Use(owner, nowMs + validMs));
    return Admission.ADMITTED;
  }

  private void expire(long nowMs) {
    for (Iterator<Use> uses = used.values().iterator(); uses.hasNext(); ) {
      Use oldest = uses.next();
      if (oldest.expiryMs() >= nowMs) {
        return;
      }
      uses.remove();
      entries.release(oldest.principal(), 1);
    }
  }
}
