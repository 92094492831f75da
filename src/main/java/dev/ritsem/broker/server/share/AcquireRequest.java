package dev.ritsem.broker.server.share;

/**
 * A member's request for records of a partition.
 *
 * @param maxRecords maximum number of records; exceeded to complete a batch unless the limit is
 *     strict
 * @param batchSize preferred size of an acquired range
 * @param isStrict whether the limit must not be exceeded (KIP-1206)
 */
public record AcquireRequest(String memberId, int maxRecords, int batchSize, boolean isStrict) {}
