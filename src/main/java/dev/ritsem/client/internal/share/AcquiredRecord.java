package dev.ritsem.client.internal.share;

import dev.ritsem.client.internal.consumer.RecordOrigin;
import dev.ritsem.wire.record.LogRecord;

/**
 * A record that was acquired for the stream.
 *
 * @param deliveryCount 1 for the first delivery to any member
 */
public record AcquiredRecord(
    HeldRecord held, RecordOrigin origin, LogRecord record, short deliveryCount) {}
