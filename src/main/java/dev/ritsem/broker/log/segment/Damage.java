package dev.ritsem.broker.log.segment;

import dev.ritsem.base.OffsetRange;

/**
 * A part of a segment's file that does not have the batches that were written to it.
 *
 * @param offsets from the end of the last intact batch before it to the first intact batch after it
 * @param endPosition where that batch begins, or the size that the file should have
 */
public record Damage(OffsetRange offsets, int position, int endPosition) {}
