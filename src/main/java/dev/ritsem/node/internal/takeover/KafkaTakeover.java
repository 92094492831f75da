package dev.ritsem.node.internal.takeover;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.FileLockedException;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.kraft.KraftFormatException;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.quorum.QuorumJournal;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.cluster.FirstMetadata;
import dev.ritsem.node.internal.cluster.KafkaMetadataEnd;
import dev.ritsem.node.internal.cluster.KnownVoters;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The takeover of the directories of a stopped Apache Kafka node. Records, group offsets and
 * transactions stay where they are, because the files have the same format; only the metadata are
 * read and written anew.
 *
 * <ol>
 *   <li>The operator approves it: a file in the first log directory, which Kafka ignores.
 *   <li>The node starts. Its controller begins the new cluster with Kafka's metadata, in one write.
 *   <li>Kafka's metadata log is set aside, and the approval is removed.
 * </ol>
 *
 * <p>Each step may be interrupted. Before the write of step 2 Kafka can start again as if nothing
 * had happened; after it, the node only repeats step 3.
 */
public final class KafkaTakeover {
  private static final Logger LOG = LoggerFactory.getLogger("Takeover");

  /** The approval. A log directory with a file of this prefix is one of Ritsem. */
  static final String APPROVAL = "ritsem-takeover";

  private static final String APPROVAL_TEXT =
      """
      The next start of Ritsem takes over the Apache Kafka node that has used these directories.
      Until then Kafka can start again. To change your mind, delete this file.
      """;

  private static final String CHECKED = "Checked segments: ";

  /** What is left of Kafka afterwards; the name is that of no partition. */
  static final String SET_ASIDE = "kafka-metadata-taken-over";

  /** The first metadata records of a cluster. */
  private static final String BOOTSTRAP = "bootstrap.checkpoint";

  /** What the journal stores with each event, at most. */
  private static final int EVENT_OVERHEAD_BYTES = 256;

  private static final ClockAndRandomness SOURCES =
      ClockAndRandomness.of(SystemClock.INSTANCE, new SecureRandom());

  private final Disk disk;
  private final Settings settings;
  private final List<Path> logDirectories;
  private final Path firstDirectory;
  private final Path metadataDirectory;
  private final KafkaBarrier barrier;
  private final MessageFormatCheck messageFormats;

  public KafkaTakeover(Disk disk, Settings settings) {
    this.disk = disk;
    this.settings = settings;
    this.logDirectories = LogSettings.directories(settings);
    this.firstDirectory = logDirectories.get(0);
    String own = settings.get(NodeSettings.METADATA_LOG_DIR);
    this.metadataDirectory = own.isBlank() ? firstDirectory : Path.of(own);
    this.barrier = new KafkaBarrier(disk, metadataDirectory);
    this.messageFormats = new MessageFormatCheck(disk, logDirectories);
  }

  /** The directory that has Kafka's metadata log. */
  public Path metadataDirectory() {
    return metadataDirectory;
  }

  /**
   * Whether a Kafka node has its metadata here.
   *
   * @throws IOException also if the directory cannot be read
   */
  public boolean isKafkas() throws IOException {
    return barrier.hasKafkasMetadata();
  }

  /**
   * Reads Kafka's metadata, and compares them with the node's files; Kafka may be running.
   *
   * @throws KraftFormatException if they are damaged or of an unknown version
   */
  public KraftTakeover read() throws IOException {
    // After an interrupted third step they are no longer in their place.
    Path directory = isKafkas() ? metadataDirectory : metadataDirectory.resolve(SET_ASIDE);
    KraftTakeover metadata = KraftTakeover.read(disk, directory, rules());
    TopicsImage topics = TopicsImage.of(metadata.image());
    boolean kafkas = hasKafkaRun(disk, directory.resolve(KraftTakeover.DIRECTORY));
    BrokerId self = NodeIdentity.nodeId(settings);
    return metadata
        .with(checkSize(metadata))
        .with(ReplicaCheck.check(disk, logDirectories, self, topics))
        .with(TierCheck.check(settings, topics, kafkas, SOURCES));
  }

  /** The search for old messages. If it finds none before the approval, the start omits it. */
  public MessageFormatCheck messageFormats() {
    return messageFormats;
  }

  /** Whether Kafka has written metadata since they were last released to it. */
  static boolean hasKafkaRun(Disk disk, Path kafkaLog) throws IOException {
    return disk.list(kafkaLog).stream().anyMatch(entry -> entry.name().endsWith(".log"));
  }

  /** The metadata are committed all at once, because a broker deletes what they do not name. */
  private static List<KraftTakeover.Finding> checkSize(KraftTakeover metadata) {
    MetadataSerializer stored = new MetadataSerializer();
    long bytes =
        metadata.events().stream()
            .mapToLong(event -> EVENT_OVERHEAD_BYTES + stored.toBinary(event).length)
            .sum();
    return bytes <= QuorumJournal.WRITE_BYTES_MAX
        ? List.of()
        : List.of(
            new KraftTakeover.Finding(
                true,
                "the metadata",
                String.format(
                    Locale.ROOT,
                    "its size of %,d bytes exceeds the takeover limit of %,d bytes. Delete unused"
                        + " topics, or copy the topics to a new cluster with MirrorMaker 2",
                    bytes,
                    QuorumJournal.WRITE_BYTES_MAX)));
  }

  /**
   * The id of the cluster.
   *
   * @throws LogDirectoryException if the directories are those of another node
   */
  public String clusterId() {
    return LogDirectories.clusterIdOf(disk, firstDirectory, NodeIdentity.nodeId(settings))
        .orElseThrow(
            () -> new LogDirectoryException(firstDirectory, "it has no meta.properties", null));
  }

