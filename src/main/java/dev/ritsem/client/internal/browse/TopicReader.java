package dev.ritsem.client.internal.browse;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.RecordFetch;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.LocalMetadata;
import dev.ritsem.wire.routing.ReadRecords;
import dev.ritsem.wire.routing.TopicLeaders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Reads committed records from the leaders. Thread-safe; does not block. */
public final class TopicReader {
  /** In place of a timestamp: the end of the log. */
  public static final long END = ClusterReader.END;

  /** In place of a timestamp: the start of the log. */
  public static final long START = ClusterReader.START;

  /** In place of an offset: there is no record at or after the timestamp. */
  public static final long NONE = ClusterReader.NONE;

  private static final int FETCH_BYTES_MAX = 1_000_000;

  private static final int READS_OF_USER_MAX = 4;

  private final Limiter<String> reads = new Limiter<>();
  private final Executor threads;
  private final ClusterReader reader;
  private final LocalMetadata metadata;
  private final MemoryBudget budget;

  /**
   * @param threads process the responses
   */
  public TopicReader(
      BrokerClient brokers,
      BrokerId self,
      Executor threads,
      LocalMetadata metadata,
      MemoryBudget budget) {
    this.reader = new ClusterReader(brokers, self, threads);
    this.metadata = metadata;
    this.threads = threads;
    this.budget = budget;
  }

  /**
   * Runs work that holds what it has read, once the user has few enough of those. The caller must
   * bound the work that waits.
   *
   * @param work gets the memory for its reads, which is held until it ends
   */
  public <T> CompletionStage<T> inTurn(String user, Function<PeakMemory, CompletionStage<T>> work) {
    PeakMemory memory = PeakMemory.ofWaiting(budget.transients(), user);
    return reads
        .acquireWhenFree(user, READS_OF_USER_MAX, threads)
        .thenCompose(acquired -> work.apply(memory))
        .whenComplete((done, failure) -> {
          memory.close();
          reads.release(user, 1);
        });
  }

  /**
   * Reads some records; none at the end of the partition. If the leader finds the offset out of
   * range, the result has no records and continues at the log start.
   *
   * @param bytesMax ends with the record that reaches this size
   * @param memory of the user, in whose turn the leader reads
   * @param turns of the user; they inflate the batches, which can take long
   * @return fails with a retriable exception if there is no leader now, or no memory for the
   *     records
   */
  public CompletionStage<ReadRecords> read(
      TopicPartition partition, long offset, int bytesMax, PeakMemory memory, Executor turns) {
    TopicLeaders topic = topic(partition.topic());
    BrokerId leader = topic.leader(partition.partition());
    if (leader == null) {
      throw new LeaderNotAvailableException(partition + " has no leader now");
    }
    return RecordFetch.read(
            reader.forUser(memory.account()),
            new RecordFetch.Source(topic.name(), topic.id(), partition.partition(), leader.value()),
            offset,
            FETCH_BYTES_MAX,
            IsolationLevel.READ_COMMITTED,
            memory)
        .thenApplyAsync(
            fetched -> {
              ReadRecords read =
                  ReadRecords.of(fetched.batches(), offset, fetched.aborted(), bytesMax, memory);
              // They may wait for schemas, and for another turn.
              memory.hold(
                  PeakMemory.Buffer.RECORDS,
                  read.records().stream().mapToLong(one -> one.record().bytesInMemory()).sum());
              return read;
            },
            turns)
        .handle((read, failure) ->
            failure == null
                ? CompletableFuture.completedStage(read)
                : afterFailure(partition, offset, CompletionCause.of(failure)))
        .thenCompose(read -> read);
  }

  private CompletionStage<ReadRecords> afterFailure(
      TopicPartition partition, long offset, Throwable cause) {
    if (cause instanceof PeakMemory.NoMemoryNow) {
      return CompletableFuture.failedFuture(new ReplicaNotAvailableException(cause.getMessage()));
    }
    if (!(cause instanceof OffsetOutOfRangeException)) {
      return CompletableFuture.failedFuture(cause);
    }
    return offsets(List.of(partition), START)
        .thenApply(starts ->
            new ReadRecords(List.of(), Math.max(0, starts.getOrDefault(partition, offset)), false));
  }

  private TopicLeaders topic(String name) {
    TopicLeaders topic = metadata.topic(name);
    if (topic == null) {
      throw new UnknownTopicOrPartitionException("Topic %s does not exist".formatted(name));
    }
    return topic;
  }

  /** The ID of the topic that has this name now; null if there is none. */
  public @Nullable Uuid topicId(String name) {
    TopicLeaders topic = metadata.topic(name);
    return topic == null ? null : topic.id();
  }

  /**
   * Looks up offsets.
   *
   * @param timestamp a time in ms, {@link #END} or {@link #START}
   * @return {@link #NONE} if there is no record from this time on; partitions that cannot be read
   *     are missing
   */
  public CompletionStage<Map<TopicPartition, Long>> offsets(
      Collection<TopicPartition> partitions, long timestamp) {
    return reader.offsets(byLeader(partitions), timestamp);
  }

  /** The same for a user who chooses the time, because a search can take long. */
  public CompletionStage<Map<TopicPartition, Long>> offsets(
      String user, Collection<TopicPartition> partitions, long timestamp) {
    return reader.forUser(user).offsets(byLeader(partitions), timestamp);
  }

  private Map<BrokerId, List<TopicPartition>> byLeader(Collection<TopicPartition> partitions) {
    Map<BrokerId, List<TopicPartition>> byLeader = new HashMap<>();
    for (TopicPartition partition : partitions) {
      TopicLeaders topic = metadata.topic(partition.topic());
      BrokerId leader = topic == null ? null : topic.leader(partition.partition());
      if (leader != null) {
        byLeader.computeIfAbsent(leader, first -> new ArrayList<>()).add(partition);
      }
    }
    return byLeader;
  }
}
