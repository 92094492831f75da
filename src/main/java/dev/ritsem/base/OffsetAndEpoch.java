package dev.ritsem.base;

/**
 * An offset in a partition with its leader epoch. Offsets alone are plain longs everywhere, because
 * they are used on the hot path.
 *
 * @param offset of a record, or the end offset of an epoch
 * @param leaderEpoch the epoch, or -1 if it is unknown
 */
public record OffsetAndEpoch(long offset, int leaderEpoch) {}
