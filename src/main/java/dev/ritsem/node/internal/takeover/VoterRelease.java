package dev.ritsem.node.internal.takeover;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.controller.StoredMetadata;
import dev.ritsem.broker.metadata.kraft.KraftRelease;
import dev.ritsem.broker.metadata.kraft.KraftSnapshotId;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.metadata.kraft.KraftVoter;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.node.internal.akka.OfflineActorSystem;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** Writes the cluster's metadata for Apache Kafka, on a node that keeps them. */
final class VoterRelease {

  private final SystemResources machine;
  private final Settings settings;
  private final BrokerId self;
  private final LogDirectories locked;
  private final boolean released;
  private final Disk disk;
  private final Path firstDirectory;
  private final Path metadataDirectory;
  private final Path kafkaLog;

  /**
   * @param released whether this node has no metadata of its own any more
   */
  VoterRelease(
      SystemResources machine, Settings settings, LogDirectories locked, boolean released) {
    this.machine = machine;
    this.settings = settings;
    this.self = NodeIdentity.nodeId(settings);
    this.locked = locked;
    this.released = released;
    this.disk = machine.disk();
    this.firstDirectory = locked.paths().get(0);
    this.metadataDirectory = new KafkaTakeover(disk, settings).metadataDirectory();
    this.kafkaLog = metadataDirectory.resolve(KraftTakeover.DIRECTORY);
  }

  /**
   * Writes this node's metadata, and returns what Kafka cannot keep.
   *
   * @param forOthers whether other nodes need the same metadata
   * @throws ReleaseRefusedException if the node lacks metadata that it had confirmed, or Kafka
   *     could lose records
   */
  List<Finding> write(boolean forOthers) throws IOException {
    StoredMetadata own = stored();
    KraftSnapshotId id = idOf(own);
    KraftRelease release = KraftRelease.of(own.image(), id, voters(), machine.clock().nowMs());
    requireNoObstacle(release.findings());
    ReleasedMetadata metadata =
        new ReleasedMetadata(own.image().clusterId(), id, release.snapshot());
    install(metadata);
    if (forOthers) {
      metadata.write(disk, firstDirectory);
    }
    return release.findings();
  }

  /** Whether this node has a replica of a partition that has other replicas. */
  boolean sharesPartitions() throws IOException {
    return TopicsImage.of(stored().image()).all().stream()
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(one -> one.replicas().size() > 1 && one.replicas().contains(self));
  }

  private static void requireNoObstacle(List<Finding> findings) {
    List<Finding> obstacles = findings.stream().filter(Finding::prevents).toList();
    if (!obstacles.isEmpty()) {
      throw new ReleaseRefusedException(
          ("%s: %s (%s in total). Kafka would truncate the other replicas. Start Ritsem, wait"
                  + " until 'ritsem health' shows that the partitions have recovered, stop it, and"
                  + " run this again")
              .formatted(obstacles.get(0).subject(), obstacles.get(0).text(), obstacles.size()));
    }
  }

  /**
   * Writes the metadata of another released node.
   *
   * @throws ReleaseRefusedException if this node has newer ones, or cannot use them
   */
  void accept(Path file) throws IOException {
    ReleasedMetadata other = ReleasedMetadata.read(disk, file);
    if (!locked.clusterId().equals(Optional.of(other.clusterId()))) {
      throw new ReleaseRefusedException(
          "%s is from cluster %s, but this node belongs to cluster %s"
              .formatted(file, other.clusterId(), locked.clusterId().orElse("")));
    }
    if (released && KafkaTakeover.hasKafkaRun(disk, kafkaLog)) {
      throw new ReleaseRefusedException(
          "Apache Kafka has run here since the release, and has newer metadata than " + file);
    }
    KraftSnapshotId own = released ? installed() : idOf(stored());
    if (own.compareTo(other.id()) > 0) {
      throw new ReleaseRefusedException(
          ("this node has newer metadata than %s. Run the command here without --metadata, then"
                  + " run it with the resulting file on all other nodes, including those"
                  + " already released")
              .formatted(file));
    }
    install(other);
    // The file may remain from an earlier release of this node.
    disk.delete(firstDirectory.resolve(ReleasedMetadata.FILE_NAME));
  }

  private static KraftSnapshotId idOf(StoredMetadata stored) {
    return new KraftSnapshotId(stored.endIndex(), stored.epoch());
  }

  private KraftSnapshotId installed() throws IOException {
    return disk.list(kafkaLog).stream()
        .map(entry -> KraftSnapshotId.ofFile(entry.name()))
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .orElse(new KraftSnapshotId(0, 0));
  }

  /** Makes the snapshot the only content of Kafka's metadata log. */
  private void install(ReleasedMetadata metadata) throws IOException {
    disk.createDirectories(kafkaLog);
    locked.identify(metadataDirectory, directoryOf(self).toString());
    Path snapshot = kafkaLog.resolve(metadata.id().fileName());
    AtomicFile.replaceSecretly(disk, snapshot, metadata.snapshot().duplicate());
    new KafkaBarrier(disk, metadataDirectory).keepOnly(snapshot);
  }

  /** Kafka has the voters in its log (KIP-853), so its settings need not name them. */
  private List<KraftVoter> voters() {
    return ClusterSettings.controllerEndpoints(settings, self).entrySet().stream()
        .map(voter ->
            new KraftVoter(voter.getKey().value(), directoryOf(voter.getKey()), voter.getValue()))
        .toList();
  }

  /** The new id of a voter's metadata directory. Each node knows those of the others. */
  private TopicId directoryOf(BrokerId voter) {
    TopicId id = TopicId.ZERO;
    // Kafka uses no id that begins with a dash.
    for (int attempt = 0; id.equals(TopicId.ZERO) || id.toString().startsWith("-"); attempt++) {
      String name = "%s %s %s".formatted(locked.clusterId().orElseThrow(), voter, attempt);
      id = TopicId.of(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    }
    return id;
  }

  /**
   * Reads this node's metadata.
   *
   * @throws ReleaseRefusedException if it has lost metadata that it had confirmed
   */
  private StoredMetadata stored() throws IOException {
    StoredMetadata stored = NodeActorSystem.hasMetadata(disk, firstDirectory) ? read() : null;
    if (stored == null || stored.isCatchingUp() || !stored.image().isFormatted()) {
      throw new ReleaseRefusedException(
          "this node's metadata is incomplete. Start Ritsem on all nodes, wait until 'ritsem"
              + " health' reports no problems, stop the nodes, and run this again");
    }
    return stored;
  }

  private StoredMetadata read() throws IOException {
    return OfflineActorSystem.run(
        machine,
        self,
        firstDirectory,
        (system, ids) ->
            StoredMetadata.read(
                system, disk, NodeActorSystem.metadataOf(firstDirectory), self, ids));
  }
}
