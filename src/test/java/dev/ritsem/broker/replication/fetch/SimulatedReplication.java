package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A leader's broker, one follower's link to it, and all that may happen to them. */
final class SimulatedReplication {
  private static final BrokerId FOLLOWER = new BrokerId(2);

  static final long HANDED_OUT_BYTES_MAX = 20_000;

  /** In many partitions at once, enough for their topics to take turns. */
  private static final int BURST_WORDS = 4_000;

  final SimulatedLoop loop = new SimulatedLoop();
  final Random random;
  private final List<ModelPartition> partitions = new ArrayList<>();
  private final List<ModelFollower> followers = new ArrayList<>();
  private final LeaderLinkCore link;
  private final SimulatedDialler dialler;
  private final ReplicationThrottle leaderThrottle;
  private @Nullable SimulatedConnection connection;

  /** Whether connections break, and are refused. */
  boolean stormy = true;

  private long handedOutBytes;
  private long recordFrames;

  /** Responses with records that came while earlier ones were unconfirmed. */
  long framesAhead;

  SimulatedReplication(Random random) {
    this(
        random,
        new ReplicationThrottleTest.FixedRules(),
        new ReplicationThrottleTest.FixedRules(),
        3 * FollowerFetchQueue.IN_ORDER_MAX);
  }

  SimulatedReplication(
      Random random, ReplicationThrottle.Rules leading, ReplicationThrottle.Rules following) {
    this(random, leading, following, 8);
  }

  private SimulatedReplication(
      Random random,
      ReplicationThrottle.Rules leading,
      ReplicationThrottle.Rules following,
      int partitionsMax) {
    this.random = random;
    this.dialler = new SimulatedDialler(this);
    this.leaderThrottle = new ReplicationThrottle(leading);
    this.link =
        new LeaderLinkCore(
            dialler, loop, HANDED_OUT_BYTES_MAX, FOLLOWER, new ReplicationThrottle(following));
    int count = 1 + random.nextInt(partitionsMax);
    for (int i = 0; i < count; i++) {
      ModelPartition partition = new ModelPartition(i + 1);
      partition.topic = Integer.toBinaryString(i / 2);
      partition.recentWords = random.nextInt(4_000);
      partitions.add(partition);
      followers.add(new ModelFollower(this, partition));
    }
  }

  LeaderLinkCore link() {
    return link;
  }

  @Nullable SimulatedConnection connection() {
    return connection;
  }

  /** The link wants a connection; the leader may not be there. */
  void connect() {
    if (stormy && random.nextInt(4) == 0) {
      loop.after(1 + random.nextInt(100), link::onDisconnected);
      return;
    }
    SimulatedConnection earlier = connection;
    if (earlier != null) {
      earlier.closeAtLeader();
    }
    SimulatedConnection made = new SimulatedConnection(this);
    connection = made;
    loop.after(
        1 + random.nextInt(20),
        () -> {
          if (made == connection && !made.isBroken()) {
            link.onConnected();
          }
        });
  }

  FollowerFetchSession session(FollowerConnectionPort outbound) {
    return new FollowerFetchSession(
        new FollowerId(FOLLOWER, 1),
        (topicId, partition) ->
            partitions.stream().filter(p -> p.topicId.equals(topicId)).findFirst().orElse(null),
        outbound,
        leaderThrottle,
        loop);
  }

  void handedOut(int bytes) {
    handedOutBytes += bytes;
    recordFrames++;
    // One answer may be over the limit, and others that had been read with it.
    assertThat(handedOutBytes).isLessThan(HANDED_OUT_BYTES_MAX + SimulatedConnection.READ_BYTES);
  }

  void gaveBack(int bytes) {
    handedOutBytes -= bytes;
  }

  long recordFrames() {
    return recordFrames;
  }

  /** Faults of every kind for a while. */
  void storm(long ms) {
    long end = loop.nowMs() + ms;
    appendToAll(BURST_WORDS);
    while (loop.nowMs() < end) {
      loop.advanceMs(1 + random.nextInt(40));
      ModelPartition partition = partitions.get(random.nextInt(partitions.size()));
      switch (random.nextInt(12)) {
        case 0 -> breakConnection();
        case 1 -> partition.newLeadership();
        case 2 ->
            partition.advanceLogStart(
                partition.logStart
                    + random.nextInt((int) (partition.highWatermark() - partition.logStart) + 1));
        case 3 -> followers.get(random.nextInt(followers.size())).restart();
        default -> partition.append(1 + random.nextInt(random.nextInt(4) == 0 ? 3_000 : 20));
      }
    }
  }

  private void breakConnection() {
    if (connection != null && random.nextInt(3) == 0) {
      connection.breakDown();
    }
  }

  TopicId firstTopic() {
    return partitions.get(0).topicId;
  }

  long bytesOfFirst() {
    return followers.get(0).logEnd() * ModelPartition.WORD;
  }

  void appendToAll(int words) {
    partitions.forEach(partition -> partition.append(words));
  }

  void expectAllButTheFirst() {
    followers.stream().skip(1).forEach(ModelFollower::expectEverything);
  }

  /** Nothing happens any more: everybody comes to know everything. */
  void calm() {
    stormy = false;
    loop.advanceMs(10_000);
    followers.forEach(ModelFollower::expectEverything);
    assertThat(handedOutBytes).isZero();
  }

  void expectSilence() {
    SimulatedConnection open = connection;
    assertThat(open).isNotNull();
    int before = open.framesWithoutPings();
    int pings = open.pings();
    loop.advanceMs(60_000);
    assertThat(open.framesWithoutPings()).as("frames of idle partitions").isEqualTo(before);
    assertThat(open.pings() - pings).as("pings of both sides in a minute").isBetween(38, 46);
    assertThat(connection).isSameAs(open);
  }

  void expectNothingLeftBehind() {
    link.close("the end");
    loop.advanceMs(5_000);
    for (ModelPartition partition : partitions) {
      assertThat(partition.slicesOut).isZero();
      assertThat(partition.waiters()).isZero();
      assertThat(partition.linksLost).isPositive();
    }
  }
}
