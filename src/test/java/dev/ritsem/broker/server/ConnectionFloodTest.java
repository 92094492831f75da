package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.ManualClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.logging.LoggingHandler;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What happens to new connections while the event loops are busy. */
class ConnectionFloodTest {
  private static final int FLOOD = 501;
  private static final int CHURN = 2_001;

  private final ManualClock clock = new ManualClock(0);
  private final CompletableFuture<Void> loopsGoOn = new CompletableFuture<>();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final List<Socket> sockets = new ArrayList<>();
  private ServerFixture fixture;

  @BeforeEach
  void start() throws Exception {
    fixture = new ServerFixture(clock, Map.of());
    fixture.server.serveBrokers(
        new RequestDispatcher(Map.of(), RequestServices.NONE), Map.of("PLAINTEXT", ready));
  }

  @AfterEach
  void stop() throws Exception {
    loopsGoOn.complete(null);
    for (Socket socket : sockets) {
      socket.close();
    }
    fixture.close();
  }

  @Test
  void anAddressThatRarelyLogsInIsResetWithoutTheLoops() throws Exception {
    floodWithoutLogins();

    assertThatABurstIsReset();
  }

  @Test
  void anAddressThatLogsInAndLeavesThousandsOfTimesASecondIsReset() throws Exception {
    logInAndLeave(CHURN);

    assertThatABurstIsReset();
  }

  @Test
  @Tag("pre-merge")
  void anAddressMayLogInAndLeaveAThousandTimesASecond() throws Exception {
    for (int second = 0; second < 3; second++) {
      logInAndLeave(1_000);
      clock.advanceMs(1_000);
    }

    assertThatABurstGetsIn();
  }

  @Test
  void aStuckLoopDoesNotKeepConnectionsFromTheOthers() throws Exception {
    ready.complete(null);
    block(fixture.loops.executors().get(0));
    connect(300);

    await(() -> fixture.server.connectionCount() >= 300 - 32);
  }

  @Test
  void anAddressIsForgivenInTime() throws Exception {
    floodWithoutLogins();
    clock.advanceMs(20_000);

    assertThatABurstGetsIn();
  }

  @Test
  void anAddressWhoseClientsLogInLosesNoConnection() throws Exception {
    logInAndLeave(FLOOD);

    assertThatABurstGetsIn();
  }

  @Test
  void aConnectionThatFailsBeforeItsSetUpMakesRoom() throws Exception {
    ChannelFactory<ListenerChannel> oneAtATime = () -> new ListenerChannel("L", 1, () -> 1, clock);
    Channel listener =
        new ServerBootstrap()
            .group(fixture.loops.acceptor(), fixture.loops.group())
            .channelFactory(oneAtATime)
            .childOption(ChannelOption.SO_SNDBUF, -1)
            .childHandler(new LoggingHandler())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();

    for (int i = 0; i < 2; i++) {
      try (Socket socket = new Socket()) {
        socket.connect(listener.localAddress());
        socket.setSoTimeout(10_000);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  private void assertThatABurstIsReset() throws Exception {
    blockLoops();
    connect(4 * fixture.loops.executors().size());

    assertThatThrownBy(() -> connect().getInputStream().read())
        .isInstanceOf(SocketException.class)
        .hasMessageContaining("reset");
  }

  private void logInAndLeave(int times) throws Exception {
    ready.complete(null);
    for (int i = 0; i < times; i++) {
      try (Socket socket = connect()) {
        socket.shutdownOutput();
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  /** It is larger than what may wait for the loops. */
  private void assertThatABurstGetsIn() throws Exception {
    ready.complete(null);
    await(() -> fixture.server.connectionCount() == 0);
    blockLoops();
    connect(300);
    loopsGoOn.complete(null);

    await(() -> fixture.server.connectionCount() == 300);
  }

  /** A listener that is not ready closes connections before their login. */
  private void floodWithoutLogins() throws Exception {
    for (int i = 0; i < FLOOD; i++) {
      try (Socket socket = connect()) {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  private void blockLoops() {
    fixture.loops.executors().forEach(this::block);
  }

  private void block(EventLoop loop) {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    loop.execute(() -> {
      blocked.complete(null);
      loopsGoOn.join();
    });
    blocked.join();
  }

  private void connect(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      connect();
    }
  }

  private Socket connect() throws Exception {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), fixture.server.port("PLAINTEXT"));
    sockets.add(socket);
    socket.setSoTimeout(10_000);
    return socket;
  }
}
