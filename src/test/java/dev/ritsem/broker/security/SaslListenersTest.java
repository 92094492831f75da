package dev.ritsem.broker.security;

import static dev.ritsem.broker.security.TokenIssuer.claims;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testing.CapturedLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's clients, and unauthenticated clients, at listeners that want to know who comes. */
@Tag("pre-merge")
@Timeout(180)
class SaslListenersTest {
  private static final String CHALLENGE = ",s=[A-Za-z0-9+/=]{32,36},i=4096";

  @TempDir private static Path directory;
  private static TestCertificate server;
  private static SecuredBroker broker;

  @BeforeAll
  static void start() throws Exception {
    server = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");
    broker = SecuredBroker.withUsers(directory, server);
  }

  @AfterAll
  static void stop() {
    broker.stop();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"})
  void aClientWithItsPasswordOrTokenWritesAndReadsOverSaslSsl(String mechanism) throws Exception {
    Map<String, Object> settings = client(mechanism, SecuredBroker.PASSWORD);

    broker.write(settings, "by-" + mechanism, List.of("first", "second"));

    assertThat(broker.read(settings, "by-" + mechanism, 2)).containsExactly("first", "second");
  }

  @ParameterizedTest
  @CsvSource({"PLAIN, Invalid username or password", "SCRAM-SHA-256, due to invalid credentials"})
  void aWrongPasswordFailsTheClientImmediatelyWithTheReason(String mechanism, String reason) {
    assertThatThrownBy(
            () -> {
              try (Admin admin = Admin.create(client(mechanism, "guess"))) {
                admin.describeCluster().nodes().get();
              }
            })
        .hasCauseInstanceOf(SaslAuthenticationException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void loginsAreCounted() throws Exception {
    double accepted = broker.ofConnections("CLOSED", "successful-authentication-total");
    double rejected = broker.ofConnections("CLOSED", "failed-authentication-total");

    describeCluster(client("PLAIN", SecuredBroker.PASSWORD));
    assertThatThrownBy(() -> describeCluster(client("PLAIN", "guess")))
        .hasCauseInstanceOf(SaslAuthenticationException.class);

    assertThat(broker.ofConnections("CLOSED", "successful-authentication-total"))
        .isGreaterThan(accepted);
    awaitAsserted(() ->
        assertThat(broker.ofConnections("CLOSED", "failed-authentication-total"))
            .isGreaterThan(rejected));
    assertThat(broker.ofConnections("OPEN", "successful-authentication-total")).isZero();
    assertThat(broker.ofConnections("OPEN", "connection-creation-total")).isPositive();
  }

  @Test
  void aUsersQuotasApplyToAllItsClientIds() throws Exception {
    ClientQuotaEntity alice = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice"));
    // The topic has a leader, so no request is repeated, which would count twice.
    broker.write(broker.client("OPEN"), "limited", List.of("first"));
    try (Admin admin = Admin.create(broker.client("OPEN"))) {
      alter(admin, alice, 4_000.0);
      Map<String, Object> settings = client("PLAIN", SecuredBroker.PASSWORD);
      settings.put(ProducerConfig.CLIENT_ID_CONFIG, "first");
      try (KafkaProducer<byte[], byte[]> producer =
          new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
        producer.send(new ProducerRecord<>("limited", new byte[60_000])).get();
        assertThat(throttleMs(producer.metrics(), "produce-throttle-time-max"))
            .as("60 KB are 2 KB/s too many over 10 s")
            .isBetween(5_000.0, 5_100.0);
      }
      settings.put(ConsumerConfig.CLIENT_ID_CONFIG, "second");
      try (KafkaConsumer<byte[], byte[]> consumer =
          new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        TopicPartition partition = new TopicPartition("limited", 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 1);
        while (consumer.poll(Duration.ofSeconds(1)).isEmpty()) {
          // The test's time limit ends an endless wait.
        }
        assertThat(throttleMs(consumer.metrics(), "fetch-throttle-time-max"))
            .isBetween(5_000.0, 5_100.0);
        // Otherwise it waits for the end of the throttling to close its fetch session.
        consumer.close(CloseOptions.timeout(Duration.ZERO));
      }
    } finally {
      try (Admin admin = Admin.create(broker.client("OPEN"))) {
        alter(admin, alice, null);
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get()).isEmpty();
      }
    }
  }

  private static void alter(Admin admin, ClientQuotaEntity entity, @Nullable Double bytesPerSecond)
      throws Exception {
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    entity,
                    List.of(
                        new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond),
                        new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond)))))
        .all()
        .get();
  }

  private static double throttleMs(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.entrySet().stream()
        .filter(metric -> metric.getKey().name().equals(name))
        .mapToDouble(metric -> (double) metric.getValue().metricValue())
        .max()
        .orElseThrow();
  }

  @Test
  void usersAreAddedAndRemovedWhileTheNodeRuns() throws Exception {
    try (Admin admin = Admin.create(broker.client("OPEN"))) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "bob", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 5_000), "b")))
          .all()
          .get();
      assertThat(
              admin
                  .describeUserScramCredentials(List.of("bob"))
                  .description("bob")
                  .get()
                  .credentialInfos())
          .containsExactly(new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 5_000));
      UserScramCredentialDeletion deletion =
          new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_256);
      admin.alterUserScramCredentials(List.of(deletion)).all().get();

      assertThatThrownBy(() -> admin.alterUserScramCredentials(List.of(deletion)).all().get())
          .hasCauseInstanceOf(ResourceNotFoundException.class);
      assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("alice");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
  void aClientWithADelegationTokenActsForItsOwner(String mechanism) throws Exception {
    Map<String, Object> alice = client("PLAIN", SecuredBroker.PASSWORD);
    try (Admin admin = Admin.create(alice);
        CapturedLog log = new CapturedLog("dev.ritsem", Level.DEBUG)) {
      DelegationToken token = admin.createDelegationToken().delegationToken().get();
      assertThat(token.tokenInfo().owner()).hasToString("User:alice");
      assertThat(admin.describeDelegationToken().delegationTokens().get()).contains(token);
      Map<String, Object> job = byToken(mechanism, token.tokenInfo().tokenId(), token);
      String topic = "by-token-" + mechanism;
      broker.write(job, topic, List.of("first"));
      assertThat(broker.read(job, topic, 1)).containsExactly("first");
      try (Admin byToken = Admin.create(job)) {
        assertThatThrownBy(() -> byToken.createDelegationToken().delegationToken().get())
            .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
      }

      assertThatThrownBy(() -> describeCluster(byToken(mechanism, "another id", token)))
          .hasCauseInstanceOf(SaslAuthenticationException.class);
      admin
          .expireDelegationToken(
              token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1))
          .expiryTimestamp()
          .get();
      assertThatThrownBy(() -> describeCluster(job))
          .hasCauseInstanceOf(SaslAuthenticationException.class);

      assertThat(log.everything())
          .doesNotContain(token.hmacAsBase64String())
          .doesNotContain(SecuredBroker.TOKEN_SECRET);
    }
  }

  private static Map<String, Object> byToken(String mechanism, String id, DelegationToken token)
      throws Exception {
    Map<String, Object> settings = client(mechanism, SecuredBroker.PASSWORD);
    settings.put(
        "sasl.jaas.config",
        ("org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\""
                + " password=\"%s\" tokenauth=true;")
            .formatted(id, token.hmacAsBase64String()));
    return settings;
  }

  private static void describeCluster(Map<String, Object> settings) throws Exception {
    try (Admin admin = Admin.create(settings)) {
      admin.describeCluster().nodes().get();
    }
  }

  @Test
  void eachUnacceptableCredentialIsRefusedByItself() throws Exception {
    AlterUserScramCredentialsRequestData request =
        new AlterUserScramCredentialsRequestData()
            .setDeletions(
                List.of(new ScramCredentialDeletion().setName("twice").setMechanism((byte) 1)))
            .setUpsertions(
                List.of(
                    upsertion("twice", 2, 4_096),
                    upsertion("", 1, 4_096),
                    upsertion("unknown-mechanism", 9, 4_096),
                    upsertion("too-few", 1, 4_095),
                    upsertion("too-many", 1, 16_385),
                    upsertion("good", 1, 16_384)));
    try (RawClient client = new RawClient(broker.port("OPEN"))) {
      AlterUserScramCredentialsResponseData response =
          (AlterUserScramCredentialsResponseData)
              client.ask(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, request);

      assertThat(response.results())
          .extracting(result -> result.user() + " " + result.errorCode())
          .containsExactlyInAnyOrder(
              "twice 92", " 93", "unknown-mechanism 33", "too-few 93", "too-many 93", "good 0");
      client.ask(
          ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
          0,
          new AlterUserScramCredentialsRequestData()
              .setDeletions(
                  List.of(new ScramCredentialDeletion().setName("good").setMechanism((byte) 1))));
    }
  }

  private static ScramCredentialUpsertion upsertion(String user, int mechanism, int iterations) {
    return new ScramCredentialUpsertion()
        .setName(user)
        .setMechanism((byte) mechanism)
        .setIterations(iterations)
        .setSalt(new byte[] {1})
        .setSaltedPassword(new byte[] {2});
  }

  @Test
  void clientsOfSaslHandshakeVersion0SendRawMechanismMessages() throws Exception {
    try (RawClient client = new RawClient(broker.port("CLEAR"))) {
      assertThat(handshake0(client).errorCode()).isZero();
      client.sendBytes(frame("\0alice\0" + SecuredBroker.PASSWORD));

      assertThat(client.receiveFrame().remaining()).isZero();
      assertThat(client.ask(ApiKeys.METADATA, 9, new MetadataRequestData()))
          .isInstanceOf(MetadataResponseData.class);
    }
    try (RawClient client = new RawClient(broker.port("CLEAR"))) {
      handshake0(client);
      client.sendBytes(frame("\0alice\0guess"));

      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  /** The responses to an unauthenticated client who tries a name with a wrong password. */
  private static List<String> guess(String user, String extension) throws Exception {
    try (RawClient client = new RawClient(broker.port("CLEAR"))) {
      SaslHandshakeRequestData choice =
          new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256");
      assertThat(client.ask(ApiKeys.SASL_HANDSHAKE, 1, choice)).isNotNull();
      SaslAuthenticateResponseData first =
          authenticate(client, "n,,n=%s,r=abc%s".formatted(user, extension));
      String challenge = new String(first.authBytes(), StandardCharsets.UTF_8);
      String nonce = challenge.substring(0, challenge.indexOf(','));
      SaslAuthenticateResponseData last =
          authenticate(client, "c=biws,%s,p=%s".formatted(nonce, "A".repeat(43) + "="));
      return List.of(
          challenge.substring(nonce.length()),
          first.errorCode() + " " + first.errorMessage(),
          last.errorCode() + " " + last.errorMessage());
    }
  }

  private static SaslAuthenticateResponseData authenticate(RawClient client, String message)
      throws Exception {
    return (SaslAuthenticateResponseData)
        client.ask(
            ApiKeys.SASL_AUTHENTICATE,
            2,
            new SaslAuthenticateRequestData()
                .setAuthBytes(message.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void anUnauthenticatedClientCannotTellWhichUsersExist() throws Exception {
    List<String> known = guess("alice", "");
    List<String> unknown = guess("mallory", "");

    assertThat(unknown.subList(1, 3)).isEqualTo(known.subList(1, 3));
    assertThat(List.of(known.get(0), unknown.get(0)))
        .as("a salt like those of Kafka's clients, and the iterations of the other users")
        .allMatch(challenge -> challenge.matches(CHALLENGE));
    assertThat(guess("mallory", "")).as("the salt stays").isEqualTo(unknown);
    assertThat(guess("alice2", "").get(0)).isNotEqualTo(unknown.get(0));
  }

  @Test
  void anUnauthenticatedClientCannotTellWhichTokensExist() throws Exception {
    try (Admin admin = Admin.create(client("PLAIN", SecuredBroker.PASSWORD))) {
      String id = admin.createDelegationToken().delegationToken().get().tokenInfo().tokenId();

      List<String> known = guess(id, ",tokenauth=true");
      List<String> unknown = guess(id.substring(1), ",tokenauth=true");

      assertThat(unknown.subList(1, 3)).isEqualTo(known.subList(1, 3));
      assertThat(List.of(known.get(0), unknown.get(0)))
          .allMatch(challenge -> challenge.matches(CHALLENGE));
    }
  }

  @Test
  void scramUsersMaySendTheirPasswordOverTls() throws Exception {
    try (Admin admin = Admin.create(broker.client("OPEN"))) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "carol", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), "c")))
          .all()
          .get();
      Map<String, Object> carol = client("PLAIN", SecuredBroker.PASSWORD);
      carol.put("sasl.jaas.config", plain("carol", "c"));
      describeCluster(carol);
      carol.put("sasl.jaas.config", plain("carol", "d"));
      assertThatThrownBy(() -> describeCluster(carol))
          .hasCauseInstanceOf(SaslAuthenticationException.class);
      try (RawClient client = new RawClient(broker.port("CLEAR"))) {
        assertThat(
                client.ask(
                    ApiKeys.SASL_HANDSHAKE,
                    1,
                    new SaslHandshakeRequestData().setMechanism("PLAIN")))
            .isNotNull();
        assertThat(authenticate(client, "\0carol\0c").errorCode())
            .as("not without TLS")
            .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
      }
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialDeletion("carol", ScramMechanism.SCRAM_SHA_256)))
          .all()
          .get();
    }
  }

  private static String plain(String user, String password) {
    return "%s required username=\"%s\" password=\"%s\";"
        .formatted(PlainLoginModule.class.getName(), user, password);
  }

  private static SaslHandshakeResponseData handshake0(RawClient client) throws Exception {
    return (SaslHandshakeResponseData)
        client.ask(ApiKeys.SASL_HANDSHAKE, 0, new SaslHandshakeRequestData().setMechanism("PLAIN"));
  }

  private static ByteBuffer frame(String message) {
    byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(4 + bytes.length).putInt(bytes.length).put(bytes).flip();
  }

  @Test
  void anUnauthenticatedClientCannotAnnounceALargeRequest() throws Exception {
    try (RawClient client = new RawClient(broker.port("CLEAR"))) {
      client.sendBytes(ByteBuffer.allocate(4).putInt(600_000).rewind());

      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  private static Map<String, Object> client(String mechanism, String password) throws Exception {
    Map<String, Object> settings = new HashMap<>(broker.client("CLOSED"));
    settings.put("security.protocol", "SASL_SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", server.certificateText());
    if (mechanism.equals("OAUTHBEARER")) {
      settings.putAll(broker.tokens().clientSettings(broker.tokens().sign(claims("alice"))));
      return settings;
    }
    settings.put("sasl.mechanism", mechanism);
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.%s required username=\"alice\" password=\"%s\";"
            .formatted(
                mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule",
                password));
    return settings;
  }
}
