package dev.ritsem.node.internal.cluster;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorIdentity;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.actor.typed.ActorSystem;
import akka.pattern.Patterns;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.tcp.ArteryTcpTransport;
import akka.stream.SharedKillSwitch;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.akka.NodeActorSystem;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TlsHellos;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Actor systems that are connected by TLS. */
@Tag("pre-merge")
@Timeout(180)
class RemotingTlsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void aSystemEndsWhileTheOtherOneKeepsItsConnectionOpen() throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
    int port = FreePorts.next();
    EventLoops loops = EventLoops.ofClients(1);
    ActorSystem<Void> first = start(1, port, port, certificate, loops);
    ActorSystem<Void> second = start(2, FreePorts.next(), port, certificate, loops);
    try {
      ActorSelection other =
          second
              .classicSystem()
              .actorSelection("akka://ritsem@127.0.0.1:%d/system".formatted(port));
      assertThat(Patterns.ask(other, new Identify("it"), LIMIT).toCompletableFuture().get())
          .isInstanceOf(ActorIdentity.class);

      completeControlStreams(second);
      second.terminate();

      assertThat(second.getWhenTerminated().toCompletableFuture())
          .succeedsWithin(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      first.terminate();
      first.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      loops.close(LIMIT).toCompletableFuture().get();
    }
  }

  @Test
  void clientsWithoutACertificateDoNotKeepNodesAway() throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
    int port = FreePorts.next();
    EventLoops loops = EventLoops.ofClients(1);
    ActorSystem<Void> first = start(1, port, port, certificate, loops);
    List<SocketChannel> unauthenticated = new ArrayList<>();
    try {
      for (int i = 0; i < 5 * UnfinishedHandshakes.CONNECTIONS_MAX; i++) {
        SocketChannel anonymous =
            SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        anonymous.configureBlocking(false);
        unauthenticated.add(anonymous);
      }
      ActorSystem<Void> second = start(2, FreePorts.next(), port, certificate, loops);
      try {
        ActorSelection other =
            second
                .classicSystem()
                .actorSelection("akka://ritsem@127.0.0.1:%d/system".formatted(port));
        assertThat(Patterns.ask(other, new Identify("it"), LIMIT).toCompletableFuture().get())
            .isInstanceOf(ActorIdentity.class);
        await(
            "few unauthenticated clients are left",
            () ->
                unauthenticated.stream().filter(RemotingTlsTest::isOpen).count()
                    <= UnfinishedHandshakes.CONNECTIONS_MAX);
      } finally {
        second.terminate();
        second.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
    } finally {
      for (SocketChannel anonymous : unauthenticated) {
        anonymous.close();
      }
      first.terminate();
      first.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      loops.close(LIMIT).toCompletableFuture().get();
    }
  }

  @Test
  void hugeHellosAreClosedBeforeAnOlderHandshake() throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
    int port = FreePorts.next();
    EventLoops loops = EventLoops.ofClients(1);
    ActorSystem<Void> node = start(1, port, port, certificate, loops);
    List<SocketChannel> clients = new ArrayList<>();
    try (CapturedLog log = new CapturedLog(UnfinishedHandshakes.class.getName())) {
      byte[] ordinary = certificate.hello(1);
      byte[] huge = certificate.hello(7_500);
      for (int i = 0; i < UnfinishedHandshakes.CONNECTIONS_MAX / 4; i++) {
        clients.add(
            SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        clients.get(i).write(ByteBuffer.wrap(i == 0 ? ordinary : huge));
        clients.get(i).configureBlocking(false);
      }

      await(
          "some are closed", () -> clients.stream().filter(client -> !isOpen(client)).count() > 5);
      assertThat(isOpen(clients.get(0))).isTrue();
      assertThat(log.lines().get(0)).contains("too many handshakes");
    } finally {
      for (SocketChannel client : clients) {
        client.close();
      }
      node.terminate();
      node.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      loops.close(LIMIT).toCompletableFuture().get();
    }
  }

  /** With many names in its certificate, the node has a large handshake itself. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1_000})
  void slowHellosAreNotReadOnTheThreadsOfRemoting(int names) throws Exception {
    TestCertificate certificate =
        TestCertificate.make(
            directory, "CN=node", "dns:node.example,".repeat(names) + "ip:127.0.0.1");
    int port = FreePorts.next();
    EventLoops loops = EventLoops.ofClients(1);
    ActorSystem<Void> first = start(1, port, port, certificate, loops);
    ActorSystem<Void> second = start(2, FreePorts.next(), port, certificate, loops);
    List<SocketChannel> clients = new ArrayList<>();
    try {
      byte[] slow = TlsHellos.withAuthority(certificate.hello(1), TlsHellos.SLOW_NAME);
      for (int i = 0; i < UnfinishedHandshakes.CONNECTIONS_MAX / 4; i++) {
        clients.add(
            SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        clients.get(i).write(ByteBuffer.wrap(slow));
      }

      List<String> threads = new ArrayList<>();
      await("a hello is being read", () -> threads.addAll(TlsHellos.threadsInTasks()));
      assertThat(threads).allMatch(name -> name.startsWith("ritsem-node-handshake"));
      ActorSelection other =
          second.classicSystem().actorSelection("akka://ritsem@127.0.0.1:" + port + "/system");
      assertThat(Patterns.ask(other, new Identify("it"), LIMIT).toCompletableFuture().get())
          .isInstanceOf(ActorIdentity.class);
    } finally {
      for (SocketChannel client : clients) {
        client.close();
      }
      for (ActorSystem<Void> system : List.of(second, first)) {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
      loops.close(LIMIT).toCompletableFuture().get();
    }
  }

  @Test
  void aCertificateForAnotherHostIsReported() throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:a.example");
    int port = FreePorts.next();
    EventLoops loops = EventLoops.ofClients(1);
    ActorSystem<Void> first = start(1, port, port, certificate, loops);
    ActorSystem<Void> second = start(2, FreePorts.next(), port, certificate, loops);
    try (CapturedLog log = new CapturedLog(RemotingTls.class.getName())) {
      second
          .classicSystem()
          .actorSelection("akka://ritsem@127.0.0.1:%d/system".formatted(port))
          .tell(new Identify("it"), ActorRef.noSender());

      await("the failed handshake is logged", () -> !log.lines().isEmpty());
      assertThat(log.lines().get(0)).contains("127.0.0.1:" + port, "No subject alternative names");
    } finally {
      for (ActorSystem<Void> system : List.of(second, first)) {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
      loops.close(LIMIT).toCompletableFuture().get();
    }
  }

  private static boolean isOpen(SocketChannel client) {
    try {
      int read;
      do {
        read = client.read(ByteBuffer.allocate(4_096));
      } while (read > 0);
      return read == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** What Akka does in few shutdowns: its inbound streams end before the outbound ones. */
  private static void completeControlStreams(ActorSystem<?> system) throws Exception {
    RemoteActorRefProvider provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
    Field inbound = ArteryTcpTransport.class.getDeclaredField("inboundKillSwitch");
    inbound.setAccessible(true);
    ((SharedKillSwitch) inbound.get(provider.transport())).shutdown();
  }

  private ActorSystem<Void> start(
      int id, int port, int voterPort, TestCertificate certificate, EventLoops loops)
      throws Exception {
    Path data = directory.resolve("data-" + id);
    return NodeActorSystem.start(
        new NodeActorSystem.Parts(
            new BrokerId(id),
            NodeSettings.of(
                Map.of(
                    "node.id",
                    "" + id,
                    "log.dirs",
                    data.toString(),
                    "listeners",
                    "SSL://127.0.0.1:0",
                    "security.inter.broker.protocol",
                    "SSL",
                    "controller.quorum.voters",
                    "1@127.0.0.1:" + voterPort,
                    "ritsem.cluster.address",
                    "127.0.0.1:" + port,
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    certificate.pemFile().toString(),
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.certificates",
                    certificate.certificateText())),
            ConfigFactory.empty(),
            NioDisk.INSTANCE,
            ClockAndRandomness.of(SystemClock.INSTANCE, new Random(id))),
        loops,
        data);
  }
}
