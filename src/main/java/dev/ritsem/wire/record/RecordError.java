package dev.ritsem.wire.record;

/**
 * One record that a broker does not accept.
 *
 * @param batchIndex position of the record in its batch, from 0
 * @param message the reason, for the client's log
 */
public record RecordError(int batchIndex, String message) {}
