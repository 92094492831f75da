package dev.ritsem.broker.security.access;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** A request of a client with this principal and address. */
public record SomeRequest(KafkaPrincipal principal, InetAddress clientAddress)
    implements AuthorizableRequestContext {
  public SomeRequest(String user) {
    this(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user), InetAddress.getLoopbackAddress());
  }

  /** A request without a login from an IP address. */
  public static SomeRequest anonymous(String address) {
    return new SomeRequest(
        KafkaPrincipal.ANONYMOUS, new InetSocketAddress(address, 0).getAddress());
  }

  @Override
  public String listenerName() {
    return "CLIENTS";
  }

  @Override
  public SecurityProtocol securityProtocol() {
    return SecurityProtocol.SASL_SSL;
  }

  @Override
  public int requestType() {
    return ApiKeys.METADATA.id;
  }

  @Override
  public int requestVersion() {
    return ApiKeys.METADATA.latestVersion();
  }

  @Override
  public String clientId() {
    return "client";
  }

  @Override
  public int correlationId() {
    return 1;
  }
}
