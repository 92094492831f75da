package dev.ritsem.broker.server.peer;

import static dev.ritsem.broker.replication.fetch.PeerFixture.MEMBER_UID;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.fetch.LeaderLink;
import dev.ritsem.broker.replication.fetch.PeerFixture;
import dev.ritsem.broker.replication.fetch.PeerHandshake;
import dev.ritsem.broker.security.access.AclAuthorizer;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replication protocol over real sockets. */
class PeerSocketsTest {
  private static final TopicId TOPIC = new TopicId(1, 1);
  private static final FollowerId FOLLOWER = new FollowerId(PeerFixture.FOLLOWER, 7);
  private static final int FILE_BYTES = 3_000_000;

  @TempDir Path directory;

  private final Map<TopicId, FilePartition> leaders = new ConcurrentHashMap<>();
  private final byte[] content = new byte[FILE_BYTES];
  private FileChannel file;
  private PeerFixture fixture;

  @BeforeEach
  void open() throws IOException {
    new Random(1).nextBytes(content);
    file =
        FileChannel.open(
            directory.resolve("log"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    file.write(ByteBuffer.wrap(content));
    fixture = new PeerFixture((topicId, partition) -> leaders.get(topicId));
  }

  @AfterEach
  void close() throws IOException {
    fixture.close();
    file.close();
    assertThat(leaders.values()).allSatisfy(leader -> assertThat(leader.slicesOut).hasValue(0));
  }

  @Test
  void shortAndLongRunsOfRecordsArriveByteForByte() throws Exception {
    FilePartition leader = leader(TOPIC);
    CRC32 crc = new CRC32();
    CountingFollower follower =
        new CountingFollower(fixture.links().link(PeerFixture.LEADER), TOPIC, crc::update);
    int sent = 0;
    for (int bytes : new int[] {1, 100, 16_384, 32_768, 32_769, 900_000, 2_000_000, 7}) {
      sent += bytes;
      leader.append(bytes);
      int end = sent;
      await("the follower has everything", () -> follower.logEnd.get() == end);
    }
    CRC32 expected = new CRC32();
    expected.update(content, 0, sent);
    assertThat(crc.getValue()).isEqualTo(expected.getValue());
  }

  @Test
  void anUpToDateFollowerGetsTheHighWatermark() throws Exception {
    FilePartition leader = leader(TOPIC);
    CountingFollower follower = follower(TOPIC);
    leader.append(1000);
    await("the follower knows that it has everything", () -> follower.highWatermark.get() == 1000);
  }

  @Test
  void aThousandIdlePartitionsSendNothing() throws Exception {
    LeaderLink link = fixture.links().link(PeerFixture.LEADER);
    List<CountingFollower> followers = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      leader(new TopicId(2, i));
      followers.add(new CountingFollower(link, new TopicId(2, i), bytes -> {}));
    }
    await(
        "every follower was told the log start",
        () -> followers.stream().allMatch(follower -> follower.answers.get() > 0));
    long asked = leaders.values().stream().mapToLong(leader -> leader.answers.get()).sum();
    FilePartition busy = leader(TOPIC);
    CountingFollower follower = new CountingFollower(link, TOPIC, bytes -> {});
    for (int i = 1; i <= 100; i++) {
      int end = 100 * i;
      busy.append(100);
      await("the busy follower has everything", () -> follower.logEnd.get() == end);
    }
    assertThat(followers).allSatisfy(idle -> assertThat(idle.answers).hasValue(1));
    // The busy follower may request more at any time.
    assertThat(
            leaders.values().stream()
                .filter(leader -> leader != busy)
                .mapToLong(leader -> leader.answers.get())
                .sum())
        .isEqualTo(asked);
  }

  @Test
  void aFollowerThatReleasesNoRecordsGetsAtMostItsLimit() throws Exception {
    FilePartition one = leader(TOPIC);
    FilePartition other = leader(new TopicId(3, 3));
    LeaderLink link =
        fixture.links(PeerFixture.CLUSTER, new BrokerId(3), 100_000).link(PeerFixture.LEADER);
    ConcurrentLinkedQueue<Runnable> kept = new ConcurrentLinkedQueue<>();
    CountingFollower first = new CountingFollower(link, TOPIC, bytes -> {});
    CountingFollower second = new CountingFollower(link, new TopicId(3, 3), bytes -> {});
    first.keeper = kept::add;
    await("both are connected", () -> first.answers.get() == 1 && second.answers.get() == 1);
    kept.forEach(Runnable::run);
    kept.clear();

    one.append(60_000);
    await("the first has its records", () -> first.logEnd.get() == 60_000);
    one.append(60_000);
    await("it is beyond the limit", () -> first.logEnd.get() == 120_000);
    other.append(500);
    one.append(500);
    // Unread data would have arrived before a response on another connection.
    CountingFollower third =
        new CountingFollower(
            fixture.links().link(PeerFixture.LEADER), new TopicId(4, 4), bytes -> {});
    leader(new TopicId(4, 4)).append(10);
    await("the other connection works", () -> third.ups.get() >= 1);
    assertThat(second.logEnd).hasValue(0);
    assertThat(first.downs).hasValue(0);

    first.keeper = null;
    kept.forEach(Runnable::run);
    await("both go on", () -> first.logEnd.get() == 120_500 && second.logEnd.get() == 500);
    assertThat(second.downs).hasValue(0);
  }

  @Test
  void aBrokerOfAnotherClusterIsRefusedAndLearnsWhy() throws Exception {
    leader(TOPIC);
    try (RawClient client = new RawClient(fixture.server.port("PLAINTEXT"))) {
      client.sendBytes(
          framed(PeerHandshake.request("another", PeerFixture.LEADER, FOLLOWER, MEMBER_UID, 0)));
      assertThat(PeerHandshake.readResponse(client.receiveFrame()).error())
          .isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
      assertThat(client.isClosedByServer()).isTrue();
    }
    CountingFollower follower =
        new CountingFollower(
            fixture.links("another", PeerFixture.FOLLOWER, 1000).link(PeerFixture.LEADER),
            TOPIC,
            bytes -> {});
    await(
        "both attempts were refused",
        () -> fixture.server.counters().connectionsClosedFaulty() >= 3);
    assertThat(follower.ups).hasValue(0);
  }

  @Test
  void aReconnectedFollowerReplacesItsEarlierConnection() throws Exception {
    FilePartition leader = leader(TOPIC);
    CountingFollower first = follower(TOPIC);
    await("the first fetches", () -> first.answers.get() == 1);
    CountingFollower second = follower(TOPIC);
    await("the first lost its connection", () -> first.downs.get() >= 1);
    await("the second fetches", () -> second.answers.get() >= 1);
    assertThat(leader.linksLost).hasPositiveValue();
  }

  @Test
  void aReconnectedLinkContinuesAtItsOffsets() throws Exception {
    FilePartition leader = leader(TOPIC);
    CountingFollower follower = follower(TOPIC);
    leader.append(1000);
    await("the follower has everything", () -> follower.logEnd.get() == 1000);
    // A raw connection in the follower's name takes the place of the link's.
    try (RawClient rival = new RawClient(fixture.server.port("PLAINTEXT"))) {
      rival.sendBytes(
          framed(
              PeerHandshake.request(
                  PeerFixture.CLUSTER, PeerFixture.LEADER, FOLLOWER, MEMBER_UID, 0)));
      assertThat(PeerHandshake.readResponse(rival.receiveFrame()).error())
          .isEqualTo(ErrorCode.NONE);
      await("the link was lost", () -> follower.downs.get() == 1);
    }
    leader.append(1000);
    await("the follower has everything again", () -> follower.logEnd.get() == 2000);
    assertThat(follower.ups).hasValueGreaterThan(1);
  }

  @Test
  void aNewlyRegisteredBrokerConnectsAgain() throws Exception {
    FilePartition leader = leader(TOPIC);
    fixture.brokerEpoch.set(-1);
    CountingFollower follower = follower(TOPIC);
    assertThat(fixture.server.connectionCount()).isZero();
    fixture.brokerEpoch.set(8);
    await("it connects once it is registered", () -> follower.ups.get() == 1);
    fixture.brokerEpoch.set(9);
    leader.append(10);
    await("it connects with its new epoch", () -> follower.ups.get() == 2);
    await("the leader knows it", () -> leader.lastBrokerEpoch.get() == 9);
    await("the follower has everything", () -> follower.logEnd.get() == 10);
  }

  @Test
  void aConnectionToAnotherBrokerThanTheOneMeantIsRefused() throws Exception {
    try (RawClient client = new RawClient(fixture.server.port("PLAINTEXT"))) {
      client.sendBytes(
          framed(
              PeerHandshake.request(
                  PeerFixture.CLUSTER, new BrokerId(42), FOLLOWER, MEMBER_UID, 0)));
      assertThat(PeerHandshake.readResponse(client.receiveFrame()).error())
          .isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void aClientInTheNameOfAFollowerIsRefusedAndDoesNotDisplaceIt() throws Exception {
    FilePartition leader = leader(TOPIC);
    CountingFollower follower = follower(TOPIC);
    leader.append(1000);
    await("the follower has everything", () -> follower.logEnd.get() == 1000);

    try (RawClient client = new RawClient(fixture.server.port("PLAINTEXT"))) {
      client.sendBytes(
          framed(PeerHandshake.request(PeerFixture.CLUSTER, PeerFixture.LEADER, FOLLOWER, 0, 0)));
      assertThat(PeerHandshake.readResponse(client.receiveFrame()).error())
          .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
      assertThat(client.isClosedByServer()).isTrue();
    }

    leader.append(1000);
    await("the follower goes on", () -> follower.logEnd.get() == 2000);
    assertThat(follower.downs).hasValue(0);
  }

  @Test
  void aClientWithoutClusterActionIsNoFollower() throws Exception {
    Controller unused =
        new Controller() {
          @Override
          public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
            throw new UnsupportedOperationException();
          }
        };
    AclAuthorizer noAcls =
        new AclAuthorizer(Set.of(), false, new ImagePublisher(), unused, new ManualClock(0));
    try (PeerFixture guarded =
            new PeerFixture((topicId, partition) -> null, RequestServices.NONE.with(noAcls));
        RawClient client = new RawClient(guarded.server.port("PLAINTEXT"))) {
      client.sendBytes(
          framed(
              PeerHandshake.request(
                  PeerFixture.CLUSTER, PeerFixture.LEADER, FOLLOWER, MEMBER_UID, 0)));
      assertThat(client.isClosedByServer()).as("without a response").isTrue();
    }
  }

  @Test
  void hostileBytesCloseTheirConnectionAndNoOther() throws Exception {
    FilePartition leader = leader(TOPIC);
    CountingFollower follower = follower(TOPIC);
    await("the follower fetches", () -> follower.answers.get() == 1);
    Seeds.forEach(
        PeerSocketsTest.class,
        60,
        seed -> {
          try (RawClient client = new RawClient(fixture.server.port("PLAINTEXT"))) {
            attack(client, Seeds.random(seed));
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        });
    leader.append(1000);
    await("the follower has everything", () -> follower.logEnd.get() == 1000);
    assertThat(follower.downs).hasValue(0);
    await("nobody else is connected", () -> fixture.server.connectionCount() == 1);
  }

  /** Random bytes after the private API key, or after a valid handshake. */
  private static void attack(RawClient client, Random random) throws IOException {
    ByteBuffer garbage = ByteBuffer.allocate(200);
    if (random.nextBoolean()) {
      client.sendBytes(
          framed(
              PeerHandshake.request(
                  PeerFixture.CLUSTER,
                  PeerFixture.LEADER,
                  new FollowerId(new BrokerId(1000 + random.nextInt(5)), 1),
                  MEMBER_UID,
                  random.nextInt(3))));
      assertThat(PeerHandshake.readResponse(client.receiveFrame()).error())
          .isEqualTo(ErrorCode.NONE);
      garbage.putInt(random.nextBoolean() ? random.nextInt() | 0x100 : 1 + random.nextInt(57));
      garbage.put(random.nextBoolean() ? (byte) 99 : (byte) 16);
    } else {
      garbage.putInt(20 + random.nextInt(100)).putShort(PeerHandshake.API_KEY);
      garbage.putShort((short) (1 + random.nextInt(5)));
    }
    byte[] rest = new byte[garbage.remaining()];
    random.nextBytes(rest);
    client.sendBytes(garbage.put(rest).flip());
    client.awaitClose();
  }

  @Test
  void anUpgradeCannotOvertakePendingRequests() throws Exception {
    try (RawClient client = new RawClient(fixture.server.port("PLAINTEXT"))) {
      ByteBuffer handshake =
          framed(
              PeerHandshake.request(
                  PeerFixture.CLUSTER, PeerFixture.LEADER, FOLLOWER, MEMBER_UID, 0));
      ByteBuffer twice = ByteBuffer.allocate(2 * handshake.remaining());
      client.sendBytes(twice.put(handshake.duplicate()).put(handshake).flip());
      client.awaitClose();
    }
    await("it was closed", () -> fixture.server.counters().connectionsClosedFaulty() == 1);
  }

  private FilePartition leader(TopicId topicId) {
    FilePartition partition = new FilePartition(topicId, file, () -> {});
    leaders.put(topicId, partition);
    return partition;
  }

  private CountingFollower follower(TopicId topicId) {
    return new CountingFollower(fixture.links().link(PeerFixture.LEADER), topicId, bytes -> {});
  }

  private static ByteBuffer framed(ByteBuffer message) {
    return ByteBuffer.allocate(Integer.BYTES + message.remaining())
        .putInt(message.remaining())
        .put(message)
        .flip();
  }
}
