package dev.ritsem.broker.metadata.access;

import org.jspecify.annotations.Nullable;

/**
 * A filter for ACLs, like Kafka's AclBindingFilter. Numbers are the same codes as in {@link
 * AclRecord}; {@link #ANY} and null match everything.
 *
 * @param patternType {@link #MATCH} selects all ACLs that apply to the resource with the given name
 */
public record AclFilter(
    int resourceType,
    int patternType,
    @Nullable String resourceName,
    @Nullable String principal,
    @Nullable String host,
    int operation,
    int permission) {
  /** The code that matches everything. */
  public static final int ANY = 1;

  /** The code of the pattern type that finds what applies to a name. */
  public static final int MATCH = 2;

  public boolean matches(AclRecord acl) {
    return matches(resourceType, acl.resourceType())
        && matchesName(acl)
        && (principal == null || principal.equals(acl.principal()))
        && (host == null || host.equals(acl.host()))
        && matches(operation, acl.operation())
        && matches(permission, acl.permission());
  }

  /** Whether it selects one resource type and one pattern type. */
  boolean hasExactTypes() {
    return resourceType != ANY && patternType != ANY && patternType != MATCH;
  }

  private static boolean matches(int filter, int code) {
    return filter == ANY || filter == code;
  }

  private boolean matchesName(AclRecord acl) {
    if (patternType != MATCH) {
      return matches(patternType, acl.patternType())
          && (resourceName == null || resourceName.equals(acl.resourceName()));
    }
    return resourceName == null
        || resourceName.equals(acl.resourceName())
        || (acl.patternType() == AclRecord.PREFIXED
            ? resourceName.startsWith(acl.resourceName())
            : acl.resourceName().equals(AclRecord.ANY_NAME));
  }
}
