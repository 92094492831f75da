package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.concurrent.FairExecutor;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A handshake whose task waits for a thread. */
class HandshakeTasksTest {
  private static final int MORE_THAN_SOCKETS_HOLD = 32 << 20;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Queue<Runnable> handedOn = new ArrayDeque<>();
  private final HandshakeTurns threads = new HandshakeTurns(new FairExecutor(handedOn::add, 1), 1);
  private final List<String> served = new ArrayList<>();

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  @Tag("pre-merge")
  void whatFollowsTheClientHelloIsNotRead() throws Exception {
    ByteBuffer bytes = ByteBuffer.allocateDirect(MORE_THAN_SOCKETS_HOLD);
    engine(true).wrap(ByteBuffer.allocate(0), bytes);
    CompletableFuture<Runnable> waiting = new CompletableFuture<>();
    try (ServerSocketChannel server =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel client = SocketChannel.open(server.getLocalAddress())) {
      Channel accepted = new NioSocketChannel(server.accept());
      HandshakeTasks tasks =
          new HandshakeTasks(
              accepted,
              InetAddress.getLoopbackAddress(),
              new HandshakeTurns(new FairExecutor(waiting::complete, 1), 1));
      SslHandler tls = new SslHandler(engine(false), tasks);
      tls.setHandshakeTimeoutMillis(0);
      accepted.pipeline().addFirst(tasks, tls);
      loop.register(accepted).sync();
      var _ = waiting.thenRun(() -> closeSoon(accepted));

      assertThatThrownBy(() -> writeAll(client, bytes.clear())).isInstanceOf(IOException.class);
    }
  }

  @Test
  void addressesTakeTurns() throws Exception {
    for (int i = 0; i < 20; i++) {
      var _ = handshakeFrom(i == 10 ? "192.0.2.2" : "192.0.2.1");
    }

    runAll();

    assertThat(served).hasSize(20).startsWith("192.0.2.1", "192.0.2.2");
  }

  @Test
  void largeHandshakesOfManyAddressesShareTheirTurns() throws Exception {
    for (int i = 10; i < 30; i++) {
      var _ = handshakeFrom("192.0.2." + i, 30_000);
    }
    var _ = handshakeFrom("192.0.2.2");

    runAll();

    assertThat(served).hasSize(21).startsWith("192.0.2.10", "192.0.2.2");
  }

  @Test
  void theTaskOfAClosedConnectionIsDropped() throws Exception {
    handshakeFrom("192.0.2.1").close().sync();
    var _ = handshakeFrom("192.0.2.2");

    runAll();

    assertThat(served).containsExactly("192.0.2.2");
  }

  @Test
  void noTaskBeginsWhileTheEventLoopPollsTheEngine() {
    EmbeddedChannel channel = new EmbeddedChannel();
    HandshakeTasks tasks = new HandshakeTasks(channel, InetAddress.getLoopbackAddress(), threads);

    tasks.execute(() -> served.add("first"));

    assertThat(handedOn).isEmpty();
    assertThatThrownBy(() -> tasks.execute(() -> served.add("second")))
        .isInstanceOf(RejectedExecutionException.class);
    channel.runPendingTasks();
    runAll();
    assertThat(served).containsExactly("first");
  }

  private Channel handshakeFrom(String address) throws IOException {
    return handshakeFrom(address, 500);
  }

  private Channel handshakeFrom(String address, int bytes) throws IOException {
    EmbeddedChannel channel = new EmbeddedChannel();
    HandshakeTasks tasks = new HandshakeTasks(channel, InetAddress.getByName(address), threads);
    channel.pipeline().addFirst(tasks);
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
    tasks.execute(() -> served.add(address));
    channel.runPendingTasks();
    return channel;
  }

  private void runAll() {
    while (!handedOn.isEmpty()) {
      handedOn.remove().run();
    }
  }

  private void closeSoon(Channel channel) {
    Runnable close =
        () -> {
          var _ = channel.pipeline().firstContext().close();
        };
    var _ = loop.schedule(close, 1, TimeUnit.SECONDS);
  }

  private static void writeAll(SocketChannel to, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      to.write(bytes);
    }
  }

  private static SSLEngine engine(boolean ofClient) throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(ofClient);
    return engine;
  }
}
