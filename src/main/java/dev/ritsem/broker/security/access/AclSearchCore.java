package dev.ritsem.broker.security.access;

import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.calls.AclText;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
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
  private final HostAcls hostAcls;
  private final int type;
  private final String principal;
  private final String host;
  private final String name;

  /** Of those whose pattern, principal and host fit. */
  private final DecidingAcls deciding = new DecidingAcls();

  /** Whether the resource has an ACL, of any principal. */
  private boolean found;

  /** Searches for all operations on the resource of this question; nothing changes afterwards. */
  AclSearchCore(AclsImage acls, HostAcls hostAcls, AccessQuestion question) {
    this.acls = acls;
    this.hostAcls = hostAcls;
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
    return new AclSearchCore(acls, new HostAcls(acls), question)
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
    AclRecord acl = deciding.about(operation);
    if (acl != null) {
      return by.apply(acl);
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
    AclRecord first = AclRecord.first(type, patternType, pattern, of);
    for (AclRecord acl : acls.from(first)) {
      if (!acl.hasPatternAndPrincipalOf(first)) {
        return;
      }
      if (!acl.host().equals(AclRecord.ANY_NAME)) {
        deciding.addAll(hostAcls.from(acl, host));
        return;
      }
      deciding.add(acl);
    }
  }

  /** The decision about whatever this ACL applies to. */
  static AccessDecision decisionBy(AclRecord acl) {
    return new AccessDecision(
        !DecidingAcls.denies(acl),
        "the ACL '" + AclText.of(AclBindings.binding(acl)) + "' applies");
  }
}
