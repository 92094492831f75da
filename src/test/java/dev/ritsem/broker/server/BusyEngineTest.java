package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.FairExecutor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCounted;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A connection ends during a task of its TLS engine. The test's thread is the event loop. */
class BusyEngineTest {
  /** Only an event loop that waits for the engine lets this time pass. */
  private static final int TASK_SECONDS_MAX = 10;

  private final Queue<Runnable> handedOn = new ArrayDeque<>();
  private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
  private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private boolean isInactive;

  enum Ending {
    CLOSE,
    DISCONNECT,
    CLOSED_SOCKET,
    HANDSHAKE_TIMEOUT
  }

  @ParameterizedTest
  @EnumSource
  void theEventLoopDoesNotWaitForARunningTask(Ending ending) throws Exception {
    SslHandler tls = receiveHello(SslProvider.JDK);
    Thread task = beginTask();
    ByteBuf unparsed = Unpooled.buffer().writeZero(100);
    channel.writeInbound(unparsed);
    channel.flush();

    end(ending);

    assertThat(mayEnd).as("the end of the task").isNotDone();
    assertThat(isInactive).isTrue();
    assertThat(tls.handshakeFuture().cause()).isNotNull();
    assertThat(unparsed.refCnt()).isZero();
    assertThat(channel.inboundMessages()).isEmpty();
    finish(task);
  }

  @ParameterizedTest
  @EnumSource
  void aWaitingTaskIsDropped(Ending ending) throws Exception {
    var _ = receiveHello(SslProvider.JDK);
    mayEnd.complete(true);

    end(ending);
    handedOn.remove().run();

    assertThat(isInactive).isTrue();
    assertThat(begun).isNotDone();
  }

  @Test
  void theFailureOfATaskIsNotReportedAfterTheClose() throws Exception {
    var _ = receiveHello(SslProvider.JDK);
    Thread task = beginTask();

    end(Ending.CLOSED_SOCKET);

    finish(task);
  }

  @Test
  void boringSslIsFreedOnlyAfterItsTask() throws Exception {
    Assumptions.assumeTrue(OpenSsl.isAvailable(), "BoringSSL is not available on this platform");
    ReferenceCounted engine = (ReferenceCounted) receiveHello(SslProvider.OPENSSL).engine();
    Thread task = beginTask();

    end(Ending.CLOSE);

    assertThat(engine.refCnt()).isOne();
    finish(task);
    assertThat(engine.refCnt()).isZero();
  }

  private SslHandler receiveHello(SslProvider provider) throws Exception {
    HandshakeTasks tasks =
        new HandshakeTasks(
            channel,
            InetAddress.getLoopbackAddress(),
            new HandshakeTurns(new FairExecutor(handedOn::add, 1), 1));
    SSLEngine engine =
        SslContextBuilder.forServer(new SlowKeys())
            .sslProvider(provider)
            .build()
            .newEngine(channel.alloc());
    SslHandler tls = tasks.newTls(engine, more -> {});
    channel.pipeline().addLast(tasks, tls, new Connection());
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    channel.writeInbound(Unpooled.wrappedBuffer(hello.flip()));
    return tls;
  }

  private Thread beginTask() throws Exception {
    Thread task = new Thread(handedOn.remove());
    task.start();
    begun.get(TASK_SECONDS_MAX, TimeUnit.SECONDS);
    return task;
  }

  private void end(Ending ending) {
    switch (ending) {
      case CLOSE -> {
        var _ = channel.pipeline().close();
      }
      case DISCONNECT -> {
        var _ = channel.pipeline().disconnect();
      }
      case CLOSED_SOCKET -> channel.unsafe().close(channel.voidPromise());
      case HANDSHAKE_TIMEOUT -> channel.advanceTimeBy(1, TimeUnit.MINUTES);
    }
    channel.runScheduledPendingTasks();
    channel.runPendingTasks();
  }

  /** The task fails for lack of a key. Netty would log what reaches the end of the pipeline. */
  private void finish(Thread task) throws InterruptedException {
    mayEnd.complete(true);
    task.join();
    channel.runPendingTasks();
    channel.checkException();
    assertThat(handedOn).isEmpty();
  }

  private final class Connection extends ChannelInboundHandlerAdapter {
    @Override
    public void channelInactive(ChannelHandlerContext context) {
      isInactive = true;
    }
  }

  /** Is asked in the task of the hello, for which the JDK locks its engine. */
  private final class SlowKeys extends X509ExtendedKeyManager {
    @Override
    public @Nullable String chooseEngineServerAlias(
        String type, Principal[] issuers, SSLEngine engine) {
      begun.complete(true);
      mayEnd.completeOnTimeout(false, TASK_SECONDS_MAX, TimeUnit.SECONDS).join();
      return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return null;
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[0];
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[0];
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return new X509Certificate[0];
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
      return null;
    }
  }
}
