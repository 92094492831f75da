package dev.ritsem.broker.server;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.directory.LogDirectoryUsage;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.supervision.Restarts;
import dev.ritsem.wire.calls.LogDirectoryDetails.OpenFiles;
import dev.ritsem.wire.calls.LogDirectoryDetails.Stray;
import dev.ritsem.wire.calls.RemoteCopy;
import dev.ritsem.wire.calls.ResourceReport;
import dev.ritsem.wire.calls.StorageReport;
import dev.ritsem.wire.calls.StorageReport.Copy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers {@link dev.ritsem.wire.calls.RitsemCalls#DESCRIBE_STORAGE}.
 *
 * @param hasRemoteStorage whether this node is configured for tiered storage
 */
public record StorageReports(
    BrokerId self,
    Disk disk,
    List<Path> directories,
    Replicas replicas,
    ImagePublisher images,
    Restarts restarts,
    Supplier<ResourceReport> resources,
    boolean hasRemoteStorage,
    Clock clock) {
  private static final Logger log = LoggerFactory.getLogger(StorageReports.class);
  private static final int RANGES_MAX = 100;

  /** Blocks while it lists the log directories. */
  public StorageReport read() {
    ClusterImage image = images.current();
    Map<String, List<Stray>> strays = new TreeMap<>();
    directories.stream()
        .filter(directory -> !replicas.isOffline(directory))
        .forEach(directory ->
            strays.put(directory.toAbsolutePath().toString(), strays(disk, directory)));
    OpenFiles files = OpenFiles.now();
    return new StorageReport(
        strays,
        files.areMany() ? files : OpenFiles.UNKNOWN,
        copies(image),
        IntegrityReports.of(self, image, replicas, clock.nowMs()),
        restarts.recent(),
        resources.get());
  }

  /** None if the directory cannot be read; DescribeLogDirs reports it as failed then. */
  static List<Stray> strays(Disk disk, Path directory) {
    try {
      return LogDirectoryUsage.read(
              disk, directory, partition -> false, partition -> OptionalLong.empty())
          .strays()
          .stream()
          .map(one -> new Stray(one.name(), one.sizeInBytes()))
          .toList();
    } catch (IOException e) {
      log.warn("Cannot list log directory {}", directory, e);
      return List.of();
    }
  }

  private List<Copy> copies(ClusterImage image) {
    List<Copy> copies = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        Partition replica = replicas.find(topic.id(), number);
        LogView local = replica == null ? null : replica.view().log();
        RemoteCopy copy = local == null ? null : copy(topic, local.remote().state());
        if (copy != null) {
          copies.add(new Copy(topic.name(), number, copy));
        }
      }
    }
    return copies;
  }

  private @Nullable RemoteCopy copy(TopicImage topic, RemoteLogState state) {
    if (!hasRemoteStorage && TopicImage.isTiered(topic)) {
      return RemoteCopy.withoutStorage(self);
    }
    if (state.equals(RemoteLogState.NONE)) {
      return null;
    }
    RemoteLogState.Delay delay = state.delay();
    return new RemoteCopy(
        state.bytes(),
        state.toCopy().bytes(),
        delay == null ? 0 : TimeUnit.MILLISECONDS.toSeconds(delay.ms()),
        delay == null ? "" : oneLine(delay.reason()),
        delay == null ? "" : oneLine(delay.next()),
        state.damaged().stream().limit(RANGES_MAX).toList());
  }

  private static String oneLine(String text) {
    return text.replace('\n', ' ').strip();
  }
}
