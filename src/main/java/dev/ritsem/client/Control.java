package dev.ritsem.client;

import akka.Done;
import akka.annotation.DoNotInherit;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;

/**
 * The control of a running source, its materialized value. Thread-safe. Commands that a source can
 * no longer execute fail with an {@link IllegalStateException}.
 */
@DoNotInherit
public interface Control {
  /**
   * Completes the source: it stops emitting and discards prefetched records. Emitted records
   * continue downstream. A group member stays in its group until they are committed, for at most
   * {@code ritsem.client.drain.timeout.ms}.
   *
   * @return completes when the source has terminated and its connections are closed
   */
  CompletionStage<Done> stop();

  /**
   * Terminates the source without waiting for emitted records; commits that were sent are
   * completed. The same as {@link #stop} for a source that commits no offsets.
   *
   * @return completes when the source has terminated and its connections are closed
   */
  CompletionStage<Done> shutdown();

  /**
   * Completes the source, waits for the end of the stream, and shuts the source down.
   *
   * @param streamCompletion the materialized value of the stream's sink
   * @param executor runs the steps after the end of the stream
   * @return the result or the failure of the stream, after the shutdown
   */
  <T> CompletionStage<T> drainAndShutdown(CompletionStage<T> streamCompletion, Executor executor);

  /** Completes when the source has terminated for any reason and its connections are closed. */
  CompletionStage<Done> isShutdown();

  /**
   * The offset of the next record that each partition emits. Completes when all partitions have a
   * position: a source that starts at the latest offset emits everything that is produced after
   * that.
   */
  CompletionStage<Map<TopicPartition, Long>> positions();

  /**
   * Pauses partitions: the source stops fetching and emitting their records, and keeps prefetched
   * records within the prefetch limit. The partitions stay paused when they are revoked and
   * assigned again. Partitions that are not assigned can be paused too.
   *
   * @return completes when they are paused; records already emitted continue downstream
   */
  CompletionStage<Done> pause(Set<TopicPartition> partitions);

  /**
   * Resumes paused partitions, starting with their prefetched records.
   *
   * @return completes when they are resumed
   */
  CompletionStage<Done> resume(Set<TopicPartition> partitions);

  /**
   * Seeks to a new position in a partition and discards its prefetched records. Records already
   * emitted continue downstream but are no longer committed. In a partitioned source the running
   * source of the partition completes, and a new one is emitted.
   *
   * @param start the new position; {@link StartAt#reset} stands for {@code auto.offset.reset}
   * @return completes when the next record is the one at the new position; fails if the partition
   *     is not assigned
   */
  CompletionStage<Done> seek(TopicPartition partition, StartAt start);

  /**
   * The number of records between the position and the end of each partition, as of the last fetch
   * response.
   */
  default CompletionStage<Map<TopicPartition, Long>> lag() {
    return metrics().thenApply(ConsumerMetrics::lag);
  }

  /** Counters of the source since it started. */
  CompletionStage<ConsumerMetrics> metrics();
}
