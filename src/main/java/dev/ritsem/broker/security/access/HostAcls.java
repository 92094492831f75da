package dev.ritsem.broker.security.access;

import dev.ritsem.base.limit.LruCache;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import java.util.Comparator;
import org.apache.kafka.server.authorizer.internals.CidrUtils;

/**
 * Compares a client's address with the hosts in one version of the ACLs. That is slow, and a
 * pattern with a long allowlist can fit each of a request's 100,000 names, so results are cached.
 * Thread-safe.
 */
final class HostAcls {
  private static final int CACHED_MAX = 4_096;

  private final AclsImage acls;
  private final LruCache<Comparison, DecidingAcls> cache = new LruCache<>(CACHED_MAX);

  private record Comparison(AclRecord first, String address) implements Comparable<Comparison> {
    private static final Comparator<Comparison> ORDER =
        Comparator.comparing(Comparison::first).thenComparing(Comparison::address);

    @Override
    public int compareTo(Comparison other) {
      return ORDER.compare(this, other);
    }
  }

  HostAcls(AclsImage acls) {
    this.acls = acls;
  }

  /** What applies to an address of this ACL and the later ones with its pattern and principal. */
  DecidingAcls from(AclRecord first, String address) {
    Comparison comparison = new Comparison(first, address);
    DecidingAcls deciding = cache.find(comparison);
    if (deciding == null) {
      deciding = new DecidingAcls();
      for (AclRecord acl : acls.from(first)) {
        if (!acl.hasPatternAndPrincipalOf(first)) {
          break;
        }
        if (fits(acl.host(), address)) {
          deciding.add(acl);
        }
      }
      cache.put(comparison, deciding);
    }
    return deciding;
  }

  private static boolean fits(String pattern, String address) {
    return pattern.equals(AclRecord.ANY_NAME)
        || pattern.equals(address)
        || CidrUtils.isInRange(address, isIpv6Address(pattern) ? pattern + "/128" : pattern);
  }

  /** An IPv6 address has several spellings. By its text alone, a denial might never apply. */
  private static boolean isIpv6Address(String pattern) {
    return pattern.indexOf(':') >= 0 && pattern.indexOf('/') < 0;
  }
}
