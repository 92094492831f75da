package dev.ritsem.log.digest;

import dev.ritsem.model.OffsetRange;

/**
 * The digest of one replica's records.
 *
 * @param offsets those of the scope; for {@link DigestScope#NOTHING}, those that the replica offers
 *     to compare
 * @param compactedBefore the end of the last trace of compaction that the replica has seen, or
 *     {@link DigestScope#COMPACTED}. If the scope had a lower one, unequal values prove nothing
 */
public record LogDigest(OffsetRange offsets, long compactedBefore, long value) {}
