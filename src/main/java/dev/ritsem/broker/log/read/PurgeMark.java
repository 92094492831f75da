package dev.ritsem.broker.log.read;

/**
 * How far a log was <em>purged</em>: compaction has removed expired tombstones and transaction
 * markers from it. A replica that ends below the offset cannot continue from this log, because it
 * may have values and transactions whose deletion or outcome it would never receive.
 *
 * @param offset all purged tombstones and markers were below this offset
 * @param id changes with each purge, also with one that does not raise the offset. Logs have equal
 *     marks only if they were copied from each other and neither was purged since
 */
public record PurgeMark(long offset, long id) {

  /** The mark of a log that was never purged. */
  public static final PurgeMark NONE = new PurgeMark(0, 0);

  /** An odd number with well-mixed bits: 2^64 divided by the golden ratio. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  public PurgeMark {
    if (offset < 0) {
      throw new IllegalArgumentException("out of range: purge offset " + offset);
    }
  }

  /** The mark that replaces this one when a log of this size changes at this time. */
  public PurgeMark next(long nextOffset, long sizeInBytes, long nowMs) {
    return new PurgeMark(nextOffset, ((id + nowMs) * MULTIPLIER + sizeInBytes) * MULTIPLIER);
  }

  /** This mark if it concerns records from an offset on; otherwise {@link #NONE}. */
  public PurgeMark from(long fromOffset) {
    return fromOffset < offset ? this : NONE;
  }
}
