package dev.ritsem.broker.http;

import java.net.InetAddress;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** The user of an HTTP request, as authorizers see clients. */
record HttpClient(KafkaPrincipal principal, InetAddress clientAddress, boolean encrypted)
    implements AuthorizableRequestContext {
  @Override
  public String listenerName() {
    return "HTTP";
  }

  @Override
  public SecurityProtocol securityProtocol() {
    return encrypted ? SecurityProtocol.SASL_SSL : SecurityProtocol.SASL_PLAINTEXT;
  }

  /** Authorizers know only Kafka's requests. This one needs the fewest permissions. */
  @Override
  public int requestType() {
    return ApiKeys.DESCRIBE_CLUSTER.id;
  }

  @Override
  public int requestVersion() {
    return ApiKeys.DESCRIBE_CLUSTER.latestVersion();
  }

  @Override
  public String clientId() {
    return "http";
  }

  @Override
  public int correlationId() {
    return 0;
  }
}
