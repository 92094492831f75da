package dev.ritsem.client.admin;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The planned change of one committed offset.
 *
 * @param from null if the group has no offset in the partition
 * @param wanted the offset of the {@link OffsetTarget}, which may be outside the log
 * @param to the nearest offset that the log has
 */
public record OffsetChange(TopicPartition partition, @Nullable Long from, long wanted, long to) {}
