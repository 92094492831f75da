package dev.ritsem.broker.log.digest;

import dev.ritsem.base.OffsetRange;

/**
 * What a digest covers. Only digests of the same scope can be compared.
 *
 * @param offsets committed ones. If the state is included, they end between two batches
 * @param compactedBefore batches before this offset may be compacted differently on each replica,
 *     so only the key-value state of their records counts; {@link #COMPACTED} for a compacted topic
 * @param ignoresKeyless whether the state leaves out the records without a key, because compaction
 *     is known to have run. Otherwise a lost batch of such records would pass for its work
 */
public record DigestScope(
    OffsetRange offsets, KeyHashRange keys, long compactedBefore, boolean ignoresKeyless) {
  /** The cleanup policy is compaction. */
  public static final long COMPACTED = Long.MAX_VALUE;

  /** The scope without records, for asking a replica what it can compare. */
  public static final DigestScope NOTHING =
      new DigestScope(new OffsetRange(0, 0), KeyHashRange.all(0), 0, /* ignoresKeyless= */ false);

  /** Whether the digest includes the key-value state. */
  public boolean includesState() {
    return compactedBefore > offsets.from();
  }
}
