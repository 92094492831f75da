package dev.ritsem.client;

import akka.annotation.DoNotInherit;
import dev.ritsem.client.internal.transport.TcpConnector;
import dev.ritsem.wire.transport.ConnectionSecurity;
import javax.net.ssl.SSLContext;

/**
 * A way to reach a cluster other than through {@code bootstrap.servers} and the security
 * properties. Get one from an embedded node or from a factory method, and pass it to the {@code
 * withConnector} method of a client's settings. Applications must not implement this interface.
 */
@DoNotInherit
public interface Connector {
  /**
   * Connects with TLS, using the application's own keys and trusted certificates.
   *
   * @param servers comma-separated {@code host:port} pairs
   */
  static Connector tls(String servers, SSLContext context) {
    return TcpConnector.secured(servers, ConnectionSecurity.ssl(context));
  }

  /** Like {@link #tls(String, SSLContext)}, and authenticates with SASL/PLAIN. */
  static Connector tls(String servers, SSLContext context, String user, String password) {
    return TcpConnector.secured(
        servers, ConnectionSecurity.ssl(context).withSaslPlain(user, password));
  }
}
