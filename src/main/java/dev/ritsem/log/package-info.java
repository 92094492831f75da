/**
 * The log of one partition on disk, in Kafka's file formats: its segments and leader epochs, and
 * the operations on them: append, read, roll, flush, recovery, truncation, retention, compaction,
 * deletion. It builds on {@code .config}, {@code .disk}, {@code .index} and {@code .producer};
 * {@code .directory} has what the logs of one disk share.
 *
 * <p>One thread at a time writes to a {@link dev.ritsem.log.Log}; any thread reads through the
 * {@link dev.ritsem.log.LogView} that the writer publishes.
 *
 * <p>May use: {@code model}, {@code config}, {@code metrics}, {@code record}. Start reading at
 * {@link dev.ritsem.log.Log}; for compaction at {@link dev.ritsem.log.LogCompaction}, whose rules
 * are in {@code BatchCleaner}.
 */
@NullMarked
package dev.ritsem.log;

import org.jspecify.annotations.NullMarked;
