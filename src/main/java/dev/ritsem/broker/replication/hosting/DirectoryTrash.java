package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.PartitionDirectory;
import dev.ritsem.broker.log.disk.IndependentOperations;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of deleted topics in one log directory: on their way into its {@link
 * TrashedPartitions}, there, and on their way out. Files are renamed and removed in the background.
 * A user of a partition's name first {@linkplain #makeWayFor completes} its rename. Thread-safe.
 */
final class DirectoryTrash {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryTrash.class);

  /** What becomes of a replica in the trash. */
  enum Fate {
    /** Its topic can be undeleted, or the replica takes its log out when it starts. */
    KEEP,
    /** Its topic was purged. */
    REMOVE,
    /** The metadata do not explain it. */
    SET_ASIDE
  }

  /**
   * A log that still has the name of its partition.
   *
   * @param failed a log that could not be closed, and may know more than its files
   */
  private record Arrival(TopicIdPartition id, OpenState state, @Nullable Log failed) {}

  private final LogDirectory directory;
  private final Map<TopicPartition, PartitionDirectory> found;
  private final Executor background;
  private final Map<TopicPartition, Arrival> arrivals = new ConcurrentHashMap<>();

  /** The replicas whose logs are being closed. An earlier log of the name may still be arriving. */
  private final Set<TopicIdPartition> expected = ConcurrentHashMap.newKeySet();

  /** The fates other than {@link Fate#KEEP} that are not carried out yet. */
  private final Map<TopicIdPartition, Fate> leaving = new ConcurrentHashMap<>();

  /**
   * @param found the directory's partitions by name; its lock guards all renames
   */
  DirectoryTrash(
      LogDirectory directory, Map<TopicPartition, PartitionDirectory> found, Executor background) {
    this.directory = directory;
    this.found = found;
    this.background = background;
  }

  /** The log of a replica is being closed; {@link #add} follows. */
  void expect(TopicIdPartition id) {
    expected.add(id);
  }

  boolean expects(TopicIdPartition id) {
    return expected.contains(id);
  }

  /** The expected replica has no files here. */
  void cancel(TopicIdPartition id) {
    expected.remove(id);
  }

  /** Takes in a log that nothing writes to any more. */
  void add(TopicIdPartition id, OpenState state, @Nullable Log failed) {
    // A replica that has opened its log has made way first. Any other knows less about the files.
    arrivals.putIfAbsent(id.topicPartition(), new Arrival(id, state, failed));
    expected.remove(id);
    inBackground(id);
  }

  boolean isArriving(TopicIdPartition id) {
    // In this order, because an expected replica is added to the arrivals first.
    if (expected.contains(id)) {
      return true;
    }
    Arrival arrival = arrivals.get(id.topicPartition());
    return arrival != null && arrival.id().equals(id);
  }

  boolean contains(TopicIdPartition id) {
    return isArriving(id) || directory.trash().contains(id);
  }

  /** The replicas whose offsets the checkpoint files must still keep. */
  List<TopicIdPartition> arriving() {
    return Stream.concat(expected.stream(), arrivals.values().stream().map(Arrival::id))
        .distinct()
        .toList();
  }

  /** All replicas. Long topic names may be shortened. */
  List<TopicIdPartition> all() {
    return Stream.concat(arriving().stream(), directory.trash().all().stream()).toList();
  }

  /** The size of a replica's segments, once it has arrived. Blocks. */
  long sizeInBytes(TopicIdPartition id) {
    return directory.trash().sizeInBytes(id);
  }

  /** Completes the rename of a log that has this name. Blocks. */
  void makeWayFor(TopicPartition name) {
    if (!arrivals.containsKey(name)) {
      return;
    }
    synchronized (found) {
      Arrival arrival = arrivals.get(name);
      if (arrival != null) {
        release(arrival.failed());
        // Otherwise the rename was under way when the replica was deleted a second time.
        if (found.containsKey(name)) {
          directory.moveToTrash(arrival.id(), arrival.state());
          found.remove(name);
        }
        arrivals.remove(name);
      }
    }
  }

  private void release(@Nullable Log failed) {
    if (failed != null) {
      failed.prepareReopening();
      failed.integrity().takeAsideDirectories().forEach(directory::adoptStray);
      failed.abandon();
    }
  }

  /** Gives a replica its files back, and returns their state; null if it has none here. Blocks. */
  @Nullable OpenState takeOut(TopicIdPartition id) {
    synchronized (found) {
      leaving
          .keySet()
          .removeIf(one -> one.topicId().equals(id.topicId()) && one.partition() == id.partition());
      return directory.takeFromTrash(id);
    }
  }

  /** Decides anew about all replicas, and returns how many will be removed. */
  int sort(Function<TopicIdPartition, Fate> fates) {
    int removed = 0;
    for (TopicIdPartition id : all()) {
      Fate fate = fates.apply(id);
      if (fate != Fate.KEEP && leaving.putIfAbsent(id, fate) == null) {
        removed += fate == Fate.REMOVE ? 1 : 0;
        inBackground(id);
      }
    }
    return removed;
  }

  private void inBackground(TopicIdPartition id) {
    Callbacks.onComplete(
        CompletableFuture.runAsync(() -> proceed(id), background),
        (nothing, fault) -> {
          if (fault != null) {
            logger.warn(
                "{}: cannot move or remove the files of the deleted topic; retrying", id, fault);
          }
        });
  }

  private void proceed(TopicIdPartition id) {
    makeWayFor(id.topicPartition());
    Fate fate = directory.trash().contains(id) ? leaving.get(id) : null;
    if (fate == Fate.REMOVE) {
      directory.trash().remove(id);
    } else if (fate == Fate.SET_ASIDE) {
      directory.trash().setAside(id);
    }
    if (!contains(id)) {
      leaving.remove(id);
    }
  }

  /** Repeats what has failed in the background. Blocks. */
  void retry() {
    IndependentOperations operations = new IndependentOperations();
    Stream.concat(arriving().stream(), leaving.keySet().stream())
        .forEach(id -> operations.attempt(() -> proceed(id)));
    operations.reportFailure();
  }

  /**
   * Completes all work before the directory is closed; returns whether no rename is left. Blocks.
   */
  boolean finish() {
    try {
      retry();
    } catch (LogIoException e) {
      logger.warn(
          "{}: cannot move or remove the files of a deleted topic before the next start",
          directory.path(),
          e);
    }
    return arriving().isEmpty();
  }
}
