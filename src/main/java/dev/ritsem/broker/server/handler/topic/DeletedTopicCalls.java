package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.DeletedTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.CatchUp;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PurgeTopics;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.UndeleteTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.calls.DeletedTopicsReport;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Lists, undeletes and purges deleted topics. Each call first brings the broker's image up to date,
 * because it often follows a deletion through another broker. As in DeleteTopics, a permission on
 * the cluster to delete replaces that on each topic.
 */
public final class DeletedTopicCalls {
  private final Controller controller;
  private final ImagePublisher images;
  private final Function<String, Executor> threads;

  /**
   * @param threads of an account, for checking the ACLs of many topics
   */
  public DeletedTopicCalls(
      Controller controller, ImagePublisher images, Function<String, Executor> threads) {
    this.controller = controller;
    this.images = images;
    this.threads = threads;
  }

  public CompletionStage<DeletedTopicsReport> list(RitsemCalls.Empty request, RequestAccess user) {
    return currentImage(user)
        .thenApply(image -> {
          boolean seesAll = user.allowsQuietlyOnCluster(AclOperation.DELETE);
          return new DeletedTopicsReport(
              DeletedTopicsImage.of(image).all().stream()
                  .filter(topic ->
                      seesAll
                          || user.allowsQuietly(
                              AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                  .sorted(DeletedTopic.OLDEST_FIRST)
                  .map(topic -> report(topic, BrokersImage.of(image)))
                  .toList());
        });
  }

  private static DeletedTopicsReport.Topic report(DeletedTopic topic, BrokersImage brokers) {
    List<List<BrokerId>> copies = topic.copies(brokers);
    return new DeletedTopicsReport.Topic(
        topic.name(),
        topic.id(),
        copies.size(),
        topic.deletedAtMs(),
        topic.purgeAtMs(),
        (int) copies.stream().filter(List::isEmpty).count(),
        copies.stream()
            .filter(holders -> holders.size() == 1)
            .map(only -> only.getFirst().value())
            .distinct()
            .sorted()
            .toList());
  }

  public CompletionStage<RitsemCalls.Undeletion> undelete(
      RitsemCalls.TopicById request, RequestAccess user) {
    return authorized(request.topicId(), user)
        .thenCompose(topic ->
            user.asClientOf(controller)
                .ask(new UndeleteTopic(topic.id()))
                .thenApply(result ->
                    new RitsemCalls.Undeletion(topic.name(), result.abortsTransactions())));
  }

  public CompletionStage<RitsemCalls.Empty> purge(
      RitsemCalls.TopicById request, RequestAccess user) {
    return authorized(request.topicId(), user)
        .thenCompose(topic -> user.asClientOf(controller).ask(new PurgeTopics(List.of(topic.id()))))
        .thenApply(purged -> {
          if (TopicsImage.of(images.current()).find(request.topicId()) != null) {
            throw WireException.invalidRequest("The topic is not deleted.");
          }
          return new RitsemCalls.Empty();
        });
  }

  private CompletionStage<TopicImage> authorized(TopicId id, RequestAccess user) {
    return currentImage(user)
        .thenApply(image -> {
          TopicImage topic = DeletedTopicsImage.findUnpurged(image, id);
          if (topic == null) {
            throw DeletedTopic.unknown();
          }
          if (!user.allowsQuietlyOnCluster(AclOperation.DELETE)) {
            user.require(AclOperation.DELETE, ResourceType.TOPIC, topic.name());
          }
          return topic;
        });
  }

  private CompletionStage<ClusterImage> currentImage(RequestAccess user) {
    return user.asClientOf(controller)
        .ask(new CatchUp())
        .thenApplyAsync(version -> images.current(), threads.apply(user.account()));
  }
}
