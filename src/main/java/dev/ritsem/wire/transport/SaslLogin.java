package dev.ritsem.wire.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.Login;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Who a client is by SASL: its JAAS login, made and renewed by Kafka's own classes. Used by {@link
 * ConnectionSecurity#withSasl}. Thread-safe.
 */
public final class SaslLogin implements AutoCloseable {
  private static final String PLAIN = "PLAIN";

  private final String mechanism;
  private final Map<String, ?> configs;
  private final AuthenticateCallbackHandler callbacks;
  private final LoginManager manager;

  /**
   * Logs in, which may take time with mechanisms that ask another server.
   *
   * @param context has the login module, with the user's name and password among its options
   * @param configs Kafka's {@code sasl.*} values by name
   * @throws KafkaException if the login fails
   */
  public SaslLogin(String mechanism, JaasContext context, Map<String, ?> configs) {
    this.mechanism = mechanism;
    this.configs = configs;
    this.callbacks = (AuthenticateCallbackHandler) Utils.newInstance(callbackClass());
    callbacks.configure(configs, mechanism, context.configurationEntries());
    try {
      this.manager =
          LoginManager.acquireLoginManager(context, mechanism, loginClass(mechanism), configs);
    } catch (LoginException e) {
      throw new KafkaException("cannot authenticate with " + mechanism + ": " + e.getMessage(), e);
    }
  }

  /** A user name and a password, which {@link ConnectionSecurity#withSaslPlain} has checked. */
  static SaslLogin plain(String username, String password) {
    AppConfigurationEntry entry =
        new AppConfigurationEntry(
            PlainLoginModule.class.getName(),
            LoginModuleControlFlag.REQUIRED,
            Map.of("username", username, "password", password));
    Configuration configuration =
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
            return new AppConfigurationEntry[] {entry};
          }
        };
    // Kafka shares logins by this text.
    Password identity = new Password(username + '\0' + password);
    return new SaslLogin(
        PLAIN,
        new JaasContext("KafkaClient", JaasContext.Type.CLIENT, configuration, identity),
        Map.of());
  }

  private Class<?> callbackClass() {
    Object given = configs.get(SaslConfigs.SASL_CLIENT_CALLBACK_HANDLER_CLASS);
    if (given != null) {
      return (Class<?>) given;
    }
    return switch (mechanism) {
      case SaslConfigs.GSSAPI_MECHANISM -> KerberosClientCallbackHandler.class;
      case OAuthBearerLoginModule.OAUTHBEARER_MECHANISM ->
          OAuthBearerSaslClientCallbackHandler.class;
      default -> SaslClientCallbackHandler.class;
    };
  }

  private static Class<? extends Login> loginClass(String mechanism) {
    return switch (mechanism) {
      case SaslConfigs.GSSAPI_MECHANISM -> KerberosLogin.class;
      case OAuthBearerLoginModule.OAUTHBEARER_MECHANISM -> OAuthBearerRefreshingLogin.class;
      default -> DefaultLogin.class;
    };
  }

  String mechanism() {
    return mechanism;
  }

  /** The client's side of one authentication. May block. */
  SaslClient newClient(String host) throws SaslException {
    boolean kerberos = mechanism.equals(SaslConfigs.GSSAPI_MECHANISM);
    String authorizationId =
        kerberos ? SaslClientAuthenticator.firstPrincipal(manager.subject()) : null;
    String service = kerberos ? nameOf(host) : host;
    SaslClient client =
        asUser(() ->
            Sasl.createSaslClient(
                new String[] {mechanism},
                authorizationId,
                manager.serviceName(),
                service,
                configs,
                callbacks));
    if (client == null) {
      throw new SaslException("the JVM has no provider for mechanism " + mechanism);
    }
    return client;
  }

  /** The principal of a broker contains its name, also if clients connect to an address. */
  private static String nameOf(String host) throws SaslException {
    try {
      return InetAddress.getByName(host).getHostName();
    } catch (UnknownHostException e) {
      throw new SaslException("the host name " + host + " cannot be resolved", e);
    }
  }

  /** The client's next message, or null if it has nothing more to say. */
  byte @Nullable [] respond(SaslClient client, byte[] challenge) throws SaslException {
    return asUser(() -> client.evaluateChallenge(challenge));
  }

  /** Callbacks find the password in the subject of the thread. */
  private <T> T asUser(Callable<T> action) throws SaslException {
    try {
      return SecurityManagerCompatibility.get().callAs(manager.subject(), action);
    } catch (CompletionException e) {
      if (e.getCause() instanceof SaslException refused) {
        throw refused;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    manager.release();
    callbacks.close();
  }
}
