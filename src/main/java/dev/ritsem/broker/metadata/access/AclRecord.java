package dev.ritsem.broker.metadata.access;

import java.util.Comparator;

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

  private static final Comparator<AclRecord> ORDER =
      Comparator.comparingInt(AclRecord::resourceType)
          .thenComparingInt(AclRecord::patternType)
          .thenComparing(AclRecord::resourceName, Comparator.reverseOrder())
          .thenComparing(AclRecord::principal)
          .thenComparing(AclRecord::host)
          .thenComparingInt(AclRecord::operation)
          .thenComparingInt(AclRecord::permission);

  @Override
  public int compareTo(AclRecord other) {
    return ORDER.compare(this, other);
  }
}
