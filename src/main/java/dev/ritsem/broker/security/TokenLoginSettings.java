package dev.ritsem.broker.security;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.SaslConfigs;

/** Kafka's settings for brokers that log in at other brokers, above all with tokens. */
public final class TokenLoginSettings {
  private static final List<Map.Entry<String, String>> DOCUMENTED =
      List.of(
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL,
              "The token endpoint for brokers: the https or http URL of an identity provider, or"
                  + " a file URL."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_ID,
              "The brokers' OAuth client id."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_SECRET,
              "The brokers' OAuth client secret."),
          Map.entry(SaslConfigs.SASL_OAUTHBEARER_SCOPE, "The scope that the brokers request."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS,
              "The class that gets tokens: an implementation of Kafka's JwtRetriever."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE,
              "The private key used to sign JWT assertions, as an alternative to a client secret."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_PASSPHRASE,
              "The passphrase of the private key that signs JWT assertions."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_FILE,
              "A file with a pre-signed JWT assertion, as an alternative to a private key."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE,
              "A JSON template with headers and claims for JWT assertions."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_ALGORITHM,
              "The algorithm used to sign JWT assertions: RS256 or ES256."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_CLAIM_AUD,
              "The audience (aud claim) of JWT assertions."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_CLAIM_ISS,
              "The issuer (iss claim) of JWT assertions."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_CLAIM_SUB,
              "The subject (sub claim) of JWT assertions."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_CLAIM_EXP_SECONDS,
              "Lifetime of a JWT assertion, in seconds."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_CLAIM_NBF_SECONDS,
              "Number of seconds by which the nbf (not before) claim of a JWT assertion is"
                  + " backdated."),
          Map.entry(
              SaslConfigs.SASL_OAUTHBEARER_ASSERTION_CLAIM_JTI_INCLUDE,
              "Whether each JWT assertion includes a unique id (jti claim)."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_CONNECT_TIMEOUT_MS,
              "Timeout for connecting to the identity provider."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_READ_TIMEOUT_MS,
              "Timeout for a response from the identity provider."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_RETRY_BACKOFF_MS,
              "Initial backoff after a failed token request; doubles after each failure."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_RETRY_BACKOFF_MAX_MS,
              "Maximum backoff between retries of a token request."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_REFRESH_WINDOW_FACTOR,
              "Fraction of a token's lifetime after which the broker refreshes it."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_REFRESH_WINDOW_JITTER,
              "Random jitter applied to the token refresh time."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_REFRESH_MIN_PERIOD_SECONDS,
              "Minimum time before a token is refreshed, in seconds."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_REFRESH_BUFFER_SECONDS,
              "Minimum time between a token's refresh and its expiry, in seconds."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_CLASS,
              "The class that logs the broker in: an implementation of Kafka's Login."),
          Map.entry(
              SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS,
              "The login callback handler: an implementation of Kafka's"
                  + " AuthenticateCallbackHandler. To retrieve OAuth tokens, use Kafka's"
                  + " OAuthBearerLoginCallbackHandler."),
          Map.entry(
              SaslConfigs.SASL_CLIENT_CALLBACK_HANDLER_CLASS,
              "The SASL client callback handler: an implementation of Kafka's"
                  + " AuthenticateCallbackHandler."));

  private TokenLoginSettings() {}

  public static Section section() {
    return new Section(
        "Inter-broker authentication",
        "These settings apply to inter-broker SASL authentication; see"
            + " sasl.mechanism.inter.broker.protocol.",
        DOCUMENTED.stream()
            .<Setting<?>>map(each -> SaslSettings.kafkas(each.getKey(), each.getValue()))
            .toList());
  }
}
