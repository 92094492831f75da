package dev.ritsem.security;

import dev.ritsem.config.Setting;
import dev.ritsem.config.SettingsCatalogue.Section;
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
          .documentation("The largest request of a client that is not authenticated yet.")
          .build();

  public static final Setting<Integer> FAILED_AUTHENTICATION_DELAY_MS =
      Setting.ofInt("connection.failed.authentication.delay.ms", 100)
          .atLeast(0)
          .documentation(
              "How long a client waits for the response to a wrong password; it makes guessing"
                  + " slow.")
          .build();

  static final Setting<String> INTER_BROKER_MECHANISM =
      Setting.ofString(
              BrokerSecurityConfigs.SASL_MECHANISM_INTER_BROKER_PROTOCOL_CONFIG,
              SaslConfigs.DEFAULT_SASL_MECHANISM)
          .documentation(
              "How this broker proves who it is at the SASL listeners of other brokers. Its user name"
                  + " and password are options of the login module in the listener's"
                  + " sasl.jaas.config for this mechanism.")
          .build();

  private static final List<Setting<?>> ALL =
      List.of(
          Setting.ofList(
                  BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG,
                  SecurityConfigDefinitions.DEFAULT_MECHANISMS)
              .perListener()
              .documentation(
                  "How clients of SASL listeners authenticate: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512,"
                      + " OAUTHBEARER and GSSAPI.")
              .build(),
          Setting.ofPassword(SaslConfigs.SASL_JAAS_CONFIG)
              .perListener()
              .documentation(
                  "The users of PLAIN in JAAS form, with the prefix of listener and mechanism:"
                      + " org.apache.kafka.common.security.plain.PlainLoginModule required, then"
                      + " user_<name>=\"<password>\" for each user, then a semicolon.")
              .build(),
          Setting.ofString(BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG)
              .perListener()
              .documentation(
                  "The class that checks passwords or tokens instead of the built-in one, with the"
                      + " prefix of listener and mechanism: an implementation of Kafka's"
                      + " AuthenticateCallbackHandler. It may block.")
              .build(),
          Setting.ofLong(
                  BrokerSecurityConfigs.CONNECTIONS_MAX_REAUTH_MS_CONFIG,
                  BrokerSecurityConfigs.DEFAULT_CONNECTIONS_MAX_REAUTH_MS)
              .atLeast(0L)
              .unit("ms")
              .perListener()
              .documentation(
                  "After this long a client has to authenticate again, or is disconnected with its"
                      + " next request. 0: never, unless its token expires.")
              .build(),
          INTER_BROKER_MECHANISM,
          MAX_RECEIVE_SIZE,
          FAILED_AUTHENTICATION_DELAY_MS,
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL,
              "The public keys that sign the tokens of OAUTHBEARER: a JSON Web Key Set at an https,"
                  + " http or file URL."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_EXPECTED_ISSUER,
              "The issuer that tokens must name (claim iss)."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_EXPECTED_AUDIENCE,
              "The audiences of which tokens must name one (claim aud)."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER,
              "Accepts tokens of any issuer if none is expected; otherwise the node does not"
                  + " start."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE,
              "Accepts tokens for any audience if none is expected; otherwise the node does not"
                  + " start."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_SUB_CLAIM_NAME,
              "The claim of a token that is the name of the user."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_SCOPE_CLAIM_NAME,
              "The claim of a token that has its scopes."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS,
              "How many seconds the clocks of issuer and node may differ."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS,
              "How often the key set is read again; a token with an unknown key also causes it."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS,
              "The first pause after the key set could not be read; doubles each time."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS,
              "The longest pause after the key set could not be read."),
          kafkas(
              SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS,
              "The class that checks tokens: an implementation of Kafka's JwtValidator."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_SERVICE_NAME,
              "The first part of the node's Kerberos principal, for example kafka."),
          kafkas(
              BrokerSecurityConfigs.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES_CONFIG,
              "How a Kerberos principal becomes a user name: RULE:[n:format](match)s/from/to/, or"
                  + " DEFAULT for its first part in the default realm; several with commas. The"
                  + " first rule that matches counts, and a client without one is disconnected."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_KINIT_CMD,
              "The command that renews the node's ticket, if it comes from a cache."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_TICKET_RENEW_WINDOW_FACTOR,
              "The share of a ticket's lifetime after which the node renews it."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_TICKET_RENEW_JITTER,
              "How much that share varies by chance."),
          kafkas(
              SaslConfigs.SASL_KERBEROS_MIN_TIME_BEFORE_RELOGIN,
              "The shortest time between two logins of the node."));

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
        "For listeners of the protocols SASL_PLAINTEXT and SASL_SSL. Prefixes work as for TLS; a"
            + " mechanism in lower case may follow the listener's name.",
        ALL);
  }
}
