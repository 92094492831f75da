package dev.ritsem.broker.server.handler;

import dev.ritsem.broker.security.access.RequestAccess;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The operations that a client may perform, as 32-bit fields with one bit per ACL operation
 * (KIP-430).
 */
public final class AuthorizedOperations {
  /** Returned if the client did not request them. */
  static final int NOT_ASKED = Integer.MIN_VALUE;

  /** Returned if the client may not see those of the cluster. */
  private static final int HIDDEN = 0;

  private static final List<AclOperation> OF_TOPIC =
      List.of(
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.CREATE,
          AclOperation.DELETE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  private static final List<AclOperation> OF_GROUP =
      List.of(
          AclOperation.READ,
          AclOperation.DELETE,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  private static final List<AclOperation> OF_CLUSTER =
      List.of(
          AclOperation.CREATE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE,
          AclOperation.CLUSTER_ACTION,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS,
          AclOperation.IDEMPOTENT_WRITE);

  private AuthorizedOperations() {}

  public static int onTopic(RequestAccess access, String name, boolean requested) {
    return requested ? bits(access.allowed(OF_TOPIC, ResourceType.TOPIC, name)) : NOT_ASKED;
  }

  public static int onGroup(RequestAccess access, String id, boolean requested) {
    return requested ? bits(access.allowed(OF_GROUP, ResourceType.GROUP, id)) : NOT_ASKED;
  }

  public static int onCluster(RequestAccess access, boolean requested) {
    if (!requested) {
      return NOT_ASKED;
    }
    return access.allowsOnCluster(AclOperation.DESCRIBE)
        ? bits(access.allowed(OF_CLUSTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME))
        : HIDDEN;
  }

  private static int bits(Collection<AclOperation> operations) {
    int bits = 0;
    for (AclOperation operation : operations) {
      bits |= 1 << operation.code();
    }
    return bits;
  }
}
