package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TimedReads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many connections of one user become ready at once. */
@Tag("pre-merge")
@Timeout(60)
class SocketTurnsTest {
  private static final String USER = "User:mallory";
  private static final int CONNECTIONS = 50;
  private static final int SENT_BYTES = 100;

  private final ManualClock clock = new ManualClock(0);
  private final LongRounds rounds = new LongRounds(clock);
  private final EventLoops loops = EventLoops.of(1);
  private final EventLoop loop = loops.group().next();
  private final List<Socket> clients = new ArrayList<>();
  private final Semaphore accepted = new Semaphore(0);
  private final Semaphore received = new Semaphore(0);
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicLong longestRoundMs = new AtomicLong();

  private String account = USER;

  @AfterEach
  void stop() throws Exception {
    for (Socket client : clients) {
      client.close();
    }
    loops.close(Duration.ofSeconds(5)).toCompletableFuture().join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void slowReadsTakeTurnsAndLoseNothing(boolean autoRead) throws Exception {
    connect(1, autoRead);

    sendOnAll(SENT_BYTES);

    assertThat(longestRoundMs.get()).isLessThan(1_000);
    assertThat(reads.get()).as("a waiting socket is not read").isLessThanOrEqualTo(2 * CONNECTIONS);
  }

  @Test
  void slowReadsBeforeALoginTakeTurns() throws Exception {
    account = LongRounds.BEFORE_LOGIN;
    connect(1, true);

    sendOnAll(SENT_BYTES);

    assertThat(longestRoundMs.get()).isLessThan(1_000);
  }

  @Test
  void addressesShareTheTurnsBeforeALoginAndAlternateInThem() throws Exception {
    List<String> order = new ArrayList<>();
    loop.submit(
            () -> {
              for (String name : List.of("1", "1", "1", "2", "3", "4", "5", USER, USER)) {
                boolean isUser = name.equals(USER);
                rounds
                    .of(loop)
                    .place(isUser ? USER : LongRounds.BEFORE_LOGIN, name)
                    .execute(() -> {
                      order.add(name);
                      received.release();
                    });
              }
            })
        .get();
    received.acquire(9);

    assertThat(order)
        .as("a round has four turns for logins, however many addresses wait")
        .containsExactly("1", "2", "3", "4", USER, "5", "1", "1", USER);
  }

  @Test
  void turnsCannotBeSaved() throws Exception {
    connect(1, true);
    rounds.culprits().add(USER, clock.nanoTime());
    sendOnAll(1);
    rounds.culprits().place(loop, USER).execute(accepted::release);
    accepted.acquire();

    sendOnAll(SENT_BYTES);

    assertThat(longestRoundMs.get()).isLessThan(1_000);
  }

  @Test
  void quickReadsDoNotWait() throws Exception {
    connect(0, true);

    sendOnAll(SENT_BYTES);

    assertThat(reads).hasValue(CONNECTIONS);
  }

  @Test
  void aRequestWithinAReadCountsOnce() throws Exception {
    LongRounds.Round round = rounds.of(loop);

    loop.submit(
            () -> round.run(() -> USER, () -> round.run(() -> USER, () -> clock.advanceMs(400))))
        .get();

    assertThat(rounds.culprits().contain(USER)).isFalse();
  }

  private void connect(long msPerByte, boolean autoRead) throws Exception {
    Channel port =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, new TimedReads(clock))
            .childOption(ChannelOption.AUTO_READ, autoRead)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new SocketTurns(rounds, () -> Optional.of(account)),
                            new SlowTls(msPerByte));
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    for (int i = 0; i < CONNECTIONS; i++) {
      Socket client = new Socket();
      clients.add(client);
      client.setTcpNoDelay(true);
      client.connect(port.localAddress());
      accepted.acquire();
    }
  }

  /** Sends while the loop is occupied, and waits until all is read. */
  private void sendOnAll(int bytes) throws Exception {
    loop.submit(
            () -> {
              for (Socket client : clients) {
                client.getOutputStream().write(new byte[bytes]);
              }
              return true;
            })
        .get();
    received.acquire(CONNECTIONS * bytes);
    CompletableFuture.runAsync(() -> {}, this::afterRound).get();
  }

  private void afterRound(Runnable task) {
    var _ = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  private final class SlowTls extends SimpleChannelInboundHandler<ByteBuf> {
    private final long msPerByte;

    SlowTls(long msPerByte) {
      this.msPerByte = msPerByte;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.read();
      accepted.release();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      long start = clock.nowMs();
      afterRound(() -> longestRoundMs.accumulateAndGet(clock.nowMs() - start, Math::max));
      clock.advanceMs(msPerByte * bytes.readableBytes());
      reads.incrementAndGet();
      received.release(bytes.readableBytes());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.read();
    }
  }
}
