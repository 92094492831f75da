/**
 * Which segments are in the remote storage: the topic {@code __remote_log_metadata} in Kafka's
 * format, written and read by the node itself. {@link
 * dev.ritsem.broker.tier.metadata.TopicSegmentMetadata} is what the rest of the node uses; {@link
 * dev.ritsem.broker.tier.metadata.PartitionSegments} answers for one partition.
 */
@NullMarked
package dev.ritsem.broker.tier.metadata;

import org.jspecify.annotations.NullMarked;
