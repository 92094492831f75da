package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.internal.transport.PropertiesConnector;
import dev.ritsem.client.internal.transport.TcpConnector;
import dev.ritsem.wire.transport.ConnectionSecurity;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams over connections that are encrypted, and whose brokers want to know who comes. */
@Tag("pre-merge")
@Timeout(120)
class SecuredStreamsTest {
  /** More than one TLS record and one socket buffer can hold. */
  private static final List<String> VALUES =
      IntStream.range(0, 2_000).mapToObj(i -> i + "x".repeat(1_000)).toList();

  @TempDir private static Path directory;
  private static ActorSystem system;
  private static SecuredNode node;

  @BeforeAll
  static void start() throws Exception {
    system =
        ActorSystem.create(
            "secured",
            ConfigFactory.parseString("akka.loglevel = OFF, akka.stdout-loglevel = OFF")
                .withFallback(ConfigFactory.load()));
    node = new SecuredNode(directory);
    node.changeScramPassword(SecuredNode.PASSWORD);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
    system.terminate();
    get(system.getWhenTerminated());
  }

  @Test
  void recordsAreSentAndReceivedOverTls() throws Exception {
    TcpConnector connector =
        TcpConnector.secured(node.sslServers(), ConnectionSecurity.ssl(node.trusting()));

    write(connector, "encrypted", VALUES);

    assertThat(read(connector, "encrypted")).isEqualTo(VALUES);
  }

  @Test
  void aClientWithValidCredentialsConnects() throws Exception {
    TcpConnector connector =
        TcpConnector.secured(
            node.saslSslServers(),
            ConnectionSecurity.ssl(node.trusting())
                .withSaslPlain(SecuredNode.USERNAME, SecuredNode.PASSWORD));

    write(connector, "authenticated", VALUES);

    assertThat(read(connector, "authenticated")).isEqualTo(VALUES);
  }

