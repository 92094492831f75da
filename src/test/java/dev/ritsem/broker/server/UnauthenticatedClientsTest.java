package dev.ritsem.broker.server;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.server.SocketServerTest.OtherProtocol;
import dev.ritsem.broker.server.handler.access.SaslAuthenticateHandler;
import dev.ritsem.broker.server.handler.access.SaslHandshakeHandler;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that hold memory, before and after they have authenticated, and those beside them. */
@Timeout(120)
class UnauthenticatedClientsTest {
  private static final Duration STOP = Duration.ofSeconds(5);

  /** Connections of unauthenticated clients fill their part of it without a rest. */
  private static final int MEMORY_BYTES = 8 << 20;

  private static final int UNAUTHENTICATED_BYTES = MEMORY_BYTES / 8;

  /** One above the default, which lifts the limits of the mechanisms. */
  private static final String RAISED = "524289";

  private final EventLoops loops = EventLoops.of(2);
  private final List<RawClient> clients = new ArrayList<>();
  private @Nullable SocketServer started;

  /** Null for the default of sasl.server.max.receive.size. */
  private @Nullable String receiveSize;

  /** Checks passwords. */
  private Executor checks = Runnable::run;

  /** Runs while an ApiVersions request is handled. */
  private Runnable onApiVersions = () -> {};

  private SocketServer server() {
    return Objects.requireNonNull(started);
  }

  private void start(Clock clock) throws IOException {
    start(clock, MEMORY_BYTES, MEMORY_BYTES / 2);
  }

  private void start(Clock clock, int requestBudgetBytes, int memoryBudgetBytes)
      throws IOException {
    Map<String, String> given =
        new HashMap<>(
            Map.of(
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " user_alice=\"secret\" user_bob=\"secret\";",
                "connections.max.reauth.ms",
                "86400000",
                "connections.max.idle.ms",
                "-1",
                "queued.max.request.bytes",
                String.valueOf(requestBudgetBytes)));
    if (receiveSize != null) {
      given.put("sasl.server.max.receive.size", receiveSize);
    }
    Settings settings = NodeSettings.of(given);
    SocketServer server =
        new SocketServer(
            SocketServerSettings.of(settings), loops, new MemoryBudget(memoryBudgetBytes), clock);
    started = server;
    server.secure(
        settings,
        (user, mechanism) -> new ScramCredential(new byte[32], new byte[32], new byte[32], 4_096));
    server.bind();
    server.serve(
        new RequestDispatcher(
            Map.of(
                ApiKeys.SASL_HANDSHAKE,
                new SaslHandshakeHandler(),
                ApiKeys.SASL_AUTHENTICATE,
                new SaslAuthenticateHandler(new FairExecutor(checks, 1), 0),
                ApiKeys.API_VERSIONS,
                HeldHandler.<ApiVersionsRequestData>answering(
                    ApiKeys.API_VERSIONS,
                    (request, reply) -> {
                      onApiVersions.run();
                      reply.send(new ApiVersionsResponseData());
                    }),
                ApiKeys.METADATA,
                HeldHandler.<MetadataRequestData>answering(
                    ApiKeys.METADATA, (request, reply) -> reply.send(new MetadataResponseData())),
                ApiKeys.LIST_GROUPS,
                HeldHandler.<ListGroupsRequestData>answering(
                    ApiKeys.LIST_GROUPS, (request, reply) -> reply.send(manyGroups())),
                ApiKeys.FETCH,
                HeldHandler.<FetchRequestData>answering(
                    ApiKeys.FETCH, (request, reply) -> reply.send(recordsInMemory()))),
            RequestServices.NONE));
  }

  /** A response of some 400 KB. */
  private static ListGroupsResponseData manyGroups() {
    ListGroupsResponseData.ListedGroup group =
        new ListGroupsResponseData.ListedGroup().setGroupId("g".repeat(20_000));
    return new ListGroupsResponseData()
        .setGroups(Stream.generate(group::duplicate).limit(20).toList());
  }

  /** A response as large, of a topic whose records expire, or were in the remote storage. */
  private static FetchResponseData recordsInMemory() {
    return new FetchResponseData()
        .setResponses(
            List.of(
                new FetchResponseData.FetchableTopicResponse()
                    .setPartitions(
                        List.of(
                            new FetchResponseData.PartitionData()
                                .setRecords(
                                    new WireRecords(
                                        new MemoryRecordsSlice(ByteBuffer.allocate(400_000))))))));
  }

