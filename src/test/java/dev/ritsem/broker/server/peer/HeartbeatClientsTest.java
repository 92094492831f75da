package dev.ritsem.broker.server.peer;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.liveness.BrokerLivenessListener;
import dev.ritsem.broker.liveness.HeartbeatFrame;
import dev.ritsem.broker.liveness.HeartbeatReceiver;
import dev.ritsem.broker.liveness.SessionHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerEvent;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.image.ClusterEvent;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.replication.fetch.PeerAddresses;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.testing.Background;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.EventLoops;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Heartbeats between a broker and a voter over real sockets. */
class HeartbeatClientsTest {
  private static final String CLUSTER = "cluster-of-the-test";
  private static final BrokerId VOTER = new BrokerId(1);
  private static final BrokerId BROKER = new BrokerId(2);
  private static final long UID = 42;
  private static final Duration RESPONSE_MAX = Duration.ofMillis(200);
  private static final Duration STOP = Duration.ofSeconds(5);

  private final EventLoops voterLoops = EventLoops.of(1);
  private final EventLoops brokerLoops = EventLoops.of(1);
  private final ImagePublisher images = new ImagePublisher();
  private final Listener atVoter = new Listener();
  private final Listener atBroker = new Listener();
  private final Queue<Long> responses = new ConcurrentLinkedQueue<>();
  private final AtomicLong lookedUp = new AtomicLong();
  private SocketServer server;
  private TcpHeartbeatClients clients;
  private long number;

  @BeforeEach
  void open() throws IOException {
    server =
        new SocketServer(
            SocketServerSettings.of(
                Settings.of(
                    SocketServerSettings.section().settings(),
                    Map.of("listeners", new Settings.Given("PLAINTEXT://127.0.0.1:0", "test")))),
            voterLoops,
            MemoryBudget.unlimited(),
            SystemClock.INSTANCE);
    server.offer(
        "PLAINTEXT",
        new HeartbeatUpgrade(
            CLUSTER,
            VOTER,
            atVoter::isMember,
            new HeartbeatReceiver(VOTER, images),
            atVoter,
            crashDetector(atVoter),
            voterLoops.aside()));
    server.bind();
    // A voter accepts heartbeats before it serves clients.
    server.serveBrokers(new RequestDispatcher(Map.of(), RequestServices.NONE), Map.of());
    images.publish(
        ClusterImage.EMPTY
            .apply(new ClusterEvent.ClusterFormatted(CLUSTER))
            .apply(registration(VOTER, 2, server.port("PLAINTEXT")))
            .apply(new BrokerEvent.BrokerUnfenced(VOTER, 2)));
    clients =
        new TcpHeartbeatClients(
            new TcpHeartbeatClients.Parts(
                () -> CLUSTER,
                BROKER,
                new HeartbeatReceiver(BROKER, images),
                PeerAddresses.registered(images, "PLAINTEXT"),
                dialler(ForkJoinPool.commonPool()),
                atBroker,
                crashDetector(atBroker),
                RESPONSE_MAX,
                SystemClock.INSTANCE),
            Set.of(VOTER),
            brokerLoops);
  }

