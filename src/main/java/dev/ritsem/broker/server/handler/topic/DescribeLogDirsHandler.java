package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.log.directory.LogDirectoryUsage;
import dev.ritsem.broker.log.directory.LogDirectoryUsage.OfPartition;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the partitions in each log directory of this broker, with their sizes (KIP-113). Versions
 * from 1 on; from 4 on with the size of the file system (KIP-827). A partition that moves between
 * directories is in both.
 */
public final class DescribeLogDirsHandler implements RequestHandler<DescribeLogDirsRequestData> {
  private static final Logger log = LoggerFactory.getLogger(DescribeLogDirsHandler.class);

  private final Disk disk;
  private final List<Path> directories;
  private final Predicate<Path> isOffline;
  private final Predicate<Path> isCordoned;
  private final Function<TopicPartition, @Nullable LogView> openLog;
  private final Function<Path, Collection<TopicPartition>> withoutFiles;
  private final ImagePublisher images;
  private final FairExecutor threads;

  /**
   * @param isOffline whether a directory has failed; it may be readable all the same
   * @param isCordoned whether a directory gets no new replicas (KIP-1066)
   * @param openLog of a replica of this broker; null if there is none
   * @param withoutFiles the replicas of a directory that have no files there yet
   */
  public DescribeLogDirsHandler(
      Disk disk,
      List<Path> directories,
      Predicate<Path> isOffline,
      Predicate<Path> isCordoned,
      Function<TopicPartition, @Nullable LogView> openLog,
      Function<Path, Collection<TopicPartition>> withoutFiles,
      ImagePublisher images,
      FairExecutor threads) {
    this.disk = disk;
    this.directories = List.copyOf(directories);
    this.isOffline = isOffline;
    this.isCordoned = isCordoned;
    this.openLog = openLog;
    this.withoutFiles = withoutFiles;
    this.images = images;
    this.threads = threads;
  }

  @Override
  public void handle(DescribeLogDirsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.DESCRIBE);
    Predicate<TopicPartition> wanted = wanted(request);
    ResponseSender.sendWhenDone(
        CompletableFuture.supplyAsync(
            () -> directories.stream().map(path -> describe(path, wanted)).toList(),
            threads.of(context.access().account())),
        results -> new DescribeLogDirsResponseData().setResults(results),
        refusal -> new DescribeLogDirsResponseData().setErrorCode(refusal.code()),
        reply);
  }

  /** The requested partitions that exist; files of a topic that is being deleted are left out. */
  private Predicate<TopicPartition> wanted(DescribeLogDirsRequestData request) {
    Predicate<TopicPartition> known =
        partition -> TopicsImage.of(images.current()).partition(partition) != null;
    if (request.topics() == null) {
      return known;
    }
    Set<TopicPartition> requested = new HashSet<>();
    for (DescribableLogDirTopic topic : request.topics()) {
      topic.partitions().stream()
          .filter(number -> number >= 0)
          .forEach(number -> requested.add(new TopicPartition(topic.topic(), number)));
    }
    return known.and(requested::contains);
  }

  private DescribeLogDirsResult describe(Path directory, Predicate<TopicPartition> wanted) {
    DescribeLogDirsResult result =
        new DescribeLogDirsResult().setLogDir(directory.toAbsolutePath().toString());
    if (isOffline.test(directory)) {
      return offline(result);
    }
    try {
      // Before the files, because it may get some now.
      Set<TopicPartition> unused = new HashSet<>(withoutFiles.apply(directory));
      LogDirectoryUsage usage = LogDirectoryUsage.read(disk, directory, wanted, this::openSize);
      List<OfPartition> partitions = new ArrayList<>(usage.partitions());
      partitions.forEach(one -> unused.remove(one.partition()));
      unused.stream().filter(wanted).map(OfPartition::empty).forEach(partitions::add);

      return result
          .setErrorCode(ErrorCode.NONE.code())
          .setTopics(topics(partitions))
          .setTotalBytes(usage.space().totalBytes())
          .setUsableBytes(usage.space().usableBytes())
          .setIsCordoned(isCordoned.test(directory));
    } catch (IOException e) {
      log.warn("Cannot describe log directory {}", directory, e);
      return offline(result);
    }
  }

  private OptionalLong openSize(TopicPartition partition) {
    LogView log = openLog.apply(partition);
    return log == null ? OptionalLong.empty() : OptionalLong.of(log.sizeInBytes());
  }

  private static DescribeLogDirsResult offline(DescribeLogDirsResult result) {
    return result.setErrorCode(ErrorCode.KAFKA_STORAGE_ERROR.code()).setTopics(List.of());
  }

  private List<DescribeLogDirsTopic> topics(List<OfPartition> partitions) {
    Map<String, List<OfPartition>> byTopic =
        partitions.stream()
            .collect(
                Collectors.groupingBy(
                    one -> one.partition().topic(), TreeMap::new, Collectors.toList()));
    return byTopic.entrySet().stream()
        .map(topic ->
            new DescribeLogDirsTopic()
                .setName(topic.getKey())
                .setPartitions(topic.getValue().stream().map(this::entry).toList()))
        .toList();
  }

  private DescribeLogDirsPartition entry(OfPartition partition) {
    return new DescribeLogDirsPartition()
        .setPartitionIndex(partition.partition().partition())
        .setPartitionSize(partition.sizeInBytes())
        .setOffsetLag(partition.isFuture() ? lag(partition) : 0)
        .setIsFutureKey(partition.isFuture());
  }

  /** The copy of a segment counts when the next one has begun. */
  private long lag(OfPartition copy) {
    LogView log = openLog.apply(copy.partition());
    return log == null ? 0 : Math.max(0, log.logEndOffset() - copy.newestSegment());
  }
}
