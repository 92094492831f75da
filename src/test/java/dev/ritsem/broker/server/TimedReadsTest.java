package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bytes that are slow to process, as tiny TLS records are. */
@Tag("pre-merge")
@Timeout(60)
class TimedReadsTest {
  private static final Duration STOP = Duration.ofSeconds(5);

  /** More than the first read of a connection takes. */
  private static final int SENT_BYTES = 8_192;

  private final ManualClock clock = new ManualClock(0);
  private final EventLoops loops = EventLoops.of(1);
  private final SocketServer server =
      new SocketServer(
          SocketServerSettings.of(NodeSettings.of(Map.of("listeners", "PLAINTEXT://localhost:0"))),
          loops,
          MemoryBudget.unlimited(),
          clock);

  @AfterEach
  void stop() {
    server.stop(STOP).toCompletableFuture().join();
    loops.close(STOP).toCompletableFuture().join();
  }

  @Test
  void aSlowReadEndsTheTurnOfItsConnection() throws Exception {
    assertThat(readsInFirstTurn(5)).isEqualTo(1);
  }

  @Test
  void aQuickReadIsFollowedByAnother() throws Exception {
    assertThat(readsInFirstTurn(0)).isGreaterThan(1);
  }

  private int readsInFirstTurn(long msPerRead) throws Exception {
    Reader reader = new Reader(msPerRead);
    Channel port =
        server
            .bootstrap()
            .group(loops.group())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.AUTO_READ, true)
            .childHandler(reader)
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    try (Socket client = new Socket()) {
      client.connect(port.localAddress());
      // One segment, so all has arrived when the first read begins.
      client.getOutputStream().write(new byte[SENT_BYTES]);
      int reads = reader.firstTurn.get();
      reader.allRead.get();
      return reads;
    } finally {
      port.close().sync();
    }
  }

  private final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    private final CompletableFuture<Integer> firstTurn = new CompletableFuture<>();
    private final CompletableFuture<Boolean> allRead = new CompletableFuture<>();
    private final long msPerRead;
    private int reads;
    private int bytes;

    Reader(long msPerRead) {
      this.msPerRead = msPerRead;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf read) {
      clock.advanceMs(msPerRead);
      reads++;
      bytes += read.readableBytes();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      firstTurn.complete(reads);
      if (bytes == SENT_BYTES) {
        allRead.complete(true);
      }
    }
  }
}
