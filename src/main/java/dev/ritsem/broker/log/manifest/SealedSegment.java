package dev.ritsem.broker.log.manifest;

/**
 * A closed, flushed segment, as the {@link LogManifest} records it.
 *
 * @param endOffset the base offset of the next segment
 * @param checksum of the fields that the checksums of its batches leave out: base offset, length
 *     and leader epoch. 0 until a segment that this process did not write from its start is
 *     verified
 */
public record SealedSegment(long baseOffset, long endOffset, int sizeInBytes, long checksum) {}
