package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.broker.server.HandshakeTurns;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.SocketTurns;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.TlsRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

@Tag("pre-merge")
class TlsOrRedirectTest {
  private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
  private final ManualClock clock = new ManualClock(0);
  private final LongRounds rounds = new LongRounds(clock);
  private final SharedBudget<String> memory = new SharedBudget<>(1 << 20);
  private final OpenConnections connections = new OpenConnections();
  private Executor threads = Runnable::run;

  @Test
  void anAnsweredHelloSurvivesAFloodFromItsAddress(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    connections.add(server);
    SSLEngine engine = certificate.trusted().createSSLEngine();
    engine.setUseClientMode(true);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
    deliver(client, server);

    for (int i = 0; i < 1_000; i++) {
      OpenConnectionsTest.connect(connections, "127.0.0.1");
    }

    assertThat(server.isOpen()).isTrue();
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  @Test
  void theJdkDoesNotReadAHelloOnTheEventLoop(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    Queue<Runnable> waiting = new ArrayDeque<>();
    threads = waiting::add;

    server.writeInbound(Unpooled.wrappedBuffer(certificate.hello(1)));
    assertThat(isAnswered(server)).isFalse();

    waiting.remove().run();
    server.runPendingTasks();
    assertThat(isAnswered(server)).isTrue();
    server.finishAndReleaseAll();
  }

  private static boolean isAnswered(EmbeddedChannel server) {
    return server.outboundMessages().stream().anyMatch(bytes -> ((ByteBuf) bytes).isReadable());
  }

  @Test
  void aHugeHelloIsChargedUntilTheConnectionEnds(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);

    server.writeInbound(Unpooled.wrappedBuffer(certificate.hello(5_000)));
    assertThat(memory.used()).isGreaterThan(300_000);

    server.finishAndReleaseAll();
    assertThat(memory.used()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "512, true"})
  void aHelloMayComeInFragmentsButNotInTinyOnes(
      int recordBytes, boolean isAnswered, @TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);

    server.writeInbound(
        Unpooled.wrappedBuffer(TlsRecords.split(certificate.hello(500), recordBytes)));

