package dev.ritsem.broker.server.share;

/**
 * The offsets of a record batch in the log.
 *
 * @param isForConsumers false for control batches, empty ones and, for committed readers, aborted
 *     ones
 * @param endPosition where the batch ends, counted from the first one that was read
 */
record LogBatch(long firstOffset, long lastOffset, boolean isForConsumers, int endPosition) {}
