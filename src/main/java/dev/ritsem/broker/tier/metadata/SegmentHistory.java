package dev.ritsem.broker.tier.metadata;

import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/** What the built-in metadata of remote segments offers beyond Kafka's plugin interface. */
public interface SegmentHistory {
  /** Makes a partition not ready until all metadata that is committed now has been read. */
  void readAgain(TopicIdPartition partition);

  /**
   * The highest end of a segment that was copied completely and later marked for deletion; else 0.
   */
  long deletedUpTo(TopicIdPartition partition) throws RemoteStorageException;

  /** What the metadata of a partition waits for at the moment, for operators; empty if nothing. */
  Optional<String> waitsFor(TopicIdPartition partition);

  /** How many segments of a partition are in memory, also while it is not ready. */
  int segmentCount(TopicIdPartition partition);
}
