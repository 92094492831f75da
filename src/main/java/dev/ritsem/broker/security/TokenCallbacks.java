package dev.ritsem.broker.security;

import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.CloseableVerificationKeyResolver;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the tokens of OAUTHBEARER, like Kafka's OAuthBearerValidatorCallbackHandler. That class
 * writes rejected tokens to the log, and they may be valid elsewhere.
 */
final class TokenCallbacks implements AuthenticateCallbackHandler {
  private static final Logger log = LoggerFactory.getLogger(TokenCallbacks.class);

  private static final Pattern HTTP = Pattern.compile("\\s*https?:", Pattern.CASE_INSENSITIVE);

  private final JwtValidator validator;

  /** Null if the keys are in a file, or the validator is the operator's. */
  private final @Nullable ProviderKeys keys;

  /**
   * @param configs name the validator's class
   */
  TokenCallbacks(Map<String, ?> configs) {
    Object type = configs.get(SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS);
    // Kafka's default checks no signature if there is no key set.
    if (type != null
        && !type.equals(DefaultJwtValidator.class)
        && !type.equals(BrokerJwtValidator.class)) {
      this.keys = null;
      this.validator = (JwtValidator) Utils.newInstance((Class<?>) type);
    } else {
      String url = String.valueOf(configs.get(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL));
      this.keys = HTTP.matcher(url).lookingAt() ? new ProviderKeys() : null;
      this.validator = keys == null ? new BrokerJwtValidator() : validatorWith(keys);
    }
  }

  /** Kafka's constructor that takes the keys is not public. */
  private static JwtValidator validatorWith(ProviderKeys keys) {
    try {
      Constructor<BrokerJwtValidator> constructor =
          BrokerJwtValidator.class.getDeclaredConstructor(CloseableVerificationKeyResolver.class);
      constructor.setAccessible(true);
      return constructor.newInstance(keys);
    } catch (ReflectiveOperationException e) {
      throw new KafkaException("this version of kafka-clients is not supported", e);
    }
  }

  @Override
  public void configure(
      Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> logins) {
    validator.configure(configs, saslMechanism, logins);
    if (keys != null) {
      keys.configure(configs, saslMechanism, logins);
    }
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      if (callback instanceof OAuthBearerValidatorCallback presented) {
        validate(presented);
      } else if (callback instanceof OAuthBearerExtensionsValidatorCallback extensions) {
        extensions.inputExtensions().map().keySet().forEach(extensions::valid);
      } else {
        throw new UnsupportedCallbackException(callback);
      }
    }
  }

  private void validate(OAuthBearerValidatorCallback presented) {
    String token = presented.tokenValue();
    try {
      presented.token(validator.validate(token));
    } catch (JwtValidatorException e) {
      log.debug("Token rejected: {}", FailureMessages.explain(e).replace(token, "(hidden)"));
      presented.error("invalid_token", null, null);
    }
  }

  @Override
  public void close() {
    Utils.closeQuietly(validator, "token validator");
    Utils.closeQuietly(keys, "key set");
  }
}
