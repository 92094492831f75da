package dev.ritsem.client.admin;

import dev.ritsem.client.Admin;
import java.util.List;
import org.apache.kafka.common.Node;

/**
 * A cluster, as {@link Admin#describeCluster} returns it.
 *
 * @param controllerId the broker id of the active controller; -1 if there is none
 * @param brokers the running brokers
 */
public record ClusterDescription(String clusterId, int controllerId, List<Node> brokers) {
  public ClusterDescription {
    brokers = List.copyOf(brokers);
  }
}
