package dev.ritsem.broker.server.share;

/**
 * Consecutive records that a member has acquired.
 *
 * @param deliveryCount which delivery this is, from 1
 */
public record AcquiredRange(long firstOffset, long lastOffset, short deliveryCount) {}
