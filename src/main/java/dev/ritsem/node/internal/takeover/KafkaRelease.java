package dev.ritsem.node.internal.takeover;

import static java.util.function.Predicate.not;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.broker.log.directory.TrashedPartitions;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.manifest.ManifestMark;
import dev.ritsem.broker.log.manifest.PartitionMetadataFile;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import dev.ritsem.broker.log.recovery.TakeoverMark;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.cluster.KnownVoters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives the directories of a stopped node to Apache Kafka.
 *
 * <ol>
 *   <li>If the node keeps the cluster's metadata, they are written as a snapshot of Kafka's
 *       metadata log, with the epoch and the end of the node's own log.
 *   <li>A mark says that the snapshot is complete. From now on Ritsem does not start here.
 *   <li>Ritsem's other files are removed, and so is what has kept Kafka from starting here.
 * </ol>
 *
 * <p>Each step may be interrupted and repeated. The mark stays until the next takeover: without it
 * a start or a second release would find no metadata, and begin a cluster without topics.
 *
 * <p><b>Several nodes with metadata.</b> Their logs differ if some of them were stopped before
 * others. So the operator copies one node's snapshot to the others, and each accepts it only if its
 * own log is not newer. Kafka elects a controller with the newest snapshot of a majority, and does
 * not start on a node that was not released. So that controller has everything that was committed,
 * as after an election in Raft.
 */
public final class KafkaRelease {
  private static final String MARK = "ritsem-released";

  private static final String MARK_TEXT =
      """
      Apache Kafka continues in these directories. Ritsem does not start here any more, until
      'ritsem takeover' takes them over again.
      """;

  private static final Pattern PARTITION = Pattern.compile(".+-\\d+");

  /** Where Kafka's own settings file has it. */
  private static final Endpoint KAFKAS_CONTROLLER =
      new Endpoint("CONTROLLER", "PLAINTEXT", "localhost", 9093);

  private final SystemResources machine;
  private final Settings settings;
  private final BrokerId self;
  private final List<Path> directories;
  private final Disk disk;
  private final KafkaTakeover takeover;

  public KafkaRelease(SystemResources machine, Settings given) throws IOException {
    this.machine = machine;
    this.settings = new KnownVoters(machine.disk(), given).settings();
    this.self = NodeIdentity.nodeId(settings);
    this.directories = LogSettings.directories(settings);
    this.disk = machine.disk();
    this.takeover = new KafkaTakeover(disk, settings);
  }

  /** Whether the directories were given to Kafka, completely or in part. */
  static boolean isReleased(Disk disk, Path firstDirectory) throws IOException {
    return disk.exists(firstDirectory.resolve(MARK));
  }

  /** Ends the time in which only Kafka uses the directories. */
  static void takeBack(Disk disk, Path firstDirectory) throws IOException {
    if (isReleased(disk, firstDirectory)) {
      disk.delete(firstDirectory.resolve(ReleasedMetadata.FILE_NAME));
      disk.delete(firstDirectory.resolve(MARK));
      disk.forceDirectory(firstDirectory);
    }
  }

  /**
   * What was done.
   *
   * @param findings what Kafka cannot keep
   * @param forOthers the file that the operator copies to {@link #otherVoters()}; null if none has
   *     to
   */
  public record Released(List<Finding> findings, @Nullable Path forOthers) {
    public Released {
      findings = List.copyOf(findings);
    }
  }

  /** What Kafka needs in its settings, besides those of this node. */
  public List<String> missingSettings() {
    List<String> missing = new ArrayList<>();
    boolean controls = keepsMetadata();
    Map<BrokerId, Endpoint> voters = ClusterSettings.controllerEndpoints(settings, self);
    Endpoint own = voters.getOrDefault(self, KAFKAS_CONTROLLER);
    if (settings.get(ClusterSettings.PROCESS_ROLES).isEmpty()
        || controls != ClusterSettings.mayControl(settings, self)) {
      missing.add(ClusterSettings.PROCESS_ROLES + (controls ? "=broker,controller" : "=broker"));
    }
    if (SocketServerSettings.controllerProtocols(settings).isEmpty()) {
      missing.add("controller.listener.names=" + own.listenerName());
      if (controls) {
        missing.add(
            "in listeners: %s://%s:%s".formatted(own.listenerName(), own.host(), own.port()));
      }
    }
    if (!controls) {
      SocketServerSettings.controllerListener(settings)
          .ifPresent(listener ->
              missing.add("not in listeners and advertised.listeners: " + listener.name()));
    }
    if (settings.get(ClusterSettings.VOTERS).isEmpty() && voters.isEmpty()) {
      missing.add("%s=%s@%s:%s".formatted(ClusterSettings.VOTERS, self, own.host(), own.port()));
    }
    missing.addAll(TierForKafka.missingSettings(settings));
    return missing;
  }

  /** A node that has joined may become a voter, but has no metadata as long as it is none. */
  private boolean keepsMetadata() {
    Set<BrokerId> voters = ClusterSettings.controllerEndpoints(settings, self).keySet();
    return ClusterSettings.mayControl(settings, self)
        && (voters.isEmpty() || voters.contains(self));
  }

  /** The other nodes that keep the cluster's metadata. */
  public List<BrokerId> otherVoters() {
    return ClusterSettings.controllerEndpoints(settings, self).keySet().stream()
        .filter(voter -> !voter.equals(self))
        .toList();
  }

