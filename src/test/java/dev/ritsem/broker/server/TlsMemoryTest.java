package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TlsRecords;
import io.netty.channel.EventLoop;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that make TLS hold memory or take time. */
@Tag("pre-merge")
@Timeout(120)
class TlsMemoryTest {
  private static final Duration STOP = Duration.ofSeconds(5);
  private static final Map<String, String> JDK_ENGINE = Map.of("ssl.provider", "SunJSSE");

  private static final int CONNECTION_BYTES = 16_384;

  /** For the connections of known clients. */
  private static final int MEMORY_BYTES = 300_000;

  /** One handshake with a large certificate fits, or two with a huge hello. */
  private static final int BEFORE_LOGIN_BYTES = 1_850_000;

  @TempDir private static Path directory;
  private static TestCertificate usual;
  private static TestCertificate large;
  private static TestCertificate tooLarge;

  private final EventLoops loops = EventLoops.of(1);
  private final List<SSLSocket> clients = new ArrayList<>();
  private final List<Socket> unencrypted = new ArrayList<>();
  private @Nullable SocketServer started;

  @BeforeAll
  static void makeCertificates() throws Exception {
    usual = certificate(1);
    large = certificate(500);
    tooLarge = certificate(600);
  }

  /** Each name takes 60 bytes. */
  private static TestCertificate certificate(int names) throws Exception {
    return TestCertificate.make(
        directory,
        "CN=names" + names,
        String.join(",", Collections.nCopies(names, "dns:" + "n".repeat(58))));
  }

