package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.SaslLogin;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.jose4j.base64url.Base64Url;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which tokens open a session, and for how long. */
@Tag("pre-merge")
class OAuthBearerTest {
  private static final String HANDLER =
      "listener.name.inside.oauthbearer.sasl.server.callback.handler.class";

  @TempDir private static Path directory;
  private static TokenIssuer issuer;

  @BeforeAll
  static void makeIssuer() throws Exception {
    issuer = new TokenIssuer(directory);
  }

  @Test
  void aSignedTokenNamesTheUserAndEndsTheSession() throws Exception {
    try (ListenerSecurity security = security(issuer.nodeSettings())) {
      SaslExchange exchange = exchange(security);

      SaslAuthenticateResponseData response = send(exchange, issuer.sign(claims("valid")));

      assertThat(response.errorCode()).isZero();
      assertThat(response.sessionLifetimeMs())
          .isBetween(TimeUnit.MINUTES.toMillis(8), TimeUnit.MINUTES.toMillis(10));
      assertThat(exchange.principal()).hasToString("User:alice");
      assertThat(exchange.admits(ApiKeys.METADATA.id)).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "45000, 524288, true",
    "50000, 524288, false",
    "50000, 100000, false",
    "50000, 524289, true"
  })
  void aTokenOver64KbNeedsARaisedLimit(int claimChars, String limit, boolean accepted)
      throws Exception {
    Map<String, String> settings = new HashMap<>(issuer.nodeSettings());
    settings.put("sasl.server.max.receive.size", limit);
    JwtClaims claims = claims("valid");
    claims.setClaim("groups", "g".repeat(claimChars));
    try (ListenerSecurity security = security(settings)) {
      SaslExchange exchange = exchange(security);

      SaslAuthenticateResponseData response = send(exchange, issuer.sign(claims));

      assertThat(exchange.isAuthenticated()).isEqualTo(accepted);
      assertThat(response.errorCode())
          .isEqualTo((accepted ? ErrorCode.NONE : ErrorCode.SASL_AUTHENTICATION_FAILED).code());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "5, 100, ''",
    "5, 101, more than 100 extensions",
    "5, 10000, more than 100 extensions",
    "512, 100, Client requested an authorization id",
    "513, 0, authorization ID of more than 512 bytes",
    "60000, 0, authorization ID of more than 512 bytes"
  })
  void extensionsAndTheAuthorizationIdAreLimited(int idBytes, int extensions, String error)
      throws Exception {
    String message =
        "n,a=alice%s,\u0001auth=Bearer %s\u0001%s\u0001"
            .formatted(
                "e".repeat(idBytes - 5),
                issuer.sign(claims("valid")),
                "k=v\u0001".repeat(extensions));
    try (ListenerSecurity security = security(issuer.nodeSettings())) {
      SaslExchange exchange = exchange(security);

      SaslAuthenticateResponseData response =
          answer(exchange, message.getBytes(StandardCharsets.UTF_8));

      assertThat(exchange.isAuthenticated()).isEqualTo(error.isEmpty());
      assertThat(Objects.toString(response.errorMessage(), "")).contains(error);
    }
  }

  @Test
  void theMessageAfterARejectedTokenIsLimitedToo() throws Exception {
    try (ListenerSecurity security = security(issuer.nodeSettings())) {
      SaslExchange exchange = exchange(security);
      assertThat(send(exchange, "invalid").errorCode()).isZero();

      SaslAuthenticateResponseData response = send(exchange, "a" + "\u0001k=v".repeat(10_000));

      assertThat(response.errorCode()).isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
      assertThat(response.errorMessage()).contains("more than 100 extensions");
    }
  }

  @Test
  void aScramMessageThatOverflowsTheStackFailsTheLogin() {
    Map<String, String> settings =
        Map.of(
            "sasl.enabled.mechanisms", "SCRAM-SHA-256", "sasl.server.max.receive.size", "1000000");
    try (ListenerSecurity security =
        new ListenerSecurity(
            NodeSettings.of(settings),
            "INSIDE",
            SecurityProtocol.SASL_PLAINTEXT,
            (user, scram) -> null)) {
      SaslExchange exchange =
          security.newExchange(InetAddress.getLoopbackAddress(), SystemClock.INSTANCE);
      exchange.handshake("SCRAM-SHA-256", false);
      String message = "n,,n=%s,r=nonce".formatted("a".repeat(500_000));

      assertThat(answer(exchange, message.getBytes(StandardCharsets.UTF_8)).errorCode())
          .isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
    }
  }

