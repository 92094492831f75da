package dev.ritsem.testkit;

import java.util.HashMap;
import java.util.Map;

/**
 * The configuration of a test cluster. Immutable: every {@code with} method returns a modified
 * copy.
 *
 * @param nodes the number of nodes, from 1 to 9. With three or more, the first three are metadata
 *     voters; otherwise only the first is
 * @param manualClock whether the test can advance the nodes' clock
 * @param settings the settings of every node, by name; they override the test kit's defaults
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

  /** Returns the plan for this number of nodes with default settings. */
  public static ClusterPlan of(int nodes) {
    return new ClusterPlan(nodes, false, Map.of());
  }

  /** Returns a copy whose nodes use a {@link TestClock} that the test can advance. */
  public ClusterPlan withManualClock() {
    return new ClusterPlan(nodes, true, settings);
  }

  /** Returns a copy that applies this setting to every node. */
  public ClusterPlan with(String name, String value) {
    Map<String, String> more = new HashMap<>(settings);
    more.put(name, value);
    return new ClusterPlan(nodes, manualClock, more);
  }
}
