package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections that arrive faster than remoting, or the event loops, can take them. */
class ControllerPortTest {
  private static final String HELLO = "\026\0\0\0\20" + FirstBytes.NODE_PROTOCOL;
  private static final String NODE = HELLO + "1";
  private static final String OTHER_NODE = HELLO + "2";
  private static final String CLIENT = "\0\0\0\100\0";
  private static final int FLOOD = 400;

  /** Of a flood from one address, with those in the kernel's queue for remoting. */
  private static final int OPEN_MAX = ControllerPort.WAITING_MAX + 20;

  private final ManualClock clock = new ManualClock(0);
  private final InetAddress loopback = InetAddress.getLoopbackAddress();
  private final CompletableFuture<Void> loopsGoOn = new CompletableFuture<>();
  private final List<Closeable> sockets = new ArrayList<>();
  private ServerFixture fixture;
  private ServerSocket remoting;
  private ControllerPort port;

  @BeforeEach
  void start() throws IOException {
    fixture = new ServerFixture(clock, Map.of("socket.listen.backlog.size", "1000"));
    fixture.server.secure(
        NodeSettings.of(
            Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.listener.names", "CONTROLLER")),
        (user, mechanism) -> null);
    fixture.server.serveControllerListener(new RequestDispatcher(Map.of(), RequestServices.NONE));
    remoting = new ServerSocket(0, 1, loopback);
    remoting.setSoTimeout(10_000);
    sockets.add(remoting);
    port =
        ControllerPort.open(
            new InetSocketAddress(loopback, 0),
            fixture.server,
            fixture.loops,
            clock,
            Duration.ofHours(1));
    port.relayTo(new InetSocketAddress(loopback, remoting.getLocalPort()));
  }

  @AfterEach
  void stop() throws IOException {
    loopsGoOn.complete(null);
    for (Closeable socket : sockets) {
      socket.close();
    }
    fixture.close();
  }

  @Test
  void fewNodesWaitForRemotingAndAnotherAddressGetsThrough() throws IOException {
    List<SocketChannel> flood = connect(FLOOD, "127.0.0.1", NODE);
    await(() -> countOpen(flood) <= OPEN_MAX);

    connect(1, "127.0.0.2", OTHER_NODE);

    int ahead = 0;
    while (!acceptAtRemoting().equals(OTHER_NODE)) {
      ahead++;
    }
    assertThat(ahead).isLessThan(ControllerPort.WAITING_MAX / 2);
  }

  @Test
  void fewClientsWaitForTheEventLoopsAndNodesDoNotWaitBehindThem() throws IOException {
    fixture.loops.executors().forEach(loop -> loop.execute(loopsGoOn::join));

    List<SocketChannel> flood = connect(FLOOD, "127.0.0.1", CLIENT);
    await(() -> countOpen(flood) <= OPEN_MAX);
    connect(1, "127.0.0.1", NODE);

    assertThat(acceptAtRemoting()).isEqualTo(NODE);
    loopsGoOn.complete(null);
    await(() -> fixture.server.connectionCount() == countOpen(flood));
    assertThat(countOpen(flood)).isGreaterThanOrEqualTo(ControllerPort.WAITING_MAX - 1);
  }

  @Test
  void connectionsThatHaveSentMuchCountMore() throws IOException {
    String incompleteHello = "\026\3\3\100\0" + "x".repeat(16_000);

    List<SocketChannel> flood = connect(ControllerPort.WAITING_MAX, "127.0.0.1", incompleteHello);

    await(() -> countOpen(flood) <= ControllerPort.WAITING_MAX / 2);
  }

  /** Remoting keeps only the newest handshakes, so a flood would cut those of nodes short. */
  @Test
  void anAddressThatFloodsRemotingIsSlowedDown() throws IOException {
    for (int i = 1; i < 500 + ControllerPort.PASSING_OF_ADDRESS_MAX; i++) {
      connect(1, "127.0.0.1", NODE);
      assertThat(acceptAtRemoting()).isEqualTo(NODE);
    }

    connect(10, "127.0.0.1", NODE);

    for (int i = 0; i < 10; i++) {
      connect(1, "127.0.0.2", OTHER_NODE);
      assertThat(acceptAtRemoting()).isEqualTo(OTHER_NODE);
    }
  }

  @Test
  void remotingLearnsTheAddressOfATlsClientWhateverItClaims() throws IOException {
    String claim = "\026\0\0\0\17" + FirstBytes.NODE_PROTOCOL;
    connect(1, "127.0.0.2", claim);

    try (Socket relayed = remoting.accept()) {
      ByteBuffer received =
          ByteBuffer.wrap(relayed.getInputStream().readNBytes(RelayHeader.BYTES + claim.length()));

      assertThat(RelayHeader.read(received)).contains("0".repeat(24) + "7f000002");
      assertThat(received).isEqualTo(US_ASCII.encode(claim));
    }
  }

  @Test
  void remotingGetsNoIncompleteFrameWithoutTlsAndNoFurtherConnection() throws IOException {
    String frame = ArteryFrame.textOf("a");
    connect(1, "127.0.0.1", "AKKA\2\11\0\0\0cut");
    connect(2, "127.0.0.1", "AKKA\2" + frame);

    try (Socket link = remoting.accept()) {
      link.setSoTimeout(10_000);
      assertThat(link.getInputStream().readNBytes(5 + 2 * frame.length()))
          .asString(US_ASCII)
          .isEqualTo("AKKA\2" + frame + frame);
    }
  }

  @Test
  void aStreamThatNodesDoNotUseIsClosed() throws IOException {
    List<SocketChannel> large = connect(1, "127.0.0.1", "AKKA\3");

    await(() -> countOpen(large) == 0);
  }

  private String acceptAtRemoting() throws IOException {
    Socket relayed = remoting.accept();
    sockets.add(relayed);
    relayed.setSoTimeout(10_000);
    relayed.getInputStream().skipNBytes(RelayHeader.BYTES);
    return new String(relayed.getInputStream().readNBytes(NODE.length()), US_ASCII);
  }

  private List<SocketChannel> connect(int count, String from, String firstBytes)
      throws IOException {
    List<SocketChannel> connections = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      SocketChannel socket = SocketChannel.open().bind(new InetSocketAddress(from, 0));
      sockets.add(socket);
      socket.connect(port.address());
      socket.write(US_ASCII.encode(firstBytes));
      socket.configureBlocking(false);
      connections.add(socket);
    }
    return connections;
  }

  private static long countOpen(List<SocketChannel> connections) {
    return connections.stream().filter(ControllerPortTest::isOpen).count();
  }

  private static boolean isOpen(SocketChannel connection) {
    try {
      return connection.read(ByteBuffer.allocate(1)) == 0;
    } catch (IOException reset) {
      return false;
    }
  }
}
