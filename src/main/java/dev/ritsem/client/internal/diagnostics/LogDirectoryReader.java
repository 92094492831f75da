package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.wire.calls.LogDirectoryDetails;
import dev.ritsem.wire.calls.LogDirectoryDetails.Stray;
import dev.ritsem.wire.calls.RemoteCopy;
import dev.ritsem.wire.calls.ResourceReport;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.StorageReport;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Reads the log directories of brokers. */
public final class LogDirectoryReader {
  private final ClusterReader reader;

  LogDirectoryReader(ClusterReader reader) {
    this.reader = reader;
  }

  /**
   * A log directory with the bytes of each partition in it.
   *
   * @param cordoned whether it gets no new replicas
   */
  public record LogDirectory(
      int broker,
      String path,
      boolean failed,
      boolean cordoned,
      long usableBytes,
      Map<TopicPartition, Long> partitions,
      LogDirectoryDetails details) {
    private static final long FREE_BYTES_MIN = 100_000_000;
    private static final int FREE_PERCENT_MIN = 10;

    /** Partitions that the cluster's metadata do not know. */
    public List<Stray> strays() {
      return details.strays();
    }

    /** The bytes of all partitions. */
    public long usedBytes() {
      return partitions.values().stream().mapToLong(bytes -> bytes).sum();
    }

    private LogDirectory of(Set<String> topics) {
      Map<TopicPartition, Long> kept = PartitionOrder.copyOf(partitions);
      kept.keySet().removeIf(partition -> !topics.contains(partition.topic()));
      return new LogDirectory(broker, path, failed, cordoned, usableBytes, kept, details);
    }

    /** Whether little is left, also compared with what the partitions need. */
    public boolean isNearlyFull() {
      return usableBytes >= 0
          && (usableBytes < FREE_BYTES_MIN || usableBytes < usedBytes() / 100 * FREE_PERCENT_MIN);
    }
  }

  /**
   * The log directories of a cluster.
   *
   * @param missing running brokers whose directories are not known, with the reason
   */
  public record LogDirectories(List<LogDirectory> known, SortedMap<Integer, String> missing) {
    /** Before the first reading. */
    public static final LogDirectories NONE =
        new LogDirectories(List.of(), Collections.emptySortedMap());

    public LogDirectories {
      known = List.copyOf(known);
      missing = Collections.unmodifiableSortedMap(new TreeMap<>(missing));
    }

    /** The same without the partitions of other topics, such as those that were deleted since. */
    public LogDirectories of(Set<String> topics) {
      return new LogDirectories(known.stream().map(one -> one.of(topics)).toList(), missing);
    }

    /** Why the directories of a running broker are not known; null if they are. */
    @Nullable String whyUnknown(int broker) {
      return known.stream().anyMatch(directory -> directory.broker() == broker)
          ? null
          : missing.getOrDefault(broker, "it has just started");
    }

    /** Why a broker may join no ISR; null if no node reports that. */
    @Nullable String whyDemoted(int broker) {
      return known.stream()
          .flatMap(directory -> directory.details().resources().demoted().stream())
          .filter(demotion -> demotion.broker() == broker)
          .map(ResourceReport.Demotion::reason)
          .findFirst()
          .orElse(null);
    }

    /**
     * Whether a broker has replicas of topics that a state lacks, as for a user with few
     * permissions.
     */
    boolean hasOtherTopics(int broker, ClusterState state) {
      return known.stream()
          .filter(directory -> directory.broker() == broker)
          .flatMap(directory -> directory.partitions().keySet().stream())
          .anyMatch(partition -> !state.topics().containsKey(partition.topic()));
    }

    /** The size of a partition's largest replica: one that is being copied has less. */
    public long bytesOf(TopicPartition partition) {
      return known.stream()
          .mapToLong(directory -> directory.partitions().getOrDefault(partition, 0L))
          .max()
          .orElse(0);
    }

    /** The copies of tiered partitions in the remote storage; a node without one comes first. */
    Map<TopicPartition, RemoteCopy> copies() {
      Map<TopicPartition, RemoteCopy> copies = PartitionOrder.newMap();
      for (LogDirectory directory : known) {
        directory
            .details()
            .copies()
            .forEach((partition, copy) ->
                copies.merge(partition, copy, (one, other) -> one.lacksStorage() ? one : other));
      }
      return copies;
    }
  }

