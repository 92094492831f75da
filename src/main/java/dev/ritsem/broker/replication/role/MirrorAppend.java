package dev.ritsem.broker.replication.role;

import java.nio.ByteBuffer;

/**
 * What the leader of a mirror has read from its source.
 *
 * @param leaderEpoch of the mirror, and {@code fromOffset} the end of its log, when the read began
 * @param sourceStartOffset the source has deleted all records before it
 * @param batches whole ones, with their offsets and epochs, that fit into a segment; may be empty
 */
public record MirrorAppend(
    int leaderEpoch, long fromOffset, long sourceStartOffset, ByteBuffer batches) {
  /**
   * Each {@link Integer#MAX_VALUE} offsets of a gap need a segment, so callers refuse larger ones.
   */
  public static final long GAP_MAX = 1L << 44;
}
