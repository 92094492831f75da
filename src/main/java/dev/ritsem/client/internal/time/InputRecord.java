package dev.ritsem.client.internal.time;

import dev.ritsem.wire.record.LogRecord;

/**
 * A record that waits for its turn, or is part of a batch.
 *
 * @param segment the index of the segment that reads it
 * @param channel the task that wrote it to a repartition topic; 0 for a source
 * @param progressMs the highest event time in its source partition up to and including this record
 */
public record InputRecord(
    String topic, int segment, int channel, LogRecord record, long progressMs) {}
