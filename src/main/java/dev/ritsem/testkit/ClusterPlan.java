package dev.ritsem.testkit;

import java.util.HashMap;
import java.util.Map;

/**
 * What a cluster for tests is made of: immutable; every {@code with} method gives a changed copy.
 *
 * @param nodes how many, from 1 to 9; of three and more, the first three keep the metadata
 * @param manualClock whether the nodes' time can be moved
 * @param settings of all nodes, by name; they go before what the kit sets, which is little:
 *     addresses, data directories, and values that make a small cluster quick
 */
public record ClusterPlan(int nodes, boolean manualClock, Map<String, String> settings) {
  private static final int NODES_MAX = 9;

  public ClusterPlan {
    if (nodes < 1 || nodes > NODES_MAX) {
      throw new IllegalArgumentException(
          "the node count is " + nodes + ", but must be from 1 to " + NODES_MAX);
    }
    settings = Map.copyOf(settings);
  }

  /** That many nodes with default settings. */
  public static ClusterPlan of(int nodes) {
    return new ClusterPlan(nodes, false, Map.of());
  }

  /** The same with time that can be moved. */
  public ClusterPlan withManualClock() {
    return new ClusterPlan(nodes, true, settings);
  }

  /** The same with one setting more. */
  public ClusterPlan with(String name, String value) {
    Map<String, String> more = new HashMap<>(settings);
    more.put(name, value);
    return new ClusterPlan(nodes, manualClock, more);
  }
}
