package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.directory.PartitionDirectory;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the log directory of each replica. A replica stays where its files are; a new one goes
 * where the fewest are, but not to a cordoned directory (KIP-1066) while there is another one.
 * Owned by one thread.
 */
final class LogDirectoryPlacement {
  /** Bounds the memory that clients can use. */
  private static final int WANTED_MAX = 10_000;

  private final BrokerId self;
  private final List<ReplicaDirectory> directories;
  private final Predicate<Path> isCordoned;
  private final Map<TopicIdPartition, ReplicaDirectory> placed = new HashMap<>();

  /** Directories that clients have chosen for partitions without a replica here, oldest first. */
  private final Map<TopicPartition, ReplicaDirectory> wanted = new LinkedHashMap<>();

  /** The number of {@link #placed} replicas per directory. */
  private final Map<ReplicaDirectory, Integer> counts = new HashMap<>();

  LogDirectoryPlacement(
      BrokerId self, List<ReplicaDirectory> directories, Predicate<Path> isCordoned) {
    this.self = self;
    this.directories = List.copyOf(directories);
    this.isCordoned = isCordoned;
  }

  List<ReplicaDirectory> directories() {
    return directories;
  }

  /** The directory with this path; null if the node has none. */
  @Nullable ReplicaDirectory find(Path path) {
    return directories.stream()
        .filter(one -> one.path().toAbsolutePath().equals(path))
        .findFirst()
        .orElse(null);
  }

  /** Whether a directory gets no new replicas. */
  boolean isCordoned(ReplicaDirectory directory) {
    return isCordoned.test(directory.path());
  }

  /** Whether a directory has failed, now or before the node started. */
  boolean isAnyOffline() {
    return directories.stream().anyMatch(one -> one.hasFailed() || one.lacksOthers());
  }

  boolean allHaveFailed() {
    return directories.stream().allMatch(ReplicaDirectory::hasFailed);
  }

  /** Whether files with the name of this replica do not have its topic id. */
  boolean mayHoldOtherTopic(TopicIdPartition id) {
    return directories.stream().anyMatch(one -> one.mayHoldOtherTopic(id));
  }

  /** The directory of a replica, chosen now if it has none. */
  ReplicaDirectory place(TopicIdPartition id) {
    ReplicaDirectory known = placed.get(id);
    if (known != null) {
      return known;
    }
    ReplicaDirectory chosen = choose(id);
    placed.put(id, chosen);
    counts.merge(chosen, 1, Integer::sum);
    return chosen;
  }

  /** Whether a replica has been given another directory than this one. */
  boolean isElsewhere(TopicIdPartition id, ReplicaDirectory directory) {
    return placed.getOrDefault(id, directory) != directory;
  }

  private ReplicaDirectory choose(TopicIdPartition id) {
    List<ReplicaDirectory> holders = directories.stream().filter(one -> one.holds(id)).toList();
    List<ReplicaDirectory> naming = holders.stream().filter(one -> one.namesTopicOf(id)).toList();
    naming.stream().skip(1).forEach(other -> naming.get(0).markDuplicate(id, other));
    Optional<ReplicaDirectory> withFiles =
        Stream.of(
                naming.stream(),
                directories.stream().filter(one -> one.trash().contains(id)),
                holders.stream())
            .flatMap(candidates -> candidates)
            .findFirst();
    if (withFiles.isPresent()) {
      return withFiles.get();
    }
    for (ReplicaDirectory directory : directories) {
      // Opening the replica there sets the files of a deleted topic aside.
      if (directory.holdsUnconfirmed(id.topicPartition())
          || (directory.mayHoldOtherTopic(id)
              && !directory.hasFailed()
              && !isCordoned(directory))) {
        return directory;
      }
    }
    ReplicaDirectory chosen = wanted.remove(id.topicPartition());
    if (chosen != null && !chosen.hasFailed() && !isCordoned(chosen)) {
      return chosen;
    }
    // If all directories have failed, any of them takes the replica offline.
    return directories.stream()
        .filter(directory -> !directory.hasFailed())
        .min(
            Comparator.comparing(this::isCordoned)
                .thenComparing(directory -> counts.getOrDefault(directory, 0)))
        .orElse(directories.get(0));
  }

  /**
   * A replica that is created later goes to this directory, unless {@link #WANTED_MAX} other
   * choices come first. Kafka's tools repeat their request until the replica exists, and so move it
   * then.
   */
  void want(TopicPartition partition, ReplicaDirectory directory) {
    wanted.put(partition, directory);
    if (wanted.size() > WANTED_MAX) {
      wanted.remove(wanted.keySet().iterator().next());
    }
  }

  /** The replica was moved. */
  void moved(TopicIdPartition id, ReplicaDirectory to) {
    forget(id);
    placed.put(id, to);
    counts.merge(to, 1, Integer::sum);
  }

  void forget(TopicIdPartition id) {
    ReplicaDirectory at = placed.remove(id);
    if (at != null) {
      counts.merge(at, -1, Integer::sum);
    }
  }

  /**
   * Partition directories that are not replicas of this broker any more, because the topic was
   * deleted or the replica was moved while the node was down.
   *
   * <p>A topic id without a checksum may be corrupt: then only the directory's name counts, and if
   * this broker has a replica of that name, the files belong to it.
   */
  List<PartitionDirectory> strays(ReplicaDirectory directory, ClusterImage image) {
    return isOf(image)
        ? directory.found().stream()
            .filter(found -> found.topicId().isPresent() && !hasReplica(found, image))
            .filter(found -> !DeletedTopicsImage.of(image).contains(found.topicId().get().id()))
            .toList()
        : List.of();
  }

  /**
   * Whether an image has the topics of these directories. One without any topic may mean lost
   * metadata, not deleted topics.
   */
  boolean isOf(ClusterImage image) {
    return DeletedTopicsImage.allUnpurged(image).findAny().isPresent()
        && directories.stream().allMatch(one -> one.clusterId().equals(image.clusterId()));
  }

  /** The topic ids that the files name. */
  Set<TopicId> foundTopics() {
    return directories.stream()
        .flatMap(directory ->
            Stream.concat(
                directory.found().stream()
                    .flatMap(found -> found.topicId().stream())
                    .map(stored -> stored.id()),
                directory.trash().all().stream().map(TopicIdPartition::topicId)))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether an image has a replica on this broker for all files. */
  boolean isCoveredBy(ClusterImage image) {
    return directories.stream()
        .flatMap(directory -> directory.found().stream())
        .allMatch(found -> hasReplica(found, image));
  }

  private boolean hasReplica(PartitionDirectory found, ClusterImage image) {
    TopicImage topic =
        found.topicId().isEmpty() || found.isUnconfirmed()
            ? TopicsImage.of(image).find(found.partition().topic())
            : TopicsImage.of(image).find(found.topicId().get().id());
    PartitionRegistration registration =
        topic == null ? null : topic.partition(found.partition().partition());
    return registration != null && registration.hasReplica(self);
  }
}