  @Test
  void theKeySetMayComeByHttps() throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=issuer", "ip:127.0.0.1");
    Map<String, String> settings = new HashMap<>(issuer.nodeSettings());
    settings.put(
        "listener.name.inside.oauthbearer.sasl.jaas.config",
        "%s required ssl.truststore.location=\"%s\" ssl.truststore.password=\"%s\";"
            .formatted(
                OAuthBearerLoginModule.class.getName(),
                certificate.trustStore(),
                TestCertificate.PASSWORD));
    try (TokenServer server = TokenServer.https(issuer, certificate)) {
      settings.put("sasl.oauthbearer.jwks.endpoint.url", server.url("/keys"));
      try (ListenerSecurity security = security(settings)) {
        assertThat(send(exchange(security), issuer.sign(claims("valid"))).errorCode()).isZero();
        assertThat(server.requests()).contains("/keys");
      }
    }
  }

  @Test
  void unknownKeyIdsShareAFetchThatFindsARotatedKey() throws Exception {
    TokenIssuer rotating = new TokenIssuer(directory);
    Map<String, String> settings = new HashMap<>(rotating.nodeSettings());
    settings.put("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", "1");
    settings.put("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", "1");
    try (TokenServer server = TokenServer.http(rotating)) {
      settings.put("sasl.oauthbearer.jwks.endpoint.url", server.url("/keys"));
      try (ListenerSecurity security = security(settings)) {
        server.setFailing(true);
        long start = System.nanoTime();
        // Long enough for a second refresh.
        for (int id = 0; System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(1_500); id++) {
          assertThat(admits(security, forged(id))).isFalse();
        }
        rotating.renameKey("second");
        server.setFailing(false);
        String token = rotating.sign(claims("valid"));

        Patience.await("the rotated key", () -> admits(security, token));

        // One at the start, then one refresh at once and one per second, of two attempts at most.
        int fetches = server.requests().size();
        int seconds = (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
        assertThat(fetches).isLessThanOrEqualTo(1 + (2 * (1 + seconds)));
      }
    }
  }

  private static String forged(int keyId) {
    String header = "{\"alg\":\"RS256\",\"kid\":\"" + keyId + "\"}";
    return Base64Url.encodeUtf8ByteRepresentation(header) + ".e30.AAAA";
  }

  private static boolean admits(ListenerSecurity security, String token) {
    SaslExchange exchange = exchange(security);
    send(exchange, token);
    return exchange.isAuthenticated();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "expired",
        "without expiry",
        "of another issuer",
        "for another audience",
        "signed by an unauthenticated client",
        "unsigned"
      })
  void anyOtherTokenIsRefusedAndNotLogged(String flaw) throws Exception {
    String token =
        switch (flaw) {
          case "signed by an unauthenticated client" ->
              new TokenIssuer(directory).sign(claims(flaw));
          case "unsigned" -> unsigned(claims(flaw));
          default -> issuer.sign(claims(flaw));
        };
    try (CapturedLog log = new CapturedLog("org.apache.kafka.common.security", Level.TRACE);
        CapturedLog own = new CapturedLog("dev.ritsem.broker.security", Level.TRACE);
        ListenerSecurity security = security(issuer.nodeSettings())) {
      SaslExchange exchange = exchange(security);

      // In this mechanism (RFC 7628) the client first receives the error, and authentication fails
      // after its reply.
      SaslAuthenticateResponseData told = send(exchange, token);
      assertThat(new String(told.authBytes(), StandardCharsets.UTF_8)).contains("invalid_token");
      assertThat(exchange.isAuthenticated()).isFalse();
      SaslAuthenticateResponseData failed = answer(exchange, new byte[] {1});

      assertThat(failed.errorCode()).isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
      assertThat(exchange.admits(ApiKeys.SASL_AUTHENTICATE.id)).isFalse();
      String secret = token.substring(token.lastIndexOf('.') + 1);
      for (String text : List.of(failed.toString(), log.everything(), own.everything())) {
        assertThat(text).doesNotContain(token);
        assertThat(secret.isEmpty() || !text.contains(secret)).isTrue();
      }
      assertThat(own.everything()).contains("Token rejected: ");
    }
  }

  private static JwtClaims claims(String flaw) {
    JwtClaims claims = TokenIssuer.claims("alice");
    switch (flaw) {
      case "expired" -> claims.setExpirationTimeMinutesInTheFuture(-1);
      case "without expiry" -> claims.unsetClaim("exp");
      case "of another issuer" -> claims.setIssuer("https://other.example");
      case "for another audience" -> claims.setAudience("others");
      default -> {}
    }
    return claims;
  }

  private static String unsigned(JwtClaims claims) throws JoseException {
    JsonWebSignature none = new JsonWebSignature();
    none.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
    none.setAlgorithmHeaderValue("none");
    none.setPayload(claims.toJson());
    return none.getCompactSerialization();
  }

  @Test
  void unsignedTokensAreAcceptedOnlyWhereTheirClassIsNamed() throws Exception {
    Map<String, String> settings =
        Map.of(HANDLER, OAuthBearerUnsecuredValidatorCallbackHandler.class.getName());
    try (ListenerSecurity security = security(settings)) {
      SaslExchange exchange = exchange(security);

      assertThat(send(exchange, unsigned(claims("valid"))).errorCode()).isZero();

      assertThat(exchange.principal()).hasToString("User:alice");
    }
  }

  @Test
  void aBrokerAuthenticatesAtOthersWithTheTokenOfItsSettings() throws Exception {
    Map<String, String> settings = new HashMap<>(issuer.nodeSettings());
    settings.put("sasl.mechanism.inter.broker.protocol", "OAUTHBEARER");
    settings.put(
        "listener.name.inside.oauthbearer.sasl.jaas.config",
        OAuthBearerLoginModule.class.getName() + " required;");
    settings.put(
        "sasl.login.callback.handler.class", OAuthBearerLoginCallbackHandler.class.getName());
    settings.put(
        "sasl.oauthbearer.token.endpoint.url",
        issuer.fileWith(issuer.sign(TokenIssuer.claims("broker"))));
    BrokerLogin login = BrokerLogin.of(NodeSettings.of(settings), "INSIDE");
    try (ListenerSecurity security = security(settings);
        SaslLogin broker = new SaslLogin(login.mechanism(), login.context(), login.configs())) {
      SaslExchange exchange =
          security.newExchange(InetAddress.getLoopbackAddress(), SystemClock.INSTANCE);

      ConnectionSecurity.PLAINTEXT
          .withSasl(broker)
          .authenticate(
              (api, request) ->
                  CompletableFuture.completedFuture(
                      request instanceof SaslHandshakeRequestData handshake
                          ? exchange.handshake(handshake.mechanism(), false)
                          : answer(exchange, ((SaslAuthenticateRequestData) request).authBytes())),
              new BrokerAddress(1, "localhost", 9092))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);

      assertThat(exchange.principal()).hasToString("User:broker");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"jwks.endpoint.url", "expected.issuer", "expected.audience"})
  void aListenerThatWouldCheckLessDoesNotStart(String missing) {
    Map<String, String> settings = new HashMap<>(issuer.nodeSettings());
    settings.remove("sasl.oauthbearer." + missing);

    assertThatThrownBy(() -> security(settings).close())
        .isInstanceOf(SettingsException.class)
        .hasMessageStartingWith("Listener INSIDE cannot use SASL mechanism OAUTHBEARER: ")
        .hasMessageContaining("sasl.oauthbearer." + missing);
  }

  private static ListenerSecurity security(Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("sasl.enabled.mechanisms", "OAUTHBEARER");
    return new ListenerSecurity(
        NodeSettings.of(all), "INSIDE", SecurityProtocol.SASL_PLAINTEXT, (user, scram) -> null);
  }

  private static SaslExchange exchange(ListenerSecurity security) {
    SaslExchange exchange =
        security.newExchange(InetAddress.getLoopbackAddress(), SystemClock.INSTANCE);
    exchange.handshake("OAUTHBEARER", false);
    return exchange;
  }

  private static SaslAuthenticateResponseData send(SaslExchange exchange, String token) {
    return answer(
        exchange,
        "n,,\u0001auth=Bearer %s\u0001\u0001".formatted(token).getBytes(StandardCharsets.UTF_8));
  }

  private static SaslAuthenticateResponseData answer(SaslExchange exchange, byte[] message) {
    return Objects.requireNonNull(exchange.authenticate(message));
  }
}
