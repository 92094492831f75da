package dev.ritsem.broker.security;

import static dev.ritsem.broker.security.TestCertificate.PASSWORD;
import static dev.ritsem.testing.Patience.await;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.wire.protocol.RequestEncoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's clients at one node that has a TLS listener for each form of keys. */
@Tag("pre-merge")
@Timeout(180)
class TlsListenersTest {
  private static final String SERVER_LOG = "dev.ritsem.broker.server.SocketServer";

  /** More than one TLS record and one socket buffer can hold. */
  private static final List<String> VALUES =
      IntStream.range(0, 500).mapToObj(i -> i + "x".repeat(2_000)).toList();

  @TempDir private static Path directory;
  private static TestCertificate server;
  private static TestCertificate client;
  private static TestCertificate nameless;
  private static Path replaceable;
  private static SecuredBroker broker;

  @BeforeAll
  static void start() throws Exception {
    server = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");
    client = TestCertificate.make(directory, "CN=billing,OU=shop", "dns:billing");
    nameless = TestCertificate.make(directory, "CN=nameless", "dns:nameless");
    replaceable = Files.copy(server.pemFile(), directory.resolve("replaceable.pem"));
    Map<String, String> settings = new HashMap<>();
    settings.put(
        "listener.security.protocol.map",
        "OPEN:PLAINTEXT,JKS:SSL,PKCS12:SSL,FILE:SSL,TEXT:SSL,MUTUAL:SSL");
    for (String type : List.of("JKS", "PKCS12")) {
      String prefix = "listener.name." + type.toLowerCase(Locale.ROOT) + ".ssl.keystore.";
      settings.put(prefix + "type", type);
      settings.put(prefix + "location", server.keyStore(type).toString());
      settings.put(prefix + "password", PASSWORD);
    }
    settings.put("listener.name.jks.ssl.provider", "SunJSSE");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("listener.name.file.ssl.keystore.location", replaceable.toString());
    settings.put("listener.name.text.ssl.keystore.key", server.keyText());
    settings.put("listener.name.text.ssl.keystore.certificate.chain", server.certificateText());
    settings.put("listener.name.mutual.ssl.keystore.location", server.pemFile().toString());
    settings.put("listener.name.mutual.ssl.client.auth", "required");
    settings.put("listener.name.mutual.ssl.truststore.type", "PEM");
    settings.put(
        "listener.name.mutual.ssl.truststore.certificates",
        client.certificateText() + nameless.certificateText());
    settings.put("listener.name.mutual.ssl.principal.mapping.rules", "RULE:^CN=(b.*?),OU=.*$/$1/U");
    broker =
        SecuredBroker.start(directory, settings, "OPEN", "JKS", "PKCS12", "FILE", "TEXT", "MUTUAL");
  }

  @AfterAll
  static void stop() {
    broker.stop();
  }

  @ParameterizedTest
  @ValueSource(strings = {"JKS", "PKCS12", "FILE", "TEXT"})
  void recordsAreSentAndReceivedWithEachFormatOfKeys(String listener) throws Exception {
    Map<String, Object> settings = trusting(listener);

    broker.write(settings, "encrypted-" + listener, VALUES);

    assertThat(broker.read(settings, "encrypted-" + listener, VALUES.size())).isEqualTo(VALUES);
  }

  @Test
  void aClientWithARequiredCertificateIsAccepted() throws Exception {
    Map<String, Object> settings = trusting("MUTUAL");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", client.pemFile().toString());

    broker.write(settings, "mutual", List.of("first"));

    assertThat(broker.read(settings, "mutual", 1)).containsExactly("first");
  }

  @Test
  void theCertificateNamesTheClient() throws Exception {
    assertLogged(
        () -> sendGarbage(client),
        line ->
            assertThat(line).startsWith("Closing the connection from User:BILLING at /127.0.0."));
  }

  @Test
  void aClientWithoutTheRequiredCertificateIsRejected() throws Exception {
    assertLogged(
        () ->
            assertThatThrownBy(() -> describeCluster(trusting("MUTUAL")))
                .hasCauseInstanceOf(SslAuthenticationException.class),
        line ->
            assertThat(line)
                .startsWith("Closing the connection from /127.0.0.1:")
                .containsPattern(
                    " on MUTUAL: the TLS handshake failed: (Empty client certificate chain|peer did"
                        + " not return a certificate)"));
  }

  @Test
  void aClientWhoseCertificateMatchesNoRuleIsRejected() throws Exception {
    assertLogged(
        () -> sendGarbage(nameless),
        line ->
            assertThat(line)
                .contains("cannot derive a principal from its certificate")
                .contains("CN=nameless"));
  }

