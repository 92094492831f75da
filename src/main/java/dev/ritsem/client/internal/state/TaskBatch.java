package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.Store;
import dev.ritsem.wire.record.LogRecord;
import java.util.List;
import java.util.Map;

/**
 * The input of one transaction of a task.
 *
 * @param partitions the number of tasks
 * @param records by topic
 * @param store the task's committed state
 * @param caughtUpMs the total time for which the task has been at the end of all its inputs.
 *     Idleness is measured on this clock, which stands still during a backlog or an outage
 */
public record TaskBatch(
    int partition,
    int partitions,
    Map<String, List<LogRecord>> records,
    Store store,
    long nowMs,
    long caughtUpMs) {}
