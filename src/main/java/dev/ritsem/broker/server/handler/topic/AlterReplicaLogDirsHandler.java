package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  private final Replicas replicas;
  private final ImagePublisher images;

  public AlterReplicaLogDirsHandler(Replicas replicas, ImagePublisher images) {
    this.images = images;
    this.replicas = replicas;
  }

  @Override
  public void handle(AlterReplicaLogDirsRequestData request, RequestContext context, Reply reply) {
    boolean allowed = context.access().allowsOnCluster(AclOperation.ALTER);
    Map<String, List<CompletableFuture<AlterReplicaLogDirPartitionResult>>> results =
        new TreeMap<>();
    for (AlterReplicaLogDir directory : request.dirs()) {
      for (AlterReplicaLogDirTopic topic : directory.topics()) {
        for (int partition : topic.partitions()) {
          CompletionStage<ErrorCode> moved =
              allowed
                  ? move(topic.name(), partition, directory.path())
                  : CompletableFuture.completedFuture(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
          results
              .computeIfAbsent(topic.name(), name -> new ArrayList<>())
              .add(
                  moved
                      .thenApply(
                          error ->
                              new AlterReplicaLogDirPartitionResult()
                                  .setPartitionIndex(partition)
                                  .setErrorCode(error.code()))
                      .toCompletableFuture());
        }
      }
    }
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

  private CompletionStage<ErrorCode> move(String topic, int partition, String directory) {
    if (partition < 0) {
      return CompletableFuture.completedFuture(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    try {
      return replicas
          .move(new TopicPartition(topic, partition), Path.of(directory))
          .thenApply(
              error ->
                  error == ErrorCode.REPLICA_NOT_AVAILABLE && !exists(topic, partition)
                      ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                      : error);
    } catch (InvalidPathException e) {
      return CompletableFuture.completedFuture(ErrorCode.LOG_DIR_NOT_FOUND);
    }
  }

  private boolean exists(String topic, int partition) {
    TopicImage known = TopicsImage.of(images.current()).find(topic);
    return known != null && known.partition(partition) != null;
  }

  private static AlterReplicaLogDirsResponseData answer(
      Map<String, List<CompletableFuture<AlterReplicaLogDirPartitionResult>>> results) {
    AlterReplicaLogDirsResponseData response = new AlterReplicaLogDirsResponseData();
    results.forEach(
        (topic, partitions) ->
            response
                .results()
                .add(
                    new AlterReplicaLogDirTopicResult()
                        .setTopicName(topic)
                        .setPartitions(partitions.stream().map(CompletableFuture::join).toList())));
    return response;
  }
}
