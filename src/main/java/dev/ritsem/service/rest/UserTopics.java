package dev.ritsem.service.rest;

import dev.ritsem.base.ShellWords;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.TopicLeaders;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Finds the topics that a user wants to write or read, and checks the permission to it. */
record UserTopics(ServiceContext node) {
  private static final int NOT_FOUND = 404;
  private static final int TOPIC_NOT_FOUND = 40_401;

  /**
   * A topic to write to. It is created if it is missing and Kafka's clients could create it, too.
   * That can take seconds, on the connection and in the turn of this user.
   *
   * @return fails with an {@link HttpException}
   */
  CompletionStage<TopicLeaders> toWrite(RequestAccess user, String name) {
    requireWrite(user, name);
    TopicLeaders known = find(name);
    if (known != null || !mayCreate(user, name)) {
      return CompletableFuture.completedFuture(existing(name));
    }
    return new ClusterClient(node.brokersOf(user, RestService.CLIENT_ID), node.nodeId())
        .createAutomatically(name)
        .thenApply(response -> existing(name));
  }

  /** Like {@link #toWrite}, but never creates the topic. */
  TopicLeaders existingToWrite(RequestAccess user, String name) {
    requireWrite(user, name);
    return existing(name);
  }

  /** Refuses a user without the Write permission early. The later check audits the others. */
  void refuseUnlessWriter(RequestAccess user, String name) {
    if (!user.allowsQuietly(AclOperation.WRITE, ResourceType.TOPIC, name)) {
      requireWrite(user, name);
    }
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
    String target = node.forbiddenTarget(user, name).orElse(null);
    if (target != null) {
      throw HttpException.missingPermission(
          user, "Write", "topic that receives these records", ShellWords.option("--write", target));
    }
  }

  /**
   * A topic to read.
   *
   * @throws HttpException if there is none, or the user may not read it
   */
  TopicLeaders toRead(RequestAccess user, String name) {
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

  private @Nullable TopicLeaders find(String name) {
    return node.metadata().topic(name);
  }

  /** Checks no permission. */
  TopicLeaders existing(String name) {
    TopicLeaders topic = find(name);
    if (topic == null) {
      throw notFound(name);
    }
    return topic;
  }

  /** The error for a missing topic, with the code of REST Proxy v2. */
  static HttpException notFound(String name) {
    return new HttpException(
        NOT_FOUND,
        TOPIC_NOT_FOUND,
        "Topic %s does not exist. Create it with: ritsem topics --create %s"
            .formatted(name, ShellWords.option("--topic", name)));
  }
}
