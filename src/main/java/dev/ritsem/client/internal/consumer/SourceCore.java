package dev.ritsem.client.internal.consumer;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.metrics.MetricSample;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The core of a source's stage. It reads partitions with a {@link FetchCore}, and decides which
 * ones, where they start, and what must be committed before the source ends.
 */
public interface SourceCore extends ClientCore {
  /** The fetched records. */
  FetchCore fetch();

  /** The failure that ended the core, or null. */
  @Nullable RuntimeException failure();

  /** The partitions of the source. */
  Collection<? extends PartitionAssignment> assignments();

  /** Whether all partitions of the source have a position. */
  boolean isResolved();

  /**
   * Continues a partition at another position, under a new assignment.
   *
   * @return false if the source does not have the partition
   */
  boolean seek(TopicPartition partition, Position position);

  /**
   * Starts a partition again after its stream has failed, under a new assignment.
   *
   * @param next the first record that the stream did not take
   */
  void restart(PartitionAssignment assignment, long next, long nowMs);

  /** Stops reading a partition whose stream has cancelled; the source keeps it. */
  void dismiss(PartitionAssignment assignment);

  /** Whether committers should send what they hold back; true once. */
  boolean takeFlushWanted();

  /**
   * Stops the delivery, and ends when delivered records are committed or the drain timeout is over.
   */
  void stop(long nowMs);

  /** Stops the delivery; {@link #end} follows. */
  void drain();

  /** Ends when done records are committed. */
  void end(long nowMs);

  /** Whether the core has ended; then {@link #leave} is due. */
  boolean isDone(long nowMs);

  /** The last request, or null. */
  @Nullable OutgoingRequest leave();

  /** Commits that came after the partition was revoked. */
  long lateCommits();

  @Override
  default void report(MetricSample sample) {
    fetch().report(sample);
  }

  /** The next offset to deliver of each partition with a known position. */
  default Map<TopicPartition, Long> positions() {
    return fetch().positions();
  }
}
