package dev.ritsem.node.internal.assembly;

import dev.ritsem.node.internal.feature.StopOrder;

/** Ends a node in the order in which its parts have to stop. */
interface NodeShutdown extends StopOrder, NodeRunEnd {
  /** Whether the node is ending, on request or because the cluster has removed it. */
  boolean hasBegun();
}
