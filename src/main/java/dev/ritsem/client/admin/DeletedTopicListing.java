package dev.ritsem.client.admin;

import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * A topic that was deleted and can be undeleted. Several of them can have the same name.
 *
 * @param purgeAt when it is removed for good, unless a disk is nearly full earlier
 * @param lostPartitions how many partitions have no complete copy on a node of the cluster any more
 * @param lastCopiesOn the IDs of the nodes that have the only complete copy of a partition
 */
public record DeletedTopicListing(
    String name,
    Uuid topicId,
    int partitions,
    Instant deletedAt,
    Instant purgeAt,
    int lostPartitions,
    List<Integer> lastCopiesOn) {
  public DeletedTopicListing {
    lastCopiesOn = List.copyOf(lastCopiesOn);
  }
}
