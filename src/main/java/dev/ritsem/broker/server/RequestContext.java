package dev.ritsem.broker.server;

import dev.ritsem.broker.metadata.quota.MutationClient;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.routing.PayerTag;
import java.net.InetAddress;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * One request's connection, version and client.
 *
 * @param principal the client when the request was dispatched; it stays the same while the request
 *     is in work
 * @param version the version of request and response
 * @param clientId what the client calls itself; null if it does not say
 * @param versionUnsupported an ApiVersions request of a version that this node does not know (see
 *     {@link dev.ritsem.wire.protocol.RequestFrame}); false for every other API
 */
public record RequestContext(
    Connection connection,
    KafkaPrincipal principal,
    ApiKeys api,
    short version,
    int correlationId,
    @Nullable String clientId,
    boolean versionUnsupported)
    implements AuthorizableRequestContext {
  /** A request of the client that the connection has now. */
  public RequestContext(
      Connection connection,
      ApiKeys api,
      short version,
      int correlationId,
      @Nullable String clientId,
      boolean versionUnsupported) {
    this(
        connection,
        connection.principal(),
        api,
        version,
        correlationId,
        clientId,
        versionUnsupported);
  }

  /**
   * The client, if it has quotas for the partitions that it creates and deletes.
   *
   * @param firstStrictVersion from which on requests are rejected while the client is over its
   *     quota
   */
  public @Nullable MutationClient mutationClient(int firstStrictVersion) {
    return services().quotas() == null
        ? null
        : new MutationClient(
            principal().getName(), clientId == null ? "" : clientId, version >= firstStrictVersion);
  }

  /** The services that the request passes through. */
  public RequestServices services() {
    return connection.services();
  }

  /** What the client may do. */
  public RequestAccess access() {
    return new RequestAccess(this, services().authorizer());
  }

  /**
   * The account that pays for what a request, or a part of it, stores: the one that a broker has
   * {@linkplain PayerTag named} in it, or else the client's.
   */
  public String payerOf(Message request, Reply reply) {
    String named = PayerTag.in(request).orElse(null);
    return named != null && access().allowsQuietlyOnCluster(AclOperation.CLUSTER_ACTION)
        ? named
        : reply.account();
  }

  @Override
  public String listenerName() {
    return connection.listenerName();
  }

  @Override
  public SecurityProtocol securityProtocol() {
    return connection.securityProtocol();
  }

  @Override
  public InetAddress clientAddress() {
    InetAddress remote = connection.remoteAddress();
    return remote == null ? InetAddress.getLoopbackAddress() : remote;
  }

  @Override
  public int requestType() {
    return api.id;
  }

  @Override
  public int requestVersion() {
    return version;
  }
}
