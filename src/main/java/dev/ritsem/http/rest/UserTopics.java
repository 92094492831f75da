package dev.ritsem.http.rest;

import dev.ritsem.http.HttpException;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ShellWords;
import dev.ritsem.routing.BrokerClient;
import dev.ritsem.security.access.RequestAccess;
import dev.ritsem.server.delivery.DelayedDelivery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Finds the topics that a user wants to write or read, and checks the permission to it. */
record UserTopics(ImagePublisher images, BrokerClient brokers, BrokerId self) {
  private static final int NOT_FOUND = 404;
  private static final int TOPIC_NOT_FOUND = 40_401;

  /**
   * A topic to write to. It is created if it is missing and Kafka's clients could create it, too.
   *
   * @return fails with an {@link HttpException}
   */
  CompletionStage<TopicImage> toWrite(RequestAccess user, String name) {
    requireWrite(user, name);
    TopicImage known = find(name);
    if (known != null || !mayCreate(user, name)) {
      return CompletableFuture.completedFuture(existing(name));
    }
    return brokers
        .send(
            self,
            ApiKeys.METADATA,
            new MetadataRequestData()
                .setAllowAutoTopicCreation(true)
                .setTopics(List.of(new MetadataRequestTopic().setName(name))))
        .thenApply(response -> existing(name));
  }

  /** Throws an {@link HttpException} unless the user may write to the topic. */
  private void requireWrite(RequestAccess user, String name) {
    if (!user.allows(AclOperation.WRITE, ResourceType.TOPIC, name)) {
      throw HttpException.missingPermission(
          user, "Write", "topic", ShellWords.option("--write", name));
    }
    if (!user.isTrustedWith(name)) {
      throw HttpException.missingPermission(
          user, "ClusterAction", "cluster", "--cluster cluster-action");
    }
    if (!DelayedDelivery.mayFeed(user, name, this::find)) {
      String target = DelayedDelivery.targetOf(name).orElseThrow();
      throw HttpException.missingPermission(
          user, "Write", "topic that gets these records", ShellWords.option("--write", target));
    }
  }

  /**
   * A topic to read.
   *
   * @throws HttpException if there is none, or the user may not read it
   */
  TopicImage toRead(RequestAccess user, String name) {
    if (!user.allows(AclOperation.READ, ResourceType.TOPIC, name)) {
      throw HttpException.missingPermission(
          user, "Read", "topic", ShellWords.option("--read", name));
    }
    return existing(name);
  }

  private static boolean mayCreate(RequestAccess user, String name) {
    return user.allowsQuietlyOnCluster(AclOperation.CREATE)
        || user.allowsQuietly(AclOperation.CREATE, ResourceType.TOPIC, name);
  }

  private @Nullable TopicImage find(String name) {
    return TopicsImage.of(images.current()).find(name);
  }

  private TopicImage existing(String name) {
    TopicImage topic = find(name);
    if (topic == null) {
      throw new HttpException(
          NOT_FOUND,
          TOPIC_NOT_FOUND,
          "Topic %s does not exist. Create it with: ritsem topics --create %s"
              .formatted(name, ShellWords.option("--topic", name)));
    }
    return topic;
  }
}
