package dev.ritsem.broker.security.access;

import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.access.AclFilter;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.wire.calls.AccessDecision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.jspecify.annotations.Nullable;

/**
 * The authorizer by the ACLs in the cluster's metadata; it decides like Kafka's StandardAuthorizer.
 * Decisions are cached until the ACLs change, because a client repeats the same few. Thread-safe.
 */
public final class AclAuthorizer implements Authorizer {
  /** A power of two. */
  private static final int CACHED_DECISIONS = 8_192;

  private final Set<String> superUsers;
  private final AccessDecision withoutAcl;
  private final ImagePublisher images;
  private final AclChanges changes;
  private final AuditLog audit;
  private volatile Decisions decisions = new Decisions(AclsImage.PART.empty());

  /**
   * @param superUsers may do everything; for example {@code User:admin}
   * @param openWithoutAcl whether every client may use a resource without ACLs
   * @param controller stores the ACLs
   */
  public AclAuthorizer(
      Set<String> superUsers,
      boolean openWithoutAcl,
      ImagePublisher images,
      Controller controller,
      Clock clock) {
    this.audit = new AuditLog(clock);
    this.superUsers = Set.copyOf(superUsers);
    this.withoutAcl = openWithoutAcl ? AclSearchCore.OPEN : AclSearchCore.CLOSED;
    this.images = images;
    this.changes = new AclChanges(controller);
  }

  /**
   * The decisions by one version of the ACLs. A decision replaces another one with the same place,
   * so memory is bounded. Threads write without a lock: an entry is immutable, and a lost one is
   * only searched again.
   */
  private static final class Decisions {
    private final AclsImage acls;
    private final HostAcls hostAcls;
    private final @Nullable Known[] known = new Known[CACHED_DECISIONS];
    private final @Nullable Searched[] searched = new Searched[CACHED_DECISIONS];

    /** One ACL may decide about each of a request's 100,000 names. */
    private final @Nullable ByAcl[] byAcl = new ByAcl[CACHED_DECISIONS];

    Decisions(AclsImage acls) {
      this.acls = acls;
      this.hostAcls = new HostAcls(acls);
    }

    Searched search(AccessQuestion question) {
      int place = place(question);
      Searched made = searched[place];
      if (made == null || !made.question.equals(question)) {
        made = new Searched(question, new AclSearchCore(acls, hostAcls, question));
        if (mayKeep(question)) {
          searched[place] = made;
        }
      }
      return made;
    }

    AccessDecision by(AclRecord acl) {
      int place = place(acl);
      ByAcl made = byAcl[place];
      if (made == null || !made.acl.equals(acl)) {
        made = new ByAcl(acl, AclSearchCore.decisionBy(acl));
        byAcl[place] = made;
      }
      return made.decision;
    }
  }

  private record ByAcl(AclRecord acl, AccessDecision decision) {}

  /** One search serves all operations on a resource. */
  private record Searched(AccessQuestion question, AclSearchCore result) {}

  /** A decision about any resource of a type. */
  private record Known(AccessQuestion question, AccessDecision decision) {}

  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext request, List<Action> actions) {
    List<AuthorizationResult> results = new ArrayList<>(actions.size());
    Decisions current = decisions();
    Searched last = null;
    for (Action action : actions) {
      ResourcePattern resource = action.resourcePattern();
      AccessQuestion ofAll =
          new AccessQuestion(
              request.principal(),
              request.clientAddress(),
              AclOperation.ALL,
              resource.resourceType(),
              resource.name());
      if (last == null || !last.question.equals(ofAll)) {
        last = current.search(ofAll);
      }
      AccessDecision decision = decide(current, last.result, action.operation());
      audit.add(request, action, decision);
      results.add(result(decision));
    }
    return results;
  }

  @Override
  public AuthorizationResult authorizeByResourceType(
      AuthorizableRequestContext request, AclOperation operation, ResourceType type) {
    AccessQuestion question =
        new AccessQuestion(request.principal(), request.clientAddress(), operation, type, null);
    Decisions current = decisions();
    Known known = current.known[place(question)];
    if (known == null || !known.question.equals(question)) {
      // Kafka's default searches all ACLs.
      boolean allowed =
          Authorizer.super.authorizeByResourceType(request, operation, type)
              == AuthorizationResult.ALLOWED;
      known = new Known(question, new AccessDecision(allowed, "ACLs of all resources"));
      if (mayKeep(question)) {
        current.known[place(question)] = known;
      }
    }
    return result(known.decision);
  }

  private static AuthorizationResult result(AccessDecision decision) {
    return decision.allowed() ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED;
  }

  /** Decides a question as for a request, but logs nothing. */
  AccessDecision explain(AccessQuestion question) {
    Decisions current = decisions();
    return decide(
        current, new AclSearchCore(current.acls, current.hostAcls, question), question.operation());
  }

  private AccessDecision decide(Decisions current, AclSearchCore search, AclOperation operation) {
    return superUsers.contains(search.principal())
        ? AclSearchCore.SUPER_USER
        : search.decide(operation, withoutAcl, current::by);
  }

  // Each change makes another object; comparing 10,000 ACLs would cost too much.
  @SuppressWarnings("ReferenceEquality")
  private Decisions decisions() {
    Decisions current = decisions;
    AclsImage newest = AclsImage.of(images.current());
    if (current.acls != newest) {
      current = new Decisions(newest);
      decisions = current;
    }
    return current;
  }

  /** The cache is not charged to anyone, so it keeps no long names. */
  private static boolean mayKeep(AccessQuestion question) {
    return ClientNames.isKept(question.principal().getName())
        && ClientNames.isKept(Objects.requireNonNullElse(question.name(), ""));
  }

  private static int place(Object key) {
    int hash = key.hashCode();
    return (hash ^ hash >>> 16) & CACHED_DECISIONS - 1;
  }

  @Override
  public List<? extends CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext request, List<AclBinding> bindings) {
    return changes.create(
        RequestAccess.nameOf(request), RequestAccess.accountOf(request), bindings);
  }

  @Override
  public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext request, List<AclBindingFilter> filters) {
    return changes.delete(RequestAccess.nameOf(request), RequestAccess.accountOf(request), filters);
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    AclFilter matching = AclBindings.filter(filter);
    return AclsImage.of(images.current()).all().stream()
        .filter(matching::matches)
        .map(AclBindings::binding)
        .toList();
  }

  @Override
  public int aclCount() {
    return AclsImage.of(images.current()).all().size();
  }

  /** Every endpoint may open at once: the node has the metadata when it starts to serve. */
  @Override
  public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
    return server.endpoints().stream()
        .collect(
            Collectors.toMap(endpoint -> endpoint, all -> CompletableFuture.completedFuture(null)));
  }

  @Override
  public void configure(Map<String, ?> configs) {
    // The constructor has the settings.
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
