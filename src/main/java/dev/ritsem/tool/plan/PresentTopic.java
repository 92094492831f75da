package dev.ritsem.tool.plan;

import dev.ritsem.wire.calls.LinkConfigs;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/**
 * A topic of a cluster.
 *
 * @param id differs from that of an earlier topic with this name
 * @param replicas their number, for each partition
 * @param config its own settings
 * @param inForce the values of all settings
 */
public record PresentTopic(
    String name,
    Uuid id,
    List<Integer> replicas,
    SortedMap<String, String> config,
    Map<String, String> inForce) {
  int partitions() {
    return replicas.size();
  }

  /** Whether all partitions have so many replicas. */
  boolean hasReplicas(int count) {
    return replicas.stream().allMatch(one -> one == count);
  }

  /** Whether a link decides its partitions and configs. */
  boolean isMirror() {
    return !inForce.getOrDefault(LinkConfigs.LINK, "").isEmpty();
  }
}
