package dev.ritsem.wire.transport;

/**
 * Counts the short TLS records of a client that is not known yet. Each record is a call of the
 * engine, and one read can hold 10,000 of them. Longer records need no limit: their bytes have one.
 * Not thread-safe.
 */
public final class ShortRecordLimit {
  /** Half of the shortest fragment that a client can negotiate (RFC 6066, section 4). */
  private static final int SHORT_BYTES = 256;

  /** A handshake has about five, and each request of a login one or two. */
  private static final int RECORDS_MAX = 128;

  /** Why the connection is closed. */
  public static final String REASON =
      "it has sent %s short TLS records before a login".formatted(RECORDS_MAX);

  private int records;

  /** The engine has taken a record of so many bytes, or nothing. */
  public void count(int bytes) {
    if (bytes > 0 && bytes < SHORT_BYTES) {
      records++;
    }
  }

  /** Whether the engine must not get another record. */
  public boolean isReached() {
    return records >= RECORDS_MAX;
  }
}
