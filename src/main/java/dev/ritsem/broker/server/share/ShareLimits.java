package dev.ritsem.broker.server.share;

/**
 * The settings of a share group that decide about deliveries.
 *
 * @param lockDurationMs how long a member may hold a record without acknowledging or renewing it
 * @param deliveryCountLimit how often a record is delivered at most
 * @param inFlightMax records between the oldest one in flight and the newest
 * @param isOrderedByKey whether a record waits until the earlier ones with its key are finished
 * @param hasDeadLetters whether records that are given up go to a dead-letter topic
 */
public record ShareLimits(
    int lockDurationMs,
    int deliveryCountLimit,
    int inFlightMax,
    boolean isOrderedByKey,
    boolean hasDeadLetters) {}
