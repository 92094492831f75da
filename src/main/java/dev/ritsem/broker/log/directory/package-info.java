/**
 * The log directories of a node ({@code log.dirs}): whose they are, their locks, the checkpoints of
 * their partitions, and partitions that are deleted, stray or Apache Kafka's.
 *
 * <p>Start reading at {@link dev.ritsem.broker.log.directory.LogDirectories}, which opens them, and
 * go on with {@link dev.ritsem.broker.log.directory.LogDirectory}.
 */
@NullMarked
package dev.ritsem.broker.log.directory;

import org.jspecify.annotations.NullMarked;
