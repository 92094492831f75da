package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LeaderLinkCoreTest {
  private static final TopicId TOPIC = new TopicId(7, 1);

  private final SimulatedLoop loop = new SimulatedLoop();
  private final Wire wire = new Wire();
  private final LeaderLinkCore link =
      new LeaderLinkCore(wire, loop, 1000, new BrokerId(0), ReplicationThrottle.NONE);
  private boolean isShortOfMemory;
  private final Follower follower = new Follower();
  private final AtomicInteger frameReleases = new AtomicInteger();

  /** The link's actions, as text. */
  private final class Wire implements LinkTransport {
    final List<String> said = new ArrayList<>();
    boolean inLoop = true;

    @Override
    public void connect() {
      said.add("connect at " + loop.nowMs());
    }

    @Override
    public void disconnect(String reason) {
      said.add("disconnect: " + reason);
      loop.execute(link::onDisconnected);
    }

    @Override
    public void sendFetch(long fetchId, FollowerFetchRequest fetch) {
      said.add("fetch %d from %d".formatted(fetchId, fetch.fetchOffset()));
    }

    @Override
    public void sendForget(long fetchId, FollowerFetchRequest fetch) {
      said.add("forget " + fetchId);
    }

    @Override
    public void sendPing() {
      said.add("ping");
    }

    @Override
    public boolean isShortOfMemory() {
      return isShortOfMemory;
    }

    @Override
    public void sendMemory(boolean isShort) {
      said.add("short " + isShort);
    }

    @Override
    public void setReading(boolean reading) {
      said.add(reading ? "read" : "do not read");
    }

    @Override
    public boolean inLoop() {
      return inLoop;
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public Waiter after(long delayMs, Runnable task) {
      return loop.after(delayMs, task);
    }

    /** The actions since the last call, without reads. */
    List<String> news() {
      List<String> news = said.stream().filter(word -> !word.equals("read")).toList();
      said.clear();
      return news;
    }
  }

  private static final class Follower implements FollowerFetchListener {
    final List<String> heard = new ArrayList<>();
    final List<Runnable> releases = new ArrayList<>();

    @Override
    public void answered(
        FollowerFetchRequest fetch, FollowerFetchResponse answer, Runnable release) {
      heard.add(answer.getClass().getSimpleName());
      releases.add(release);
    }

    @Override
    public void linkUp() {
      heard.add("up");
    }

    @Override
    public void linkDown() {
      heard.add("down");
    }
  }

  @Test
  void itConnectsOnDemandAndNotifiesItsPartitions() {
    assertThat(wire.news()).isEmpty();
    link.follow(TOPIC, 0, follower);
    assertThat(wire.news()).isEmpty(); // not within the call
    loop.runDue();
    assertThat(wire.news()).containsExactly("connect at 0");
    link.onConnected();
    assertThat(follower.heard).containsExactly("up");
    Follower later = new Follower();
    link.follow(TOPIC, 1, later);
    assertThat(later.heard).isEmpty();
    loop.runDue();
    assertThat(later.heard).containsExactly("up");
  }

  @Test
  void attemptsThatFailAreRepeatedAtGrowingIntervals() {
    link.follow(TOPIC, 0, follower);
    loop.runDue();
    for (int i = 0; i < 7; i++) {
      link.onDisconnected();
      loop.advanceMs(1_000);
    }
    assertThat(wire.news())
        .startsWith("connect at 0", "connect at 50", "connect at 1100", "connect at 2200")
        .endsWith("connect at 7000");
    assertThat(follower.heard).isEmpty();
  }

  @Test
  void aMissingHandshakeResponseEndsTheAttempt() {
    link.follow(TOPIC, 0, follower);
    loop.advanceMs(1_999);
    assertThat(wire.news()).containsExactly("connect at 0");
    loop.advanceMs(51);
    assertThat(wire.news())
        .containsExactly("disconnect: connection timed out after 2000 ms", "connect at 2050");
  }

  @Test
  void theLeaderHearsOfAShortageBeforeTheNextFetchAndOfItsEndWithoutOne() {
    FollowedPartition following = connected();
    isShortOfMemory = true;
    following.fetch(fetch(10));
    assertThat(wire.news()).containsExactly("short true", "fetch 1 from 10");

    isShortOfMemory = false;
    loop.advanceMs(1_000);
    assertThat(wire.news()).containsExactly("short false", "ping");
  }

  @Test
  void aResponseEndsTheFetchOfItsPartition() {
    FollowedPartition following = connected();
    following.fetch(fetch(10));
    assertThat(wire.news()).containsExactly("fetch 1 from 10");
    receive(1, records(5));
    assertThat(follower.heard).containsExactly("up", "Records");
    receive(1, records(5));
    assertThat(follower.heard).as("there is no fetch any more").hasSize(2);
    assertThat(frameReleases).as("what nobody got is given back").hasValue(1);
    follower.releases.get(0).run();
    follower.releases.get(0).run();
    assertThat(frameReleases).as("a release counts once").hasValue(2);
  }

  @Test
  void aResponseWithoutRecordsKeepsTheFetch() {
    FollowedPartition following = connected();
    following.fetch(fetch(10));
    receive(1, records(0));
    receive(1, records(0));
    receive(1, records(5));
    assertThat(follower.heard).containsExactly("up", "Records", "Records", "Records");
    assertThat(frameReleases).hasValue(2);
  }

  @Test
  void aConfirmationRepeatsTheIdOfItsFetchUntilThatHasEnded() {
    FollowedPartition following = connected();
    FollowerFetchRequest confirmation =
        new FollowerFetchRequest(
            TOPIC, 0, 5, 12, 5, 0, 1000, 0, FollowerFetchRequest.Purpose.CONFIRM);
    following.fetch(fetch(10));
    following.fetch(confirmation);
    assertThat(wire.news()).containsExactly("fetch 1 from 10", "fetch 1 from 12");

    receive(1, new FollowerFetchResponse.StreamEnded(TOPIC, 0, 5));
    following.fetch(confirmation);

    assertThat(follower.heard).containsExactly("up", "StreamEnded");
    assertThat(wire.news()).isEmpty();
  }

  @Test
  void aResponseToAnEarlierFetchIsDropped() {
    FollowedPartition following = connected();
    following.fetch(fetch(10));
    following.fetch(fetch(20));
    receive(1, records(5));
    assertThat(follower.heard).containsExactly("up");
    receive(2, new FollowerFetchResponse.Diverging(TOPIC, 0, 5, 4, 8));
    assertThat(follower.heard).containsExactly("up", "Diverging");
  }

  @Test
  void aCancelledFetchIsCancelledAtTheLeaderToo() {
    FollowedPartition following = connected();
    following.fetch(fetch(10));
    wire.news();
    following.cancel();
    assertThat(wire.news()).containsExactly("forget 1");
    receive(1, records(5));
    assertThat(frameReleases).hasValue(1);
    following.fetch(fetch(10));
    link.onDisconnected();
    assertThat(wire.news()).isEmpty();
    assertThat(follower.heard).containsExactly("up");
    loop.advanceMs(5_000);
    assertThat(wire.news()).as("nothing is followed, so nothing is connected").isEmpty();
    link.follow(TOPIC, 0, follower);
    loop.runDue();
    assertThat(wire.news()).hasSize(1);
  }

  @Test
  void fetchesEndWithTheConnectionAndAreDroppedWithoutOne() {
    FollowedPartition following = connected();
    following.fetch(fetch(10));
    wire.news();
    link.onDisconnected();
    following.fetch(fetch(10));
    assertThat(wire.news()).isEmpty();
    loop.advanceMs(50);
    link.onConnected();
    receive(1, records(5));
    assertThat(follower.heard).containsExactly("up", "down", "up");
    following.fetch(fetch(10));
    receive(2, new FollowerFetchResponse.Refused(TOPIC, 0, 6, ErrorCode.FENCED_LEADER_EPOCH));
    assertThat(follower.heard).endsWith("Refused");
  }

  @Test
  void atItsLimitItStopsReadingUntilHalfIsReleased() {
    FollowedPartition following = connected();
    for (int i = 1; i <= 3; i++) {
      following.fetch(fetch(10));
      receive(i, records(400));
    }
    assertThat(wire.said).contains("do not read");
    assertThat(link.isReading()).isFalse();
    wire.said.clear();
    follower.releases.get(1).run();
    loop.runDue();
    assertThat(link.isReading()).isFalse();
    loop.advanceMs(30 * Keepalive.PING_AFTER_MS);
    assertThat(wire.said)
        .as("who does not read cannot miss pings, and does not rest")
        .containsOnly("ping")
        .hasSize(30);
    follower.releases.get(0).run();
    loop.runDue();
    assertThat(link.isReading()).isTrue();
    assertThat(wire.said).contains("read");
  }

  @Test
  void aConnectionAfterALongRestSendsPingsAsOftenAsItsLeaderExpects() {
    loop.advanceMs(60_000);
    connected();
    wire.news();

    loop.advanceMs(Keepalive.PING_AFTER_MS);

    assertThat(wire.news()).containsExactly("ping");
  }

  @Test
  void anIdleLinkSendsPingsAndALeaderWithoutDataIsDisconnected() {
    connected();
    wire.news();
    loop.advanceMs(2 * Keepalive.PING_AFTER_MS);
    assertThat(wire.news()).containsExactly("ping", "ping");
    link.onFrame(ByteBuffer.wrap(new byte[] {PeerFrame.PING}), () -> {});
    loop.advanceMs(1_999);
    assertThat(wire.news()).containsOnly("ping");
    loop.advanceMs(1);
    assertThat(wire.news())
        .containsExactly("disconnect: nothing received from the leader for 2000 ms");
    assertThat(follower.heard).containsExactly("up", "down");
  }

  @Test
  void aFrameThatArrivesSlowlyKeepsTheConnection() {
    connected();
    for (int second = 0; second < 10; second++) {
      loop.advanceMs(1_000);
      link.onBytes();
    }
    assertThat(follower.heard).containsExactly("up");
  }

  @Test
  void invalidFramesOfTheLeaderAreRejectedAndReleased() {
    connected();
    assertThatThrownBy(
            () -> link.onFrame(ByteBuffer.wrap(new byte[] {1}), frameReleases::incrementAndGet))
        .isInstanceOf(PeerProtocolException.class);
    assertThat(frameReleases).hasValue(1);
  }

  @Test
  void callsOfOtherThreadsRunOnTheLoop() {
    FollowedPartition following = connected();
    wire.inLoop = false;
    following.fetch(fetch(10));
    assertThat(wire.news()).isEmpty();
    loop.runDue();
    assertThat(wire.news()).containsExactly("fetch 1 from 10");
    following.cancel();
    receive(1, records(5));
    assertThat(follower.heard).as("cancelled counts at once").containsExactly("up");
    loop.runDue();
    assertThat(wire.news()).containsExactly("forget 1");
  }

  @Test
  void aClosedLinkStaysClosed() {
    connected();
    wire.news();
    link.close("the node stops");
    assertThat(wire.news()).containsExactly("disconnect: the node stops");
    assertThat(follower.heard).containsExactly("up", "down");
    link.follow(TOPIC, 0, follower);
    loop.advanceMs(5_000);
    assertThat(wire.news()).isEmpty();
  }

  private FollowedPartition connected() {
    FollowedPartition following = link.follow(TOPIC, 0, follower);
    loop.runDue();
    link.onConnected();
    wire.news();
    return following;
  }

  private static FollowerFetchRequest fetch(long offset) {
    return new FollowerFetchRequest(TOPIC, 0, 5, offset, 5, 0, 1000);
  }

  private static FollowerFetchResponse records(int bytes) {
    return new FollowerFetchResponse.Records(
        TOPIC,
        0,
        5,
        3,
        0,
        3,
        bytes == 0 ? RecordsSlice.EMPTY : new MemoryRecordsSlice(ByteBuffer.allocate(bytes)));
  }

  private void receive(long fetchId, FollowerFetchResponse answer) {
    ByteBuffer bytes = ByteBuffer.allocate(2000);
    PeerFrame.writeAnswer(bytes, fetchId, answer);
    if (answer instanceof FollowerFetchResponse.Records records) {
      bytes.put(new byte[records.records().sizeInBytes()]);
    }
    link.onFrame(bytes.flip().position(PeerFrame.LENGTH_BYTES), frameReleases::incrementAndGet);
  }
}
