package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;

/**
 * Moves replicas between the log directories of this broker (KIP-113). The response says whether
 * the moves have begun; DescribeLogDirs shows how far they are. Versions 1 and 2, which differ in
 * their encoding alone.
 */
public final class AlterReplicaLogDirsHandler
    implements RequestHandler<AlterReplicaLogDirsRequestData> {
  private static final int PARTITIONS_MAX = 50_000;

  /** A message to the replicas' supervisor, and the stages that wait for its reply. */
  private static final int PARTITION_BYTES = 400;

  /** Linux's {@code PATH_MAX}. */
  private static final int PATH_LENGTH_MAX = 4_096;

  private final Replicas replicas;
  private final ImagePublisher images;

  public AlterReplicaLogDirsHandler(Replicas replicas, ImagePublisher images) {
    this.images = images;
    this.replicas = replicas;
  }

  @Override
  public void handle(AlterReplicaLogDirsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    long count =
        request.dirs().stream()
            .flatMap(directory -> directory.topics().stream())
            .mapToLong(topic -> topic.partitions().size())
            .sum();
    if (count > PARTITIONS_MAX) {
      throw RequestLimits.excessive();
    }
    reply.hold(count * PARTITION_BYTES);
    Map<String, List<CompletableFuture<AlterReplicaLogDirPartitionResult>>> results =
        new TreeMap<>();
    destinations(request)
        .forEach((topic, byPartition) ->
            results.put(
                topic,
                byPartition.entrySet().stream()
                    .map(one -> result(topic, one.getKey(), one.getValue()))
                    .toList()));
    ResponseSender.sendLazilyWhenDone(
        CompletableFuture.allOf(
                results.values().stream()
                    .flatMap(List::stream)
                    .toArray(CompletableFuture<?>[]::new))
            .thenApply(done -> results),
        done -> answer(done),
        refusal -> new AlterReplicaLogDirsResponseData(),
        reply);
  }

  /** By topic and partition. As in Kafka, the last directory counts for a repeated partition. */
  private static Map<String, Map<Integer, Optional<Path>>> destinations(
      AlterReplicaLogDirsRequestData request) {
    Map<String, Map<Integer, Optional<Path>>> byTopic = new TreeMap<>();
    for (AlterReplicaLogDir directory : request.dirs()) {
      Optional<Path> path = parse(directory.path());
      for (AlterReplicaLogDirTopic topic : directory.topics()) {
        if (!topic.partitions().isEmpty()) {
          Map<Integer, Optional<Path>> ofTopic =
              byTopic.computeIfAbsent(topic.name(), name -> new TreeMap<>());
          topic.partitions().forEach(partition -> ofTopic.put(partition, path));
        }
      }
    }
    return byTopic;
  }

  /** Empty if no directory can have this path. */
  private static Optional<Path> parse(String path) {
    try {
      return path.length() > PATH_LENGTH_MAX ? Optional.empty() : Optional.of(Path.of(path));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  private CompletableFuture<AlterReplicaLogDirPartitionResult> result(
      String topic, int partition, Optional<Path> directory) {
    return directory
        .map(path -> move(topic, partition, path))
        .orElseGet(() -> CompletableFuture.completedFuture(ErrorCode.LOG_DIR_NOT_FOUND))
        .thenApply(error ->
            new AlterReplicaLogDirPartitionResult()
                .setPartitionIndex(partition)
                .setErrorCode(error.code()))
        .toCompletableFuture();
  }

  private CompletionStage<ErrorCode> move(String topic, int partition, Path directory) {
    if (topic.length() > TopicNames.LENGTH_MAX) {
      return CompletableFuture.completedFuture(ErrorCode.INVALID_TOPIC_EXCEPTION);
    }
    if (partition < 0) {
      return CompletableFuture.completedFuture(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    return replicas
        .move(new TopicPartition(topic, partition), directory)
        .thenApply(error ->
            error == ErrorCode.REPLICA_NOT_AVAILABLE && !exists(topic, partition)
                ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                : error);
  }

  private boolean exists(String topic, int partition) {
    TopicImage known = TopicsImage.of(images.current()).find(topic);
    return known != null && known.partition(partition) != null;
  }

  private static AlterReplicaLogDirsResponseData answer(
      Map<String, List<CompletableFuture<AlterReplicaLogDirPartitionResult>>> results) {
    AlterReplicaLogDirsResponseData response = new AlterReplicaLogDirsResponseData();
    results.forEach((topic, partitions) ->
        response
            .results()
            .add(
                new AlterReplicaLogDirTopicResult()
                    .setTopicName(topic)
                    .setPartitions(partitions.stream().map(CompletableFuture::join).toList())));
    return response;
  }
}
