package dev.ritsem.client.admin;

/**
 * The result of comparing a few megabytes of a mirror partition with its source.
 *
 * @param nextOffset where the comparison continues, or where the logs differ
 * @param differs whether the logs differ at that offset, or the source ends there before the mirror
 * @param mirrorEnd the mirror's high watermark. All is compared when the next offset has reached it
 * @param sourceEnd the source's high watermark
 * @param equalBatches how many are equal in every byte
 * @param compactedBatches how many could not be compared, because both sides compact on their own
 */
public record MirrorVerification(
    long nextOffset,
    boolean differs,
    long mirrorEnd,
    long sourceEnd,
    int equalBatches,
    int compactedBatches) {}