  /** The groups whose coordinator this node was, by the records on its disks. */
  public Set<String> groups() throws IOException {
    return StoredGroups.in(disk, logDirectories);
  }

  private KraftTakeover.Rules rules() {
    return new KraftTakeover.Rules(
        // Without a storage, TierCheck prevents it.
        new LogConfigRules(() -> settings, always -> true),
        new DynamicBrokerSettings(NodeSettings.catalogue().settings()),
        GroupTypes.configs(settings),
        TokenPasswords.of(settings)
            .<Function<String, String>>map(
                passwords -> token -> TokenPasswords.hash(passwords.of(token)))
            .orElse(null));
  }

  /** Whether a program uses the directories. */
  public boolean isRunning() {
    try {
      LogDirectories.checkUnused(disk, firstDirectory);
      return false;
    } catch (FileLockedException e) {
      return true;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * Lets the next start take over the directories.
   *
   * @throws FileLockedException if Kafka is running
   */
  public void approve() throws IOException {
    // Kafka locks the same file.
    LogDirectories.checkUnused(disk, firstDirectory);
    // Kafka may have had other ones since.
    new KnownVoters(disk, settings).forget();
    String checked = messageFormats.passed().map(files -> CHECKED + files + "\n").orElse("");
    AtomicFile.replaceDurably(disk, firstDirectory.resolve(APPROVAL), APPROVAL_TEXT + checked);
    KafkaRelease.takeBack(disk, firstDirectory);
  }

  /** Whether the operator has approved it and it is not finished. */
  public boolean isApproved() {
    try {
      return disk.exists(firstDirectory.resolve(APPROVAL));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Whether the directories were given to Kafka, and not taken over again. */
  public boolean isReleased() {
    try {
      return KafkaRelease.isReleased(disk, firstDirectory);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * Checks that the node may use the directories. A start that begins would leave files with which
   * Kafka refuses to start.
   *
   * @throws NodeStartException if they were given to Kafka, or have old message formats
   */
  public void checkUsable() {
    if (isReleased()) {
      throw new NodeStartException(
          ("The data in %s was released to Apache Kafka by 'ritsem release-to-kafka'. Start"
                  + " Kafka there. To return to Ritsem afterwards, stop Kafka and run"
                  + " 'ritsem takeover'")
              .formatted(firstDirectory));
    }
    try {
      if (isApproved()) {
        refuseOldMessages();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Kafka may have run since the approval, and copied old messages from another broker. */
  private void refuseOldMessages() throws IOException {
    String approval = AtomicFile.readText(disk, firstDirectory.resolve(APPROVAL));
    if (approval.contains(CHECKED + messageFormats.fingerprint())) {
      return;
    }
    List<KraftTakeover.Finding> found = messageFormats.search(LOG::info);
    if (!found.isEmpty()) {
      throw new NodeStartException(
          "Cannot take over the Kafka node, and nothing was changed: %s: %s"
              .formatted(
                  String.join(", ", found.stream().map(KraftTakeover.Finding::subject).toList()),
                  found.get(0).text()));
    }
  }

  /**
   * What a new cluster begins with: nothing without an approval.
   *
   * @throws NodeStartException if Kafka's metadata cannot be taken over
   */
  public FirstMetadata firstMetadata() {
    KraftTakeover taken;
    try {
      if (!isApproved()) {
        if (!metadataDirectory.equals(firstDirectory)) {
          LOG.info(
              "{} has no effect without a takeover: this node stores its metadata in {}",
              NodeSettings.METADATA_LOG_DIR,
              firstDirectory);
        }
        return FirstMetadata.NONE;
      }
      taken = read();
    } catch (IOException e) {
      throw failure(e);
    } catch (KraftFormatException e) {
      throw new NodeStartException(
          "Cannot take over the Kafka node with its metadata in %s: %s"
              .formatted(metadataDirectory, e.getMessage()),
          e);
    }
    taken.findings().stream()
        .filter(KraftTakeover.Finding::prevents)
        .findFirst()
        .ifPresent(finding -> {
          throw new NodeStartException(
              "Cannot take over the Kafka node with its metadata in %s: %s: %s"
                  .formatted(metadataDirectory, finding.subject(), finding.text()));
        });
    return new FirstMetadata(
        taken.events(), new KafkaMetadataEnd(taken.epoch(), taken.endOffset()));
  }

  /**
   * Removes what only Kafka needs, after the controller has committed the metadata, and keeps Kafka
   * from starting here.
   */
  public void finish() {
    try {
      if (isApproved()) {
        setAside();
      }
      // Another directory is Kafka's own, unless it was taken over.
      if (metadataDirectory.equals(firstDirectory)
          || disk.exists(metadataDirectory.resolve(SET_ASIDE))) {
        barrier.raise();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void setAside() throws IOException {
    Path aside = metadataDirectory.resolve(SET_ASIDE);
    disk.createDirectories(aside);
    for (String name : List.of(BOOTSTRAP, KraftTakeover.DIRECTORY)) {
      if (disk.exists(metadataDirectory.resolve(name))) {
        disk.rename(metadataDirectory.resolve(name), aside.resolve(name));
      }
    }
    disk.forceDirectory(aside);
    disk.forceDirectory(metadataDirectory);
    disk.delete(firstDirectory.resolve(APPROVAL));
    disk.forceDirectory(firstDirectory);
    LOG.info("Took over the Kafka node; its metadata log is now in {}", aside);
  }

  private static NodeStartException failure(IOException fault) {
    return new NodeStartException(
        "Cannot take over Kafka's files: " + FileFaults.explain(fault), fault);
  }
}
