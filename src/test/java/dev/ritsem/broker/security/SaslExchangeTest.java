package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.junit.jupiter.api.Test;

class SaslExchangeTest {
  private static final String USERS =
      "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"secret\""
          + " user_bob=\"other\";";

  private final ManualClock clock = new ManualClock(0);

  @Test
  void beforeAuthenticationOnlyRequiredRequestsAreAccepted() {
    SaslExchange exchange = exchange(0);

    for (ApiKeys api : ApiKeys.values()) {
      assertThat(exchange.admits(api.id))
          .as(api.name)
          .isEqualTo(api == ApiKeys.API_VERSIONS || api == ApiKeys.SASL_HANDSHAKE);
    }
    exchange.handshake("PLAIN", false);
    for (ApiKeys api : ApiKeys.values()) {
      assertThat(exchange.admits(api.id))
          .as(api.name)
          .isEqualTo(api == ApiKeys.SASL_AUTHENTICATE || api == ApiKeys.API_VERSIONS);
    }
    assertThat(login(exchange, "alice", "secret").errorCode()).isZero();
    assertThat(exchange.principal()).hasToString("User:alice");
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isTrue();
  }

  @Test
  void aWrongPasswordAndAnUnknownUserHaveTheSameErrorAndEndTheExchange() {
    for (String user : new String[] {"alice", "nobody"}) {
      SaslExchange exchange = exchange(0);
      exchange.handshake("PLAIN", false);

      SaslAuthenticateResponseData response = login(exchange, user, "guess");

      assertThat(response.errorCode()).isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
      assertThat(response.errorMessage())
          .isEqualTo("Authentication failed: Invalid username or password");
      assertThat(exchange.admits(ApiKeys.SASL_AUTHENTICATE.id)).isFalse();
      assertThat(exchange.admits(ApiKeys.API_VERSIONS.id)).isFalse();
    }
  }

  @Test
  void aMechanismThatIsNotEnabledIsAnsweredWithThoseThatAre() {
    SaslExchange exchange = exchange(0);

    assertThat(exchange.handshake("GSSAPI", false).errorCode())
        .isEqualTo(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code());
    assertThat(exchange.admits(ApiKeys.SASL_HANDSHAKE.id)).isFalse();
  }

  @Test
  void aSessionEndsUnlessTheClientAuthenticatesAgain() {
    SaslExchange exchange = exchange(1_000);
    exchange.handshake("PLAIN", false);
    assertThat(login(exchange, "alice", "secret").sessionLifetimeMs()).isEqualTo(1_000);

    clock.advanceMs(999);
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isTrue();
    clock.advanceMs(1);
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isFalse();

    assertThat(exchange.handshake("PLAIN", false).errorCode()).isZero();
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isFalse();
    assertThat(login(exchange, "alice", "secret").errorCode()).isZero();
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isTrue();
  }

  @Test
  void repeatedAuthenticationIsLimited() {
    SaslExchange exchange = exchange(60_000);
    exchange.handshake("PLAIN", false);
    login(exchange, "alice", "secret");
    exchange.handshake("PLAIN", false);
    login(exchange, "alice", "secret");

    clock.advanceMs(999);
    assertThat(exchange.handshake("PLAIN", false).errorCode())
        .isEqualTo(ErrorCode.ILLEGAL_SASL_STATE.code());
    clock.advanceMs(1);
    assertThat(exchange.handshake("PLAIN", false).errorCode()).isZero();
  }

  @Test
  void anotherUserCannotTakeOverTheSession() {
    SaslExchange exchange = exchange(1_000);
    exchange.handshake("PLAIN", false);
    login(exchange, "alice", "secret");
    exchange.handshake("PLAIN", false);

    assertThat(login(exchange, "bob", "other").errorCode())
        .isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isFalse();
  }

  @Test
  void aClientStaysAsItWasUntilTheResultOfTheCheckIsTaken() {
    SaslExchange exchange = exchange(1_000);
    exchange.handshake("PLAIN", false);

    SaslExchange.Checked first = exchange.check(message("alice", "secret")).run();
    assertThat(exchange.isAuthenticated()).isFalse();
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isFalse();
    exchange.complete(first);
    assertThat(exchange.isAuthenticated()).isTrue();

    exchange.handshake("PLAIN", false);
    SaslExchange.Checked again = exchange.check(message("bob", "other")).run();
    assertThat(exchange.principal()).hasToString("User:alice");
    exchange.complete(again);
    assertThat(exchange.principal()).hasToString("User:alice");
    assertThat(exchange.admits(ApiKeys.METADATA.id)).isFalse();
  }

