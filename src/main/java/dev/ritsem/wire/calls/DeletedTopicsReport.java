package dev.ritsem.wire.calls;

import dev.ritsem.base.TopicId;
import java.util.List;

/** The topics that can be undeleted, the oldest first. */
public record DeletedTopicsReport(List<Topic> topics) {
  /**
   * One of them. Times are milliseconds since the epoch.
   *
   * @param lostPartitions how many have no complete copy on a node of the cluster
   * @param lastCopiesOn the nodes that have the only complete copy of a partition
   */
  public record Topic(
      String name,
      TopicId topicId,
      int partitions,
      long deletedAtMs,
      long purgeAtMs,
      int lostPartitions,
      List<Integer> lastCopiesOn) {}
}
