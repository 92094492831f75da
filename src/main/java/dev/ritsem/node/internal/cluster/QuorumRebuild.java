package dev.ritsem.node.internal.cluster;

import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.controller.StoredMetadata;
import dev.ritsem.broker.metadata.history.HistoryImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.producer.ProducerIdsReserved;
import dev.ritsem.broker.metadata.publishing.ImageFile;
import dev.ritsem.broker.metadata.quorum.StoppedVoter;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.node.internal.akka.OfflineActorSystem;
import dev.ritsem.wire.calls.RecordedChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes a stopped voter the origin of a new quorum, after a majority has lost its disks. See {@link
 * StoppedVoter#dissolveVoterSet}.
 */
public final class QuorumRebuild {
  private static final int CHANGES_SHOWN = 5;
  private static final int EPOCHS_SKIPPED = 100_000;
  private static final int CHANGES_PER_EVENT = 200;

  private final Disk disk;
  private final BrokerId self;
  private final Path first;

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

  /**
   * @param first the node's first log directory, which this process has locked
   */
  public QuorumRebuild(Disk disk, BrokerId self, Path first) {
    this.disk = disk;
    this.self = self;
    this.first = first;
  }

  /** Locks the directories of a stopped node, and calls {@link #run}. */
  public static Optional<Survivor> offline(
      SystemResources machine, Settings settings, boolean execute) throws IOException {
    Disk disk = machine.disk();
    BrokerId self = NodeIdentity.nodeId(settings);
    List<Path> directories = LogSettings.directories(settings);
    Path first = directories.get(0);
    if (!NodeActorSystem.hasMetadata(disk, first)) {
      return Optional.empty();
    }
    try (LogDirectories locked = LogDirectories.lock(disk, directories, self)) {
      ClusterImage seen =
          locked.clusterId().flatMap(new ImageFile(disk, first)::read).orElse(ClusterImage.EMPTY);
      QuorumRebuild rebuild = new QuorumRebuild(disk, self, first);
      return OfflineActorSystem.run(
          machine, self, first, (system, ids) -> rebuild.run(execute, seen, system, ids));
    }
  }

  /**
   * Examines the voter, and dissolves its voter set if asked to.
   *
   * @param seen the last image of the node's broker
   * @return empty, and nothing is changed, if this node has no metadata
   */
  public Optional<Survivor> run(
      boolean execute, ClusterImage seen, ActorSystem<?> system, IdSource ids) throws IOException {
    Path metadata = NodeActorSystem.metadataOf(first);
    StoredMetadata stored = StoredMetadata.read(system, disk, metadata, self, ids);
    if (!stored.image().isFormatted()) {
      return Optional.empty();
    }
    List<RecordedChange> changes = HistoryImage.of(stored.image()).changes();
    try (StoppedVoter voter = StoppedVoter.open(disk, metadata, ids)) {
      Survivor survivor =
          new Survivor(
              self,
              voter.voters(),
              stored.image().version(),
              Math.max(0, seen.version() - stored.image().version()),
              !voter.voters().isEmpty() && stored.isCatchingUp(),
              changes.subList(Math.max(0, changes.size() - CHANGES_SHOWN), changes.size()));
      if (execute) {
        if (survivor.missingChanges() > 0) {
          // The broker would take the new controller's images for older ones.
          new ImageFile(disk, first).setAside();
        }
        stored.dissolveVoterSet(voter, self, ids, skips(stored.image()), system);
      }
      return Optional.of(survivor);
    }
  }

  /**
   * The lost voters may have gone on, and logs may have the producer IDs and epochs that they gave
   * out.
   */
  private static List<MetadataEvent> skips(ClusterImage image) {
    List<PartitionChange> changes = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        changes.add(
            new PartitionChange(topic.id(), i, topic.partitions().get(i).skipping(EPOCHS_SKIPPED)));
      }
    }
    List<MetadataEvent> events = new ArrayList<>();
    events.add(new ProducerIdsReserved(ProducerIdsImage.of(image).next(), Integer.MAX_VALUE));
    for (int from = 0; from < changes.size(); from += CHANGES_PER_EVENT) {
      events.add(
          new PartitionsChanged(
              changes.subList(from, Math.min(changes.size(), from + CHANGES_PER_EVENT))));
    }
    return events;
  }
}
