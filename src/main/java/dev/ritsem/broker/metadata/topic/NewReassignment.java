package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's request to reassign a partition, not validated yet (KIP-455).
 *
 * @param brokerIds the target replicas, the preferred leader first; null cancels a reassignment
 */
public record NewReassignment(TopicPartition partition, @Nullable List<Integer> brokerIds) {
  public NewReassignment {
    brokerIds = brokerIds == null ? null : List.copyOf(brokerIds);
  }
}
