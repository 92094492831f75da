package dev.ritsem.broker.security;

import dev.ritsem.base.config.Settings;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** What a listener demands of its clients before it knows them. */
public enum ClientProof {
  /** Nothing: clients are anonymous, or may be. */
  NONE,
  /** A Kerberos ticket or a token, and no password. */
  TICKET_OR_TOKEN,
  /** A certificate of an authority that the node trusts. */
  CERTIFICATE,
  /** The password of a user. */
  PASSWORD;

  /** What the settings say about a listener. */
  public static ClientProof of(Settings settings, String listener, SecurityProtocol protocol) {
    var configs = ListenerConfigs.of(settings, ListenerName.normalised(listener));
    return switch (protocol) {
      case PLAINTEXT -> NONE;
      case SSL ->
          "required"
                  .equalsIgnoreCase(
                      String.valueOf(configs.get(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG)))
              ? CERTIFICATE
              : NONE;
      case SASL_PLAINTEXT, SASL_SSL -> {
        Object names = configs.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG);
        yield ((List<?>) Objects.requireNonNull(names))
                .stream().anyMatch(name -> takesPassword(String.valueOf(name)))
            ? PASSWORD
            : TICKET_OR_TOKEN;
      }
    };
  }

  /** Whether clients log in with a name and a password by this SASL mechanism. */
  static boolean takesPassword(String mechanism) {
    return mechanism.equals(PlainSaslServer.PLAIN_MECHANISM) || ScramMechanism.isScram(mechanism);
  }
}
