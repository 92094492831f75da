package dev.ritsem.wire.calls;

/**
 * The result of comparing some batches of a mirror partition with those of its source.
 *
 * @param nextOffset where the comparison continues, or where the logs differ
 * @param mirrorEnd the mirror's high watermark, which was read before {@code sourceEnd}
 * @param equalBatches how many are equal in every byte
 * @param compactedBatches how many could not be compared, because both sides compact on their own
 */
public record MirrorComparison(
    long nextOffset,
    boolean differs,
    long mirrorEnd,
    long sourceEnd,
    int equalBatches,
    int compactedBatches) {}
