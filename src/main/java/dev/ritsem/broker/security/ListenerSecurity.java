package dev.ritsem.broker.security;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.time.Clock;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;

/**
 * How a listener authenticates and names its clients, by the settings with its prefix. Thread-safe.
 */
public final class ListenerSecurity implements AutoCloseable {
  private final String listener;
  private final SecurityProtocol protocol;
  private final Map<String, Object> configs;
  private final SslPrincipalMapper principalNames;
  private final @Nullable TlsKeys keys;

  /** Empty if the listener does not speak SASL. */
  private final List<SaslMechanism> mechanisms;

  /** Null without GSSAPI. */
  private final @Nullable KerberosShortNamer kerberosNames;

  /**
   * Loads the listener's keys.
   *
   * @throws SettingsException if a value cannot be used; the message names the listener
   */
  public ListenerSecurity(
      Settings settings, String listener, SecurityProtocol protocol, ScramCredentials credentials) {
    this.listener = listener;
    this.protocol = protocol;
    this.configs = ListenerConfigs.of(settings, ListenerName.normalised(listener));
    SecurityUtils.addConfiguredSecurityProviders(configs);
    this.principalNames = principalNames();
    this.keys =
        encrypts() ? TlsKeys.toAcceptClients(listener, configs, clientAuth(settings)) : null;
    this.mechanisms = authenticates() ? mechanisms(settings, credentials) : List.of();
    this.kerberosNames =
        mechanisms.stream().anyMatch(one -> one.name().equals(SaslMechanism.GSSAPI))
            ? kerberosNames()
            : null;
  }

  /** A client with a password needs no certificate, so as in Kafka none is requested. */
  private @Nullable String clientAuth(Settings settings) {
    boolean given = settings.isGiven(TlsSettings.CLIENT_AUTH.forListener(listener));
    return authenticates() && !given ? SecurityConfigDefinitions.NO_CLIENT_AUTH : null;
  }

  private List<SaslMechanism> mechanisms(Settings settings, ScramCredentials credentials) {
    Object given = configs.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG);
    List<String> names =
        ((List<?>) Objects.requireNonNull(given)).stream().map(String::valueOf).toList();
    // PLAIN shows the password to everyone on the way, unless there is TLS.
    List<ScramMechanism> alternatives =
        Stream.of(ScramMechanism.values())
            .filter(scram -> encrypts() && names.contains(scram.mechanismName()))
            .toList();
    return names.stream()
        .map(name -> new SaslMechanism(settings, listener, name, credentials, alternatives))
        .toList();
  }

  /** Whether the settings name a principal builder for the listener or for the whole node. */
  public static boolean hasPrincipalBuilder(Settings settings, String listener) {
    return settings.isGiven(TlsSettings.PRINCIPAL_BUILDER)
        || settings.isGiven(TlsSettings.PRINCIPAL_BUILDER.forListener(listener));
  }

  /** Whether clients have to use TLS. */
  public boolean encrypts() {
    return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
  }

  /** Whether clients have to use SASL. */
  public boolean authenticates() {
    return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
  }

  /** The authentication of a new connection. */
  public SaslExchange newExchange(InetAddress client, Clock clock) {
    return newExchange(client, Optional::empty, clock);
  }

  /**
   * The same for a connection that may use TLS.
   *
   * @param tls is asked after the TLS handshake; principal builders see its certificates (KIP-684)
   */
  public SaslExchange newExchange(
      InetAddress client, Supplier<Optional<SSLSession>> tls, Clock clock) {
    return new SaslExchange(this, client, tls, clock);
  }

  List<SaslMechanism> mechanisms() {
    return mechanisms;
  }

  private KerberosShortNamer kerberosNames() {
    String setting = BrokerSecurityConfigs.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES_CONFIG;
    List<String> rules =
        ((List<?>) Objects.requireNonNull(configs.get(setting)))
            .stream().map(String::valueOf).toList();
    try {
      return KerberosShortNamer.fromUnparsedRules(defaultRealm(), rules);
    } catch (IllegalArgumentException e) {
      throw new SettingsException(
          "Listener %s: invalid %s: %s".formatted(listener, setting, e.getMessage()), e);
    }
  }

  /** The JVM adds it to a principal without a realm. */
  private static String defaultRealm() {
    try {
      return new KerberosPrincipal("anyone").getRealm();
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  private SslPrincipalMapper principalNames() {
    try {
      return SslPrincipalMapper.fromRules(
          String.valueOf(configs.get(BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG)));
    } catch (IllegalArgumentException e) {
      throw new SettingsException(
          "Listener %s: invalid %s: %s"
              .formatted(
                  listener,
                  BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG,
                  e.getMessage()),
          e);
    }
  }

  /** The TLS engine for one connection. */
  public SSLEngine newEngine(InetAddress client, int clientPort) {
    if (keys == null) {
      throw new IllegalStateException(listener + " does not use TLS");
    }
    return keys.engine(client.getHostAddress(), clientPort);
  }

  /**
   * Whom a client is taken for after its TLS handshake.
   *
   * @throws RuntimeException if there is no name for its certificate
   */
  public KafkaPrincipal principal(SSLSession session, InetAddress client) {
    return principal(new SslAuthenticationContext(session, client, listener));
  }

  /**
   * The principal of a client that uses neither TLS nor SASL.
   *
   * @throws RuntimeException if the principal builder rejects the client
   */
  public KafkaPrincipal principal(InetAddress client) {
    return principal(new PlaintextAuthenticationContext(client, listener));
  }

  KafkaPrincipal principal(SaslServer checked, InetAddress client, Optional<SSLSession> tls) {
    KafkaPrincipal principal =
        principal(new SaslAuthenticationContext(checked, protocol, client, listener, tls));
    principal.tokenAuthenticated(
        ScramMechanism.isScram(checked.getMechanismName())
            && Boolean.parseBoolean(
                String.valueOf(checked.getNegotiatedProperty(ScramLoginModule.TOKEN_AUTH_CONFIG))));
    return principal;
  }

  private KafkaPrincipal principal(AuthenticationContext context) {
    KafkaPrincipalBuilder builder =
        ChannelBuilders.createPrincipalBuilder(configs, kerberosNames, principalNames);
    try {
      return checkLength(
          Objects.requireNonNull(builder.build(context), "the principal builder returned null"));
    } finally {
      close(builder);
    }
  }

  private static KafkaPrincipal checkLength(KafkaPrincipal principal) {
    int length = principal.getName().length();
    if (length > ClientNames.USER_CHARACTERS_MAX) {
      throw new SaslAuthenticationException(
          ("Authentication failed: the principal's name has %s characters; the maximum is %s."
                  + " Use a shorter name, or map it to one")
              .formatted(length, ClientNames.USER_CHARACTERS_MAX));
    }
    return principal;
  }

  private static void close(KafkaPrincipalBuilder builder) {
    if (builder instanceof Closeable closeable) {
      try {
        closeable.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Reads key files again if they have changed. Blocks; called by one thread at a time. */
  public void reloadKeys() {
    if (keys != null) {
      keys.reload();
    }
  }

  /** When the listener's certificate expires; empty if it has none, or none that is known. */
  public Optional<Instant> certificateExpiry() {
    return keys == null ? Optional.empty() : keys.expiry();
  }

  /** Logs a warning once a day while the listener's certificate is about to expire. */
  public void warnOfExpiry(long nowMs) {
    if (keys != null) {
      keys.warnOfExpiry(nowMs);
    }
  }

  @Override
  public void close() {
    if (keys != null) {
      keys.close();
    }
    mechanisms.forEach(SaslMechanism::close);
  }
}
