/**
 * The log of one partition on disk, in Kafka's file formats. This package has the writer: append,
 * roll, truncation and retention. One thread at a time writes to a {@link
 * dev.ritsem.broker.log.Log}; any thread reads through the view that the writer publishes.
 *
 * <p>The log is built from {@code segment}, {@code epoch}, {@code manifest}, {@code damage}, {@code
 * read}, {@code flush} and {@code recovery}. {@code compaction}, {@code repair} and {@code
 * directory} work on an open log.
 */
@NullMarked
package dev.ritsem.broker.log;

import org.jspecify.annotations.NullMarked;
