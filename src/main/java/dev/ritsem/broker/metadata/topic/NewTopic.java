package dev.ritsem.broker.metadata.topic;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client's request to create a topic, not validated yet.
 *
 * @param partitions the partition count, or {@link #USE_DEFAULT} for num.partitions
 * @param replicationFactor the replication factor, or {@link #USE_DEFAULT} for
 *     default.replication.factor
 * @param assignments a manual assignment; partitions and replication factor must then be {@link
 *     #USE_DEFAULT}
 * @param configs the topic's configs; null values are rejected
 */
public record NewTopic(
    String name,
    int partitions,
    int replicationFactor,
    List<ReplicaAssignment> assignments,
    Map<String, @Nullable String> configs) {
  public static final int USE_DEFAULT = -1;

  public NewTopic {
    assignments = List.copyOf(assignments);
    configs = Collections.unmodifiableMap(new LinkedHashMap<>(configs));
  }

  /** Creates a request with the cluster's defaults. */
  public static NewTopic withDefaults(String name) {
    return new NewTopic(name, USE_DEFAULT, USE_DEFAULT, List.of(), Map.of());
  }

  public NewTopic(
      String name, int partitions, int replicationFactor, Map<String, @Nullable String> configs) {
    this(name, partitions, replicationFactor, List.of(), configs);
  }
}
