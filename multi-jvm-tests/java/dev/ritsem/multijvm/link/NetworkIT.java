package dev.ritsem.multijvm.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.multijvm.Deadline;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The proxy itself: a cut link must carry nothing, otherwise all fault scenarios would be
 * meaningless.
 */
@Tag("pre-merge")
@Timeout(120)
class NetworkIT {
  private static final Party HERE = Party.node(1);
  private static final Party THERE = Party.node(2);
  private static final int SILENCE_MS = 150;

  private final Network network = new Network(() -> Map.of(ProcessHandle.current().pid(), HERE));
  private final int port = FreePorts.next();
  private ServerSocket listener;

  @BeforeEach
  void openTheDoor() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    network.open(
        port,
        THERE,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getLocalPort()));
  }

  @AfterEach
  void closeAll() throws IOException {
    network.close();
    listener.close();
  }

  @Test
  void bytesAndTheEndOfTheStreamPassInBothDirections() throws IOException {
    try (Socket dialler = dial();
        Socket accepted = listener.accept()) {
      dialler.getOutputStream().write(7);
      assertThat(accepted.getInputStream().read()).isEqualTo(7);
      accepted.getOutputStream().write(8);
      assertThat(dialler.getInputStream().read()).isEqualTo(8);
      dialler.shutdownOutput();
      assertThat(accepted.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void aOneWayLossDelaysOneDirectionUntilItIsHealed() throws IOException {
    try (Socket dialler = dial();
        Socket accepted = listener.accept()) {
      network.drop(HERE, THERE);
      dialler.getOutputStream().write(7);
      accepted.getOutputStream().write(8);
      assertThat(dialler.getInputStream().read()).as("the other direction").isEqualTo(8);
      staysSilent(accepted);

      network.heal();
      assertThat(accepted.getInputStream().read()).isEqualTo(7);
    }
  }

  @Test
  void aConnectionOpenedOverACutLinkCarriesNoDataAfterwards() throws IOException {
    network.separate(HERE, THERE);
    try (Socket lost = dial()) {
      lost.getOutputStream().write(7);
      staysSilent(lost);
      network.heal();
      assertThatThrownBy(() -> lost.getInputStream().read()).isInstanceOf(IOException.class);
    }
    try (Socket again = dial();
        Socket accepted = listener.accept()) {
      again.getOutputStream().write(9);
      assertThat(accepted.getInputStream().read()).as("not the lost byte").isEqualTo(9);
    }
  }

  @Test
  void aFaultBetweenTwoNodesDoesNotConcernTheClients() throws IOException {
    network.separate(Party.CLIENTS, THERE);
    network.cutFromPeers(THERE, List.of(Party.node(3), THERE));
    try (Socket dialler = dial();
        Socket accepted = listener.accept()) {
      dialler.getOutputStream().write(7);
      assertThat(accepted.getInputStream().read()).isEqualTo(7);
    }
  }

  @Test
  void aDialToANodeThatIsDownIsReset() throws IOException {
    listener.close();
    try (Socket dialler = dial()) {
      assertThatThrownBy(() -> dialler.getInputStream().read()).isInstanceOf(IOException.class);
    }
  }

  @Test
  void aResetPasses() throws IOException {
    try (Socket dialler = dial()) {
      Socket accepted = listener.accept();
      accepted.setSoLinger(true, 0);
      accepted.close();
      assertThatThrownBy(() -> dialler.getInputStream().read()).isInstanceOf(IOException.class);
    }
  }

  @Test
  void aDelayAppliesToEachPiece() throws IOException {
    Duration delay = Duration.ofMillis(120);
    try (Socket dialler = dial();
        Socket accepted = listener.accept()) {
      network.delay(HERE, THERE, delay);
      long start = System.nanoTime();
      dialler.getOutputStream().write(7);
      assertThat(accepted.getInputStream().read()).isEqualTo(7);
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(delay);
    }
  }

  @Test
  void closingTheNetworkEndsItsConnections() throws IOException {
    try (Socket dialler = dial();
        Socket accepted = listener.accept()) {
      assertThat(accepted.isConnected()).isTrue();
      network.close();
      Deadline.in(Duration.ofSeconds(10))
          .await("the connection ends", () -> hasEnded(dialler) && hasEnded(accepted));
    }
  }

  private Socket dial() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private static boolean hasEnded(Socket socket) {
    try {
      return socket.getInputStream().read() < 0;
    } catch (IOException reset) {
      return true;
    }
  }

  private static void staysSilent(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(0);
  }
}
