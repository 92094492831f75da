package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes in this JVM with the settings of the files that Apache Kafka 4 is installed with. They have
 * addresses of controllers, and no ids.
 */
@Tag("pre-merge")
@Timeout(600)
class KafkaSettingsFilesTest {
  private static final long LIMIT_S = 180;

  private static final String CONTROLLER =
      """
      process.roles=controller
      node.id=%d
      controller.quorum.bootstrap.servers=%s
      listeners=CONTROLLER://:%d
      advertised.listeners=CONTROLLER://localhost:%3$d
      controller.listener.names=CONTROLLER
      log.dirs=%s
      """;

  private static final String BROKER =
      """
      process.roles=broker
      node.id=%d
      controller.quorum.bootstrap.servers=%s
      listeners=PLAINTEXT://localhost:%d
      inter.broker.listener.name=PLAINTEXT
      advertised.listeners=PLAINTEXT://localhost:%3$d
      controller.listener.names=CONTROLLER
      listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
      log.dirs=%s
      """;

  private static final String SERVER =
      """
      process.roles=broker,controller
      node.id=%d
      controller.quorum.bootstrap.servers=%s
      listeners=PLAINTEXT://:%d,CONTROLLER://:%d
      inter.broker.listener.name=PLAINTEXT
      advertised.listeners=PLAINTEXT://localhost:%3$d,CONTROLLER://localhost:%4$d
      controller.listener.names=CONTROLLER
      log.dirs=%s
      """;

  /** Follows a file, and replaces its protocols. */
  private static final String TLS =
      """
      listener.security.protocol.map=CONTROLLER:SSL,PLAINTEXT:SSL
      inter.broker.listener.name=PLAINTEXT
      listener.name.controller.ssl.client.auth=required
      ssl.keystore.type=PEM
      ssl.keystore.location=%s
      ssl.truststore.type=PKCS12
      ssl.truststore.location=%s
      ssl.truststore.password=%s
      """;

  @TempDir Path data;

  private List<StartedNode> running = List.of();

  @AfterEach
  void stopAll() {
    StartedNode.closeAll(running);
    running = List.of();
  }

  @Test
  void aControllerAndABrokerFormACluster() throws Exception {
    int controller = portBelow(FreePorts.next());
    int broker = portBelow(FreePorts.next());
    String servers = "localhost:" + controller;
    startAll(
        BROKER.formatted(2, servers, broker, data.resolve("2")),
        CONTROLLER.formatted(1, servers, controller, data.resolve("1")));

    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "localhost:" + broker))) {
      write(admin, "localhost:" + broker);
      assertThat(admin.describeCluster().nodes().get())
          .as("clients do not see a node that is only a controller")
          .extracting(Node::id)
          .containsExactly(2);
      assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters())
          .extracting(QuorumInfo.ReplicaState::replicaId)
          .containsExactly(1);
    }
  }

  @Test
  void severalVotersNeedOnlyTheirAddresses() throws Exception {
    List<Integer> controllers = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    List<Integer> clients = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    String servers =
        "localhost:%d,localhost:%d,localhost:%d".formatted(controllers.toArray(Object[]::new));
    List<String> files = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      files.add(
          SERVER.formatted(
              id, servers, clients.get(id - 1), controllers.get(id - 1), data.resolve("" + id)));
    }
    startAll(files.toArray(String[]::new));
    String clusterId = running.get(0).node().clusterId();
    assertThat(running).extracting(node -> node.node().clusterId()).containsOnly(clusterId);
    stopAll();

    // Without the first one, a majority knows the voters from the start before.
    startAll(files.get(1), files.get(2));
    assertThat(running).extracting(node -> node.node().clusterId()).containsOnly(clusterId);
    String bootstrap = "localhost:" + clients.get(1);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      write(admin, bootstrap);
    }
  }

  @Test
  void theSecondPortOfAControllerDemandsCertificatesIfItsListenerDoes() throws Exception {
    TestCertificate certificate = TestCertificate.make(data, "CN=node", "dns:localhost");
    String tls =
        TLS.formatted(certificate.pemFile(), certificate.trustStore(), TestCertificate.PASSWORD);
    int second = FreePorts.next();
    int controller = portBelow(second);
    String servers = "localhost:" + controller;
    startAll(
        BROKER.formatted(2, servers, portBelow(FreePorts.next()), data.resolve("2")) + tls,
        CONTROLLER.formatted(1, servers, controller, data.resolve("1")) + tls);

    try (Admin anonymous =
        Admin.create(
            Map.of(
                "bootstrap.servers", "localhost:" + second,
                "security.protocol", "SSL",
                "ssl.enabled.protocols", "TLSv1.2",
                "ssl.protocol", "TLSv1.2",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.certificates", certificate.certificateText()))) {
      assertThatThrownBy(() -> anonymous.describeCluster().clusterId().get())
          .hasCauseInstanceOf(SslAuthenticationException.class);
    }
  }

  /** A node with one role has a second port, which follows from the one in its file. */
  private static int portBelow(int second) {
    return second - 16_429;
  }

  private static void write(Admin admin, String bootstrap) throws Exception {
    admin.createTopics(List.of(new NewTopic("rides", 1, (short) 1))).all().get();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", bootstrap),
            new StringSerializer(),
            new StringSerializer())) {
      assertThat(
              producer
                  .send(new ProducerRecord<>("rides", "a ride"))
                  .get(LIMIT_S, TimeUnit.SECONDS)
                  .offset())
          .isZero();
    }
  }

  private void startAll(String... files) throws IOException {
    List<Settings> settings = new ArrayList<>();
    for (String file : files) {
      settings.add(settings(file));
    }
    running = StartedNode.together(settings);
  }

  private Settings settings(String properties) throws IOException {
    Path file = Files.createTempFile(data, "kafka", ".properties");
    Files.writeString(file, properties);
    SettingsLoader loader = NodeSettings.loader();
    return loader.file(file).load().settings();
  }
}
