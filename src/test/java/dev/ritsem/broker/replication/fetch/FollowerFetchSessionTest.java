package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.read.PurgeMark;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FollowerFetchSessionTest {
  private static final int PLACES = 1_000;
  private static final int MAX_BYTES = 1_048_576;
  private static final int LARGE_BYTES = 4 * FollowerFetchSession.FAIR_BYTES;

  private final SimulatedLoop loop = new SimulatedLoop();
  private final Map<TopicId, ModelPartition> partitions = new HashMap<>();
  private final Sent out = new Sent();
  private final ReplicationThrottleTest.FixedRules throttle =
      new ReplicationThrottleTest.FixedRules();
  private final FollowerFetchSession session =
      new FollowerFetchSession(
          new FollowerId(new BrokerId(2), 9),
          new Targets(),
          out,
          new ReplicationThrottle(throttle),
          loop);
  private long lastFetchId;
  private int freePlaces = PLACES;

  private final class Targets implements FollowerFetchTargets {
    @Override
    public @Nullable FollowerFetchTarget find(TopicId topicId, int partition) {
      return partitions.get(topicId);
    }

    @Override
    public boolean reserveUnconfirmed() {
      boolean isFree = freePlaces > 0;
      freePlaces -= isFree ? 1 : 0;
      return isFree;
    }

    @Override
    public void releaseUnconfirmed() {
      freePlaces++;
    }
  }

  /** The sent frames; a test limits how many bytes are accepted. */
  private final class Sent implements FollowerConnectionPort {
    final List<String> answers = new ArrayList<>();
    final List<Integer> sizes = new ArrayList<>();
    int pings;
    int takesAnswers = Integer.MAX_VALUE;
    String closed = "";
    long chargedBytes;
    boolean chargesReplication;

    @Override
    public void charge(long moreBytes) {
      chargedBytes += moreBytes;
    }

    @Override
    public boolean chargesReplication() {
      return chargesReplication;
    }

    @Override
    public boolean isWritable() {
      return takesAnswers > 0;
    }

    @Override
    public void send(long fetchId, FollowerFetchResponse answer) {
      takesAnswers--;
      if (answer instanceof FollowerFetchResponse.Records records) {
        int bytes = records.records().sizeInBytes();
        sizes.add(bytes);
        answers.add(
            "%d: %d bytes, hw %d, start %d"
                .formatted(fetchId, bytes, records.highWatermark(), records.logStartOffset()));
        records.records().release();
      } else if (answer instanceof FollowerFetchResponse.Refused refused) {
        answers.add(fetchId + ": " + refused.error());
      } else {
        boolean hasEnded = answer instanceof FollowerFetchResponse.StreamEnded;
        answers.add(fetchId + (hasEnded ? ": stream ended" : ": diverging"));
      }
    }

    @Override
    public void sendPing() {
      pings++;
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public Waiter after(long delayMs, Runnable task) {
      return loop.after(delayMs, task);
    }

    @Override
    public void close(String reason) {
      closed = reason;
      session.onClosed();
    }
  }

  @BeforeEach
  void open() {
    session.onOpened();
  }

  @Test
  void aFetchWithRecordsIsAnsweredImmediately() {
    ModelPartition partition = partition(1);
    partition.append(10);
    fetch(partition, 4, 0);
    assertThat(out.answers).containsExactly("1: 48 bytes, hw 4, start 0");
    assertThat(partition.slicesOut).isZero();
    assertThat(partition.waiters()).isZero();
  }

  @Test
  void aFetchWithoutRecordsIsAnsweredWhenTheLogGrows() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    settle();
    out.answers.clear();
    partition.append(1);
    assertThat(out.answers).isEmpty(); // not on the appender's thread
    loop.runDue();
    assertThat(out.answers).containsExactly("1: 8 bytes, hw 0, start 0");
    partition.append(1);
    settle();
    assertThat(out.answers).hasSize(1); // there is no fetch
  }

  @Test
  void newHighWatermarksAreCollectedAndTheFetchStays() {
    ModelPartition one = partition(1);
    ModelPartition two = partition(2);
    one.append(3);
    two.append(3);
    fetch(one, 3, 0);
    fetch(two, 3, 0);
    loop.advanceMs(49);
    assertThat(out.answers).isEmpty();
    loop.advanceMs(1);
    assertThat(out.answers)
        .containsExactly("1: 0 bytes, hw 3, start 0", "2: 0 bytes, hw 3, start 0");
    out.answers.clear();
    loop.advanceMs(400);
    assertThat(out.answers).isEmpty();
    one.advanceLogStart(2);
    settle();
    assertThat(out.answers).containsExactly("1: 0 bytes, hw 3, start 2");
    out.answers.clear();
    one.append(1);
    loop.runDue();
    assertThat(out.answers).containsExactly("1: 8 bytes, hw 3, start 2");
  }

  @Test
  void aHighWatermarkSentWithRecordsIsNotRepeated() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    settle();
    out.answers.clear();
    for (int i = 0; i < 20; i++) {
      partition.append(1);
      loop.advanceMs(10);
      fetch(partition, i + 1, i);
    }
    assertThat(out.answers).hasSize(20).allMatch(answer -> answer.contains("8 bytes"));
  }

  @Test
  void aThousandWaitingFetchesCostNothing() {
    for (int i = 0; i < 1000; i++) {
      fetch(partition(i), 0, 0);
    }
    settle();
    out.answers.clear();
    int asked = asked();
    for (int i = 0; i < 60; i++) {
      loop.advanceMs(Keepalive.PING_AFTER_MS);
      session.onFrame(frame(PeerFrame.PING));
    }
    assertThat(out.answers).isEmpty();
    assertThat(asked()).isEqualTo(asked);
    assertThat(out.pings).as("in 54 s, of which 44 s at rest").isBetween(22, 28);
    Objects.requireNonNull(partitions.get(new TopicId(7, 500))).append(1);
    loop.runDue();
    assertThat(out.answers).hasSize(1);
    assertThat(asked()).isEqualTo(asked + 1);
  }

  @Test
  void partitionsTakeTurnsAndShareTheBytes() {
    ModelPartition large = partition(1);
    ModelPartition small = partition(2);
    large.append(1_000_000);
    small.append(10);
    out.takesAnswers = 0;
    fetch(large, 0, 0);
    fetch(small, 0, 0);
    out.takesAnswers = 1;
    session.onWritable();
    assertThat(out.sizes).containsExactly(FollowerFetchSession.FAIR_BYTES);
    fetch(large, FollowerFetchSession.FAIR_BYTES / 8, 0);
    out.takesAnswers = 1;
    session.onWritable();
    assertThat(out.sizes).endsWith(80);
    out.takesAnswers = 1;
    session.onWritable();
    assertThat(out.sizes).endsWith(MAX_BYTES); // alone again
  }

  @Test
  void aSmallAppendOvertakesTheLargeBatchesOfOtherPartitions() {
    out.takesAnswers = 0;
    for (int i = 0; i < 34; i++) {
      fetch(withLargeBatch(i), 0, 0);
    }
    ModelPartition small = partition(34);

    for (int i = 0; i < 10; i++) {
      small.append(1);
      fetch(small, i, 0);
      out.sizes.clear();
      take(2);
      assertThat(out.sizes).containsExactlyInAnyOrder(LARGE_BYTES, ModelPartition.WORD);
    }
    assertThat(partitions.values()).allMatch(partition -> partition.slicesOut == 0);
    assertThat(partitions.values().stream().mapToLong(partition -> partition.sentBytes).sum())
        .isEqualTo(10L * (LARGE_BYTES + ModelPartition.WORD));
  }

  @Test
  void largeBatchesGetHalfOfABusyConnectionInTheirOrder() {
    out.takesAnswers = 0;
    for (int i = 0; i < 3; i++) {
      fetch(withLargeBatch(i), 0, 0);
    }
    for (int i = 3; i < 100; i++) {
      ModelPartition busy = partition(i);
      busy.append(1_000_000);
      fetch(busy, 0, 0);
    }

    take(11);

    assertThat(out.answers)
        .map(answer -> answer.substring(0, answer.indexOf(':')))
        .containsExactly("1", "4", "5", "6", "7", "2", "8", "9", "10", "11", "3");
  }

  @Test
  void theBackloggedTopicsOfOnePrefixShareOneTurn() {
    out.takesAnswers = 0;
    for (int i = 0; i < 2_000; i++) {
      fetch(waiting("mallory." + i, 1_000_000), 0, 0);
    }
    fetch(waiting("alice.orders", 1), 0, 0);
    fetch(waiting("__consumer_offsets", 2), 0, 0);

    take(3);

    assertThat(out.sizes).containsExactly(FollowerFetchSession.FAIR_BYTES, 8, 16);
  }

  @Test
  void theLargeBatchesOfOnePrefixShareOneTurn() {
    out.takesAnswers = 0;
    for (int i = 0; i < 2_000; i++) {
      ModelPartition flood = withLargeBatch(i);
      flood.topic = "mallory." + i;
      fetch(flood, 0, 0);
    }
    take(1);
    ModelPartition other = waiting("alice.orders", 40_000);
    other.batchWords = 40_000;
    fetch(other, 0, 0);

    take(2);

    assertThat(out.sizes).containsExactly(LARGE_BYTES, LARGE_BYTES, 320_000);
  }

  /** By prefixes alone, its share would halve wherever another name parts from its own. */
  @Test
  void aDeeplyNestedNameWaitsAtMostTwiceAsLongAsInTheOrderOfArrival() {
    out.takesAnswers = 0;
    String name = "prod.shop.orders";
    List<ModelPartition> busy = new ArrayList<>();
    for (int i = 0; i < 2 * name.length(); i++) {
      busy.add(waiting(name.substring(0, i / 2) + "Z", 10_000_000));
      fetch(busy.get(i), 0, 0);
    }
    ModelPartition nested = waiting(name, 1);
    fetch(nested, 0, 0);

    for (int turn = 0; turn < 2 * (busy.size() + 1); turn++) {
      long[] before = busy.stream().mapToLong(one -> one.sentBytes).toArray();
      take(1);
      for (int i = 0; i < busy.size(); i++) {
        if (busy.get(i).sentBytes > before[i]) {
          fetch(busy.get(i), busy.get(i).sentBytes / Long.BYTES, 0);
        }
      }
    }

    assertThat(nested.sentBytes).isPositive();
  }

  @Test
  void manySmallAppendsFitInOneTurn() {
    out.takesAnswers = 0;
    for (int i = 0; i < 300; i++) {
      fetch(waiting("busy", 1_000_000), 0, 0);
    }
    for (int i = 0; i < 200; i++) {
      fetch(waiting("small", 1), 0, 0);
    }

    take(201);

    assertThat(out.sizes).containsOnlyOnce(FollowerFetchSession.FAIR_BYTES);
  }

  /** Half of the turns by prefix, and with its many partitions nearly all turns by arrival. */
  @Test
  void smallAppendsWithoutEndLeaveABusyTopicThreeQuartersOfTheConnection() {
    out.takesAnswers = 0;
    for (int i = 0; i < 100; i++) {
      fetch(waiting("busy", 1_000_000), 0, 0);
    }
    ModelPartition one = waiting("small", 0);
    ModelPartition two = waiting("small", 0);

    for (int i = 0; i < 400; i++) {
      for (ModelPartition small : List.of(one, two)) {
        small.append(1_000);
        fetch(small, small.logEnd - 1_000, 0);
      }
      take(1);
    }

    long smallBytes = one.sentBytes + two.sentBytes;
    assertThat(out.sizes.stream().mapToLong(size -> size).sum() - smallBytes)
        .isCloseTo(3 * smallBytes, withinPercentage(15));
  }

  @Test
  void aShortQueueKeepsTheOrderOfArrival() {
    out.takesAnswers = 0;
    for (int i = 1; i <= FollowerFetchQueue.IN_ORDER_MAX; i++) {
      fetch(waiting("topic-" + (i % 3), 20_000 + i), 0, 0);
    }

    take(FollowerFetchQueue.IN_ORDER_MAX);

    assertThat(out.sizes).hasSize(FollowerFetchQueue.IN_ORDER_MAX).isSorted();
  }

  @Test
  void aWaitingLargeBatchIsNotSentAfterTheEndOfItsLeadership() {
    out.takesAnswers = 0;
    fetch(withLargeBatch(1), 0, 0);
    ModelPartition deposed = withLargeBatch(2);
    fetch(deposed, 0, 0);
    ModelPartition small = partition(3);
    small.append(1);
    fetch(small, 0, 0);
    take(2);

    deposed.newLeadership();
    take(2);

    assertThat(out.answers).hasSize(3).endsWith("2: FENCED_LEADER_EPOCH");
  }

  @Test
  void forABlockedConnectionNothingIsReadButTheOwnerGetsTheOffset() {
    ModelPartition partition = partition(1);
    partition.append(10);
    out.takesAnswers = 0;
    fetch(partition, 7, 0);
    assertThat(partition.followerEnd).isEqualTo(7);
    assertThat(out.answers).isEmpty();
    assertThat(partition.slicesOut).isZero();
    out.takesAnswers = 1;
    session.onWritable();
    assertThat(out.answers).containsExactly("1: 24 bytes, hw 7, start 0");
  }

  @Test
  void onlyFetchesForUnknownPartitionsAreLimited() {
    TopicId known = partition(1).topicId;
    out.takesAnswers = 0;

    for (int i = 0; i <= FollowerFetchSession.UNREAD_REFUSALS_MAX; i++) {
      fetch(known, i, 0, 0);
    }
    for (int i = 0; i < FollowerFetchSession.UNREAD_REFUSALS_MAX; i++) {
      fetch(new TopicId(9, 9), i, 0, 0);
    }

    assertThat(out.answers).hasSize(FollowerFetchSession.UNREAD_REFUSALS_MAX);
    assertThat(out.chargedBytes).isZero();
    assertThat(freePlaces).isEqualTo(PLACES);
    assertThatThrownBy(() -> fetch(new TopicId(9, 9), 0, 0, 0))
        .isInstanceOf(PeerProtocolException.class);
  }

  @Test
  void withdrawnFetchesOfOnePartitionShareOneEntry() {
    ModelPartition partition = partition(1);
    partition.append(1);
    out.takesAnswers = 0;
    out.chargesReplication = true;

    for (int i = 0; i < 3; i++) {
      fetch(partition, 0, 0);
      forget(partition);
    }
    assertThat(out.chargedBytes).isEqualTo(FollowerFetchTargets.FETCH_BYTES);
    take(1);
    assertThat(out.chargedBytes).isZero();
    assertThat(out.answers).isEmpty();
  }

  @Test
  void aFetchAfterAWithdrawnOneIsAnsweredOnce() {
    ModelPartition partition = partition(1);
    partition.append(1);
    out.takesAnswers = 0;

    fetch(partition, 0, 0);
    forget(partition);
    fetch(partition, 0, 0);
    take(5);

    assertThat(out.answers).containsExactly("2: 8 bytes, hw 0, start 0");
  }

  @Test
  void withoutAPlaceOnlyAcceptedFetchesAreKept() {
    ModelPartition refusing = partition(1);
    refusing.leaderEpoch++;
    ModelPartition accepting = partition(2);
    accepting.append(1);
    out.takesAnswers = 0;
    freePlaces = 1;

    fetch(refusing.topicId, 0, 0, 0);
    fetch(refusing.topicId, 1, 0, 0);
    fetch(accepting, 0, 0);
    assertThat(out.answers).containsExactly("2: FENCED_LEADER_EPOCH");
    take(5);

    assertThat(out.answers).endsWith("1: FENCED_LEADER_EPOCH", "3: 8 bytes, hw 0, start 0");
    assertThat(freePlaces).isEqualTo(1);
  }

  @Test
  void aRepairIsChargedUntilTheConnectionEnds() {
    ModelPartition refusing = partition(1);
    refusing.leaderEpoch++;
    out.takesAnswers = 0;

    fetch(refusing, 0, 0);
    send(
        new FollowerFetchRequest(
            refusing.topicId,
            0,
            0,
            0,
            -1,
            -1,
            MAX_BYTES,
            FollowerFetchRequest.UNREPORTED,
            FollowerFetchRequest.Purpose.REPAIR,
            PurgeMark.NONE,
            null));
    assertThat(out.chargedBytes).isGreaterThan(FollowerFetchTarget.REPAIR_BYTES_MAX);
    session.onClosed();

    assertThat(out.chargedBytes).isZero();
    assertThat(freePlaces).isEqualTo(PLACES);
  }

  @Test
  void theExtraMemoryOfARequestIsChargedUntilItEnds() {
    ModelPartition partition = partition(1);
    partition.extraBytes = 7_000_000;

    fetch(partition, 0, 0);
    settle();
    assertThat(out.chargedBytes).isGreaterThanOrEqualTo(partition.extraBytes);

    session.onClosed();
    assertThat(out.chargedBytes).isZero();
  }

  @Test
  void anotherFetchReplacesTheEarlierOne() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    fetch(partition, 0, 0);
    settle();
    out.answers.clear();
    partition.append(1);
    settle();
    assertThat(out.answers).containsExactly("2: 8 bytes, hw 0, start 0");
    assertThat(partition.waiters()).isZero();
  }

  @Test
  void aCancelledFetchIsNotAnswered() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    settle();
    out.answers.clear();
    ByteBuffer forget = ByteBuffer.allocate(100);
    PeerFrame.writeForget(forget, lastFetchId, partition.topicId, 0);
    session.onFrame(forget.flip().position(PeerFrame.LENGTH_BYTES));
    assertThat(partition.linksLost).isEqualTo(1);
    assertThat(partition.waiters()).isZero();
    partition.append(1);
    settle();
    assertThat(out.answers).isEmpty();
    fetch(partition, 0, 0);
    assertThat(out.answers).containsExactly("2: 8 bytes, hw 0, start 0");
  }

  @Test
  void cancellingAnEarlierFetchDoesNotAffectTheNextOne() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    fetch(partition, 0, 0);
    ByteBuffer forget = ByteBuffer.allocate(100);
    PeerFrame.writeForget(forget, 1, partition.topicId, 0);
    session.onFrame(forget.flip().position(PeerFrame.LENGTH_BYTES));
    partition.append(1);
    loop.runDue();
    assertThat(out.answers).contains("2: 8 bytes, hw 0, start 0");
  }

  @Test
  void theEndOfALeadershipRejectsTheWaitingFetch() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    settle();
    out.answers.clear();
    partition.newLeadership();
    loop.runDue();
    assertThat(out.answers).containsExactly("1: FENCED_LEADER_EPOCH");
    assertThat(partition.waiters()).isZero();
  }

  @Test
  void aFetchOfANewerLeaderEpochWaitsForTheRole() {
    ModelPartition partition = partition(1);
    partition.leaderEpoch = 4;
    fetch(partition, 0, 0);
    settle();
    assertThat(out.answers).isEmpty();
    assertThat(partition.followerEnd).isZero();
    partition.append(3);
    partition.newLeadership();
    loop.runDue();
    assertThat(out.answers).containsExactly("1: 24 bytes, hw 0, start 0");
    assertThat(partition.waiters()).isZero();
  }

  @Test
  void aFetchThatWaitsForTheRoleIsRejectedInTheEpochAfterIt() {
    ModelPartition partition = partition(1);
    partition.leaderEpoch = 4;
    fetch(partition, 0, 0);
    partition.leaderEpoch = 5;
    partition.newLeadership();
    loop.runDue();
    assertThat(out.answers).containsExactly("1: FENCED_LEADER_EPOCH");
  }

  @Test
  void aMissingPartitionIsRejectedAndLookedUpAgain() {
    ModelPartition partition = new ModelPartition(1);
    fetch(partition, 0, 0);
    assertThat(out.answers).containsExactly("1: UNKNOWN_TOPIC_ID");
    partitions.put(partition.topicId, partition);
    partition.append(1);
    fetch(partition, 0, 0);
    assertThat(out.answers).contains("2: 8 bytes, hw 0, start 0");
  }

  @Test
  void aFollowerGetsTheOffsetAtWhichItsLogDiverges() {
    fetch(partition(1), 5, 0);
    assertThat(out.answers).containsExactly("1: diverging");
  }

  @Test
  void theEndOfTheConnectionReleasesEverything() {
    ModelPartition parked = partition(1);
    ModelPartition answered = partition(2);
    answered.append(1);
    fetch(parked, 0, 0);
    fetch(answered, 0, 0);
    session.onClosed();
    session.onClosed();
    assertThat(parked.linksLost).isEqualTo(1);
    assertThat(answered.linksLost).isEqualTo(1);
    assertThat(parked.waiters()).isZero();
    out.answers.clear();
    parked.append(1);
    loop.advanceMs(10_000);
    assertThat(out.answers).isEmpty();
    assertThat(out.pings).isZero();
  }

  @Test
  void afterAnIdleTimeTheNextRecordMustBeAcknowledgedInTime() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    settle();
    for (int i = 0; i < 20; i++) {
      loop.advanceMs(i < 12 ? Keepalive.PING_AFTER_MS : Keepalive.REST_PING_AFTER_MS);
      session.onFrame(frame(PeerFrame.PING));
    }
    loop.advanceMs(2_500);

    partition.append(1);
    loop.advanceMs(1_990);
    assertThat(out.closed).isEmpty();
    loop.advanceMs(20);
    assertThat(out.closed).contains("2000 ms");
  }

  /** A replica that was idle learns only from a response that its leader has no more records. */
  @Test
  void aFetchThatReplacesAnUnansweredOneGetsTheOffsetsAgain() {
    ModelPartition partition = partition(1);
    fetch(partition, 0, 0);
    settle();
    out.answers.clear();

    fetch(partition, 0, 0);
    settle();

    assertThat(out.answers).containsExactly("2: 0 bytes, hw 0, start 0");
  }

  @Test
  void theLeaderLearnsThatAFollowerIsThereAndWhenItIsGone() {
    List<String> reports = new ArrayList<>();
    FollowerFetchSession reporting =
        new FollowerFetchSession(
            new FollowerId(new BrokerId(3), 9),
            new FollowerFetchTargets() {
              @Override
              public @Nullable FollowerFetchTarget find(TopicId topicId, int partition) {
                return null;
              }

              @Override
              public void memoryReported(BrokerId follower, boolean isShort) {
                reports.add(isShort ? "short" : "there");
              }

              @Override
              public void disconnected(BrokerId follower) {
                reports.add("gone");
              }
            },
            out,
            ReplicationThrottle.NONE,
            loop);

    reporting.onOpened();
    loop.advanceMs(Keepalive.PING_AFTER_MS);
    reporting.onFrame(ByteBuffer.wrap(new byte[] {PeerFrame.MEMORY, 1}));
    loop.advanceMs(Keepalive.PING_AFTER_MS);
    reporting.onClosed();

    assertThat(reports).containsExactly("there", "short", "short", "gone");
  }

  @Test
  void aFollowerWithoutDataIsDisconnected() {
    loop.advanceMs(1_990);
    assertThat(out.closed).isEmpty();
    assertThat(out.pings).isEqualTo(2);
    loop.advanceMs(20);
    assertThat(out.closed).contains("2000 ms");
  }

  @Test
  void aPausedProcessDoesNotDisconnectItsFollower() {
    loop.advanceMs(600);
    loop.standStillMs(3_000);
    loop.advanceMs(1_000);
    assertThat(out.closed).isEmpty();
    loop.advanceMs(1_500);
    assertThat(out.closed).contains("2000 ms");
  }

  @Test
  void invalidFramesOfTheFollowerAreRejected() {
    assertThatThrownBy(() -> session.onFrame(frame(PeerFrame.RECORDS)))
        .isInstanceOf(PeerProtocolException.class);
  }

  private static ByteBuffer frame(byte type) {
    return ByteBuffer.wrap(new byte[] {type});
  }

  private ModelPartition partition(long number) {
    ModelPartition partition = new ModelPartition(number);
    partitions.put(partition.topicId, partition);
    return partition;
  }

  @Test
  void aStreamSendsEachAppendWithoutWaitingForTheFollower() {
    ModelPartition partition = streaming();

    append(partition, 2);
    append(partition, 3);

    assertThat(out.sizes).containsExactly(8, 16, 24);
    assertThat(partition.followerEnd).as("only the follower confirms").isZero();
    confirm(partition, lastFetchId, 3);
    assertThat(partition.followerEnd).isEqualTo(3);
    assertThat(out.sizes).as("nothing is sent twice").hasSize(3);
  }

  @Test
  void aStreamSendsNoMoreBytesThanTheFollowerHasAskedFor() {
    ModelPartition partition = streaming();

    append(partition, MAX_BYTES / ModelPartition.WORD + 9);
    assertThat(out.sizes).containsExactly(8, MAX_BYTES - 8);
    assertThat(partition.waiters()).isZero();

    confirm(partition, lastFetchId, 1);
    assertThat(out.sizes).containsExactly(8, MAX_BYTES - 8, 8);
  }

  @Test
  void aFollowerThatStopsConfirmingGetsALimitedNumberOfResponses() {
    ModelPartition partition = streaming();

    for (int i = 0; i < 2 * SendWindow.RESPONSES_MAX; i++) {
      append(partition, 1);
    }
    partition.followerEnd = 1;
    partition.advanceLogStart(1);
    settle();
    assertThat(out.answers).hasSize(SendWindow.RESPONSES_MAX);

    confirm(partition, lastFetchId, 1);
    assertThat(out.sizes).endsWith(8, 8 * (SendWindow.RESPONSES_MAX + 1));
  }

  @Test
  void aNewFetchRestartsTheStreamAndOldConfirmationsCountNoMore() {
    ModelPartition partition = streaming();
    append(partition, 2);

    fetch(partition, 0, 0);
    confirm(partition, lastFetchId - 1, 3);

    assertThat(out.sizes).containsExactly(8, 16, 24);
    assertThat(partition.followerEnd).isZero();
  }

  @Test
  void aStreamEndsWhenTheFollowerFallsBehindAndItsConfirmationsKeepNothing() {
    ModelPartition partition = streaming();

    append(partition, partition.recentWords + 1);
    confirm(partition, lastFetchId, 1);

    assertThat(out.answers).hasSize(2).endsWith("1: stream ended");
    assertThat(partition.waiters()).isZero();
  }

  @Test
  void aConfirmationWithoutAFetchKeepsNothing() {
    ModelPartition partition = partition(1);
    partition.append(1);

    confirm(partition, 0, 1);

    assertThat(out.answers).isEmpty();
    assertThat(partition.answers).isZero();
    assertThat(freePlaces).isEqualTo(PLACES);
  }

  @Test
  void confirmationsOfAThrottledStreamAddNoTimers() {
    ModelPartition partition = streaming();
    throttle.named.add(partition.topicId);
    throttle.bytesPerSecond = 1;
    append(partition, 100);
    for (int i = 1; i <= 10; i++) {
      confirm(partition, lastFetchId, i);
    }
    settle();
    int before = partition.answers;

    loop.advanceMs(ReplicationThrottle.AGAIN_MS);

    assertThat(partition.answers - before).isOne();
  }

  @Test
  void aStreamIsChargedWhereItsFetchIs() {
    out.chargesReplication = true;
    ModelPartition partition = streaming();

    append(partition, 1);
    assertThat(out.chargedBytes).isGreaterThan(FollowerFetchTargets.FETCH_BYTES);

    forget(partition);
    assertThat(out.chargedBytes).isZero();
  }

  /** A partition that has sent one word in a stream. */
  private ModelPartition streaming() {
    ModelPartition partition = partition(1);
    partition.recentWords = MAX_BYTES;
    partition.append(1);
    fetch(partition, 0, 0);
    return partition;
  }

  private void append(ModelPartition partition, int words) {
    partition.append(words);
    loop.runDue();
  }

  private void confirm(ModelPartition partition, long fetchId, long offset) {
    session.onFrame(
        PeerBytes.fetch(
            fetchId,
            new FollowerFetchRequest(
                partition.topicId,
                0,
                5,
                offset,
                5,
                0,
                MAX_BYTES,
                0,
                FollowerFetchRequest.Purpose.CONFIRM)));
    session.onReadComplete();
    loop.runDue();
  }

  private ModelPartition withLargeBatch(long number) {
    ModelPartition partition = partition(number);
    partition.batchWords = LARGE_BYTES / ModelPartition.WORD;
    partition.append(partition.batchWords);
    return partition;
  }

  private ModelPartition waiting(String topic, int words) {
    ModelPartition partition = partition(partitions.size());
    partition.topic = topic;
    partition.append(words);
    return partition;
  }

  /** The connection takes so many answers, and is then blocked again. */
  private void take(int answers) {
    out.takesAnswers = answers;
    session.onWritable();
  }

  private int asked() {
    return partitions.values().stream().mapToInt(partition -> partition.answers).sum();
  }

  private void fetch(ModelPartition partition, long offset, long seenHighWatermark) {
    fetch(partition.topicId, 0, offset, seenHighWatermark);
  }

  private void fetch(TopicId topic, int partition, long offset, long seenHighWatermark) {
    send(new FollowerFetchRequest(topic, partition, 5, offset, -1, seenHighWatermark, MAX_BYTES));
  }

  private void forget(ModelPartition partition) {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    PeerFrame.writeForget(bytes, lastFetchId, partition.topicId, 0);
    session.onFrame(bytes.flip().position(PeerFrame.LENGTH_BYTES));
  }

  private void send(FollowerFetchRequest fetch) {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    PeerFrame.writeFetch(bytes, ++lastFetchId, fetch);
    session.onFrame(bytes.flip().position(PeerFrame.LENGTH_BYTES));
    session.onReadComplete();
    loop.runDue();
  }

  /** Until all changes of offsets are sent. */
  private void settle() {
    loop.advanceMs(100);
  }
}
