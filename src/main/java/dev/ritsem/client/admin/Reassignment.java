package dev.ritsem.client.admin;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * The new replicas of a partition, or a new order of its current replicas (KIP-455).
 *
 * @param replicas broker ids, the preferred leader first
 */
public record Reassignment(TopicPartition partition, List<Integer> replicas) {
  public Reassignment {
    replicas = List.copyOf(replicas);
  }
}
