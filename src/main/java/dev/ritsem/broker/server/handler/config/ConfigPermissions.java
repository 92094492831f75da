package dev.ritsem.broker.server.handler.config;

import dev.ritsem.broker.security.access.RequestAccess;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The permissions to the configs of a resource. Those of brokers need a permission on the cluster.
 */
final class ConfigPermissions {
  private ConfigPermissions() {}

  /**
   * Refuses what the client may not do, before the values or the resource are looked at.
   *
   * @param operation DESCRIBE_CONFIGS or ALTER_CONFIGS
   * @param type a number that a client gave: perhaps of no kind of resource
   * @throws dev.ritsem.base.WireException with the error for this type
   */
  static void require(RequestAccess access, AclOperation operation, byte type, String name) {
    switch (ConfigResource.Type.forId(type)) {
      case TOPIC -> access.require(operation, ResourceType.TOPIC, name);
      case GROUP -> access.require(operation, ResourceType.GROUP, name);
      case BROKER, BROKER_LOGGER, CLIENT_METRICS -> access.requireOnCluster(operation);
      case UNKNOWN -> {} // The handlers refuse these resources, whatever the client's permissions.
    }
  }
}
