package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.fetch.PeerHandshake;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.wire.protocol.RequestEncoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose nodes know each other by certificates, and log in by SASL as well. */
@Tag("pre-merge")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterBrokerTlsTest {
  private static final long LIMIT_S = 120;

  /** For a connection that is accepted and has nothing to say. */
  private static final int SILENCE_MS = 1_000;

  private static final int REFUSAL_LIMIT_MS = 60_000;

  private Path directory;
  private List<StartedNode> nodes = List.of();
  private TestCertificate certificate;
  private int clusterPort;

  @BeforeAll
  void start(@TempDir Path parent) throws Exception {
    directory = parent;
    certificate = TestCertificate.make(directory, "CN=broker", "ip:127.0.0.1");
    clusterPort = FreePorts.next();
    nodes = StartedNode.together(List.of(settings(1), settings(2)));
  }

  @AfterAll
  void stop() {
    StartedNode.closeAll(nodes);
  }

  @Test
  void recordsAreReplicated() throws Exception {
    String servers = "127.0.0.1:" + port("OPEN");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "acks", "all"),
                new StringSerializer(),
                new StringSerializer())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("kept", 2, (short) 2).configs(Map.of("min.insync.replicas", "2"))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      for (int partition = 0; partition < 2; partition++) {
        assertThat(
                producer
                    .send(new ProducerRecord<>("kept", partition, null, "x".repeat(100_000)))
                    .get(LIMIT_S, TimeUnit.SECONDS)
                    .offset())
            .isZero();
      }
    }
  }

  @Test
  void onlyAProcessWithAValidCertificateCanJoinTheCluster() throws Exception {
    TestCertificate strange = TestCertificate.make(directory, "CN=broker", "ip:127.0.0.1");

    // The node may close the connection while the client still writes its part of the handshake.
    assertThatThrownBy(() -> firstByte(certificate.trusted(), REFUSAL_LIMIT_MS))
        .isInstanceOfAny(SSLException.class, SocketException.class)
        .isNotInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> firstByte(strange.keysAndTrust(certificate), REFUSAL_LIMIT_MS))
        .isInstanceOfAny(SSLException.class, SocketException.class)
        .isNotInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> firstByte(certificate.keysAndTrust(certificate), SILENCE_MS))
        .isInstanceOf(SocketTimeoutException.class);
    try (Socket plaintext = new Socket(InetAddress.getLoopbackAddress(), clusterPort)) {
      plaintext.getOutputStream().write("AKKA\1".getBytes(StandardCharsets.ISO_8859_1));
      assertThat(plaintext.getInputStream().readAllBytes()).doesNotContain('A');
    }
  }

  /** What the first node's remoting sends after a handshake. */
  private int firstByte(SSLContext client, int limitMs) throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            client.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), clusterPort)) {
      socket.setSoTimeout(REFUSAL_LIMIT_MS);
      socket.startHandshake();
      socket.setSoTimeout(limitMs);
      return socket.getInputStream().read();
    }
  }

  @Test
  void brokersMayEndTransactionsAtEachOther() throws Exception {
    String servers = "127.0.0.1:" + port("OPEN");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "transactional.id", "t"),
                new StringSerializer(),
                new StringSerializer())) {
      admin
          .createTopics(List.of(new NewTopic("transactions", Map.of(0, List.of(1), 1, List.of(2)))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      producer.initTransactions();
      // The second one begins when the markers of the first are written.
      for (int i = 0; i < 2; i++) {
        producer.beginTransaction();
        for (int partition = 0; partition < 2; partition++) {
          producer
              .send(new ProducerRecord<>("transactions", partition, null, "x"))
              .get(LIMIT_S, TimeUnit.SECONDS);
        }
        producer.commitTransaction();
      }
    }
  }

  @Test
  void aFollowerWithoutALoginIsRefused() throws Exception {
    try (Socket socket = connectToBrokers()) {
      send(socket, greeting("any"));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void aUserWithoutThePermissionOfBrokersIsRejectedAsAFollower() throws Exception {
    try (Socket socket = connectToBrokers()) {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      logIn(socket, in, "alice", "hers");
      ask(socket, in, ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());

      send(socket, greeting("any"));

      assertThat(in.read()).isEqualTo(-1);
    }
  }

  /** Without an authorizer, every client has that permission. */
  @Test
  void aUserWithThePermissionOfBrokersIsStillNoNode() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port("OPEN")));
        Socket socket = connectToBrokers()) {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      logIn(socket, in, "node", "its secret");

      send(socket, greeting(admin.describeCluster().clusterId().get(LIMIT_S, TimeUnit.SECONDS)));

      assertThat(PeerHandshake.readResponse(ByteBuffer.wrap(in.readNBytes(in.readInt()))).error())
          .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
    }
  }

  private static void logIn(Socket socket, DataInputStream in, String user, String password)
      throws IOException {
    ask(
        socket,
        in,
        ApiKeys.SASL_HANDSHAKE,
        1,
        new SaslHandshakeRequestData().setMechanism("PLAIN"));
    byte[] login = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
    ask(
        socket,
        in,
        ApiKeys.SASL_AUTHENTICATE,
        2,
        new SaslAuthenticateRequestData().setAuthBytes(login));
  }

  private Socket connectToBrokers() throws Exception {
    return certificate
        .trusted()
        .getSocketFactory()
        .createSocket(InetAddress.getLoopbackAddress(), port("BROKERS"));
  }

  private static ByteBuffer greeting(String clusterId) {
    ByteBuffer greeting =
        PeerHandshake.request(clusterId, new BrokerId(1), new FollowerId(new BrokerId(2), 1), 0, 0);
    return ByteBuffer.allocate(Integer.BYTES + greeting.remaining())
        .putInt(greeting.remaining())
        .put(greeting)
        .flip();
  }

  private static void ask(
      Socket socket, DataInputStream in, ApiKeys api, int version, ApiMessage request)
      throws IOException {
    send(socket, RequestEncoder.encode(api, (short) version, 1, "unknown", request));
    in.readFully(new byte[in.readInt()]);
  }

  private static void send(Socket socket, ByteBuffer frame) throws IOException {
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    socket.getOutputStream().write(bytes);
  }

  @Test
  void withoutATrustedAuthorityANodeDoesNotStart() {
    assertThatThrownBy(() -> StartedNode.of(settings(3, Map.of())))
        .hasMessageContaining("ssl.truststore.location");
  }

  private int port(String listener) {
    return nodes.get(0).port(listener);
  }

  private Settings settings(int id) throws Exception {
    return settings(id, Map.of("ssl.truststore.certificates", certificate.certificateText()));
  }

  private Settings settings(int id, Map<String, String> trust) throws Exception {
    Map<String, String> settings = new HashMap<>(trust);
    settings.put("node.id", "" + id);
    settings.put("log.dirs", directory.resolve("data-" + id).toString());
    settings.put("listeners", "OPEN://127.0.0.1:0,BROKERS://127.0.0.1:0");
    settings.put("listener.security.protocol.map", "OPEN:PLAINTEXT,BROKERS:SASL_SSL");
    settings.put("inter.broker.listener.name", "BROKERS");
    settings.put("controller.quorum.voters", "1@127.0.0.1:" + clusterPort);
    settings.put(
        "ritsem.cluster.address", "127.0.0.1:" + (id == 1 ? clusterPort : FreePorts.next()));
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", certificate.pemFile().toString());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    settings.put(
        "listener.name.brokers.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"node\" password=\"its secret\" user_node=\"its secret\""
            + " user_alice=\"hers\";");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:node;User:ANONYMOUS");
    return NodeSettings.of(settings);
  }
}
