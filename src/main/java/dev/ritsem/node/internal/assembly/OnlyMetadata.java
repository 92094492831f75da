package dev.ritsem.node.internal.assembly;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.publishing.ImageFile;
import dev.ritsem.broker.metadata.quorum.StoppedVoter;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.KnownVoters;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Checks that the only voter finds its metadata. Without them it would begin a cluster that has no
 * topics, beside the records of the one before. Other voters get them from each other, but must not
 * look like new ones when all have lost them.
 */
final class OnlyMetadata {
  private final Disk disk;
  private final Settings settings;

  OnlyMetadata(Disk disk, Settings settings) {
    this.disk = disk;
    this.settings = settings;
  }

  /**
   * Checks the directories of a node before they are used.
   *
   * @throws NodeStartException if its metadata were in another directory than the first, or in one
   *     that is not there
   */
  void check(LogDirectories locked) {
    BrokerId self = NodeIdentity.nodeId(settings);
    if (!ClusterSettings.mayControl(settings, self)) {
      return;
    }
    Path first = locked.paths().get(0);
    try {
      if (!ClusterSettings.clustered(settings, self)) {
        new KnownVoters(disk, settings).checkStandalone(self);
      }
      if (new ImageFile(disk, first).exists()) {
        StoppedVoter.expectJournal(disk, NodeActorSystem.metadataOf(first));
      }
      if (ClusterSettings.voterCount(settings, self) > 1
          || NodeActorSystem.hasMetadata(disk, first)) {
        return;
      }
      for (Path other : locked.paths()) {
        if (NodeActorSystem.hasMetadata(disk, other)) {
          throw new NodeStartException(
              ("The metadata of node %s is in %s, but the first directory of log.dirs is %s."
                      + " List %s first")
                  .formatted(self, other, first, other));
        }
      }
    } catch (IOException e) {
      throw new NodeStartException(
          "Cannot search for the node's metadata: " + FileFaults.explain(e), e);
    }
    if (locked.lacksFirst()) {
      throw new NodeStartException(
          ("The first directory of log.dirs, %s, has no data, but the other directories belong"
                  + " to cluster %s, whose metadata was stored in the first. Check that its disk is"
                  + " mounted and the path is correct. If the disk is lost, so are the topic names"
                  + " and configs: set log.dirs to new directories. 'ritsem log dump' shows the"
                  + " records in the old directories")
              .formatted(first, locked.clusterId().orElse("")));
    }
  }
}
