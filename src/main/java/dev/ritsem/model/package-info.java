/**
 * The shared value types for Kafka's concepts (topic partition, topic id, broker id, leader epoch,
 * producer id), the protocol's error codes, and the interfaces for time and ids, which are injected
 * everywhere; thread pools, limits and caches; and the regular expressions of clients.
 *
 * <p>May use: the JDK and re2j. Everything else may use this package. Start reading at {@link
 * dev.ritsem.model.TopicIdPartition} and {@link dev.ritsem.model.ErrorCode}.
 */
@NullMarked
package dev.ritsem.model;

import org.jspecify.annotations.NullMarked;