  private static void sendGarbage(TestCertificate certificate) throws Exception {
    try (SSLSocket socket = connect("MUTUAL", certificate.keysAndTrust(server))) {
      socket.getOutputStream().write(new byte[] {-1, -1, -1, -1});
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException e) {
      // Closed by the server before it had read everything.
    }
  }

  /**
   * Unauthenticated clients get only a few lines a second, so the attempt is made until it has one.
   */
  private static void assertLogged(ThrowingRunnable attempt, Consumer<String> line) {
    try (CapturedLog log = new CapturedLog(SERVER_LOG)) {
      awaitAsserted(() -> {
        attempt.run();
        assertThat(log.lines()).anySatisfy(line);
      });
    }
  }

  /** The listener JKS has the JDK's engine, which would renegotiate any number of times. */
  @Test
  void aClientThatRenegotiatesIsDisconnected() {
    assertLogged(
        TlsListenersTest::renegotiate,
        line -> assertThat(line).contains("TLS renegotiation is not supported"));
  }

  private static void renegotiate() throws Exception {
    ByteBuffer request =
        RequestEncoder.encode(
            ApiKeys.API_VERSIONS, (short) 0, 1, null, new ApiVersionsRequestData());
    byte[] frame = new byte[request.remaining()];
    request.get(frame);
    try (SSLSocket socket =
        (SSLSocket)
            server
                .trusted()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), broker.port("JKS"))) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      DataInputStream responses = new DataInputStream(socket.getInputStream());
      socket.getOutputStream().write(frame);
      responses.readFully(new byte[responses.readInt()]);

      assertThatThrownBy(
              () -> {
                socket.startHandshake();
                socket.getOutputStream().write(frame);
                responses.readInt();
              })
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aClientWithoutTlsGetsNoAlertThatItWouldReadAsALength() throws Exception {
    assertLogged(
        () -> {
          try (RawClient plain = new RawClient(broker.port("JKS"))) {
            plain.send(ApiKeys.METADATA, 9, new MetadataRequestData());
            assertThat(plain.isClosedByServer()).isTrue();
          }
        },
        line ->
            assertThat(line)
                .contains(
                    "on JKS: the client is not using TLS; it must set security.protocol=SSL"));
  }

  @Test
  void aTlsClientAtAPlaintextListenerIsNamedInTheLog() throws Exception {
    assertLogged(
        () ->
            assertThatThrownBy(() -> connect("OPEN", server.trusted()).close())
                .isInstanceOf(IOException.class),
        line ->
            assertThat(line).contains("on OPEN: the peer uses TLS, but this listener does not"));
  }

  @Test
  void aChangedKeyFileIsUsedForNewConnections() throws Exception {
    TestCertificate renewed = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");

    Files.copy(renewed.pemFile(), replaceable, StandardCopyOption.REPLACE_EXISTING);

    await(() -> shows("FILE", renewed));
    Files.copy(server.pemFile(), replaceable, StandardCopyOption.REPLACE_EXISTING);
    await(() -> shows("FILE", server));
  }

  @Test
  void secretsAreNotDescribed() throws Exception {
    try (Admin admin = Admin.create(broker.client("OPEN"))) {
      ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, "1");
      List<ConfigEntry> entries =
          List.copyOf(
              Objects.requireNonNull(admin.describeConfigs(List.of(node)).all().get().get(node))
                  .entries());

      assertThat(entries)
          .filteredOn(entry -> entry.name().matches(".*(password|keystore.key)"))
          .extracting(ConfigEntry::name)
          .contains(
              "listener.name.jks.ssl.keystore.password", "listener.name.text.ssl.keystore.key");
      assertThat(entries)
          .filteredOn(entry -> entry.name().matches(".*(password|keystore.key)"))
          .allSatisfy(entry -> {
            assertThat(entry.isSensitive()).isTrue();
            assertThat(entry.value()).isNull();
          });
      assertThat(entries.toString()).doesNotContain(PASSWORD).doesNotContain("PRIVATE");
    }
  }

  private static boolean shows(String listener, TestCertificate certificate) throws Exception {
    try {
      connect(listener, certificate.trusted()).close();
      return true;
    } catch (SSLHandshakeException e) {
      return false;
    }
  }

  private static SSLSocket connect(String listener, SSLContext context) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), broker.port(listener));
    try {
      socket.startHandshake();
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    return socket;
  }

  private static void describeCluster(Map<String, Object> settings) throws Exception {
    try (Admin admin = Admin.create(settings)) {
      admin.describeCluster().nodes().get();
    }
  }

  private static Map<String, Object> trusting(String listener) throws Exception {
    Map<String, Object> settings = broker.client(listener);
    settings.put("security.protocol", "SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", server.certificateText());
    return settings;
  }
}
