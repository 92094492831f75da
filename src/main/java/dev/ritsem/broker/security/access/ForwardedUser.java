package dev.ritsem.broker.security.access;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The user of a request that another broker has passed on, as authorizers see clients.
 *
 * @param from the request of that broker
 */
record ForwardedUser(
    AuthorizableRequestContext from, KafkaPrincipal principal, InetAddress clientAddress)
    implements AuthorizableRequestContext {
  @Override
  public String listenerName() {
    return from.listenerName();
  }

  @Override
  public SecurityProtocol securityProtocol() {
    return from.securityProtocol();
  }

  @Override
  public int requestType() {
    return from.requestType();
  }

  @Override
  public int requestVersion() {
    return from.requestVersion();
  }

  @Override
  public String clientId() {
    return from.clientId();
  }

  @Override
  public int correlationId() {
    return from.correlationId();
  }
}
