package dev.ritsem.node.internal.metrics;

import dev.ritsem.broker.security.access.RequestAccess;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Which series a user may see: those without a topic, group, user or client id that Kafka's
 * protocol would not show either. For one response.
 */
public final class VisibleLabels implements BiPredicate<String, String> {
  private final RequestAccess access;
  private final Map<String, Boolean> topics = new HashMap<>();
  private final Map<String, Boolean> groups = new HashMap<>();

  public VisibleLabels(RequestAccess access) {
    this.access = access;
  }

  /** The same for values that clients choose freely, of which a response must not keep any. */
  public static BiPredicate<String, String> withoutCache(RequestAccess access) {
    return (label, value) -> new VisibleLabels(access).test(label, value);
  }

  @Override
  public boolean test(String label, String value) {
    if (!access.isControlled()) {
      return true;
    }
    return switch (label) {
      case "topic" -> topics.computeIfAbsent(value, name -> mayDescribe(ResourceType.TOPIC, name));
      case "group", "consumergroup", "group_id" ->
          groups.computeIfAbsent(value, name -> mayDescribe(ResourceType.GROUP, name));
      // As DescribeClientQuotas.
      case "user", "client-id", "client_id" ->
          access.allowsQuietlyOnCluster(AclOperation.DESCRIBE_CONFIGS);
      default -> true;
    };
  }

  private boolean mayDescribe(ResourceType type, String name) {
    return access.allowsQuietly(AclOperation.DESCRIBE, type, name);
  }
}