  @Test
  void aListenerWithoutAUsableMechanismPreventsTheStart() {
    assertThatThrownBy(() -> security("PLAIN", USERS.replace("user_", "name_"), 0).close())
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("no users are defined")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> security("SCRAM-SHA256", USERS, 0).close())
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("sasl.enabled.mechanisms");
    assertThatThrownBy(() -> security("GSSAPI", USERS, 0).close())
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("JAAS");
  }

  /** Names each client after the cipher suite of its connection. */
  public static final class ByTlsSession extends DefaultKafkaPrincipalBuilder {
    public ByTlsSession() {
      super(null, null);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      return new KafkaPrincipal(
          "User",
          ((SaslAuthenticationContext) context).sslSession().orElseThrow().getCipherSuite());
    }
  }

  @Test
  void aPrincipalBuilderSeesTheTlsSession() throws Exception {
    SSLSession session = SSLContext.getDefault().createSSLEngine().getSession();
    ListenerSecurity security =
        new ListenerSecurity(
            NodeSettings.of(
                Map.of(
                    "sasl.enabled.mechanisms",
                    "PLAIN",
                    "principal.builder.class",
                    ByTlsSession.class.getName(),
                    "listener.name.inside.plain.sasl.jaas.config",
                    PlainLoginModule.class.getName() + " required user_ann=\"secret\";")),
            "INSIDE",
            SecurityProtocol.SASL_PLAINTEXT,
            (user, scram) -> null);
    SaslExchange exchange =
        security.newExchange(InetAddress.getLoopbackAddress(), () -> Optional.of(session), clock);
    exchange.handshake("PLAIN", false);

    assertThat(exchange.check(message("ann", "secret")).run().principal())
        .isEqualTo(new KafkaPrincipal("User", session.getCipherSuite()));
  }

  @Test
  void aUserWithAnOverlongNameIsToldTheLimit() {
    String name = "a".repeat(1_001);
    SaslExchange exchange =
        security("PLAIN", USERS.replace("alice", name), 0)
            .newExchange(InetAddress.getLoopbackAddress(), clock);
    exchange.handshake("PLAIN", false);

    assertThat(login(exchange, name, "secret").errorMessage()).contains("1001", "1000");
    assertThat(exchange.isAuthenticated()).isFalse();
  }

  /** Credentials from a Kafka cluster can have a salt of any size. */
  @Test
  void theSaltOfAnUnfinishedExchangeIsCharged() {
    ScramCredential salted =
        new ScramCredential(new byte[100_000], new byte[32], new byte[32], 4_096);
    SaslExchange exchange =
        new ListenerSecurity(
                NodeSettings.of(Map.of("sasl.enabled.mechanisms", "SCRAM-SHA-256")),
                "INSIDE",
                SecurityProtocol.SASL_PLAINTEXT,
                (user, scram) -> salted)
            .newExchange(InetAddress.getLoopbackAddress(), clock);
    exchange.handshake("SCRAM-SHA-256", false);

    exchange.authenticate("n,,n=ann,r=abc".getBytes(StandardCharsets.UTF_8));

    assertThat(exchange.heldBytes()).isGreaterThan(2 * 100_000);
  }

  private SaslExchange exchange(long sessionMs) {
    return security("PLAIN", USERS, sessionMs).newExchange(InetAddress.getLoopbackAddress(), clock);
  }

  private static ListenerSecurity security(String mechanism, String users, long sessionMs) {
    return new ListenerSecurity(
        NodeSettings.of(
            Map.of(
                "sasl.enabled.mechanisms",
                mechanism,
                "connections.max.reauth.ms",
                String.valueOf(sessionMs),
                "listener.name.inside.plain.sasl.jaas.config",
                users)),
        "INSIDE",
        SecurityProtocol.SASL_PLAINTEXT,
        (user, scram) -> null);
  }

  private static SaslAuthenticateResponseData login(
      SaslExchange exchange, String user, String password) {
    return Objects.requireNonNull(exchange.authenticate(message(user, password)));
  }

  private static byte[] message(String user, String password) {
    return ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
  }
}