  @AfterEach
  void stop() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server().stop(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    loops.close(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  private RawClient connect() throws IOException {
    RawClient client = new RawClient(server().port("SASL_PLAINTEXT"));
    clients.add(client);
    return client;
  }

  private RawClient choose(String mechanism) throws IOException {
    RawClient client = connect();
    client.ask(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism(mechanism));
    return client;
  }

  private RawClient login(String user) throws IOException {
    RawClient client = choose("PLAIN");
    byte[] password = ("\0" + user + "\0secret").getBytes(StandardCharsets.UTF_8);
    SaslAuthenticateResponseData response =
        (SaslAuthenticateResponseData)
            client.ask(
                ApiKeys.SASL_AUTHENTICATE,
                1,
                new SaslAuthenticateRequestData().setAuthBytes(password));
    assertThat(response.errorCode()).isZero();
    return client;
  }

  private static void assertServed(RawClient client) throws IOException {
    assertThat(client.ask(ApiKeys.METADATA, 12, new MetadataRequestData()))
        .isInstanceOf(MetadataResponseData.class);
  }

  private static ByteBuffer part(int frameBytes, int sentBytes) {
    return ByteBuffer.allocate(sentBytes).putInt(frameBytes).rewind();
  }

  /** Connections of one user that take all slots of a node with few file descriptors. */
  private List<RawClient> takeAllSlots(String user, int slots) throws IOException {
    start(SystemClock.INSTANCE);
    limitToSlots(slots);
    List<RawClient> all = new ArrayList<>();
    for (int i = 0; i < slots; i++) {
      all.add(login(user));
    }
    return all;
  }

  private void limitToSlots(int slots) {
    server()
        .limit(
            new ConnectionLimits(
                slots, true, Integer.MAX_VALUE, Integer.MAX_VALUE, Map.of(), Map.of()));
  }

  private void assertRejected(String user) throws IOException {
    assertThatThrownBy(() -> assertServed(login(user))).isInstanceOf(IOException.class);
  }

  @Test
  void aUserWithAllSlotsLosesItsNewestConnectionsToAnother() throws IOException {
    List<RawClient> ofAlice = takeAllSlots("alice", 5);

    List<RawClient> ofBob = List.of(login("bob"), login("bob"));

    assertThat(ofAlice.get(4).isClosedByServer()).isTrue();
    assertThat(ofAlice.get(3).isClosedByServer()).isTrue();
    assertRejected("alice");
    assertRejected("bob");
    for (RawClient kept : Stream.concat(ofAlice.stream().limit(3), ofBob.stream()).toList()) {
      assertServed(kept);
    }
  }

  @Test
  void aUserWithAllSlotsLosesNoneToItselfOrToClientsWithoutALogin() throws IOException {
    List<RawClient> ofAlice = takeAllSlots("alice", 5);

    assertRejected("alice");
    RawClient previous = connect();
    previous.ask(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
    for (int i = 0; i < 10; i++) {
      RawClient anonymous = connect();
      anonymous.ask(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
      assertThat(previous.isClosedByServer()).isTrue();
      previous = anonymous;
    }

    for (RawClient kept : ofAlice) {
      assertServed(kept);
    }
    ofAlice.get(0).close();
    previous.close();
    await("both are closed", () -> server().clients().size() == 4);
    assertServed(login("alice"));
  }

  private RawClient linkOfNode(String user) throws IOException {
    RawClient link = login(user);
    link.sendBytes(ByteBuffer.allocate(6).putInt(2).putShort(OtherProtocol.KEY).flip());
    assertThat(link.receiveFrame().get()).isEqualTo(OtherProtocol.WELCOME);
    return link;
  }

  @Test
  void linksOfNodesCountButAreNotClosedForUsers() throws IOException {
    List<RawClient> ofAlice = takeAllSlots("alice", 3);
    server().offer("SASL_PLAINTEXT", new OtherProtocol());
    limitToSlots(12);
    for (int i = 0; i < 3; i++) {
      linkOfNode("alice");
    }
    for (RawClient client : ofAlice) {
      client.close();
    }
    await("only links are left", () -> server().clients().size() == 3);
    limitToSlots(3);

    assertRejected("bob");
    await("the links are left", () -> server().clients().size() == 3);

    clients.get(3).close();
    await("a link is closed", () -> server().clients().size() == 2);
    assertServed(login("bob"));
  }

  @Test
  void linksBeyondAQuarterOfTheSlotsCountForTheirUser() throws IOException {
    List<RawClient> ofBob = takeAllSlots("bob", 8);
    server().offer("SASL_PLAINTEXT", new OtherProtocol());
    for (int i = 0; i < 2 + 3; i++) {
      linkOfNode("alice");
    }

    assertRejected("alice");
    for (RawClient kept : ofBob.subList(0, 3)) {
      assertServed(kept);
    }
  }

  @Test
  void aNodeConnectsAlthoughItsUserHasAllSlots() throws IOException {
    List<RawClient> ofAlice = takeAllSlots("alice", 3);
    server().offer("SASL_PLAINTEXT", new OtherProtocol());
    assertRejected("alice");

    linkOfNode("alice");

    assertThat(ofAlice.get(2).isClosedByServer()).isTrue();
    assertServed(ofAlice.get(1));
  }

  @Test
  void whatScramKeepsOfManyFirstMessagesIsCharged() throws IOException {
    start(new ManualClock(0));
    // Without their messages, twice as many would fit.
    for (int i = 0; i < 32; i++) {
      RawClient greedy = beginScram(2_000);
      var _ = catchIOException(() -> greedy.receive(ApiKeys.SASL_AUTHENTICATE, 1));
    }

    await("half are closed", () -> server().counters().connectionsClosedFaulty() >= 15);
    assertThat(server().connectionCount()).isGreaterThan(10);
    assertServed(login("bob"));
  }

  @Test
  void whatScramKeepsOfAFirstMessageIsCharged() throws IOException {
    receiveSize = RAISED;
    start(SystemClock.INSTANCE);
    RawClient modest = beginScram(30);
    RawClient greedy = beginScram(200_000);

    assertThat(modest.receive(ApiKeys.SASL_AUTHENTICATE, 1).body())
        .isInstanceOfSatisfying(
            SaslAuthenticateResponseData.class,
            response -> assertThat(response.errorCode()).isZero());
    assertThat(greedy.isClosedByServer()).isTrue();
  }

  private RawClient beginScram(int nonceBytes) throws IOException {
    RawClient client = choose("SCRAM-SHA-256");
    byte[] first = ("n,,n=anyone,r=" + "x".repeat(nonceBytes)).getBytes(StandardCharsets.UTF_8);
    client.send(
        ApiKeys.SASL_AUTHENTICATE, 1, new SaslAuthenticateRequestData().setAuthBytes(first));
    return client;
  }

  @ParameterizedTest
  @CsvSource({"0,, 65536", "1,, 106496", "0, 524289, 524289", "1, 524289, 524289"})
  void aSecondLoginHasTheSizeLimitOfTheFirst(int version, @Nullable String setting, int bytesMax)
      throws IOException {
    receiveSize = setting;
    start(SystemClock.INSTANCE);
    RawClient user = login("alice");
    user.send(ApiKeys.METADATA, 12, largerThanALogin());
    user.send(
        ApiKeys.SASL_HANDSHAKE, version, new SaslHandshakeRequestData().setMechanism("PLAIN"));
    user.receive(ApiKeys.METADATA, 12);
    user.receive(ApiKeys.SASL_HANDSHAKE, version);

    assertRefusedByLength(user, bytesMax);
  }

  @ParameterizedTest
  @CsvSource({
    ",, 40960",
    "SCRAM-SHA-256,, 43008",
    "PLAIN,, 106496",
    ", 1000, 1000",
    "PLAIN, 100000, 100000",
    ", 524289, 40960",
    "SCRAM-SHA-256, 524289, 524289",
    "PLAIN, 2147483647, 2147483647"
  })
  void aFrameThatCannotBeValidBeforeTheLoginIsNotRead(
      @Nullable String mechanism, @Nullable String setting, int bytesMax) throws IOException {
    receiveSize = setting;
    start(SystemClock.INSTANCE);

    assertRefusedByLength(mechanism == null ? connect() : choose(mechanism), bytesMax);
  }

  private static void assertRefusedByLength(RawClient client, int bytesMax) throws IOException {
    try (CapturedLog log = new CapturedLog(SocketServer.class.getName())) {
      client.sendBytes(part(bytesMax + 1, Integer.BYTES));

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(log.lines()).anyMatch(line -> line.contains("the maximum is " + bytesMax));
    }
  }

  @Test
  void largeRequestsMayComeDirectlyBeforeAndAfterASecondLogin() throws IOException {
    start(SystemClock.INSTANCE);
    RawClient user = login("alice");
    byte[] password = "\0alice\0secret".getBytes(StandardCharsets.UTF_8);

    user.send(ApiKeys.METADATA, 12, largerThanALogin());
    user.send(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
    user.send(
        ApiKeys.SASL_AUTHENTICATE, 1, new SaslAuthenticateRequestData().setAuthBytes(password));
    int last = user.send(ApiKeys.METADATA, 12, largerThanALogin());

    user.receive(ApiKeys.METADATA, 12);
    user.receive(ApiKeys.SASL_HANDSHAKE, 1);
    user.receive(ApiKeys.SASL_AUTHENTICATE, 1);
    assertThat(user.receive(ApiKeys.METADATA, 12).correlationId()).isEqualTo(last);
  }

  private static MetadataRequestData largerThanALogin() {
    return new MetadataRequestData()
        .setTopics(
            Collections.nCopies(
                20, new MetadataRequestData.MetadataRequestTopic().setName("t".repeat(30_000))));
  }

  @Test
  void aClientCannotGoOnAskingWithoutALogin() throws IOException {
    start(SystemClock.INSTANCE);
    RawClient anonymous = connect();
    for (int i = 0; i < ClientAuthentication.FRAMES_MAX; i++) {
      anonymous.ask(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
    }

    anonymous.send(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());

    assertThat(anonymous.isClosedByServer()).isTrue();
    RawClient user = login("alice");
    for (int i = 0; i <= ClientAuthentication.FRAMES_MAX; i++) {
      assertServed(user);
    }
  }

  @ParameterizedTest
  @CsvSource({", 100000", RAISED + ", 500000"})
  void halfRequestsBeforeTheLoginLeaveRoomForOthers(@Nullable String setting, int frameBytes)
      throws Exception {
    receiveSize = setting;
    start(SystemClock.INSTANCE);
    RawClient user = login("alice");
    List<RawClient> unauthenticated = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      unauthenticated.add(choose("PLAIN"));
    }
    try (CapturedLog log = new CapturedLog(SocketServer.class.getName())) {
      for (RawClient anonymous : unauthenticated) {
        // The node may close the connection before all is sent.
        var _ = catchIOException(() -> anonymous.sendBytes(part(frameBytes, 70_000)));
      }

      unauthenticated.get(0).awaitClose();
      assertThat(log.lines()).anyMatch(line -> line.contains("too many unauthenticated"));
    }
    assertServed(user);
    assertServed(login("bob"));
    await("little is left of it", () -> server().requestBytes() <= UNAUTHENTICATED_BYTES);
  }

  @Test
  @Tag("pre-merge")
  void silentConnectionsBeforeTheLoginAreFew() throws Exception {
    start(SystemClock.INSTANCE);
    RawClient user = login("alice");
    RawClient first = connect();
    for (int i = 0; i < 100; i++) {
      connect();
    }

    first.awaitClose();
    assertServed(user);
    assertServed(login("bob"));
    await("64 unauthenticated clients and two users", () -> server().connectionCount() <= 66);
  }

  @ParameterizedTest
  @CsvSource({", 65536, 13", RAISED + ", 200000, 18"})
  void passwordsOfClientsThatHaveGoneTakeNoMemory(
      @Nullable String setting, int passwordBytes, int closed) throws Exception {
    receiveSize = setting;
    ConcurrentLinkedQueue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    checks = waiting::add;
    start(new ManualClock(0));
    byte[] password = new byte[passwordBytes];
    for (int i = 0; i < 20; i++) {
      RawClient anonymous = choose("PLAIN");
      anonymous.send(
          ApiKeys.SASL_AUTHENTICATE, 1, new SaslAuthenticateRequestData().setAuthBytes(password));
    }

    await("most are closed", () -> server().counters().connectionsClosedFaulty() >= closed);
    await("their bytes are released", () -> server().requestBytes() <= UNAUTHENTICATED_BYTES);
    assertThat(waiting).as("one check is due").hasSize(1);
  }

  @Test
  @Tag("pre-merge")
  void aLoginHasATimeLimit() throws Exception {
    ManualClock clock = new ManualClock(1_000);
    start(clock);
    RawClient user = login("alice");
    RawClient silent = connect();
    await("all are connected", () -> server().connectionCount() == 2);

    await(
        "the silent one is closed",
        () -> {
          clock.advanceMs(10_000);
          return server().counters().connectionsClosedFaulty() == 1;
        });
    silent.awaitClose();
    assertServed(user);
  }

  @Test
  void oneUserCannotLeaveResponsesUnreadWithoutEnd() throws Exception {
    leaveUnread(ApiKeys.LIST_GROUPS, new ListGroupsRequestData());
  }

  @Test
  void oneUserCannotLeaveRecordsUnreadThatAreInMemory() throws Exception {
    leaveUnread(ApiKeys.FETCH, new FetchRequestData());
  }

  private void leaveUnread(ApiKeys api, ApiMessage request) throws Exception {
    start(SystemClock.INSTANCE);
    RawClient other = login("bob");
    for (int i = 0; i < 12; i++) {
      RawClient idle = login("alice");
      for (int sent = 0; sent < 20; sent++) {
        idle.send(api, 4, request);
      }
    }

    await("some are closed", () -> server().counters().connectionsClosedFaulty() > 3);
    assertServed(other);
    assertServed(login("alice"));
  }

  @Test
  void oneUserCannotKeepConnectionsWithoutEnd() throws Exception {
    start(SystemClock.INSTANCE);
    RawClient other = login("bob");
    RawClient first = login("alice");
    // Each counts 16 KB of half the memory.
    for (int i = 0; i < MEMORY_BYTES / 2 / (16 << 10); i++) {
      login("alice");
    }

    first.awaitClose();
    assertServed(other);
    assertServed(login("bob"));
  }

  @Test
  void oneHugeRequestCannotFillASmallRequestBudget() throws Exception {
    start(new ManualClock(0), 16 << 20, 128 << 20);
    RawClient other = login("bob");
    RawClient greedy = login("alice");

    try {
      greedy.sendBytes(part(20 << 20, 17 << 20));
    } catch (IOException e) {
      // The node may close the connection before all is sent.
    }

    await("it is closed", () -> server().counters().connectionsClosedFaulty() == 1);
    assertServed(other);
    assertServed(login("alice"));
  }

  @Test
  void slowRequestsBeforeTheLoginLetTheLoopGoRound() throws Exception {
    ManualClock clock = new ManualClock(0);
    CompletableFuture<Long> firstRoundMs = new CompletableFuture<>();
    onApiVersions =
        () -> {
          EventLoop loop =
              loops.executors().stream().filter(EventLoop::inEventLoop).findAny().orElseThrow();
          var _ =
              loop.schedule(() -> firstRoundMs.complete(clock.nowMs()), 0, TimeUnit.NANOSECONDS);
          clock.advanceMs(200);
        };
    start(clock);
    RawClient anonymous = connect();
    ByteBuffer all = ByteBuffer.allocate(1_000);
    for (int i = 0; i < ClientAuthentication.FRAMES_MAX; i++) {
      all.put(
          RequestEncoder.encode(
              ApiKeys.API_VERSIONS, (short) 0, i, null, new ApiVersionsRequestData()));
    }

    anonymous.sendBytes(all.flip());

    for (int i = 0; i < ClientAuthentication.FRAMES_MAX; i++) {
      assertThat(anonymous.receive(ApiKeys.API_VERSIONS, 0).correlationId()).isEqualTo(i);
    }
    assertThat(firstRoundMs.join()).isLessThan(1_000);
    assertServed(login("alice"));
  }

  @Test
  void oneUserCannotTakeTheMemoryOfOthers() throws Exception {
    start(SystemClock.INSTANCE);
    RawClient other = login("bob");
    for (int i = 0; i < 30; i++) {
      login("alice").sendBytes(part(3_000_000, 70_000));
    }
    await("half of the memory is full", () -> server().requestBytes() > 3_500_000);

    assertServed(other);
    assertThat(server().requestBytes()).isLessThan(MEMORY_BYTES * 3 / 4);
    other.sendBytes(part(1_000_000, 1_000_004));
    other.awaitClose();
    assertThat(server().counters().malformedRequests() + server().counters().unsupportedRequests())
        .as("the whole frame was read")
        .isEqualTo(1);
  }
}