  /** The directories of all running brokers, with the bytes of some topics only; null for all. */
  CompletionStage<LogDirectories> read(ClusterState state, @Nullable Collection<Topic> topics) {
    DescribableLogDirTopicCollection wanted = null;
    if (topics != null) {
      // Growing is slow for thousands of similar names.
      wanted = new DescribableLogDirTopicCollection(topics.size() + 1);
      for (Topic topic : topics) {
        wanted.add(
            new DescribableLogDirTopic()
                .setTopic(topic.name())
                .setPartitions(topic.partitions().stream().map(Partition::index).toList()));
      }
    }
    DescribeLogDirsRequestData request = new DescribeLogDirsRequestData().setTopics(wanted);
    List<CompletionStage<Map<Integer, LogDirectories>>> found = new ArrayList<>();
    for (Broker broker : state.brokers().values()) {
      if (broker.up()) {
        found.add(read(broker.id(), request).thenApply(own -> Map.of(broker.id(), own)));
      }
    }
    return ClusterReader.merged(found)
        .thenApply(all -> {
          List<LogDirectory> known = new ArrayList<>();
          SortedMap<Integer, String> missing = new TreeMap<>();
          new TreeMap<>(all)
              .values()
              .forEach(own -> {
                known.addAll(own.known());
                missing.putAll(own.missing());
              });
          return new LogDirectories(known, missing);
        });
  }

  /** The directories of one broker, without details; fails if it does not report them. */
  CompletionStage<List<LogDirectory>> read(int broker) {
    return known(
        broker,
        new DescribeLogDirsRequestData().setTopics(null),
        CompletableFuture.completedFuture(StorageReport.NONE));
  }

  private CompletionStage<LogDirectories> read(int broker, DescribeLogDirsRequestData request) {
    return known(broker, request, storage(broker))
        .thenApply(known -> new LogDirectories(known, Collections.emptySortedMap()))
        .exceptionally(failure ->
            new LogDirectories(
                List.of(),
                new TreeMap<>(
                    Map.of(
                        broker,
                        ClusterReader.reason(failure, "the user", AclOperation.DESCRIBE)))));
  }

  private CompletionStage<List<LogDirectory>> known(
      int broker, DescribeLogDirsRequestData request, CompletionStage<StorageReport> details) {
    return reader
        .askOne(broker, ApiKeys.DESCRIBE_LOG_DIRS, request, DescribeLogDirsResponseData.class)
        .thenCombine(
            details,
            (response, storage) -> {
              ClusterReader.throwIfFailed(response.errorCode(), null);
              List<LogDirectory> directories = new ArrayList<>();
              response
                  .results()
                  .forEach(result ->
                      directories.add(directory(broker, result, storage, directories.isEmpty())));
              return directories;
            });
  }

  private CompletionStage<StorageReport> storage(int broker) {
    return reader
        .callOne(broker, RitsemCalls.DESCRIBE_STORAGE, new RitsemCalls.Empty())
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof UnsupportedVersionException
                ? CompletableFuture.completedFuture(StorageReport.NONE)
                : CompletableFuture.failedFuture(failure));
  }

  private static LogDirectory directory(
      int broker,
      DescribeLogDirsResponseData.DescribeLogDirsResult result,
      StorageReport storage,
      boolean isFirst) {
    Map<TopicPartition, Long> sizes = PartitionOrder.newMap();
    for (var topic : result.topics()) {
      for (var partition : topic.partitions()) {
        sizes.put(
            new TopicPartition(topic.name(), partition.partitionIndex()),
            partition.partitionSize());
      }
    }
    return new LogDirectory(
        broker,
        result.logDir(),
        result.errorCode() != ErrorCode.NONE.code(),
        result.isCordoned(),
        result.usableBytes(),
        sizes,
        storage.of(result.logDir(), sizes.keySet(), isFirst));
  }

  /** The brokers that get no new replicas, because no log directory is known to take them. */
  CompletionStage<Set<Integer>> cordoned(ClusterState state) {
    return read(state, List.of())
        .thenApply(directories -> {
          Set<Integer> brokers = new HashSet<>(directories.missing().keySet());
          directories.known().forEach(one -> brokers.add(one.broker()));
          directories.known().stream()
              .filter(one -> !one.cordoned() && !one.failed())
              .forEach(one -> brokers.remove(one.broker()));
          return brokers;
        });
  }
}
