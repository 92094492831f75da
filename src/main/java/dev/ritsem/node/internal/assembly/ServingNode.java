package dev.ritsem.node.internal.assembly;

import dev.ritsem.node.BoundEndpoint;
import dev.ritsem.wire.transport.BrokerAddress;
import java.nio.file.Path;
import java.util.List;

/**
 * What all runs of a node have in common. This is kept instead of the first {@link NodeRun}, whose
 * whole state would stay on the heap after a restart.
 */
public record ServingNode(
    String clusterId,
    List<BoundEndpoint> boundEndpoints,
    List<Path> logDirectories,
    BrokerAddress address) {
  public static ServingNode of(NodeRun run) {
    return new ServingNode(
        run.clusterId(), run.boundEndpoints(), run.logDirectories(), run.localBroker().address());
  }
}
