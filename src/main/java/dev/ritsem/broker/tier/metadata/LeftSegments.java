package dev.ritsem.broker.tier.metadata;

import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteState;

/**
 * The segments that some user partitions have left in the remote storage, read from a partition of
 * the metadata topic by its leader. Holds a limited number of them at a time.
 */
public final class LeftSegments {
  private static final int READ_BYTES = 1 << 20;

  private final Predicate<TopicIdPartition> wanted;
  private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> left = new LinkedHashMap<>();

  /** Segments whose copies begin from this offset on are left to the next page. */
  private long nextPage = Long.MAX_VALUE;

  /**
   * Some of the segments.
   *
   * @param next the offset at which the search goes on; {@link Long#MAX_VALUE} if it has ended
   */
  public record Page(List<RemoteLogSegmentMetadata> segments, long next) {}

  private LeftSegments(Predicate<TopicIdPartition> wanted) {
    this.wanted = wanted;
  }

  /**
   * Finds the first segments whose copies begin from an offset on. Blocks.
   *
   * @param partition the number of the log's partition
   * @param wanted which user partitions count
   * @param segmentsMax how many it holds, besides those of one batch
   */
  public static Page in(
      LogView log, int partition, Predicate<TopicIdPartition> wanted, long start, long segmentsMax)
      throws IOException {
    LeftSegments segments = new LeftSegments(wanted);
    MetadataBatches batches = new MetadataBatches();
    long offset = start;
    while (offset < log.highWatermark() && !segments.isPageDeleted()) {
      long from = offset;
      for (RecordBatch batch : BatchIterator.over(read(log, from))) {
        // Gaps are accepted: a segment that this search misses is not deleted.
        if (!MetadataBatches.isIntact(batch, offset, /* compacted= */ true)) {
          throw new IOException(
              "%s-%s has a damaged batch at offset %s"
                  .formatted(MetadataTopic.NAME, partition, offset));
        }
        batches.decode(partition, batch).forEach(one -> segments.apply(one.metadata()));
        offset = batch.nextOffset();
        if (segments.left.size() >= segmentsMax) {
          segments.nextPage = Math.min(segments.nextPage, offset);
        }
      }
      if (offset <= from) {
        throw new IOException("no records can be read at offset " + from);
      }
    }
    return new Page(new ArrayList<>(segments.left.values()), segments.nextPage);
  }

  private boolean isPageFull() {
    return nextPage < Long.MAX_VALUE;
  }

  private boolean isPageDeleted() {
    return isPageFull() && left.isEmpty();
  }

  private static ByteBuffer read(LogView log, long offset) throws IOException {
    return log.read(offset, READ_BYTES, /* atLeastOneBatch= */ true, log.highWatermark())
        .takeBytes();
  }

  private void apply(RemoteLogMetadata metadata) {
    if (!wanted.test(metadata.topicIdPartition())) {
      return;
    }
    if (metadata instanceof RemoteLogSegmentMetadata started) {
      if (!isPageFull()) {
        left.put(started.remoteLogSegmentId(), started);
      }
    } else if (metadata instanceof RemoteLogSegmentMetadataUpdate update) {
      if (update.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED) {
        left.remove(update.remoteLogSegmentId());
      } else {
        left.computeIfPresent(
            update.remoteLogSegmentId(), (id, known) -> known.createWithUpdates(update));
      }
    } else if (metadata instanceof RemotePartitionDeleteMetadata deletion
        && deletion.state() == RemotePartitionDeleteState.DELETE_PARTITION_FINISHED) {
      left.keySet().removeIf(id -> id.topicIdPartition().equals(deletion.topicIdPartition()));
    }
  }
}
