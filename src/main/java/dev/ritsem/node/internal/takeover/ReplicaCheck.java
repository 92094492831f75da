package dev.ritsem.node.internal.takeover;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares the replicas that Kafka's metadata give a node with the directories on its disks. */
final class ReplicaCheck {
  /** The directory of a copy that Kafka has begun to move to another log directory. */
  private static final String FUTURE = "-future";

  /** The directory of a replica that Kafka did not find in its metadata. */
  private static final String STRAY = "-stray";

  private final Disk disk;
  private final Map<String, List<Path>> byName = new HashMap<>();
  private final List<Finding> findings = new ArrayList<>();

  /** Whether a log directory is not there. */
  private boolean incomplete;

  private ReplicaCheck(Disk disk) {
    this.disk = disk;
  }

  /**
   * What prevents or changes the takeover.
   *
   * @param logDirectories of the node
   */
  static List<Finding> check(
      Disk disk, List<Path> logDirectories, BrokerId node, TopicsImage topics) throws IOException {
    ReplicaCheck files = new ReplicaCheck(disk);
    for (Path directory : logDirectories) {
      files.list(directory);
    }
    if (files.incomplete) {
      // The replicas may all be there.
      return files.findings;
    }
    for (TopicImage topic : topics.all()) {
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        if (topic.partitions().get(partition).hasReplica(node)) {
          files.check(topic, topic.name() + "-" + partition);
        }
      }
    }
    return files.findings;
  }

  private void list(Path directory) throws IOException {
    if (!disk.exists(directory)) {
      incomplete = true;
      findings.add(
          new Finding(
              true, "log directory " + directory, "it does not exist; is the disk mounted?"));
      return;
    }
    for (Disk.Entry entry : disk.list(directory)) {
      if (entry.directory() && entry.name().endsWith(FUTURE)) {
        findings.add(
            new Finding(
                true,
                entry.path().toString(),
                "Kafka has not finished moving this replica between log directories; run Kafka"
                    + " until the move completes"));
      } else if (entry.directory() && entry.name().endsWith(STRAY)) {
        findings.add(
            new Finding(
                false,
                entry.path().toString(),
                "Kafka has abandoned this replica; it is left in place and ignored"));
      } else if (entry.directory()) {
        byName.computeIfAbsent(entry.name(), name -> new ArrayList<>()).add(entry.path());
      }
    }
  }

  private void check(TopicImage topic, String name) throws IOException {
    List<Path> paths = byName.getOrDefault(name, List.of());
    if (paths.size() > 1) {
      findings.add(
          new Finding(
              true, "partition " + name, "its files are in several log directories: " + paths));
    } else if (paths.isEmpty() || !belongsTo(paths.get(0), topic)) {
      findings.add(
          new Finding(
              true,
              "partition " + name,
              "its files are not in any log directory. If a directory is missing from log.dirs,"
                  + " add it; otherwise start Kafka again to recreate the partition"));
    }
  }

  private boolean belongsTo(Path directory, TopicImage topic) throws IOException {
    return StoredTopicId.read(disk, directory).map(stored -> stored.isOf(topic.id())).orElse(true);
  }
}