    assertThat(server.isOpen()).isEqualTo(isAnswered);
    assertThat(logged).hasSize(isAnswered ? 0 : 1);
    server.finishAndReleaseAll();
    assertThat(memory.used()).isZero();
  }

  @Test
  void theUserPaysForAMessageThatTheJdkMayKeep(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    connections.add(server);
    SSLEngine engine = certificate.trusted().createSSLEngine();
    engine.setUseClientMode(true);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
    for (int i = 0; i < 3; i++) {
      deliver(client, server);
      deliver(server, client);
    }
    assertThat(memory.used()).isGreaterThan(32_768);

    connections.isOf(server, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice"));

    assertThat(memory.byOwner()).containsOnlyKeys("User:alice");
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
    assertThat(memory.used()).isZero();
  }

  @Test
  void certificatesAreChargedByTheirNames(@TempDir Path directory) throws Exception {
    TestCertificate certificate =
        TestCertificate.make(directory, "CN=node", "dns:a,".repeat(5_000) + "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    SSLEngine engine = certificate.keysAndTrust(certificate).createSSLEngine();
    engine.setUseClientMode(true);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
    for (int i = 0; i < 3; i++) {
      deliver(client, server);
      deliver(server, client);
    }

    assertThat(server.pipeline().get(SslHandler.class).handshakeFuture().isSuccess()).isTrue();
    assertThat(memory.used()).isBetween(450_000L, 550_000L);
    assertThat(isResumable(server)).isFalse();
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  @Test
  void anIncompleteRecordIsChargedAndKeepsNoReadBuffer(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    SSLEngine engine = certificate.trusted().createSSLEngine();
    engine.setUseClientMode(true);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
    for (int i = 0; i < 3; i++) {
      deliver(client, server);
      deliver(server, client);
    }
    long idle = memory.used();
    String text = "0123456789".repeat(4_000);
    client.writeOutbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    ByteBuf records = Unpooled.wrappedBuffer(client.outboundMessages().toArray(ByteBuf[]::new));
    client.outboundMessages().clear();

    for (int bytes : new int[] {1, 3, 1, 9_995, 20_000, 1}) {
      ByteBuf read = Unpooled.directBuffer(65_536).writeBytes(records, bytes);
      server.writeInbound(read);
      assertThat(read.refCnt()).isZero();
    }
    assertThat(memory.used() - idle).isBetween(13_000L, 14_000L);
    server.writeInbound(records);

    assertThat(memory.used()).isEqualTo(idle);
    ByteBuf received = Unpooled.wrappedBuffer(server.inboundMessages().toArray(ByteBuf[]::new));
    assertThat(received.toString(StandardCharsets.US_ASCII)).isEqualTo(text);
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  @Test
  void bytesAfterTheEndOfTlsAreNotKept(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    SSLEngine engine = certificate.trusted().createSSLEngine();
    engine.setUseClientMode(true);
    SslHandler tls = new SslHandler(engine);
    EmbeddedChannel client = new EmbeddedChannel(tls);
    for (int i = 0; i < 3; i++) {
      deliver(client, server);
      deliver(server, client);
    }
    long idle = memory.used();
    var _ = tls.closeOutbound();
    deliver(client, server);

    for (int i = 0; i < 20; i++) {
      server.writeInbound(
          Unpooled.buffer().writeBytes(new byte[] {23, 3, 3, 16, 0}).writeZero(4_096));
    }

    assertThat(memory.used()).isEqualTo(idle);
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  @Test
  void slowReadsCountForAllClientsBeforeALogin(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    server
        .pipeline()
        .addLast(
            new SimpleChannelInboundHandler<ByteBuf>() {
              @Override
              protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                clock.advanceMs(600);
              }
            });
    SSLEngine engine = certificate.trusted().createSSLEngine();
    engine.setUseClientMode(true);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
    var _ = client.writeAndFlush(Unpooled.buffer().writeByte(1));
    for (int i = 0; i < 3; i++) {
      deliver(client, server);
      deliver(server, client);
    }

    assertThat(rounds.culprits().contain(LongRounds.BEFORE_LOGIN)).isTrue();
    assertThat(isResumable(server)).isTrue();
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  @Test
  void aClientThatUpdatesKeysAndDoesNotReadIsDisconnected(@TempDir Path directory)
      throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    EmbeddedChannel server = accepted(certificate);
    SSLEngine engine = certificate.trusted().createSSLEngine();
    engine.setUseClientMode(true);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
    for (int i = 0; i < 3; i++) {
      deliver(client, server);
      deliver(server, client);
    }
    server
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext context) {}
            });

    for (int i = 0; i < 1_000; i++) {
      var _ = server.writeAndFlush(Unpooled.buffer().writeByte(1));
    }
    assertThat(server.isOpen()).as("unread data is not counted").isTrue();
    int updates = 0;
    for (; updates < 1_000 && server.isOpen(); updates++) {
      engine.beginHandshake();
      client.flush();
      deliver(client, server);
    }

    assertThat(updates).isEqualTo(101);
    assertThat(logged)
        .singleElement()
        .satisfies(line ->
            assertThat(line.getArgumentArray()[0])
                .asString()
                .contains("Closing the connection from", "TLS key updates"));
    client.finishAndReleaseAll();
  }

  private EmbeddedChannel accepted(TestCertificate certificate) throws Exception {
    Settings settings =
        NodeSettings.of(
            Map.of(
                "listeners",
                "SASL_SSL://localhost:0",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "ssl.provider",
                "SunJSSE",
                "listener.name.sasl_ssl.ssl.client.auth",
                "requested",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                certificate.certificateText(),
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                certificate.pemFile().toString()));
    HttpLogin login = HttpLogin.of(settings, (user, mechanism) -> null, clock);
    BoundedLog log = new BoundedLog(new SubstituteLogger("http", logged, false), clock);
    return new EmbeddedChannel(
        new SocketTurns(rounds, () -> Optional.of(LongRounds.BEFORE_LOGIN)),
        new TlsOrRedirect(
            login,
            connections,
            memory,
            new HandshakeTurns(new FairExecutor(task -> threads.execute(task), 1), 1),
            log)) {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
      }
    };
  }

  private static boolean isResumable(EmbeddedChannel server) {
    return server.pipeline().get(SslHandler.class).engine().getSession().isValid();
  }

  private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
    while (!from.outboundMessages().isEmpty()) {
      to.pipeline().fireChannelRead(from.readOutbound()).fireChannelReadComplete();
      to.runPendingTasks();
    }
  }
}
