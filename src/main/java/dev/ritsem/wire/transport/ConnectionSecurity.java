package dev.ritsem.wire.transport;

import io.netty.channel.ChannelHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * What stands between a TCP connection and its first request: encryption and authentication. Ready
 * ones are here by the names of Kafka's {@code security.protocol}: {@link #PLAINTEXT}; SSL is
 * {@link #ssl}; SASL_SSL is {@code ssl(context).withSaslPlain(username, password)}, or {@link
 * #withSasl} for another mechanism.
 */
public interface ConnectionSecurity {
  /** How long before a certificate expires nodes and commands begin to warn. */
  Duration EXPIRY_NOTICE = Duration.ofDays(30);

  /** Neither of both. */
  ConnectionSecurity PLAINTEXT = new ConnectionSecurity() {};

  /** Sends a request on the one connection that is being set up. */
  @FunctionalInterface
  interface Exchange {
    /** Fails if the broker does not know the request, or when the connection ends. */
    CompletionStage<ApiMessage> send(ApiKeys api, ApiMessage request);

    /** The broker ends the session after this time, unless the client authenticates again. */
    default void onSession(long lifetimeMs) {}
  }

  /** Makes the TLS engine for a connection to a broker. Thread-safe; must not block. */
  @FunctionalInterface
  interface Engines {
    SSLEngine newEngine(String host, int port);
  }

  /**
   * TLS. The context must trust the broker's certificate, and the certificate must contain the host
   * name of the broker's address ({@code ssl.endpoint.identification.algorithm=https}).
   *
   * @param context the trusted certificates and, for brokers that require it ({@code
   *     ssl.client.auth}), the client's own certificate
   */
  static ConnectionSecurity ssl(SSLContext context) {
    return ClientTls.of(context);
  }

  /** TLS with engines that decide themselves whom to trust. */
  static ConnectionSecurity ssl(Engines engines) {
    return new ClientTls(engines);
  }

  /**
   * This, and then {@code sasl.mechanism=PLAIN}: sends a user name and a password, in clear unless
   * this encrypts.
   *
   * @throws IllegalArgumentException if one of them is empty or contains a NUL, which PLAIN cannot
   *     carry
   */
  default ConnectionSecurity withSaslPlain(String username, String password) {
    if (isInvalidForPlain(username) || isInvalidForPlain(password)) {
      throw new IllegalArgumentException(
          "SASL/PLAIN requires a non-empty user name and password without NUL characters");
    }
    return withSasl(SaslLogin.plain(username, password));
  }

  private static boolean isInvalidForPlain(String text) {
    return text.isEmpty() || text.indexOf('\0') >= 0;
  }

  /** This, and then the login's SASL mechanism. */
  default ConnectionSecurity withSasl(SaslLogin login) {
    return withSasl(login.mechanism(), () -> login);
  }

  /**
   * The same with a login that is made when it is needed.
   *
   * @param login called for each connection, on a thread that may block
   */
  default ConnectionSecurity withSasl(String mechanism, Supplier<SaslLogin> login) {
    return new SaslSecurity(this, mechanism, login);
  }

  /** Creates the TLS handler of a connection; null without TLS. */
  default @Nullable ChannelHandler encryption(BrokerAddress broker) {
    return null;
  }

  /**
   * Authenticates the client; called when the connection is open, on its event loop. Other requests
   * wait until the stage completes; if it fails, the connection is closed.
   */
  default CompletionStage<Void> authenticate(Exchange exchange, BrokerAddress broker) {
    return CompletableFuture.completedFuture(null);
  }
}