  /**
   * Gives the directories to Kafka.
   *
   * @param fromOther the file of another node that was released; null without one
   * @param force whether to release logs that may have lost records, and to give up deleted topics
   * @throws LogDirectoryException if the node is running, or has no data here
   * @throws ReleaseRefusedException if its metadata or those of the other node are not the newest,
   *     or Kafka could lose records
   */
  public Released run(@Nullable Path fromOther, boolean force) throws IOException {
    Path first = directories.get(0);
    checkOwn(first);
    try (LogDirectories locked = LogDirectories.lock(disk, directories, self)) {
      List<Finding> findings = List.of();
      boolean released = isReleased(disk, first);
      VoterRelease voter = new VoterRelease(machine, settings, locked, released);
      if (!released && !force) {
        requireCompleteLogs(locked, voter);
        requireEmptyTrash(locked);
      }
      if (keepsMetadata()) {
        if (fromOther != null) {
          voter.accept(fromOther);
        } else if (!released) {
          findings = voter.write(!otherVoters().isEmpty());
        }
      }
      if (!released) {
        AtomicFile.replaceDurably(disk, first.resolve(MARK), MARK_TEXT);
      }
      releaseLogs(locked);
      removeOwnFiles(first);
      Path forOthers = first.resolve(ReleasedMetadata.FILE_NAME);
      return new Released(findings, disk.exists(forOthers) ? forOthers : null);
    }
  }

  /** Kafka elects any member of the ISR without comparing the logs. */
  private void requireCompleteLogs(LogDirectories locked, VoterRelease voter) throws IOException {
    List<Path> doubtful = locked.mayHaveLostRecords();
    if (!doubtful.isEmpty() && (!keepsMetadata() || voter.sharesPartitions())) {
      throw new ReleaseRefusedException(
          ("%s may have lost records: it was not closed cleanly, and Kafka could truncate the other"
                  + " replicas to match. Start Ritsem on all nodes, wait until 'ritsem health' reports"
                  + " no problems, and stop them. If another node is released already, only --force"
                  + " is left. It is safe only if this node was healthy, its process was killed, and"
                  + " the machine has not restarted")
              .formatted(doubtful.get(0)));
    }
  }

  /** Kafka knows nothing of deleted topics, nor of an undeleted log that has not left the trash. */
  private void requireEmptyTrash(LogDirectories locked) throws IOException {
    for (Path directory : usable(locked)) {
      for (Disk.Entry entry : disk.list(directory)) {
        if (TrashedPartitions.isTrash(entry)) {
          throw new ReleaseRefusedException(
              ("%s belongs to a topic that was deleted. Start Ritsem on all nodes, undelete or purge every"
                      + " topic that 'ritsem topics --list --deleted' shows, wait until 'ritsem health' reports no problems, and stop them. If another node is"
                      + " released already, use --force, which sets such directories aside as strays")
                  .formatted(entry.path()));
        }
      }
    }
  }

  private static List<Path> usable(LogDirectories locked) {
    return locked.paths().stream().filter(not(locked.offline()::contains)).toList();
  }

  /** Where there are no metadata of this node, Kafka would get a cluster without topics. */
  private void checkOwn(Path first) throws IOException {
    if (takeover.isApproved()) {
      throw new LogDirectoryException(
          first,
          ("its takeover from Apache Kafka is not finished. If Ritsem has not been started since"
                  + " 'ritsem takeover', delete the file %s and start Kafka. Otherwise start Ritsem"
                  + " once more, stop it, and run this again")
              .formatted(KafkaTakeover.APPROVAL),
          null);
    }
    // A broker without partitions has no other data.
    boolean hasRun =
        NodeActorSystem.hasData(disk, first)
            || new KafkaBarrier(disk, takeover.metadataDirectory()).isUp();
    if (!isReleased(disk, first) && !hasRun) {
      throw new LogDirectoryException(
          first,
          "it contains no Ritsem data. Pass the node's settings file with --config, and list the"
              + " directory with its metadata first in log.dirs",
          null);
    }
  }

  private void releaseLogs(LogDirectories locked) throws IOException {
    for (Path directory : usable(locked)) {
      for (Disk.Entry entry : disk.list(directory)) {
        if (entry.directory() && PARTITION.matcher(entry.name()).matches()) {
          TakeoverMark.release(disk, entry.path());
          PartitionMetadataFile.release(disk, entry.path());
          ManifestMark.removeFrom(disk, entry.path());
        }
      }
      TrashedPartitions.setAllAside(disk, directory, machine.clock());
    }
  }

  private void removeOwnFiles(Path first) throws IOException {
    Set<String> kept = Set.of(MARK, ReleasedMetadata.FILE_NAME);
    for (Disk.Entry entry : disk.list(first)) {
      if (LogDirectories.isOwn(entry) && !kept.contains(entry.name())) {
        if (entry.directory()) {
          PartitionFiles.removeAll(disk, entry.path());
        } else {
          disk.delete(entry.path());
        }
      }
    }
    Path aside = takeover.metadataDirectory().resolve(KafkaTakeover.SET_ASIDE);
    if (disk.exists(aside)) {
      PartitionFiles.removeAll(disk, aside);
    }
    disk.forceDirectory(first);
    new KafkaBarrier(disk, takeover.metadataDirectory()).lower();
  }
}
