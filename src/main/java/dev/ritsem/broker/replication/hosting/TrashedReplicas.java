package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.hosting.DirectoryTrash.Fate;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows the deleted topics of the metadata with this broker's {@linkplain DirectoryTrash trash}.
 * A move to the trash can be undone, so any image may cause one. Used on the supervisor's thread.
 */
final class TrashedReplicas {
  private final BrokerId self;
  private final LogDirectoryPlacement placement;

  TrashedReplicas(BrokerId self, LogDirectoryPlacement placement) {
    this.self = self;
    this.placement = placement;
  }

  /**
   * The logs that still have their names, because their topics were deleted while the node was
   * down.
   */
  List<TopicIdPartition> foundOfDeleted(ClusterImage before, ClusterImage image) {
    return placement.directories().stream()
        .flatMap(directory -> directory.found().stream())
        .flatMap(found ->
            found.topicId().stream()
                .map(stored -> new TopicIdPartition(stored.id(), found.partition())))
        .filter(id -> DeletedTopicsImage.of(image).contains(id.topicId()))
        .filter(id -> DeletedTopicsImage.findUnpurged(before, id.topicId()) == null)
        .toList();
  }

  /**
   * Takes in the files of a replica without an actor.
   *
   * @param last the replica, if it was idle or has failed
   */
  void add(TopicIdPartition id, @Nullable ReplicaHandle last) {
    for (ReplicaDirectory directory : placement.directories()) {
      if (last != null && last.home() == directory) {
        directory.moveToTrash(id, last.log(), /* isClean= */ last.hasClosedLog());
      } else if (directory.namesTopicOf(id)
          && directory.holds(id)
          && !directory.trash().isArriving(id)) {
        directory.moveToTrash(id, null, /* isClean= */ true);
      }
    }
  }

  /**
   * Removes the replicas of purged topics, and returns their number.
   *
   * @param isCurrent whether the image is newer than all files, so that it must explain them
   */
  int sort(ClusterImage before, ClusterImage image, boolean isCurrent) {
    return placement.directories().stream()
        .mapToInt(directory ->
            directory
                .trash()
                .sort(id -> {
                  if (DeletedTopicsImage.wasPurged(id.topicId(), before, image)) {
                    return Fate.REMOVE;
                  }
                  return !isCurrent || isNeeded(id, directory, image) ? Fate.KEEP : Fate.SET_ASIDE;
                }))
        .sum();
  }

  private boolean isNeeded(TopicIdPartition id, ReplicaDirectory directory, ClusterImage image) {
    TopicImage topic = TopicsImage.of(image).find(id.topicId());
    if (topic == null) {
      return DeletedTopicsImage.of(image).contains(id.topicId());
    }
    PartitionRegistration partition = topic.partition(id.partition());
    return partition != null
        && partition.hasReplica(self)
        && !placement.isElsewhere(
            new TopicIdPartition(topic.id(), topic.name(), id.partition()), directory);
  }
}
