package dev.ritsem.node.internal.assembly;

import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.node.BoundEndpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * A serving node, from one start to the end of its actor system. A node that restarts has several.
 *
 * @param localBroker for clients in this JVM
 * @param end stops it, and completes when it has ended
 * @param isRestartable whether the node restarts after an unexpected stop
 */
public record NodeRun(
    String clusterId,
    List<BoundEndpoint> boundEndpoints,
    List<Path> logDirectories,
    LocalBroker localBroker,
    NodeRunEnd end,
    BooleanSupplier isRestartable) {
  public NodeRun {
    boundEndpoints = List.copyOf(boundEndpoints);
    logDirectories = List.copyOf(logDirectories);
  }

  /** The port of each listener: a restarted node listens at the same ones. */
  Map<String, Integer> ports() {
    return boundEndpoints.stream()
        .collect(Collectors.toUnmodifiableMap(BoundEndpoint::listenerName, BoundEndpoint::port));
  }
}