  @AfterEach
  void stop() throws IOException {
    server().stop(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    loops.close(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    closeClients();
  }

  private void closeClients() throws IOException {
    for (SSLSocket client : clients) {
      client.close();
    }
    for (Socket client : unencrypted) {
      client.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SSL", "SASL_SSL"})
  void certificatesAreCharged(String protocol) throws Exception {
    // The clock stands still, because the time limit of a login also closes connections.
    start(protocol, Map.of(), new ManualClock(0), () -> {});
    SSLSocket modest = connect(usual);
    ask(modest);
    int all = 1 + fillUp(protocol);
    await("all are connected", () -> server().connectionCount() == all);
    ask(modest);
    assertThat(server().counters().connectionsClosedFaulty()).isZero();
    closeClients();
    await("all have gone", () -> server().connectionCount() == 0);

    // Its handshake comes first: an unfinished one is charged far more than a certificate.
    ask(connect(large));
    assertThat(server().counters().connectionsClosedFaulty()).isZero();
    fillUp(protocol);

    await("some are closed", () -> server().counters().connectionsClosedFaulty() > 0);
  }

  /**
   * Adds connections to the first one until 36 to 52 KB of its budget are left. That is more than
   * the bytes of the large certificate, and less than its parsed size.
   */
  private int fillUp(String protocol) throws Exception {
    boolean isKnown = protocol.equals("SSL");
    int more = ((isKnown ? MEMORY_BYTES : BEFORE_LOGIN_BYTES) - 36_000) / CONNECTION_BYTES - 1;
    for (int i = 0; i < more; i++) {
      if (isKnown) {
        ask(connect(usual));
      } else {
        unencrypted.add(new Socket(InetAddress.getLoopbackAddress(), server().port("TLS")));
      }
    }
    return more;
  }

  @Test
  void aHugeHelloIsChargedWhileTheHandshakeIsUnfinished() throws Exception {
    start("SSL", JDK_ENGINE);

    try (Socket ordinary = new Socket(InetAddress.getLoopbackAddress(), server().port("TLS"))) {
      ordinary.getOutputStream().write(usual.hello(1));
      for (int i = 0; i < 4; i++) {
        Socket huge = new Socket(InetAddress.getLoopbackAddress(), server().port("TLS"));
        unencrypted.add(huge);
        huge.getOutputStream().write(usual.hello(7_000));
      }

      await("two are closed", () -> server().counters().connectionsClosedFaulty() == 2);
      ordinary.getOutputStream().write(new byte[100]);
      await(
          "the ordinary one is still read",
          () -> server().counters().connectionsClosedFaulty() == 3);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHelloMayComeInFragmentsButNotInTinyOnes(boolean jdkEngine) throws Exception {
    start("SSL", jdkEngine ? JDK_ENGINE : Map.of(), new ManualClock(0), () -> {});
    for (int recordBytes : new int[] {512, 1}) {
      Socket client = new Socket(InetAddress.getLoopbackAddress(), server().port("TLS"));
      unencrypted.add(client);
      client.getOutputStream().write(TlsRecords.split(usual.hello(500), recordBytes));
    }

    assertThat(unencrypted.get(0).getInputStream().read()).as("a handshake record").isEqualTo(22);
    InputStream refused = unencrypted.get(1).getInputStream();
    assertThatThrownBy(() -> new DataInputStream(refused).readByte())
        .isInstanceOf(IOException.class);
    await("it is counted", () -> server().counters().connectionsClosedFaulty() == 1);
  }

  @ParameterizedTest
  @CsvSource({"SASL_SSL, 512, true", "SASL_SSL, 1, false", "SSL, 1, true"})
  void tinyRecordsNeedALogin(String protocol, int recordBytes, boolean isAnswered)
      throws Exception {
    start(protocol, Map.of());
    SSLSocket client = connect(usual);
    ask(client);
    ByteBuffer request =
        RequestEncoder.encode(
            ApiKeys.API_VERSIONS, (short) 0, 1, "c".repeat(1_000), new ApiVersionsRequestData());

    IOException failure =
        catchIOException(() -> {
          while (request.hasRemaining()) {
            byte[] part = new byte[Math.min(recordBytes, request.remaining())];
            request.get(part);
            client.getOutputStream().write(part);
          }
          readResponse(client);
        });

    assertThat(failure == null).isEqualTo(isAnswered);
  }

  @Test
  void incompleteRecordsAreCharged() throws Exception {
    start("SSL", Map.of());
    byte[] incomplete = ByteBuffer.allocate(60_000).put(new byte[] {23, 3, 3, -1, -1}).array();

    for (int i = 0; i < 6; i++) {
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), server().port("TLS"));
      unencrypted.add(socket);
      SSLSocket client =
          (SSLSocket)
              usual
                  .keysAndTrust(usual)
                  .getSocketFactory()
                  .createSocket(socket, "localhost", socket.getPort(), true);
      clients.add(client);
      // Its own connection may be the one that is closed.
      var _ =
          catchIOException(() -> {
            ask(client);
            socket.getOutputStream().write(incomplete);
          });
    }

    await("some are closed", () -> server().counters().connectionsClosedFaulty() > 0);
  }

  @Test
  void certificatesOver32KbAreRefused() throws Exception {
    start("SSL", Map.of());

    ask(connect(large));
    try (CapturedLog log = new CapturedLog(SocketServer.class.getName())) {
      // The client fails even if the node does not: its session ticket is as large.
      assertThatThrownBy(() -> ask(connect(tooLarge))).isInstanceOf(IOException.class);
      await("it is closed", () -> server().connectionCount() == 1);

      assertThat(log.lines()).anyMatch(line -> line.contains("the TLS handshake failed"));
    }
  }

  @Test
  void aClientThatUpdatesKeysAndDoesNotReadIsDisconnected() throws Exception {
    start("SSL", JDK_ENGINE);
    SSLSocket client = connect(usual);

    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 200_000; i++) {
                client.startHandshake();
              }
            })
        .isInstanceOf(IOException.class);
    await("it is counted", () -> server().counters().connectionsClosedFaulty() == 1);
  }

  @Test
  void aClientThatReadsMayUpdateKeysWithoutEnd() throws Exception {
    start("SSL", JDK_ENGINE);
    SSLSocket client = connect(usual);

    for (int i = 0; i < 300; i++) {
      client.startHandshake();
      ask(client);
    }

    assertThat(server().counters().connectionsClosedFaulty()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void slowReadsBeforeALoginTakeTurns(boolean jdkEngine) throws Exception {
    ManualClock clock = new ManualClock(0);
    EventLoop loop = loops.group().next();
    CompletableFuture<Long> firstRoundMs = new CompletableFuture<>();
    start(
        "SASL_SSL",
        jdkEngine ? JDK_ENGINE : Map.of(),
        clock,
        () -> {
          var _ =
              loop.schedule(() -> firstRoundMs.complete(clock.nowMs()), 0, TimeUnit.NANOSECONDS);
          clock.advanceMs(300);
        });
    for (int i = 0; i < 8; i++) {
      connect(usual).startHandshake();
    }

    loop.submit(
            () -> {
              for (SSLSocket client : clients) {
                sendRequest(client);
              }
              return true;
            })
        .get();

    for (SSLSocket client : clients) {
      readResponse(client);
    }
    assertThat(firstRoundMs.get()).isLessThan(1_000);
  }

  private SocketServer server() {
    return Objects.requireNonNull(started);
  }

  private void start(String protocol, Map<String, String> more) throws Exception {
    start(protocol, more, SystemClock.INSTANCE, () -> {});
  }

  private void start(String protocol, Map<String, String> more, Clock clock, Runnable onRequest)
      throws Exception {
    Map<String, String> given = new HashMap<>(more);
    given.put("listeners", "TLS://127.0.0.1:0");
    given.put("listener.security.protocol.map", "TLS:" + protocol);
    given.put("listener.name.tls.ssl.client.auth", "required");
    given.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
    given.put("ssl.keystore.type", "PEM");
    given.put("ssl.keystore.location", usual.pemFile().toString());
    given.put("ssl.truststore.type", "PEM");
    given.put(
        "ssl.truststore.certificates",
        usual.certificateText() + large.certificateText() + tooLarge.certificateText());
    given.put("queued.max.request.bytes", String.valueOf(8 * BEFORE_LOGIN_BYTES));
    Settings settings = NodeSettings.of(given);
    started =
        new SocketServer(
            SocketServerSettings.of(settings), loops, new MemoryBudget(MEMORY_BYTES), clock);
    server().secure(settings, (user, mechanism) -> null);
    server().bind();
    server()
        .serve(
            new RequestDispatcher(
                Map.of(
                    ApiKeys.API_VERSIONS,
                    HeldHandler.<ApiVersionsRequestData>answering(
                        ApiKeys.API_VERSIONS,
                        (request, reply) -> {
                          onRequest.run();
                          reply.send(new ApiVersionsResponseData());
                        })),
                RequestServices.NONE));
  }

  private SSLSocket connect(TestCertificate shown) throws Exception {
    SSLSocket client = (SSLSocket) shown.keysAndTrust(usual).getSocketFactory().createSocket();
    clients.add(client);
    client.setReceiveBufferSize(4_096);
    client.setTcpNoDelay(true);
    client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server().port("TLS")));
    return client;
  }

  private static void ask(SSLSocket client) throws IOException {
    sendRequest(client);
    readResponse(client);
  }

  private static void sendRequest(SSLSocket client) throws IOException {
    ByteBuffer request =
        RequestEncoder.encode(
            ApiKeys.API_VERSIONS, (short) 0, 1, null, new ApiVersionsRequestData());
    byte[] frame = new byte[request.remaining()];
    request.get(frame);
    client.getOutputStream().write(frame);
  }

  private static void readResponse(SSLSocket client) throws IOException {
    DataInputStream responses = new DataInputStream(client.getInputStream());
    responses.readFully(new byte[responses.readInt()]);
  }
}
