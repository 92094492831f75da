package dev.ritsem.broker.log.digest;

import dev.ritsem.base.OffsetRange;

/**
 * The digest of one replica's records.
 *
 * @param offsets those of the scope; for {@link DigestScope#NOTHING}, those that the replica offers
 *     to compare
 * @param copiedFrom in an offer: from this offset on, the replica may have copied records that were
 *     not compared since; else {@link #NOT_COPIED}
 * @param keysEnd where the covered key hashes end. Only digests with the same end can be compared
 * @param wasCompacted whether the replica knows that compaction has run. A gap alone does not prove
 *     it
 * @param compactedBefore the end of the last trace of compaction that the replica has seen, or
 *     {@link DigestScope#COMPACTED}. If the scope had a lower one, unequal values prove nothing
 */
public record LogDigest(
    OffsetRange offsets,
    long copiedFrom,
    long keysEnd,
    boolean wasCompacted,
    long compactedBefore,
    long value) {
  /** In place of an offset: the replica has no unconfirmed copies. */
  public static final long NOT_COPIED = Long.MAX_VALUE;

  /** The offer of an empty log. */
  public static final LogDigest UNWRITTEN =
      offer(new OffsetRange(0, 0), NOT_COPIED, /* compacts= */ false);

  /** The offer of an idle replica that declines to open its log. */
  public static final LogDigest IDLE =
      offer(OffsetRange.startingAt(Long.MAX_VALUE), NOT_COPIED, /* compacts= */ false);

  /**
   * In place of a digest: the replica reads too slowly, so that retention, compaction or a timeout
   * came first.
   */
  public static final LogDigest TOO_LATE =
      offer(OffsetRange.startingAt(0), NOT_COPIED, /* compacts= */ false);

  /** The answer to {@link DigestScope#NOTHING}. */
  public static LogDigest offer(OffsetRange offsets, long copiedFrom, boolean compacts) {
    return new LogDigest(
        offsets, copiedFrom, KeyHashRange.END, compacts, compacts ? DigestScope.COMPACTED : 0, 0);
  }
}
