package dev.ritsem.broker.security;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServerProvider;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServerProvider;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A SASL mechanism of a listener. Kafka's own classes check the credentials of its clients. */
final class SaslMechanism implements AutoCloseable {
  private static final String PLAIN = PlainSaslServer.PLAIN_MECHANISM;
  private static final String OAUTHBEARER = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;
  static final String GSSAPI = SaslConfigs.GSSAPI_MECHANISM;
  private static final String PROTOCOL = "kafka";
  private static final String USER_PREFIX = "user_";

  /**
   * The parsers of JSON and DER need much memory or time for a token that is deeply nested. A
   * password of PLAIN can be a token, too.
   */
  private static final int TOKEN_BYTES_MAX = 65_536;

  /** Regular expressions parse these messages slowly. Those of clients have a few hundred bytes. */
  private static final int SCRAM_BYTES_MAX = 2_048;

  private final String name;
  private final int messageBytesMax;
  private final Map<String, Object> configs;
  private final AuthenticateCallbackHandler callbacks;

  /** The node's own login, with which it reads the tickets of GSSAPI clients; null for others. */
  private final @Nullable LoginManager kerberos;

  private final @Nullable ReplayGuard replays;

  /** By which PLAIN's clients could log in, too; empty for other mechanisms. */
  private final List<ScramMechanism> alternatives;

  /**
   * Reads the mechanism's settings.
   *
   * @param alternatives SCRAM mechanisms whose users may send their password instead, by PLAIN
   * @throws SettingsException if no client could authenticate with them
   */
  SaslMechanism(
      Settings settings,
      String listener,
      String name,
      ScramCredentials credentials,
      List<ScramMechanism> alternatives) {
    PlainSaslServerProvider.initialize();

    OAuthBearerSaslServerProvider.initialize();
    ListenerName listenerName = ListenerName.normalised(listener);
    this.name = name;
    int usualBytesMax = ScramMechanism.isScram(name) ? SCRAM_BYTES_MAX : TOKEN_BYTES_MAX;
    boolean isRaised =
        settings.get(SaslSettings.MAX_RECEIVE_SIZE)
            > BrokerSecurityConfigs.DEFAULT_SASL_SERVER_MAX_RECEIVE_SIZE;
    this.messageBytesMax = isRaised ? Integer.MAX_VALUE : usualBytesMax;
    this.alternatives = name.equals(PLAIN) ? List.copyOf(alternatives) : List.of();
    this.configs = ListenerConfigs.of(settings, listenerName, name);
    try {
      this.callbacks = callbacks(credentials);
      callbacks.configure(configs, name, logins(listenerName));
      this.kerberos = name.equals(GSSAPI) ? kerberosLogin(listenerName) : null;
      this.replays = kerberos == null ? null : ReplayGuard.ifNeeded();
    } catch (KafkaException | IllegalArgumentException e) {
      throw new SettingsException(
          "Listener %s cannot use SASL mechanism %s: %s"
              .formatted(listener, name, FailureMessages.explain(e)),
          e);
    }
  }

  private LoginManager kerberosLogin(ListenerName listener) {
    JaasContext context = JaasContext.loadServerContext(listener, name, configs);
    try {
      return LoginManager.acquireLoginManager(context, name, KerberosLogin.class, configs);
    } catch (LoginException e) {
      throw new KafkaException("the node cannot log in to Kerberos: " + e.getMessage(), e);
    }
  }

  private AuthenticateCallbackHandler callbacks(ScramCredentials credentials) {
    Object own = ownHandler();
    if (own != null) {
      return (AuthenticateCallbackHandler) Utils.newInstance((Class<?>) own);
    }
    if (name.equals(PLAIN)) {
      return new PlainCallbacks(credentials, alternatives);
    }
    if (ScramMechanism.isScram(name)) {
      return new ScramCallbacks(name, credentials);
    }
    if (name.equals(OAUTHBEARER)) {
      // Kafka's default accepts unsigned tokens. Here that class must be set explicitly.
      return new TokenCallbacks(configs);
    }
    if (name.equals(GSSAPI)) {
      return new SaslServerCallbackHandler();
    }
    throw new ConfigException(
        "it is not supported; %s accepts %s"
            .formatted(
                BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG,
                "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER and GSSAPI"));
  }

  private @Nullable Object ownHandler() {
    return configs.get(BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG);
  }

