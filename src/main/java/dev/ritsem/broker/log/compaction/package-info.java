/**
 * Compaction, like Kafka's log cleaner. Start reading at {@link
 * dev.ritsem.broker.log.compaction.LogCompaction}; {@code BatchCleaner} has the rules.
 */
@NullMarked
package dev.ritsem.broker.log.compaction;

import org.jspecify.annotations.NullMarked;
