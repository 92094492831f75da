package dev.ritsem.broker.security.access;

import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.calls.AclText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.server.authorizer.internals.CidrUtils;
import org.jspecify.annotations.Nullable;

/**
 * The search for the ACLs that apply to one client and resource. It decides as Kafka's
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
  private final String name;

  /** Those whose pattern, principal and host fit, for any operation. */
  private final List<AclRecord> applying = new ArrayList<>();

  /** Whether the resource has an ACL, of any principal. */
  private boolean found;

  /** Searches for all operations on the resource of this question; nothing changes afterwards. */
  AclSearchCore(AclsImage acls, AccessQuestion question) {
    this.acls = acls;
    this.type = question.type().code();
    this.principal = question.principal().getPrincipalType() + ":" + question.principal().getName();
    this.host = question.client().getHostAddress();
    this.name = Objects.requireNonNull(question.name());
    visitLiteral(name);
    visitLiteral(AclRecord.ANY_NAME);
    visitPrefixes();
  }

  /**
   * Decides about one resource.
   *
   * @param withoutAcl the decision about a resource without any ACL
   */
  static AccessDecision decide(AclsImage acls, AccessQuestion question, AccessDecision withoutAcl) {
    return new AclSearchCore(acls, question)
        .decide(question.operation(), withoutAcl, AclSearchCore::decisionBy);
  }

  /** As in an ACL, for example {@code User:ann}. */
  String principal() {
    return principal;
  }

  /**
   * Decides about one operation.
   *
   * @param by may keep the results of {@link #decisionBy}, whose words take longer than the search
   */
  AccessDecision decide(
      AclOperation operation, AccessDecision withoutAcl, Function<AclRecord, AccessDecision> by) {
    AclRecord allowing = null;
    AclRecord denying = null;
    for (AclRecord acl : applying) {
      AclOperation named = AclOperation.fromCode((byte) acl.operation());
      boolean fits = named == operation || named == AclOperation.ALL;
      if (acl.permission() == AclPermissionType.DENY.code()) {
        denying = fits ? acl : denying;
      } else if (fits || implies(named, operation)) {
        allowing = acl;
      }
    }
    if (denying != null) {
      return by.apply(denying);
    }
    if (allowing != null) {
      return by.apply(allowing);
    }
    return found ? CLOSED : withoutAcl;
  }

  /** Visits the prefixed patterns that fit, from the longest to the shortest. */
  private void visitPrefixes() {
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
  private @Nullable AclRecord first(int patternType, String pattern) {
    AclRecord first = acls.firstFrom(type, patternType, pattern);
    return first != null && first.resourceType() == type && first.patternType() == patternType
        ? first
        : null;
  }

  private void visitLiteral(String pattern) {
    AclRecord first = first(AclRecord.LITERAL, pattern);
    if (first != null && first.resourceName().equals(pattern)) {
      visit(AclRecord.LITERAL, pattern);
    }
  }

  /** Visits a pattern that has ACLs. */
  private void visit(int patternType, String pattern) {
    found = true;
    visit(patternType, pattern, principal);
    visit(patternType, pattern, ALL_PRINCIPALS);
  }

  private void visit(int patternType, String pattern, String of) {
    for (AclRecord acl : acls.from(type, patternType, pattern, of)) {
      if (!acl.principal().equals(of)
          || !acl.resourceName().equals(pattern)
          || acl.patternType() != patternType
          || acl.resourceType() != type) {
        return;
      }
      if (hostFits(acl.host())) {
        applying.add(acl);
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

  private static boolean implies(AclOperation named, AclOperation operation) {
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
