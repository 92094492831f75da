package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.classic.ConsumerProtocol;
import dev.ritsem.broker.coordinator.group.classic.GroupMigration;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What members can make a consumer group hold and do. The timeouts catch quadratic work. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExpensiveConsumersTest {
  private static final int PARTITIONS = 50_000;

  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  /** The patterns share the names only until they are loaded. */
  @Test
  void patternsAreChargedWhatTheyTakeAfterALoad() {
    createTopics(50);
    for (int i = 0; i < 20; i++) {
      group.tell(Heartbeat.join("m" + i).subscribing(null, "t.*|" + i)).response();
    }
    long running = group.group().heapBytes();

    group.log.reload();

    assertThat(group.group().heapBytes()).isLessThan(running * 11 / 10);
  }

  @Test
  void aNewPatternNeedsMemoryForItsTopics() {
    createTopics(20);
    int epoch = group.tell(Heartbeat.join("m").subscribing(null, "x.*")).response().memberEpoch();
    group.log.memory().heapIsNearlyFull(true);

    assertThat(group.tell(Heartbeat.of("m", epoch).subscribing(null, "t.*")).refusal())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(group.tell(Heartbeat.of("m", epoch).subscribing(null, "x.*")).refusal()).isNull();
  }

  @Test
  void differentSubscriptionsWithOnePatternNeedMemoryForTheirAssignment() {
    createTopics(20);
    group.tell(Heartbeat.join("a").subscribing(List.of("x"), "t.*")).response();
    group.tell(Heartbeat.join("b").subscribing(List.of("y"), "t.*")).response();
    int assigned = group.describe().group().assignmentEpoch();
    group.log.memory().heapIsNearlyFull(true);

    group
        .tell(Heartbeat.of("b", group.described("b").epoch()).subscribing(List.of("z"), null))
        .response();

    assertThat(group.describe().group().assignmentEpoch()).isEqualTo(assigned);
    group.log.memory().heapIsNearlyFull(false);
    group.beat("b", group.described("b").epoch(), null);
    assertThat(group.describe().group().assignmentEpoch()).isGreaterThan(assigned);
  }

  @Test
  void aSilentMemberKeepsNothingOfThePartitionsThatItHasRevoked() {
    group.topic("wide", 10_000);
    ConsumerHeartbeatResult joined = group.join("a", "wide");
    int epoch = joined.memberEpoch();
    group.beat("a", epoch, ConsumerGroupDriver.owned(group.described("a").assigned()));
    group.log.advanceMs(1_000); // the pause of a large group
    long owning = HeapSize.of(group.log.machine());
    group.tell(Heartbeat.of("a", epoch).subscribing(List.of("none"), null)).response();

    group.beat("a", epoch, Map.of());

    assertThat(group.described("a").owned()).isEmpty();
    assertThat(HeapSize.of(group.log.machine())).isLessThan(owning / 10);
  }

  @Test
  void aRefusedAssignmentLeavesNothingOfThePartitionsThatWereConfirmed() {
    TopicId wide = group.topic("wide", 10_000);
    int epoch = group.join("a", "none").memberEpoch();
    group.log.advanceMs(1_000);
    long before = HeapSize.of(group.log.machine());
    group.log.holdAppends();
    group.tell(Heartbeat.of("a", epoch).subscribing(List.of("wide"), null));
    var all = Map.of(wide, IntStream.range(0, 10_000).boxed().toList());
    assertThat(group.tell(Heartbeat.of("a", epoch + 1).owning(all)).isOpen()).isTrue();
    assertThat(HeapSize.of(group.log.machine())).isGreaterThan(before + 1_000_000);

    group.log.refuseNext(ErrorCode.RECORD_LIST_TOO_LARGE);

    assertThat(HeapSize.of(group.log.machine())).isLessThan(before + 10_000);
  }

  @Test
  void aStaticMemberThatIsAwayKeepsNothingOfThePartitionsThatItHadToRevoke() {
    group.topic("wide", 10_000);
    int epoch = group.tell(Heartbeat.join("a", "wide").as("i")).response().memberEpoch();
    group.beat("a", epoch, ConsumerGroupDriver.owned(group.described("a").assigned()));
    group.log.advanceMs(1_000); // the pause of a large group
    long owning = HeapSize.of(group.log.machine());
    group.tell(Heartbeat.of("a", epoch).subscribing(List.of("none"), null)).response();

    group.tell(Heartbeat.of("a", ConsumerHeartbeat.LEAVE_STATIC_EPOCH).as("i")).response();

    assertThat(group.described("a").owned()).isEmpty();
    assertThat(HeapSize.of(group.log.machine())).isLessThan(owning / 10);
  }

  @Test
  void aLargeGroupPausesBetweenAssignments() {
    group.topic("wide", PARTITIONS);
    group.join("a", "wide");
    int assigned = group.describe().group().assignmentEpoch();

    int epoch = group.join("b", "wide").memberEpoch();

    assertThat(group.describe().group().assignmentEpoch()).isEqualTo(assigned);
    group.log.advanceMs(1_000);
    group.beat("b", epoch, null);
    assertThat(group.describe().group().assignmentEpoch()).isGreaterThan(assigned);
  }

  @Test
  void aRefusedAssignmentIsNotRepeatedForEachHeldHeartbeat() {
    List<String> members = IntStream.range(0, 20).mapToObj(i -> "m" + i).toList();
    members.forEach(member -> group.join(member, "late"));
    members.forEach(member -> group.beat(member, group.described(member).epoch(), null));
    int epoch = group.epoch();
    group.log.advanceMs(8_000); // only a stable group holds heartbeats
    members.forEach(member -> group.beat(member, epoch, null));
    List<Answer<ConsumerHeartbeatResult>> held =
        members.stream().map(member -> group.tell(Heartbeat.of(member, epoch).waiting())).toList();
    assertThat(held).allMatch(Answer::isOpen);
    group.log.memory().heapIsNearlyFull(true);
    group.assignmentAttempts = 0;

    group.topic("late", 1_000);

    assertThat(group.epoch()).isGreaterThan(epoch);
    assertThat(group.describe().group().assignmentEpoch()).isEqualTo(epoch);
    assertThat(held).noneMatch(Answer::isOpen);
    assertThat(group.assignmentAttempts).isEqualTo(1);
  }

  @Test
  @Tag("pre-merge")
  void aPatternsTopicsAreNotLookedUpForEachHeldHeartbeat() {
    assertThat(bytesToAdvance(ConsumerGroupDriver.MAX_SIZE)).isLessThan(bytesToAdvance(2) * 4 / 3);
  }

  /** What a change allocates that ends the held heartbeats of members with one pattern. */
  private static long bytesToAdvance(int count) {
    ConsumerGroupDriver group = new ConsumerGroupDriver();
    IntStream.range(0, 2_000).forEach(i -> group.topic("t" + i, 1));
    List<String> members = IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
    for (String member : members) {
      group.tell(Heartbeat.join(member).subscribing(null, "t.*")).response();
    }
    int epoch = group.epoch();
    for (int round = 0; round < 8; round++) {
      group.log.advanceMs(8_000); // only a stable group holds heartbeats
      for (String member : members) {
        Member now = group.described(member);
        group.beat(member, now.epoch(), ConsumerGroupDriver.owned(now.assigned()));
      }
    }
    List<Answer<ConsumerHeartbeatResult>> held =
        members.stream().map(member -> group.tell(Heartbeat.of(member, epoch).waiting())).toList();
    assertThat(held).allMatch(Answer::isOpen);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    group.grow("t0", 1);

    long bytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(held).allMatch(answer -> answer.response().memberEpoch() > epoch);
    return bytes;
  }

  @Test
  void theTopicsOfEachMemberCountTowardsThePauseIfSubscriptionsDiffer() {
    createTopics(100);
    group.topic("other", 1);
    for (int i = 0; i < 30; i++) {
      group.tell(Heartbeat.join("m" + i).subscribing(null, "t.*")).response();
    }
    assertThat(assignmentSize()).as("members, topics and partitions").isEqualTo(30 + 100 + 100);

    group.join("different", "other");

    assertThat(assignmentSize()).isEqualTo(31 + 101 + 101 + 30 * 100 / 10);
  }

  private long assignmentSize() {
    ConsumerGroupState state = group.describe().group();
    GroupSubscriptions subscriptions = new GroupSubscriptions(state, TopicsImage.of(group.image));
    return TargetAssignment.of(state, subscriptions, "uniform").size();
  }

  @Test
  void aLongReportOfPartitionsIsReadOnce() {
    TopicId topic = group.topic("wide", PARTITIONS);
    int epoch = group.join("a", "wide").memberEpoch();

    assertThat(
            group
                .beat("a", epoch, Map.of(topic, List.copyOf(Collections.nCopies(1_000_000, 0))))
                .memberEpoch())
        .isEqualTo(epoch);
  }

  @ParameterizedTest
  @ValueSource(strings = {"wide", "unknown"})
  void theLimitOfAnUpgradeCountsPartitions(String topic) {
    group.topic("wide", 1);
    Bytes many =
        ConsumerProtocol.writeAssignment(
            0, IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList());
    // Version 0, without topics and user data.
    List<ClassicProtocol> protocols =
        List.of(new ClassicProtocol("range", Bytes.wrap(new byte[10])));
    group.classic.members =
        new GroupMigration(
            5,
            "consumer",
            "range",
            IntStream.range(0, 3)
                .mapToObj(i ->
                    new GroupMigration.Member(
                        "m" + i, null, "client", "host", 10_000, 10_000, protocols, many))
                .toList());

    assertThat(group.tell(Heartbeat.join("new", "wide")).refusal())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void aSubscriptionThatIsTooLargeForTheLogIsNotEncoded() throws Exception {
    group.log.limitWrites(1 << 20);
    // Each invalid byte of a request becomes this character, which has three bytes.
    List<String> names =
        IntStream.range(0, 1_000).mapToObj(i -> i + "\uFFFD".repeat(8_900)).toList();
    Heartbeat join = Heartbeat.join("m").subscribing(names, null);

    long bytes =
        Allocations.bytesOf(
            () -> assertThat(group.tell(join).refusal()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR));

    assertThat(bytes).isLessThan(8 << 20);
    assertThat(group.log.events()).isEmpty();
    assertThat(group.join("m", "t").memberEpoch()).isPositive();
  }

  private void createTopics(int count) {
    for (int i = 0; i < count; i++) {
      group.topic("t".repeat(200) + i, 1);
    }
  }
}
