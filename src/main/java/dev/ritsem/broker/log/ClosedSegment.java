package dev.ritsem.broker.log;

import dev.ritsem.base.OffsetAndEpoch;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A segment that takes no more records, and its files, for the copy in the remote storage.
 *
 * @param endOffset the offset after its last record
 * @param maxTimestamp the largest timestamp of its records; without one, the time of the last
 *     change of its file
 * @param transactionIndex null or empty if no aborted transaction ends in the segment
 * @param producerSnapshot the state of the producers at the end offset
 * @param epochs the leader epochs from the start of the log to the end of the segment, each with
 *     its first offset
 */
public record ClosedSegment(
    long baseOffset,
    long endOffset,
    int sizeInBytes,
    long maxTimestamp,
    Path records,
    Path offsetIndex,
    Path timeIndex,
    @Nullable Path transactionIndex,
    Path producerSnapshot,
    List<OffsetAndEpoch> epochs) {}
