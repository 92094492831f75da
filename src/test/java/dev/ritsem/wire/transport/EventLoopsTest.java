package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.time.SystemClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class EventLoopsTest {
  @Test
  void aSmallHeapHasFewLoopsHoweverManyTheCoresAre() {
    assertThat(EventLoops.usualCount(128, 32 << 20)).isEqualTo(4);
    assertThat(EventLoops.usualCount(16, 128 << 20)).isEqualTo(8);
    assertThat(EventLoops.usualCount(1, 1)).isOne();
  }

  @Test
  void anApplicationHasTwoLoopsUnlessItsMachineAndItsHeapAreLarge() {
    assertThat(EventLoops.applicationCount(1, 128 << 20)).isOne();
    assertThat(EventLoops.applicationCount(2, 128 << 20)).isEqualTo(2);
    assertThat(EventLoops.applicationCount(32, 16 << 20)).isEqualTo(2);
    assertThat(EventLoops.applicationCount(32, 128 << 20)).isEqualTo(8);
  }

  /** Otherwise the port of a node that was killed stays open as long as the process. */
  @Test
  void socketsAreClosedAlthoughTheLoopIsBusyWhenItHasToEnd() throws Exception {
    EventLoops loops = EventLoops.of(1);
    Channel socket =
        new ServerBootstrap()
            .group(loops.group())
            .channel(NioServerSocketChannel.class)
            .childHandler(new ChannelInboundHandlerAdapter())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch ending = new CountDownLatch(1);
    loops
        .executors()
        .get(0)
        .execute(() -> {
          busy.countDown();
          try {
            ending.await();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    busy.await();

    CompletionStage<Void> closed = loops.close(Duration.ofSeconds(5));
    ending.countDown();
    closed.toCompletableFuture().get(20, TimeUnit.SECONDS);

    assertThat(socket.isOpen()).isFalse();
    assertThat(socket.isRegistered()).as("the tasks that follow a close were rejected").isFalse();
  }

  @Test
  void socketsArePolledBetweenSlowTasks() throws Exception {
    EventLoops loops = EventLoops.of(1);
    Queue<String> order = new ConcurrentLinkedQueue<>();
    CompletableFuture<Void> connected = new CompletableFuture<>();
    Channel port =
        new ServerBootstrap()
            .group(loops.group())
            .channel(NioServerSocketChannel.class)
            .handler(
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public void channelRead(ChannelHandlerContext context, Object connection) {
                    order.add("socket");
                    context.fireChannelRead(connection);
                  }
                })
            .childHandler(new ChannelInboundHandlerAdapter())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    CountDownLatch busy = new CountDownLatch(1);
    port.eventLoop()
        .execute(() -> {
          busy.countDown();
          connected.join();
          long endNanos = SystemClock.INSTANCE.nanoTime() + PollingEventLoop.TASK_NANOS_MAX;
          while (SystemClock.INSTANCE.nanoTime() - endNanos < 0) {
            Thread.onSpinWait();
          }
        });
    busy.await();
    Future<?> next = port.eventLoop().submit(() -> order.add("task"));

    try (Socket client = new Socket()) {
      client.connect(port.localAddress());
      connected.complete(null);
      next.get();
      assertThat(order).containsExactly("socket", "task");
    } finally {
      connected.complete(null);
      loops.close(Duration.ofSeconds(5)).toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }
}
