package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The node and the journal of a controller.
 *
 * @param clusterId the cluster id in this node's data directories, or a generated one for a new
 *     cluster
 * @param formatted whether the data directories contain this id; a journal of another cluster is
 *     then an error. A new node joins any cluster
 * @param nodeId the broker in whose process it runs
 * @param journalPluginId the Akka Persistence journal that holds the events
 * @param snapshotPluginId the Akka Persistence snapshot store that holds the images
 * @param firstMetadata asked for what a new cluster begins with, for example the metadata of a
 *     Kafka cluster; empty if another node has to begin it, and this one is leaving
 */
public record ControllerDeployment(
    String clusterId,
    boolean formatted,
    BrokerId nodeId,
    String journalPluginId,
    String snapshotPluginId,
    Supplier<Optional<List<MetadataEvent>>> firstMetadata) {
  /** For a cluster that begins without topics and users. */
  public ControllerDeployment(
      String clusterId,
      boolean formatted,
      BrokerId nodeId,
      String journalPluginId,
      String snapshotPluginId) {
    this(
        clusterId,
        formatted,
        nodeId,
        journalPluginId,
        snapshotPluginId,
        () -> Optional.of(List.of()));
  }
}
