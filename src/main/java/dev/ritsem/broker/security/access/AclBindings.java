package dev.ritsem.broker.security.access;

import dev.ritsem.broker.metadata.access.AclFilter;
import dev.ritsem.broker.metadata.access.AclRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.internals.CidrUtils;

/** Converts ACLs between Kafka's classes and the cluster's metadata. */
public final class AclBindings {
  private AclBindings() {}

  static AclBinding binding(AclRecord acl) {
    return new AclBinding(
        new ResourcePattern(
            ResourceType.fromCode((byte) acl.resourceType()),
            acl.resourceName(),
            PatternType.fromCode((byte) acl.patternType())),
        new AccessControlEntry(
            acl.principal(),
            acl.host(),
            AclOperation.fromCode((byte) acl.operation()),
            AclPermissionType.fromCode((byte) acl.permission())));
  }

  /**
   * The record of a new ACL.
   *
   * @throws InvalidRequestException as Kafka's controller does
   */
  public static AclRecord newRecord(AclBinding acl) {
    ResourcePattern resource = acl.pattern();
    AccessControlEntry entry = acl.entry();
    check(!resource.resourceType().isUnknown(), "Invalid resourceType UNKNOWN");
    check(!resource.patternType().isUnknown(), "Invalid patternType UNKNOWN");
    check(!entry.operation().isUnknown(), "Invalid operation UNKNOWN");
    check(!entry.permissionType().isUnknown(), "Invalid permissionType UNKNOWN");
    check(!resource.name().isEmpty(), "Resource name should not be empty");
    check(
        entry.principal().indexOf(':') >= 0,
        "Could not parse principal from `%s` (no colon is present separating the principal type from the principal name)"
            .formatted(entry.principal()));
    checkHost(entry.host());
    return new AclRecord(
        resource.resourceType().code(),
        resource.patternType().code(),
        resource.name(),
        entry.principal(),
        entry.host(),
        entry.operation().code(),
        entry.permissionType().code());
  }

  private static void check(boolean valid, String message) {
    if (!valid) {
      throw new InvalidRequestException(message);
    }
  }

  private static void checkHost(String host) {
    if (host.indexOf('/') >= 0) {
      try {
        CidrUtils.validate(host);
      } catch (IllegalArgumentException e) {
        throw new InvalidRequestException("Invalid address range " + host, e);
      }
    }
  }

  /**
   * The filter for the cluster's metadata.
   *
   * @throws InvalidRequestException if the client named something that this version does not know
   */
  static AclFilter filter(AclBindingFilter filter) {
    ResourcePatternFilter resource = filter.patternFilter();
    AccessControlEntryFilter entry = filter.entryFilter();
    check(!resource.isUnknown(), "Unknown patternFilter.");
    check(!entry.isUnknown(), "Unknown entryFilter.");
    return new AclFilter(
        resource.resourceType().code(),
        resource.patternType().code(),
        resource.name(),
        entry.principal(),
        entry.host(),
        entry.operation().code(),
        entry.permissionType().code());
  }
}
