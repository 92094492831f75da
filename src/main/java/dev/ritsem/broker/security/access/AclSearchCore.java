package dev.ritsem.broker.security.access;

import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.calls.AclText;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.server.authorizer.internals.CidrUtils;
import org.jspecify.annotations.Nullable;

/**
 * The search for the ACLs that apply to one {@link AccessQuestion}. It decides as Kafka's
 * StandardAuthorizer does:
 *
 * <ul>
 *   <li>An ACL applies if its resource pattern, principal, host and operation fit.
 *   <li>If one of them denies the operation, it is denied; otherwise one that allows it is needed.
 *   <li>Only an ACL that allows an operation implies others, such as Read implies Describe.
 * </ul>
 *
 * <p>The number of steps depends on the ACLs of the resource and the principal, not on all ACLs.
 */
final class AclSearchCore {
  static final AccessDecision SUPER_USER =
      new AccessDecision(true, "the principal is listed in super.users");
  static final AccessDecision OPEN =
      new AccessDecision(
          true, "the resource has no ACL, and allow.everyone.if.no.acl.found is true");
  static final AccessDecision CLOSED = new AccessDecision(false, "no ACL allows it");

  private static final String ALL_PRINCIPALS = "User:*";

  private final AclsImage acls;
  private final int type;
  private final String principal;
  private final String host;
  private final AclOperation operation;

  /** Whether the resource has an ACL, of any principal. */
  private boolean found;

  private @Nullable AclRecord allowing;
  private @Nullable AclRecord denying;

  private AclSearchCore(AclsImage acls, AccessQuestion question) {
    this.acls = acls;
    this.type = question.type().code();
    this.principal = question.principal().getPrincipalType() + ":" + question.principal().getName();
    this.host = question.client().getHostAddress();
    this.operation = question.operation();
  }

  /**
   * Decides about one resource.
   *
   * @param withoutAcl the decision about a resource without any ACL
   */
  static AccessDecision decide(AclsImage acls, AccessQuestion question, AccessDecision withoutAcl) {
    return decide(acls, question, withoutAcl, AclSearchCore::decisionBy);
  }

  /**
   * The same for a caller that keeps the results of {@link #decisionBy}, whose words take longer
   * than the search.
   */
  static AccessDecision decide(
      AclsImage acls,
      AccessQuestion question,
      AccessDecision withoutAcl,
      Function<AclRecord, AccessDecision> by) {
    return new AclSearchCore(acls, question)
        .decide(Objects.requireNonNull(question.name()), withoutAcl, by);
  }

  private AccessDecision decide(
      String name, AccessDecision withoutAcl, Function<AclRecord, AccessDecision> by) {
    visit(AclRecord.LITERAL, name);
    visit(AclRecord.LITERAL, AclRecord.ANY_NAME);
    visitPrefixes(name);
    if (denying != null) {
      return by.apply(denying);
    }
    if (allowing != null) {
      return by.apply(allowing);
    }
    return found ? CLOSED : withoutAcl;
  }

  /** Visits the prefixed patterns that fit, from the longest to the shortest. */
  private void visitPrefixes(String name) {
    String rest = name;
    while (!rest.isEmpty()) {
      AclRecord next = first(AclRecord.PREFIXED, rest);
      if (next == null) {
        return;
      }
      // The patterns between are no prefixes, so the search continues at what both names share.
      int shared = sharedPrefix(name, next.resourceName());
      if (shared == next.resourceName().length()) {
        visit(AclRecord.PREFIXED, next.resourceName());
        shared--;
      }
      rest = name.substring(0, shared);
    }
  }

  private static int sharedPrefix(String one, String other) {
    int length = Math.min(one.length(), other.length());
    for (int i = 0; i < length; i++) {
      if (one.charAt(i) != other.charAt(i)) {
        return i;
      }
    }
    return length;
  }

  /** The first ACL of a pattern type on this name, or the next one below it. */
  private @Nullable AclRecord first(int patternType, String name) {
    Iterator<AclRecord> from = acls.from(type, patternType, name, "").iterator();
    AclRecord first = from.hasNext() ? from.next() : null;
    return first != null && first.resourceType() == type && first.patternType() == patternType
        ? first
        : null;
  }

  private void visit(int patternType, String name) {
    AclRecord first = first(patternType, name);
    if (first != null && first.resourceName().equals(name)) {
      found = true;
      visit(patternType, name, principal);
      visit(patternType, name, ALL_PRINCIPALS);
    }
  }

  private void visit(int patternType, String name, String of) {
    for (AclRecord acl : acls.from(type, patternType, name, of)) {
      if (!acl.principal().equals(of)
          || !acl.resourceName().equals(name)
          || acl.patternType() != patternType
          || acl.resourceType() != type) {
        return;
      }
      if (hostFits(acl.host())) {
        consider(acl);
      }
    }
  }

  private boolean hostFits(String pattern) {
    return pattern.equals(AclRecord.ANY_NAME)
        || pattern.equals(host)
        || CidrUtils.isInRange(host, isIpv6Address(pattern) ? pattern + "/128" : pattern);
  }

  /** An IPv6 address has several spellings. By its text alone, a denial might never apply. */
  private static boolean isIpv6Address(String pattern) {
    return pattern.indexOf(':') >= 0 && pattern.indexOf('/') < 0;
  }

  private void consider(AclRecord acl) {
    AclOperation named = AclOperation.fromCode((byte) acl.operation());
    boolean fits = named == operation || named == AclOperation.ALL;
    if (acl.permission() == AclPermissionType.DENY.code()) {
      denying = fits ? acl : denying;
    } else if (fits || implies(named)) {
      allowing = acl;
    }
  }

  private boolean implies(AclOperation named) {
    return switch (operation) {
      case DESCRIBE ->
          named == AclOperation.READ
              || named == AclOperation.WRITE
              || named == AclOperation.DELETE
              || named == AclOperation.ALTER;
      case DESCRIBE_CONFIGS -> named == AclOperation.ALTER_CONFIGS;
      default -> false;
    };
  }

  /** The decision about whatever this ACL applies to. */
  static AccessDecision decisionBy(AclRecord acl) {
    return new AccessDecision(
        acl.permission() != AclPermissionType.DENY.code(),
        "the ACL '" + AclText.of(AclBindings.binding(acl)) + "' applies");
  }
}
