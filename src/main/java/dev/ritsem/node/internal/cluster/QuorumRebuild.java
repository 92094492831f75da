package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.controller.StoredMetadata;
import dev.ritsem.broker.metadata.history.HistoryImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.publishing.ImageFile;
import dev.ritsem.broker.metadata.quorum.StoppedVoter;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.wire.calls.RecordedChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Makes a stopped voter the origin of a new quorum, after a majority has lost its disks. See {@link
 * StoppedVoter#dissolveVoterSet}.
 */
public final class QuorumRebuild {
  private final Disk disk;
  private final Settings settings;
  private final IdSource ids;

  /**
   * What the voter has.
   *
   * @param voters none if the quorum is already being rebuilt
   * @param version of its newest metadata
   * @param missingChanges that the node has seen as a broker, but its voter lacks
   * @param isIncomplete whether the voter had lost entries itself, and had not caught up
   * @param lastChanges the newest that the node knows of, the oldest first
   */
  public record Survivor(
      BrokerId id,
      List<BrokerId> voters,
      long version,
      long missingChanges,
      boolean isIncomplete,
      List<RecordedChange> lastChanges) {}

  private static final int CHANGES_SHOWN = 5;

  public QuorumRebuild(Disk disk, Settings settings, IdSource ids) {
    this.disk = disk;
    this.settings = settings;
    this.ids = ids;
  }

  /**
   * Examines the voter, and dissolves its voter set if asked to.
   *
   * @return empty, and nothing is changed, if this node has no metadata
   */
  public Optional<Survivor> run(boolean execute) throws IOException {
    BrokerId self = NodeIdentity.nodeId(settings);
    List<Path> directories = LogSettings.directories(settings);
    Path first = directories.get(0);
    if (!NodeActorSystem.hasMetadata(disk, first)) {
      return Optional.empty();
    }
    try (LogDirectories locked = LogDirectories.lock(disk, directories, self);
        StoppedVoter voter = StoppedVoter.open(disk, NodeActorSystem.metadataOf(first), ids)) {
      long version = StoredMetadata.versionIn(voter);
      if (version == 0) {
        return Optional.empty();
      }
      ImageFile file = new ImageFile(disk, first);
      ClusterImage seen = locked.clusterId().flatMap(file::read).orElse(ClusterImage.EMPTY);
      List<RecordedChange> changes = HistoryImage.of(seen).changes();
      Survivor survivor =
          new Survivor(
              self,
              voter.voters(),
              version,
              Math.max(0, seen.version() - version),
              !voter.voters().isEmpty() && voter.isCatchingUp(self),
              changes.subList(Math.max(0, changes.size() - CHANGES_SHOWN), changes.size()));
      if (execute) {
        if (survivor.missingChanges() > 0) {
          // The broker would take the new controller's images for older ones.
          file.setAside();
        }
        voter.dissolveVoterSet(self, ids);
      }
      return Optional.of(survivor);
    }
  }
}
