package dev.ritsem.broker.security;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.jspecify.annotations.Nullable;

/** Like {@link PasswordLogin}, for a bearer token (RFC 6750). */
public final class TokenLogin {
  private static final String MECHANISM = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;

  /** Other characters could add extensions to the message. */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

  private TokenLogin() {}

  /** Whether a listener with SASL accepts tokens. */
  public static boolean isEnabled(Settings settings, String listener) {
    return ListenerConfigs.of(settings, ListenerName.normalised(listener))
                .get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG)
            instanceof List<?> names
        && names.contains(MECHANISM);
  }

  /** Whether a token alone is not enough for a listener with SASL. */
  public static boolean needsCertificate(Settings settings, String listener) {
    return settings.isGiven(TlsSettings.CLIENT_AUTH.forListener(listener))
        && ClientProof.of(settings, listener, SecurityProtocol.SSL) == ClientProof.CERTIFICATE;
  }

  /** The principal of a token; empty if the listener does not accept it. May block. */
  public static Optional<KafkaPrincipal> check(
      ListenerSecurity security,
      String token,
      InetAddress client,
      @Nullable SSLSession tls,
      Clock clock) {
    if (!TOKEN.matcher(token).matches()) {
      return Optional.empty();
    }
    SaslExchange exchange = security.newExchange(client, () -> Optional.ofNullable(tls), clock);
    exchange.handshake(MECHANISM, false);
    // RFC 7628, section 3.1.
    exchange.authenticate(("n,,\1auth=Bearer " + token + "\1\1").getBytes(StandardCharsets.UTF_8));
    return exchange.isAuthenticated() ? Optional.of(exchange.principal()) : Optional.empty();
  }
}