  /** The login modules of the JAAS configuration; only PLAIN and GSSAPI cannot do without. */
  private List<AppConfigurationEntry> logins(ListenerName listener) {
    boolean given =
        configs.get(ListenerName.saslMechanismPrefix(name) + SaslConfigs.SASL_JAAS_CONFIG) != null;
    List<AppConfigurationEntry> logins;
    try {
      logins = JaasContext.loadServerContext(listener, name, configs).configurationEntries();
    } catch (IllegalArgumentException e) {
      if (given || hasListedUsers() || name.equals(GSSAPI)) {
        throw e;
      }
      return name.equals(OAUTHBEARER)
          ? List.of(
              new AppConfigurationEntry(
                  OAuthBearerLoginModule.class.getName(),
                  LoginModuleControlFlag.REQUIRED,
                  Map.of()))
          : List.of();
    }
    if (hasListedUsers() && !hasUser(logins)) {
      throw new ConfigException("no users are defined; add an option user_<name>=\"<password>\"");
    }
    return logins;
  }

  private boolean hasListedUsers() {
    return name.equals(PLAIN) && ownHandler() == null && alternatives.isEmpty();
  }

  /** Whether each user who may log in by SCRAM may do so by this mechanism. */
  boolean takesScramUsers() {
    return ownHandler() == null && !alternatives.isEmpty();
  }

  /** Without one every client would be locked out; username and password are no user's. */
  private static boolean hasUser(List<AppConfigurationEntry> entries) {
    return entries.stream()
        .flatMap(entry -> entry.getOptions().keySet().stream())
        .anyMatch(option -> option.startsWith(USER_PREFIX));
  }

  String name() {
    return name;
  }

  /** The limit for a client's message, besides that for its request. */
  int messageBytesMax() {
    return messageBytesMax;
  }

  /** Throws Kafka's exception for a failed login if a message is too complex to be parsed. */
  void checkShape(byte[] message) {
    if (name.equals(OAUTHBEARER)) {
      BearerMessages.check(message);
    }
  }

  /**
   * How long a client's session lasts: until its credential expires, and no longer than {@code
   * connections.max.reauth.ms}. Null if it does not end.
   *
   * @param checked has authenticated the client
   */
  @Nullable Long sessionMs(SaslServer checked, long nowMs) {
    long longest =
        (Long)
            Objects.requireNonNull(
                configs.get(BrokerSecurityConfigs.CONNECTIONS_MAX_REAUTH_MS_CONFIG));
    Long expiryMs =
        (Long)
            checked.getNegotiatedProperty(
                SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
    if (expiryMs == null) {
      return longest > 0 ? longest : null;
    }
    long leftMs = Math.max(0, expiryMs - nowMs);
    return longest > 0 ? Math.min(longest, leftMs) : leftMs;
  }

  /** Checks one client. */
  SaslServer newServer(String host) {
    try {
      if (ScramMechanism.isScram(name)) {
        // Not from the JVM's providers: an application's kafka-clients may have registered its own.
        return new ScramSaslServer.ScramSaslServerFactory()
            .createSaslServer(name, PROTOCOL, host, configs, callbacks);
      }
      SaslServer server =
          kerberos == null
              ? Sasl.createSaslServer(name, PROTOCOL, host, configs, callbacks)
              : newKerberosServer(kerberos.subject());
      if (server != null) {
        return server;
      }
    } catch (SaslException e) {
      throw new IllegalStateException("mechanism " + name + " cannot be used", e);
    }
    throw new IllegalStateException("the JVM has no provider for mechanism " + name);
  }

  /**
   * A client's first message, as its server is to read it. Null if the client must try again with a
   * new one: this is a replay, or its sender has logged in too often.
   */
  byte @Nullable [] firstMessage(byte[] message, Clock clock) throws SaslException {
    // A native library has a replay cache of its own, and may choose its key by the ticket's name.
    if (kerberos == null || Boolean.getBoolean("sun.security.jgss.native")) {
      return message;
    }
    Subject node = kerberos.subject();
    KerberosName self = self(node);
    byte[] token = ServiceTickets.addressedTo(self, message);
    return replays == null || replays.admits(node, self, token, clock) ? token : null;
  }

  private static KerberosName self(Subject subject) {
    return KerberosName.parse(SaslClientAuthenticator.firstPrincipal(subject));
  }

  /** Clients have tickets for the principal of the node, which names its service and host. */
  private SaslServer newKerberosServer(Subject subject) {
    KerberosName self = self(subject);
    return SecurityManagerCompatibility.get()
        .callAs(
            subject,
            () ->
                Sasl.createSaslServer(
                    name, self.serviceName(), self.hostName(), configs, callbacks));
  }

  @Override
  public void close() {
    if (kerberos != null) {
      kerberos.release();
    }
    callbacks.close();
  }
}
