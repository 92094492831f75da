package dev.ritsem.broker.security.access;

import dev.ritsem.base.WireException;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.calls.RitsemCalls;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/** Answers {@link RitsemCalls#EXPLAIN_ACCESS}. */
public final class AccessExplanations {
  private final @Nullable Authorizer authorizer;

  /**
   * Makes the explanations of a node.
   *
   * @param authorizer null if access is not controlled
   */
  public AccessExplanations(@Nullable Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  /**
   * The decision, and the ACL or setting that it follows from.
   *
   * @param caller needs Describe on the cluster, as for a list of the ACLs
   * @throws WireException if the caller lacks that, or if a plugin makes the decisions
   */
  public AccessDecision explain(RitsemCalls.AccessRequest request, RequestAccess caller) {
    caller.requireOnCluster(AclOperation.DESCRIBE);
    if (authorizer == null) {
      return new AccessDecision(true, "authorization is disabled (authorizer.class.name)");
    }
    if (!(authorizer instanceof AclAuthorizer acls)) {
      throw WireException.invalidRequest(
          "The custom authorizer %s does not explain its decisions."
              .formatted(authorizer.getClass().getName()));
    }
    return acls.explain(
        new AccessQuestion(
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, request.user()),
            request.client(),
            request.operation(),
            request.type(),
            request.name()));
  }
}
