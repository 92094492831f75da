package dev.ritsem.broker.server.handler;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.security.access.RequestAccess;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The permission of one request to an operation on topics. Each topic is decided, and logged, once,
 * however many of its partitions the request names. Used by one thread at a time.
 */
public final class TopicPermissions {
  private final RequestAccess access;
  private final AclOperation operation;

  /** Whether a permission on the cluster replaces that on each topic. */
  private final boolean onCluster;

  private final Map<String, Boolean> decided = new HashMap<>(4);

  public TopicPermissions(RequestAccess access, AclOperation operation) {
    this(access, operation, false);
  }

  private TopicPermissions(RequestAccess access, AclOperation operation, boolean onCluster) {
    this.access = access;
    this.operation = operation;
    this.onCluster = onCluster;
  }

  /** For a request that Kafka's brokers send: the permission is the same for all topics. */
  public static TopicPermissions ofBrokers(RequestAccess access) {
    return new TopicPermissions(access, AclOperation.CLUSTER_ACTION, true);
  }

  public boolean allow(String topic) {
    return !access.isControlled() || decided.computeIfAbsent(topic, this::decide);
  }

  private boolean decide(String topic) {
    return onCluster
        ? access.allowsOnCluster(operation)
        : access.allows(operation, ResourceType.TOPIC, topic);
  }

  /**
   * Refuses a topic before it is looked up, so that the response does not show whether it exists.
   *
   * @throws dev.ritsem.base.WireException TOPIC_AUTHORIZATION_FAILED
   */
  public void require(String topic) {
    if (!allow(topic)) {
      throw RequestAccess.refusal(operation, ResourceType.TOPIC);
    }
  }

  /** The same for a topic that the client names by its id. An unknown id is another error. */
  public void require(TopicId id, PartitionLookup topics) {
    TopicImage topic = access.isControlled() ? topics.topic(id) : null;
    if (topic != null) {
      require(topic.name());
    }
  }
}
