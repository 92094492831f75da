package dev.ritsem.broker.metadata.access;

/**
 * One ACL, like Kafka's AccessControlEntryRecord. Types, operation and permission are codes of
 * Kafka's protocol.
 *
 * <p>ACLs are ordered by resource. Names are in <em>descending</em> order, so the prefixes of a
 * name follow it.
 *
 * @param patternType {@link #LITERAL} or {@link #PREFIXED}
 * @param principal for example {@code User:billing}
 * @param host an address, a range of addresses, or {@link #ANY_NAME}
 */
public record AclRecord(
    int resourceType,
    int patternType,
    String resourceName,
    String principal,
    String host,
    int operation,
    int permission)
    implements Comparable<AclRecord> {
  /** The code of the pattern type for one name, or for all by {@link #ANY_NAME}. */
  public static final int LITERAL = 3;

  /** The code of the pattern type for all names with a prefix. */
  public static final int PREFIXED = 4;

  /** The wildcard name or host. */
  public static final String ANY_NAME = "*";

  /** Precedes all ACLs with this pattern and principal in the order. */
  public static AclRecord first(int resourceType, int patternType, String name, String principal) {
    return new AclRecord(resourceType, patternType, name, principal, "", 0, 0);
  }

  /** Whether the two differ only in their host, operation or permission. */
  public boolean hasPatternAndPrincipalOf(AclRecord other) {
    return principal.equals(other.principal)
        && resourceName.equals(other.resourceName)
        && patternType == other.patternType
        && resourceType == other.resourceType;
  }

  /** Without chained comparators, which would take half of the time of an authorization. */
  @Override
  public int compareTo(AclRecord other) {
    int order = Integer.compare(resourceType, other.resourceType);
    order = order != 0 ? order : Integer.compare(patternType, other.patternType);
    order = order != 0 ? order : other.resourceName.compareTo(resourceName);
    order = order != 0 ? order : principal.compareTo(other.principal);
    order = order != 0 ? order : host.compareTo(other.host);
    order = order != 0 ? order : Integer.compare(operation, other.operation);
    return order != 0 ? order : Integer.compare(permission, other.permission);
  }
}
