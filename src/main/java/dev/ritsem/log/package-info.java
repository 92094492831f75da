/**
 * The log of one partition on disk, in Kafka's file formats: segments with their offset, time and
 * transaction indexes, producer state and its snapshots, leader epochs, checkpoints; and the
 * operations on them: append, read, roll, flush, recovery, truncation, retention, compaction,
 * deletion.
 *
 * <p>One thread at a time writes to a {@link dev.ritsem.log.Log}; any thread reads through the
 * {@link dev.ritsem.log.LogView} that the writer publishes. All file access goes through {@link
 * dev.ritsem.log.disk.Disk}, so that tests can simulate the loss of data that was not flushed.
 *
 * <p>May use: {@code model}, {@code config}, {@code metrics}, {@code record}. Start reading at
 * {@link dev.ritsem.log.Log}; for compaction at {@link dev.ritsem.log.LogCompaction}, whose rules
 * are in {@code BatchCleaner}.
 */
@NullMarked
package dev.ritsem.log;

import org.jspecify.annotations.NullMarked;
