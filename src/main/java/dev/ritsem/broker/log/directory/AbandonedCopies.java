package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.IndependentOperations;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The incomplete copies of moves to a log directory that may have the last intact records of their
 * partition. Such a copy is removed only if its original is in order, and set aside otherwise.
 * Thread-safe.
 */
final class AbandonedCopies {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedCopies.class);

  /** Kafka has no time behind the topic id. Its copies may be the only ones, so they stay. */
  private static final Pattern FUTURE =
      Pattern.compile("(.+)-(\\d{1,9})\\.(\\p{XDigit}{16})(\\p{XDigit}{16})\\p{XDigit}+-future");

  private record Copy(TopicIdPartition id, Path path, boolean hasFailedOriginal) {}

  private final Disk disk;
  private final StrayPartitions strays;
  private final Queue<Copy> copies = new ConcurrentLinkedQueue<>();
  private final List<TopicPartition> interruptedMoves;

  /** Begins with the copies that the last process has left. */
  AbandonedCopies(Disk disk, Path logDirectory, StrayPartitions strays) throws IOException {
    this.disk = disk;
    this.strays = strays;
    for (Disk.Entry entry : disk.list(logDirectory)) {
      Matcher name = FUTURE.matcher(entry.name());
      if (entry.directory() && name.matches()) {
        copies.add(new Copy(idIn(name), entry.path(), /* hasFailedOriginal= */ false));
      }
    }
    this.interruptedMoves = copies.stream().map(copy -> copy.id().topicPartition()).toList();
  }

  private static TopicIdPartition idIn(Matcher name) {
    TopicId topicId =
        new TopicId(
            Long.parseUnsignedLong(name.group(3), 16), Long.parseUnsignedLong(name.group(4), 16));
    return new TopicIdPartition(topicId, name.group(1), Integer.parseInt(name.group(2)));
  }

  /** The partitions whose move the last process has not completed. */
  List<TopicPartition> interruptedMoves() {
    return interruptedMoves;
  }

  /** Adds a copy whose original has failed. Does not block. */
  void add(TopicIdPartition id, Path path) {
    copies.add(new Copy(id, path, /* hasFailedOriginal= */ true));
  }

  /**
   * Removes the copies, or sets them aside. Blocks.
   *
   * @param online the log directories in which the originals can be
   * @throws LogIoException if that fails for a copy; it is tried again the next time
   */
  synchronized void settle(List<LogDirectory> online) {
    IndependentOperations operations = new IndependentOperations();
    for (Copy copy : List.copyOf(copies)) {
      if (operations.attempt(() -> settle(copy, online))) {
        copies.remove(copy);
      }
    }
    operations.reportFailure();
  }

  private void settle(Copy copy, List<LogDirectory> online) {
    Map<Long, Long> copied = PartitionFiles.segmentSizes(disk, copy.path());
    if (copied.isEmpty()
        || (!copy.hasFailedOriginal()
            && online.stream().anyMatch(one -> hasAll(one, copy.id(), copied)))) {
      PartitionFiles.removeAll(disk, copy.path());
    } else {
      LOG.warn(
          "{}: the log has failed or shrunk since its move began; keeping the incomplete copy in {}",
          copy.id().topicPartition(),
          strays.setAside(copy.id(), copy.path()));
    }
  }

  /** Whether a directory has the log, with segments of at least these sizes or a later start. */
  private boolean hasAll(LogDirectory directory, TopicIdPartition id, Map<Long, Long> copied) {
    Path log = directory.pathOf(id.topicPartition());
    try {
      NavigableMap<Long, Long> sizes = PartitionFiles.segmentSizes(disk, log);
      if (sizes.isEmpty()
          || StoredTopicId.identify(disk, log).filter(one -> one.isOf(id.topicId())).isEmpty()) {
        return false;
      }
      boolean hasItsStart =
          sizes.firstKey() <= directory.checkpoints().checkedLogStartOffset(id.topicPartition());
      return copied.entrySet().stream()
          .filter(segment -> !hasItsStart || segment.getKey() >= sizes.firstKey())
          .allMatch(segment -> sizes.getOrDefault(segment.getKey(), 0L) >= segment.getValue());
    } catch (IOException | LogIoException unreadable) {
      LOG.warn("{} cannot be compared with its copy", log, unreadable);
      return false;
    }
  }
}
