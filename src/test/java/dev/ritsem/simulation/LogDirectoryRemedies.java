package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What the operator does when a broker cannot tell whether it has the right log directories. See
 * {@link Exclusion#LOG_DIRECTORY}.
 */
final class LogDirectoryRemedies {
  static final String META_PROPERTIES = "meta.properties";

  private static final int LOOK_MS = 2_000;

  private LogDirectoryRemedies() {}

  /** Corrects meta.properties, if the broker has refused to start because of it. */
  static void afterFailedStart(Cluster cluster, BrokerId broker, Throwable failure) {
    if (!Exclusion.LOG_DIRECTORY.applies()
        || !String.valueOf(failure.getMessage()).contains(META_PROPERTIES)) {
      return;
    }
    SimulatedDisk disk = cluster.machine(broker).disk();
    String owner = "version=1\ncluster.id=%s\nnode.id=%s\n".formatted(Cluster.CLUSTER_ID, broker);
    for (Path directory : cluster.scenario().logDirectories()) {
      Path file = directory.resolve(META_PROPERTIES);
      String text =
          disk.exists(file)
              ? new String(SegmentScanner.content(disk, file), StandardCharsets.ISO_8859_1)
              : "";
      if (!text.matches(Pattern.quote(owner) + "(directory.id=[-\\w]{22}\n)?")
          && !disk.filesBelow(directory).isEmpty()) {
        cluster.trace().fault("the operator corrects %s of broker %s".formatted(file, broker));
        disk.put(file, owner.getBytes(StandardCharsets.ISO_8859_1));
      }
    }
  }

  /**
   * From now on confirms that an empty directory is new, whenever a partition waits for that, and
   * chooses between two logs of one replica.
   */
  static void watch(Cluster cluster) {
    if (Exclusion.LOG_DIRECTORY.applies()) {
      cluster.brokers().forEach(broker -> confirmNewDirectories(cluster, broker));
      cluster.observer().partitions().forEach(partition -> removeOlderLogs(cluster, partition));
      cluster.scheduler().afterMs(LOOK_MS, () -> watch(cluster));
    }
  }

  private static void confirmNewDirectories(Cluster cluster, BrokerId broker) {
    SimulatedDisk disk = cluster.machine(broker).disk();
    List<Path> marks =
        cluster.scenario().logDirectories().stream()
            .map(directory -> directory.resolve(LogDirectory.ADDED))
            .filter(disk::exists)
            .toList();
    if (!marks.isEmpty() && cluster.isRunning(broker) && isAwaited(cluster, broker)) {
      cluster.trace().fault("the operator deletes %s of broker %s".formatted(marks, broker));
      marks.forEach(disk::lose);
      cluster.stop(broker, () -> cluster.start(broker));
    }
  }

  /** A backup of a log directory brings back a replica that has moved to another one since. */
  private static void removeOlderLogs(Cluster cluster, ObservedPartition partition) {
    PartitionRegistration registration = cluster.observer().registration(partition);
    for (BrokerId broker : registration.replicas()) {
      SimulatedDisk disk = cluster.machine(broker).disk();
      List<Path> logs = partition.scanner(broker).directories(disk);
      if (logs.size() > 1
          && cluster.isRunning(broker)
          && registration.isReportedOffline(broker, BrokersImage.of(cluster.observer().image()))) {
        Path older = Collections.min(logs, Comparator.comparingLong(log -> endOffset(disk, log)));
        cluster.trace().fault("the operator removes %s of broker %s".formatted(older, broker));
        cluster.kill(broker);
        partition.harm(broker);
        disk.loseDirectory(older);
        cluster.start(broker);
      }
    }
  }

  private static long endOffset(SimulatedDisk disk, Path log) {
    return disk.filesBelow(log).stream()
        .filter(SegmentScanner::isSegment)
        .flatMap(
            file -> SegmentScanner.batchesIn(SegmentScanner.content(disk, file)).values().stream())
        .mapToLong(StoredBatch::nextOffset)
        .max()
        .orElse(0);
  }

  /** Whether the broker's replica is offline, and the last one in sync. */
  private static boolean isAwaited(Cluster cluster, BrokerId broker) {
    ClusterImage image = cluster.observer().image();
    BrokersImage brokers = BrokersImage.of(image);
    // Not only the clients' topics, but also mirrors.
    return brokers.mayLead(broker)
        && TopicsImage.of(image).all().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(one -> one.isr().equals(List.of(broker)) && !one.isOnline(broker, brokers));
  }
}
