package dev.ritsem.broker.security;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.jspecify.annotations.Nullable;

/** Kafka's settings of SASL on listeners. Kafka's own classes read the values of mechanisms. */
public final class SaslSettings {
  /** Frames of clients that have not proved who they are. */
  public static final Setting<Integer> MAX_RECEIVE_SIZE =
      Setting.ofInt(
              BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE_CONFIG,
              BrokerSecurityConfigs.DEFAULT_SASL_SERVER_MAX_RECEIVE_SIZE)
          .atLeast(1)
          .unit("bytes")
          .documentation(
              "Maximum request size until a client has authenticated or reauthenticated. SCRAM"
                  + " messages are limited to 2 KB and other SASL messages to 64 KB unless this is"
                  + " raised above its default.")
          .build();

  public static final Setting<Integer> FAILED_AUTHENTICATION_DELAY_MS =
      Setting.ofInt("connection.failed.authentication.delay.ms", 100)
          .atLeast(0)
          .documentation(
              "Delay before responding to a failed authentication, to slow down password"
                  + " guessing.")
          .build();

  static final Setting<String> INTER_BROKER_MECHANISM =
      Setting.ofString(
              BrokerSecurityConfigs.SASL_MECHANISM_INTER_BROKER_PROTOCOL_CONFIG,
              SaslConfigs.DEFAULT_SASL_MECHANISM)
          .documentation(
              "The SASL mechanism for inter-broker connections. Set the broker's user name and"
                  + " password as login module options in the listener's sasl.jaas.config for"
                  + " this mechanism.")
          .build();

  private static final List<Setting<?>> ALL =
      List.of(
          Setting.ofList(
                  BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG,
                  SecurityConfigDefinitions.DEFAULT_MECHANISMS)
              .perListener()
              .documentation(
                  "The SASL mechanisms enabled for clients. Supported: PLAIN, SCRAM-SHA-256,"
                      + " SCRAM-SHA-512, OAUTHBEARER and GSSAPI.")
              .build(),
          Setting.ofPassword(SaslConfigs.SASL_JAAS_CONFIG)
              .perListener()
              .documentation(
                  "The JAAS configuration; prefix the setting with the listener and mechanism. To"
                      + " define PLAIN users, write"
                      + " org.apache.kafka.common.security.plain.PlainLoginModule required, then"
                      + " user_<name>=\"<password>\" for each user, then a semicolon.")
              .build(),
          Setting.ofString(BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG)
              .perListener()
              .documentation(
                  "A custom implementation of Kafka's AuthenticateCallbackHandler that verifies"
                      + " passwords or tokens. It may block. Prefix the setting with the listener"
                      + " and mechanism.")
              .build(),
          Setting.ofLong(
                  BrokerSecurityConfigs.CONNECTIONS_MAX_REAUTH_MS_CONFIG,
                  BrokerSecurityConfigs.DEFAULT_CONNECTIONS_MAX_REAUTH_MS)
              .atLeast(0L)
              .unit("ms")
              .perListener()
              .documentation(
                  "Time after which a client must reauthenticate, or be disconnected on its next"
                      + " request. With 0, a session expires only when its token does.")
              .build(),
          INTER_BROKER_MECHANISM,
          MAX_RECEIVE_SIZE,
          FAILED_AUTHENTICATION_DELAY_MS,
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL,
              "The https, http or file URL of the JSON Web Key Set (JWKS) used to verify"
                  + " OAUTHBEARER tokens."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_EXPECTED_ISSUER,
              "The expected token issuer (iss claim)."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_EXPECTED_AUDIENCE,
              "The accepted token audiences. The aud claim must contain at least one of them."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER,
              "Whether to accept tokens from any issuer when no expected issuer is configured. If"
                  + " false, a missing expected issuer prevents startup."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE,
              "Whether to accept tokens for any audience when no expected audience is configured."
                  + " If false, a missing expected audience prevents startup."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_SUB_CLAIM_NAME,
              "The token claim that contains the user name."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_SCOPE_CLAIM_NAME,
              "The token claim that contains the scopes."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS,
              "Allowed clock skew between the token issuer and this node, in seconds."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS,
              "How often the JWKS is refreshed. A token with an unknown key also triggers a"
                  + " refresh."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS,
              "Initial backoff after a failed JWKS request; doubles after each failure."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS,
              "Maximum backoff between JWKS retries."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS,
              "The class that checks tokens: an implementation of Kafka's JwtValidator."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_SERVICE_NAME,
              "The first part of the node's Kerberos principal, for example kafka."),
          kafkas(
              BrokerSecurityConfigs.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES_CONFIG,
              "Comma-separated rules that map a Kerberos principal to a user name:"
                  + " RULE:[n:format](match)s/from/to/, or DEFAULT for the first component of a"
                  + " principal in the default realm. The first matching rule applies. If no rule"
                  + " matches, the client is disconnected."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_KINIT_CMD,
              "The command that renews the node's ticket, if it comes from a cache."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_TICKET_RENEW_WINDOW_FACTOR,
              "Fraction of a Kerberos ticket's lifetime after which the node renews it."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_TICKET_RENEW_JITTER,
              "Random jitter applied to the ticket renewal time."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_MIN_TIME_BEFORE_RELOGIN,
              "Minimum time between Kerberos login attempts."));

  private SaslSettings() {}

  /** A setting with the type and the default that Kafka declares. */
  static Setting<?> kafkas(String name, String documentation) {
    ConfigKey key = SecurityConfigDefinitions.ALL.configKeys().get(name);
    if (key == null) {
      // An older kafka-clients does not know it, or whether it is a secret.
      return kafkas(Setting.ofPassword(name), null, documentation);
    }
    return switch (key.type) {
      case BOOLEAN -> kafkas(Setting.ofBoolean(name), (Boolean) key.defaultValue, documentation);
      case INT -> kafkas(Setting.ofInt(name), (Integer) key.defaultValue, documentation);
      case SHORT -> kafkas(Setting.ofInt(name), number(key.defaultValue), documentation);
      case LONG -> kafkas(Setting.ofLong(name).unit("ms"), (Long) key.defaultValue, documentation);
      case DOUBLE -> kafkas(Setting.ofDouble(name), (Double) key.defaultValue, documentation);
      case LIST -> kafkas(Setting.ofList(name), list(key.defaultValue), documentation);
      case PASSWORD -> kafkas(Setting.ofPassword(name), null, documentation);
      case CLASS -> kafkas(Setting.ofString(name), className(key.defaultValue), documentation);
      default -> kafkas(Setting.ofString(name), (String) key.defaultValue, documentation);
    };
  }

  private static <T> Setting<T> kafkas(
      Setting.Builder<T> setting, @Nullable T defaultValue, String documentation) {
    if (defaultValue != null) {
      setting.defaultValue(defaultValue);
    }
    return setting.perListener().documentation(documentation).build();
  }

  private static int number(Object value) {
    return ((Number) value).intValue();
  }

  private static List<String> list(Object members) {
    return ((List<?>) members).stream().map(String::valueOf).toList();
  }

  private static @Nullable String className(@Nullable Object type) {
    return type == null ? null : ((Class<?>) type).getName();
  }

  public static Section section() {
    return new Section(
        "SASL",
        "These settings apply to SASL_PLAINTEXT and SASL_SSL listeners. Listener prefixes work as"
            + " for TLS; a lowercase mechanism name may follow the listener name.",
        ALL);
  }
}
