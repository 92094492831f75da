package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.SecuredBroker;
import dev.ritsem.broker.security.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with librdkafka over SASL_SSL, through kcat and through confluent's Python client;
 * kafka-clients 2.8; and Kafka's tool for delegation tokens.
 */
@Tag("pre-merge")
class SecuredClientsIT {
  private static final String MODULES = "org.apache.kafka.common.security.";

  @TempDir private static Path directory;
  private static SecuredBroker broker;

  @BeforeAll
  static void start() throws Exception {
    TestCertificate server = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");
    Files.writeString(directory.resolve("ca.pem"), server.certificateText());
    broker = SecuredBroker.withUsers(directory, server);
  }

  @AfterAll
  static void stop() {
    broker.stop();
  }

  private static String servers() {
    return "127.0.0.1:" + broker.port("CLOSED");
  }

  /** Not with SCRAM, because Debian's librdkafka sends a wrong nonce. */
  private static SecuredLibrdkafka withPassword() {
    return librdkafka(
        "sasl.mechanisms=PLAIN", "sasl.username=alice", "sasl.password=" + SecuredBroker.PASSWORD);
  }

  private static SecuredLibrdkafka librdkafka(String... login) {
    return new SecuredLibrdkafka(servers(), directory.resolve("ca.pem"), List.of(), List.of(login));
  }

  @Test
  void kcatWritesAndReadsOverSaslSsl() {
    withPassword().kcatWritesAndReads("kcat");
  }

  @Test
  void pythonWritesAndReadsOverSaslSslWithAPasswordAndWithAToken() throws Exception {
    withPassword().pythonWritesAndReads("python-password");
    librdkafka("sasl.mechanisms=OAUTHBEARER", "token=" + broker.token("alice"))
        .pythonWritesAndReads("python-token");
  }

  @Test
  @Tag("nightly")
  void aClientOf2021UsesEachMechanism() throws Exception {
    String password = " required username=\"alice\" password=\"" + SecuredBroker.PASSWORD + "\";";
    DelegationToken delegation;
    Map<String, Object> login =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + broker.port("CLEAR"),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            MODULES + "plain.PlainLoginModule" + password);
    try (Admin admin = Admin.create(login)) {
      delegation = admin.createDelegationToken().delegationToken().get();
    }
    Verdict verdict =
        ExternalProgram.of("kafka-clients-2.8")
            .runSource(
                Checkout.root().resolve("multi-jvm-tests/external/OldKafkaSecured.java"),
                servers(),
                directory.toString(),
                "PLAIN=" + MODULES + "plain.PlainLoginModule" + password,
                "SCRAM-SHA-256=" + MODULES + "scram.ScramLoginModule" + password,
                "SCRAM-SHA-512=" + MODULES + "scram.ScramLoginModule" + password,
                "SCRAM-SHA-512="
                    + MODULES
                    + "scram.ScramLoginModule required tokenauth=\"true\" username=\"%s\" password=\"%s\";"
                        .formatted(
                            delegation.tokenInfo().tokenId(), delegation.hmacAsBase64String()),
                "OAUTHBEARER="
                    + MODULES
                    + "oauthbearer.OAuthBearerLoginModule required token=\"%s\";"
                        .formatted(broker.token("alice")));

    assertThat(verdict.mustSucceed().out().lines())
        .containsExactly("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "SCRAM-SHA-512", "OAUTHBEARER");
  }

  @Test
  void kafkaDelegationTokensCreatesDescribesRenewsAndExpires() throws Exception {
    Path login =
        Files.writeString(
            directory.resolve("client.properties"),
            """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule \
              required username="alice" password="%s";
            """
                .formatted(SecuredBroker.PASSWORD));
    String servers = "127.0.0.1:" + broker.port("CLEAR");

    String created = tokens(servers, login, "--create", "--max-life-time-period", "-1").out();
    Matcher password = Pattern.compile("[A-Za-z0-9+/]{86}==").matcher(created);
    assertThat(password.find()).as(created).isTrue();
    String hmac = password.group();
    assertThat(tokens(servers, login, "--describe", "--owner-principal", "User:alice").out())
        .contains("User:alice", hmac);
    tokens(servers, login, "--renew", "--renew-time-period", "-1", "--hmac", hmac);
    tokens(servers, login, "--expire", "--expiry-time-period", "-1", "--hmac", hmac);
    assertThat(tokens(servers, login, "--describe", "--owner-principal", "User:alice").out())
        .doesNotContain(hmac);
  }

  private static Verdict tokens(String servers, Path login, String... options) {
    return ExternalProgram.of("kafka-tools-4.4.0")
        .run(
            "org.apache.kafka.tools.DelegationTokenCommand",
            Stream.concat(
                    Stream.of("--bootstrap-server", servers, "--command-config", login.toString()),
                    Stream.of(options))
                .toArray(String[]::new))
        .mustSucceed();
  }
}
