/**
 * The log directories of a node ({@code log.dirs}): whose they are, their locks, the checkpoints of
 * their partitions, and partitions that are deleted, stray or Apache Kafka's.
 *
 * <p>May use: {@code log} and what it may use. Start reading at {@link
 * dev.ritsem.log.directory.LogDirectories}, which opens them, and go on with {@link
 * dev.ritsem.log.directory.LogDirectory}.
 */
@NullMarked
package dev.ritsem.log.directory;

import org.jspecify.annotations.NullMarked;
