package dev.ritsem.broker.security.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.wire.transport.ClientNetwork;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/**
 * What the client of one request may do. Thread-safe; does not block.
 *
 * <p>A decision is logged if the client gets an error because of it. The <em>quiet</em> ones are
 * for responses that omit what the client may not see, and for one of several sufficient
 * permissions.
 *
 * @param authorizer decides; null if everything is allowed
 * @param responses is charged with what brokers respond to calls with these permissions
 */
public record RequestAccess(
    AuthorizableRequestContext request, @Nullable Authorizer authorizer, ResponseMemory responses) {
  private static final int DETACHED_CLIENT_ID_MAX = 255;

  public RequestAccess(AuthorizableRequestContext request, @Nullable Authorizer authorizer) {
    this(request, authorizer, ResponseMemory.NONE);
  }

  /** The same permissions, whose responses are charged elsewhere. */
  public RequestAccess charging(ResponseMemory memory) {
    return new RequestAccess(request, authorizer, memory);
  }

  private record Detached(
      String listenerName,
      SecurityProtocol securityProtocol,
      KafkaPrincipal principal,
      InetAddress clientAddress,
      int requestType,
      int requestVersion,
      @Nullable String clientId,
      int correlationId)
      implements AuthorizableRequestContext {}

  /**
   * The same permissions without a reference to the connection or the memory of the request, for
   * keeping after it.
   */
  public RequestAccess detached() {
    String clientId = request.clientId();
    return new RequestAccess(
        new Detached(
            request.listenerName(),
            request.securityProtocol(),
            request.principal(),
            request.clientAddress(),
            request.requestType(),
            request.requestVersion(),
            clientId == null
                ? null
                : clientId.substring(0, Math.min(clientId.length(), DETACHED_CLIENT_ID_MAX)),
            request.correlationId()),
        authorizer);
  }

  /** The client as operators read it: its principal, client id and address. */
  public String client() {
    return nameOf(request);
  }

  static String nameOf(AuthorizableRequestContext request) {
    return nameOf(request, request.clientId());
  }

  /** The same with another client id, or without one. */
  public static String nameOf(AuthorizableRequestContext request, @Nullable String clientId) {
    String address = request.clientAddress().getHostAddress();
    return clientId == null
        ? "%s (%s)".formatted(request.principal(), address)
        : "%s (%s, %s)".formatted(request.principal(), clientId, address);
  }

  /** Whether decisions depend on the client. */
  public boolean isControlled() {
    return authorizer != null;
  }

  public boolean allows(AclOperation operation, ResourceType type, String name) {
    return allowed(List.of(operation), type, name, true).contains(operation);
  }

  public boolean allowsOnCluster(AclOperation operation) {
    return allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  /** Whether the client may change the records of a topic, given its permission on the topic. */
  public boolean isTrustedWith(String topic) {
    return !SystemTopics.hasStateOfBrokers(topic) || allowsOnCluster(AclOperation.CLUSTER_ACTION);
  }

  public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
    return allowed(List.of(operation), type, name, false).contains(operation);
  }

  public boolean allowsQuietlyOnCluster(AclOperation operation) {
    return allowsQuietly(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  /** Whether the client may do this on at least one resource of a type, existing or not. */
  public boolean allowsOnAny(AclOperation operation, ResourceType type) {
    return authorizer == null
        || authorizer.authorizeByResourceType(request, operation, type)
            == AuthorizationResult.ALLOWED;
  }

  /** Selects the operations that the client may do; not logged. */
  public Collection<AclOperation> allowed(
      Collection<AclOperation> operations, ResourceType type, String name) {
    return allowed(operations, type, name, false);
  }

  /**
   * Refuses what the client may not do.
   *
   * @throws WireException with the error for this type of resource
   */
  public void require(AclOperation operation, ResourceType type, String name) {
    if (!allows(operation, type, name)) {
      throw refusal(operation, type);
    }
  }

  /** The same for the cluster. */
  public void requireOnCluster(AclOperation operation) {
    require(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  /** The error for a missing permission. It does not name the resource, which may be a secret. */
  public static WireException refusal(AclOperation operation, ResourceType type) {
    ErrorCode error =
        switch (type) {
          case TOPIC -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
          case GROUP -> ErrorCode.GROUP_AUTHORIZATION_FAILED;
          case TRANSACTIONAL_ID -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
          case DELEGATION_TOKEN, USER -> ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
          case CLUSTER, ANY, UNKNOWN -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        };
    return new WireException(
        error,
        "Authorization failed: requires the %s permission on %s.".formatted(operation, type));
  }

  /** Whose share of the node's resources the request takes: the user's, or else its network's. */
  public String account() {
    return accountOf(request);
  }

  /** The controller for this client's requests, to which its limits and turns apply. */
  public Controller asClientOf(Controller controller) {
    return controller.onBehalfOf(client(), account());
  }

  static String accountOf(AuthorizableRequestContext request) {
    KafkaPrincipal user = request.principal();
    return user.equals(KafkaPrincipal.ANONYMOUS)
        ? ClientNetwork.of(request.clientAddress()).toString()
        : ClientNames.account(user.toString());
  }

  private Collection<AclOperation> allowed(
      Collection<AclOperation> operations, ResourceType type, String name, boolean logged) {
    if (authorizer == null) {
      return operations;
    }
    ResourcePattern resource = new ResourcePattern(type, name, PatternType.LITERAL);
    List<Action> actions = new ArrayList<>(operations.size());
    for (AclOperation operation : operations) {
      actions.add(new Action(operation, resource, 1, logged, logged));
    }
    List<AuthorizationResult> results = authorizer.authorize(request, actions);
    List<AclOperation> allowed = new ArrayList<>(actions.size());
    for (int i = 0; i < actions.size(); i++) {
      if (results.get(i) == AuthorizationResult.ALLOWED) {
        allowed.add(actions.get(i).operation());
      }
    }
    return allowed;
  }
}