  @Test
  void theHistoryOfChangesNamesTheUser() throws Exception {
    Map<String, Object> properties = new HashMap<>(node.properties("PLAIN", SecuredNode.PASSWORD));
    properties.put("client.id", "rollout");
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "invoices");
    try (org.apache.kafka.clients.admin.Admin admin =
        org.apache.kafka.clients.admin.Admin.create(properties)) {
      admin.createTopics(List.of(new NewTopic("invoices", 1, (short) 1))).all().get();
      admin
          .incrementalAlterConfigs(
              Map.of(
                  topic,
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("retention.ms", "5000"), AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }

    assertThat(node.console("/api/changes?search=rollout"))
        .contains("invoices", "created with 1 partition", "retention.ms: default → 5000")
        .contains("User:billing (rollout, 127.0.0.1)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "OAUTHBEARER"})
  void thePropertiesOfKafkasClientsAreSufficient(String mechanism) throws Exception {
    Map<String, String> properties = node.properties(mechanism, SecuredNode.PASSWORD);
    String topic = "by-properties-" + mechanism;

    get(
        Source.from(VALUES)
            .map(value -> new ProducerRecord<String, String>(topic, value))
            .runWith(
                Producer.sink(
                    ProducerSettings.create(
                        properties, new StringSerializer(), new StringSerializer())),
                system));

    assertThat(
            read(
                ConsumerSettings.create(
                    properties, new StringDeserializer(), new StringDeserializer()),
                topic))
        .isEqualTo(VALUES);
  }

  @ParameterizedTest
  @CsvSource({
    "PLAIN, Authentication failed: Invalid username or password",
    "SCRAM-SHA-256, Authentication failed due to invalid credentials with SASL mechanism"
  })
  void aWrongPasswordFailsProducersConsumersAndAdminsImmediately(String mechanism, String reason)
      throws Exception {
    Map<String, String> properties = node.properties(mechanism, "guess");
    List<ThrowingCallable> clients =
        List.of(
            () ->
                get(
                    Source.single(new ProducerRecord<String, String>("unreached", "value"))
                        .runWith(
                            Producer.sink(
                                ProducerSettings.create(
                                    properties, new StringSerializer(), new StringSerializer())),
                            system)),
            () ->
                get(
                    Consumer.committableSource(
                            ConsumerSettings.create(
                                    properties, new StringDeserializer(), new StringDeserializer())
                                .withGroupId("unreached"),
                            Subscriptions.topics("unreached"))
                        .runWith(Sink.ignore(), system)),
            () -> get(Admin.create(AdminSettings.create(properties), system).describeCluster()));

    // Well below the minute for which brokers may be unavailable.
    assertThat(clients)
        .allSatisfy(client ->
            assertThatThrownBy(client)
                .cause()
                .isInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("guess"));
  }

  @Test
  void aSessionIsRenewedOnTheSameConnection() throws Exception {
    List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    AtomicLong aheadMs = new AtomicLong();
    SendProducer<String, String> producer =
        SendProducer.create(scramProducer(aheadMs).withConnectionListener(events::add), system);
    try {
      get(producer.send(new ProducerRecord<>("renewed", "first")));
      int connected = events.size();
      aheadMs.addAndGet(SecuredNode.SESSION_MS * 9 / 10);
      get(producer.send(new ProducerRecord<>("renewed", "second")));
      assertThat(events).hasSize(connected);
    } finally {
      producer.close();
    }
  }

  @Test
  void aSessionEndsWhenThePasswordHasChanged() throws Exception {
    AtomicLong aheadMs = new AtomicLong();
    SendProducer<String, String> producer = SendProducer.create(scramProducer(aheadMs), system);
    try {
      get(producer.send(new ProducerRecord<>("renewed", "first")));
      node.changeScramPassword("another secret");
      aheadMs.addAndGet(SecuredNode.SESSION_MS * 9 / 10);
      assertThatThrownBy(() -> get(producer.send(new ProducerRecord<>("renewed", "second"))))
          .hasRootCauseInstanceOf(SaslAuthenticationException.class);
    } finally {
      node.changeScramPassword(SecuredNode.PASSWORD);
      producer.close();
    }
  }

  private ProducerSettings<String, String> scramProducer(AtomicLong aheadMs) throws Exception {
    return ProducerSettings.create(
            node.properties("SCRAM-SHA-256", SecuredNode.PASSWORD),
            new StringSerializer(),
            new StringSerializer())
        .withClock(aheadBy(aheadMs));
  }

  private static Clock aheadBy(AtomicLong ms) {
    return new Clock() {
      @Override
      public long nowMs() {
        return SystemClock.INSTANCE.nowMs() + ms.get();
      }

      @Override
      public long nanoTime() {
        return SystemClock.INSTANCE.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms.get());
      }
    };
  }

  @Test
  void settingsThatCannotBeUsedAreNamedWithoutTheirSecrets() {
    ConsumerSettings<String, String> settings =
        ConsumerSettings.create(new StringDeserializer(), new StringDeserializer());

    assertThatThrownBy(() -> settings.withProperty("security.protocol", "SASL"))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("SASL_SSL");
    assertThatThrownBy(() -> settings.withProperty("sasl.jaas.confg", "password=hunter2"))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("sasl.jaas.confg")
        .hasMessageNotContaining("hunter2");
    assertThatThrownBy(() ->
            get(
                Consumer.plainSource(
                        settings
                            .withProperty("security.protocol", "SASL_SSL")
                            .withProperty("sasl.mechanism", "PLAIN")
                            .withProperty("sasl.jaas.config", "Module password=hunter2"),
                        Subscriptions.topics("unreached"))
                    .runWith(Sink.ignore(), system)))
        .hasMessageContaining("security.protocol=SASL_SSL cannot be used")
        .hasMessageNotContaining("hunter2");
    assertThat(new PropertiesConnector("a:1", Map.of("sasl.jaas.config", "hunter2")))
        .hasToString("PropertiesConnector[a:1]");
  }

  @Test
  void aCertificateThatIsNotTrustedFailsTheStreamAndIsNamed() throws Exception {
    assertFails(node.sslServers(), ConnectionSecurity.ssl(SSLContext.getDefault()))
        .hasMessageContaining("unable to find valid certification path");
  }

  @Test
  void aCertificateOfAnotherHostFailsTheStreamAndIsNamed() throws Exception {
    assertFails(node.elsewhereServers(), ConnectionSecurity.ssl(node.trustingElsewhere()))
        .hasMessageContaining("subject alternative names matching IP address 127.0.0.1");
  }

  @Test
  void aWrongPasswordFailsTheStreamWithTheBrokersMessage() throws Exception {
    assertFails(
            node.saslSslServers(),
            ConnectionSecurity.ssl(node.trusting()).withSaslPlain(SecuredNode.USERNAME, "guess"))
        .hasMessageContaining("Authentication failed: Invalid username or password");
  }

  @Test
  void aListenerWithoutSaslFailsAStreamWithCredentials() throws Exception {
    assertFails(
            node.sslServers(),
            ConnectionSecurity.ssl(node.trusting())
                .withSaslPlain(SecuredNode.USERNAME, SecuredNode.PASSWORD))
        .hasMessageContaining("PLAIN");
  }

  @Test
  void invalidCredentialsAreRejectedImmediately() {
    assertThatThrownBy(() -> ConnectionSecurity.PLAINTEXT.withSaslPlain("", "secret"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("user name");
    assertThatThrownBy(() -> ConnectionSecurity.PLAINTEXT.withSaslPlain("billing", "a\0b"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("password")
        .hasMessageNotContaining("a\0b");
  }

  private static AbstractThrowableAssert<?, ?> assertFails(
      String servers, ConnectionSecurity security) {
    ConsumerSettings<String, String> settings = consuming(TcpConnector.secured(servers, security));
    return assertThatThrownBy(() ->
            get(
                Consumer.plainSource(settings, Subscriptions.topics("unreached"))
                    .runWith(Sink.ignore(), system)))
        .cause()
        .isInstanceOf(AuthenticationException.class);
  }

  private static void write(TcpConnector connector, String topic, List<String> values)
      throws Exception {
    get(
        Source.from(values)
            .map(value -> new ProducerRecord<String, String>(topic, value))
            .runWith(
                Producer.sink(
                    ProducerSettings.create(new StringSerializer(), new StringSerializer())
                        .withConnector(connector)),
                system));
  }

  private static List<String> read(TcpConnector connector, String topic) throws Exception {
    return read(consuming(connector), topic);
  }

  private static List<String> read(ConsumerSettings<String, String> settings, String topic)
      throws Exception {
    return get(
        Consumer.plainSource(
                settings,
                Subscriptions.topics(topic)
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), system));
  }

  private static ConsumerSettings<String, String> consuming(TcpConnector connector) {
    return ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
        .withConnector(connector);
  }
}