  @AfterEach
  void close() {
    clients.close();
    server.stop(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    voterLoops.close(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    brokerLoops.close(STOP).toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void theVoterRespondsToEachHeartbeat() throws Exception {
    for (int i = 0; i < 20; i++) {
      long sent = beat();
      await("heartbeat " + sent + " has a response", () -> responses.contains(sent));
    }
    assertThat(atVoter.received).containsOnly(BROKER);
    assertThat(atBroker.received).containsOnly(VOTER);
    assertThat(atBroker.crashed).isEmpty();
  }

  @Test
  void aConnectionWithoutDataIsReplacedAndTheNewestHeartbeatRepeated() throws Exception {
    try (ServerSocket voter = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      images.publish(images.current().apply(registration(VOTER, 4, voter.getLocalPort())));
      beat();
      try (Socket silent = welcomed(voter)) {
        CompletableFuture<Socket> next = Background.supply(() -> welcomed(voter));
        await(
            "a second connection",
            () -> {
              beat();
              return next.isDone();
            });
        try (Socket second = next.get()) {
          assertThat(silent.getInputStream().readAllBytes()).as("was closed").isNotEmpty();
          assertThat(HeartbeatFrame.readHeartbeat(frame(second)).broker()).isEqualTo(BROKER);
        }
      }
    }
  }

  @Test
  void aSlowConnectionIsKeptWhileTheVoterTakesNoNewOne() throws Exception {
    try (ServerSocket voter = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      images.publish(images.current().apply(registration(VOTER, 4, voter.getLocalPort())));
      long first = beat();
      try (Socket slow = welcomed(voter)) {
        // Until the broker has read the welcome, a newer heartbeat would replace this one.
        SessionHeartbeat late = HeartbeatFrame.readHeartbeat(frame(slow));
        CompletableFuture<Socket> next = Background.supply(() -> accepted(voter));
        await(
            "a second connection",
            () -> {
              beat();
              return next.isDone();
            });
        try (Socket unwelcome = next.get()) {
          respond(slow, late);
          await("the late response", () -> responses.contains(first));
          assertThat(unwelcome.getInputStream().readAllBytes().length)
              .as("was closed after its greeting at the latest")
              .isLessThan(HeartbeatFrame.BYTES_MAX);
        }
      }
    }
  }

  private void respond(Socket to, SessionHeartbeat heartbeat) throws IOException {
    ByteBuffer response = ByteBuffer.allocate(HeartbeatFrame.BYTES_MAX);
    new HeartbeatReceiver(VOTER, images)
        .receive(heartbeat, one -> HeartbeatFrame.writeResponse(response, one));
    to.getOutputStream().write(response.array(), 0, response.position());
  }

  private static Socket accepted(ServerSocket voter) {
    try {
      return voter.accept();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Accepts a connection as a voter does. */
  private static Socket welcomed(ServerSocket voter) {
    try {
      Socket socket = accepted(voter);
      assertThat(HeartbeatFrame.readGreeting(frame(socket)).voter()).isEqualTo(VOTER);
      ByteBuffer welcome = ByteBuffer.allocate(HeartbeatFrame.BYTES_MAX);
      HeartbeatFrame.writeWelcome(welcome);
      socket.getOutputStream().write(welcome.array(), 0, welcome.position());
      return socket;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ByteBuffer frame(Socket from) throws IOException {
    DataInputStream bytes = new DataInputStream(from.getInputStream());
    return ByteBuffer.wrap(bytes.readNBytes(bytes.readInt()));
  }

  @Test
  void aNodeThatWasRemovedFromTheClusterIsNotAnswered() throws Exception {
    long first = beat();
    await("the first heartbeat has a response", () -> responses.contains(first));
    long removed = beatOf(UID + 1);
    long last = beat();
    await("the last heartbeat has a response", () -> responses.contains(last));

    assertThat(responses).doesNotContain(removed);
  }

  @Test
  void aProcessWithAClosedPortHasEnded() throws Exception {
    awaitResponse();
    server.stop(Duration.ZERO).toCompletableFuture().get(60, TimeUnit.SECONDS);

    await("the broker has noticed", () -> atBroker.crashed.contains(VOTER));
  }

  @Test
  void aProcessWhosePortClosesAfterItsConnectionsHasEnded() throws Exception {
    try (ServerSocket voter = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      voter.setSoTimeout(60_000);
      images.publish(
          images
              .current()
              .apply(registration(VOTER, 4, voter.getLocalPort()))
              .apply(new BrokerEvent.BrokerUnfenced(VOTER, 4)));
      beat();
      welcomed(voter).close();
      // The broker finds the port open.
      voter.accept().close();
    }

    await("the broker has noticed", () -> atBroker.crashed.contains(VOTER));
  }

  @Test
  void aProcessWithAnotherConnectionHasNotEnded() throws Exception {
    images.publish(
        images
            .current()
            .apply(registration(BROKER, 2, FreePorts.next()))
            .apply(new BrokerEvent.BrokerUnfenced(BROKER, 2)));
    awaitResponse();
    long looks = lookedUp.get();
    try (RawClient second = new RawClient(server.port("PLAINTEXT"))) {
      ByteBuffer greeting = ByteBuffer.allocate(HeartbeatFrame.BYTES_MAX);
      HeartbeatFrame.writeGreeting(
          greeting, new HeartbeatFrame.Greeting(VOTER, CLUSTER, BROKER, UID));
      second.sendBytes(greeting.flip());
      HeartbeatFrame.readWelcome(second.receiveFrame());
      ByteBuffer frame = ByteBuffer.allocate(HeartbeatFrame.BYTES_MAX);
      HeartbeatFrame.writeHeartbeat(frame, heartbeat(UID, ++number));
      second.sendBytes(frame.flip());
      second.receiveFrame();
    }
    await("the voter looks after the broker", () -> lookedUp.get() > looks);
    // By then its loop has learned that the port is closed.
    awaitResponse();
    awaitResponse();
    assertThat(atVoter.crashed).isEmpty();

    clients.close();
    await("now it has ended", () -> atVoter.crashed.contains(BROKER));
  }

  private void awaitResponse() {
    long sent = beat();
    await("heartbeat " + sent + " has a response", () -> responses.contains(sent));
  }

  @Test
  void aMisdirectedBrokerOrAClientInItsNameIsRejected() throws Exception {
    for (HeartbeatFrame.Greeting wrong :
        List.of(
            new HeartbeatFrame.Greeting(VOTER, "another", BROKER, UID),
            new HeartbeatFrame.Greeting(VOTER, CLUSTER, BROKER, UID + 1),
            new HeartbeatFrame.Greeting(BROKER, CLUSTER, BROKER, UID))) {
      try (RawClient client = new RawClient(server.port("PLAINTEXT"))) {
        ByteBuffer greeting = ByteBuffer.allocate(HeartbeatFrame.BYTES_MAX);
        HeartbeatFrame.writeGreeting(greeting, wrong);
        client.sendBytes(greeting.flip());
        assertThat(client.isClosedByServer()).isTrue();
      }
    }
  }

  @Test
  void anInvalidFrameClosesOnlyItsConnection() throws Exception {
    try (RawClient client = new RawClient(server.port("PLAINTEXT"))) {
      ByteBuffer greeting = ByteBuffer.allocate(HeartbeatFrame.BYTES_MAX);
      HeartbeatFrame.writeGreeting(
          greeting, new HeartbeatFrame.Greeting(VOTER, CLUSTER, BROKER, UID));
      client.sendBytes(greeting.flip());
      HeartbeatFrame.readWelcome(client.receiveFrame());
      client.sendBytes(ByteBuffer.allocate(8).putInt(4).putInt(-1).flip());
      client.awaitClose();
    }
    long sent = beat();
    await("another one is served", () -> responses.contains(sent));
  }

  private long beat() {
    return beatOf(UID);
  }

  private long beatOf(long memberUid) {
    long next = ++number;
    clients.send(
        heartbeat(memberUid, next),
        response -> {
          assertThat(response.voter().voter()).isEqualTo(VOTER);
          assertThat(response.controller()).as("no controller runs here").isNull();
          responses.add(response.number());
        });
    return next;
  }

  private static SessionHeartbeat heartbeat(long memberUid, long number) {
    return new SessionHeartbeat(
        BROKER, 5, memberUid, number, 3, true, false, BrokerCondition.WELL, null);
  }

  private BrokerCrashDetector crashDetector(BrokerLivenessListener listener) {
    return new BrokerCrashDetector(
        images,
        PeerAddresses.registered(images, "PLAINTEXT"),
        dialler(task ->
            ForkJoinPool.commonPool()
                .execute(() -> {
                  task.run();
                  lookedUp.incrementAndGet();
                })),
        listener);
  }

  private BrokerConnector dialler(Executor resolver) {
    return new BrokerConnector(ConnectionSecurity.PLAINTEXT, resolver, brokerLoops.allocator());
  }

  private static MetadataEvent registration(BrokerId id, long epoch, int port) {
    return new BrokerEvent.BrokerRegistered(
        new BrokerRegistration(
            id,
            new UUID(1, 1),
            epoch,
            List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", port)),
            null,
            true));
  }

  private final class Listener implements BrokerLivenessListener {
    private final Queue<BrokerId> received = new ConcurrentLinkedQueue<>();
    private final Queue<BrokerId> crashed = new ConcurrentLinkedQueue<>();

    @Override
    public boolean isMember(BrokerId broker) {
      return true;
    }

    @Override
    public boolean isMember(BrokerId broker, long memberUid) {
      return memberUid == UID;
    }

    @Override
    public void received(BrokerId broker) {
      received.add(broker);
    }

    @Override
    public void disconnected(BrokerId broker) {}

    @Override
    public void crashed(BrokerId broker, long brokerEpoch) {
      assertThat(BrokersImage.of(images.current()).find(broker))
          .returns(brokerEpoch, BrokerRegistration::epoch);
      crashed.add(broker);
    }
  }
}
