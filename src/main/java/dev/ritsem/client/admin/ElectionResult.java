package dev.ritsem.client.admin;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The result of a leader election (KIP-460).
 *
 * @param elected the partitions that have a new leader
 * @param refused the partitions whose election failed, each with the reason
 */
public record ElectionResult(Set<TopicPartition> elected, Map<TopicPartition, String> refused) {}
