package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.classic.GroupMigration;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup.Leaver;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupSettings.MigrationPolicy;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.testing.CollidingNames;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Members of the classic protocol in a group of the consumer protocol, and the way there and back.
 */
class ClassicMembersTest {
  private static final int SESSION_MS = 10_000;
  private static final int REBALANCE_MS = 30_000;

  /** In which members have received the partitions that they own. */
  private static final int GENERATION = 5;

  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  @Test
  void aClassicGroupBecomesOneOfTheConsumerProtocolWithAllThatItsMembersHave() {
    TopicId topic = group.topic("one", 4);
    group.classic.members = twoMembers();
    ConsumerHeartbeatResult answer = group.join("new", "one");
    assertThat(group.classic.members).as("handed over").isNull();
    assertThat(answer.assignment()).as("all is taken still").isEmpty();
    assertThat(group.epoch()).isEqualTo(6);
    assertThat(group.described("a").assigned()).isEqualTo(partitions(topic, 0, 1));
    assertThat(group.described("a").epoch()).isEqualTo(5);
    assertThat(group.described("a").isClassic()).isTrue();

    assertThat(heartbeat("a", 5).response()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(sync("a", 5, "range").response().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(join("a", 1, "one", 0, 1).response().generation()).isEqualTo(6);
    assertThat(synced("a", 6)).as("keeps what it has").containsExactly(0, 1);
    assertThat(heartbeat("a", 6).response()).isEqualTo(ErrorCode.NONE);

    assertThat(join("b", 1, "one", 2, 3).response().generation())
        .as("has to give something up first")
        .isEqualTo(5);
    assertThat(synced("b", 5)).containsExactly(2);
    assertThat(group.beat("new", 6, null).assignment()).isNull();
    assertThat(heartbeat("b", 5).response()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    assertThat(join("b", 1, "one", 2).response().generation()).isEqualTo(6);
    assertThat(synced("b", 6)).containsExactly(2);
    assertThat(heartbeat("b", 6).response()).isEqualTo(ErrorCode.NONE);
    assertThat(group.beat("new", 6, null).assignment()).isEqualTo(partitions(topic, 3));
    assertThat(group.state()).isEqualTo("Stable");
  }

  @Test
  void theTimersOfRefusedJoinsAreChargedUntilTheyEnd() {
    group.topic("one", 1);
    group.join("new", "one");
    group.log.holdAppends();
    long before = group.log.memory().used();

    for (int i = 0; i < 1_000; i++) {
      join("m".repeat(240) + i, 1, "one");
      group.log.refuseNext(ErrorCode.RECORD_LIST_TOO_LARGE);
    }

    assertThat(group.log.memory().used() - before).isGreaterThan(1_000 * 2 * 240);
    group.log.releaseAppends();
    group.log.advanceMs(REBALANCE_MS);
    assertThat(group.log.memory().used() - before).isLessThan(10_000);
  }

  @Test
  void anAssignmentIsChargedAndWrittenLaterAsItWasAtTheSync() {
    TopicId topic = group.topic("one", 4);
    group.classic.members = twoMembers();
    group.join("new", "one");
    join("a", 1, "one", 0, 1);
    LazySync reply = new LazySync();

    group.log.tell(
        new SyncGroup(ConsumerGroupDriver.GROUP, "a", null, 6, null, null, Map.of(), false, reply));
    group.delete("one");

    assertThat(reply.heldBytes)
        .as("the partitions and the name")
        .isGreaterThan(HeldPartitions.at(6, partitions(topic, 0, 1)).heapBytes());
    assertThat(partitionsOf(reply.later.response().get().assignment())).containsExactly(0, 1);
  }

  @Test
  void theNamesOfAnAssignmentAreNotCollectedWhileItWaitsForAWrite() {
    group.topic("one", 4);
    group.classic.members = twoMembers();
    group.join("new", "one");
    group.log.holdAppends();
    join("a", 1, "one", 0, 1);
    LazySync reply = new LazySync();

    group.log.tell(
        new SyncGroup(ConsumerGroupDriver.GROUP, "a", null, 6, null, null, Map.of(), false, reply));

    assertThat(reply.heldBytes).isZero();
    group.log.releaseAppends();
    assertThat(reply.heldBytes).isPositive();
    assertThat(partitionsOf(reply.later.response().get().assignment())).containsExactly(0, 1);
  }

  @Test
  void aWaitingAssignmentKeepsNoOtherTopic() {
    group.topic("one", 4);
    WeakReference<String> other = nameOfNewTopic("x", 200);
    group.classic.members = twoMembers();
    group.join("new", "one");
    join("a", 1, "one", 0, 1);
    LazySync reply = new LazySync();

    group.log.tell(
        new SyncGroup(ConsumerGroupDriver.GROUP, "a", null, 6, null, null, Map.of(), false, reply));
    group.delete("x".repeat(200));
    System.gc();

    assertThat(other.get()).isNull();
    assertThat(partitionsOf(reply.later.response().get().assignment())).containsExactly(0, 1);
  }

  private WeakReference<String> nameOfNewTopic(String letter, int length) {
    String name = letter.repeat(length);
    group.topic(name, 1);
    return new WeakReference<>(name);
  }

  /** Takes only a response that is not built yet. */
  private static final class LazySync implements ResponseCallback<SyncGroupResult> {
    final Answer<Supplier<SyncGroupResult>> later = new Answer<>();
    long heldBytes;

    @Override
    public ResponseCallback<Supplier<SyncGroupResult>> lazily() {
      return later;
    }

    @Override
    public void hold(long bytes) {
      heldBytes += bytes;
    }

    @Override
    public void send(SyncGroupResult response) {
      later.refuse(ErrorCode.UNKNOWN_SERVER_ERROR, "built at once");
    }

    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      later.refuse(error, message);
    }
  }

  @Test
  void onlyAKnownMemberJoinsWithALongId() {
    group.topic("one", 4);
    String known = "k".repeat(290);
    GroupMigration.Member first = twoMembers().members().get(0);
    group.classic.members =
        new GroupMigration(
            GENERATION, "consumer", "range", List.of(member(known, first.assignment())));
    group.join("new", "one");

    assertThat(join(known, 1, "one").response().error()).isEqualTo(ErrorCode.NONE);
    assertThat(join("m".repeat(250), 1, "one").refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void manyMembersLeaveWithoutASearchForEach() {
    List<Leaver> leavers = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      String id = CollidingNames.of(i, 249);
      group
          .group()
          .replay(
              new ConsumerGroupMemberMetadata(
                  ConsumerGroupDriver.GROUP, id, null, null, "", "", List.of(), "", 1, null, null));
      leavers.addAll(Collections.nCopies(5, new Leaver(id, null, null)));
    }

    group.log.tell(new LeaveGroup(ConsumerGroupDriver.GROUP, leavers, new Answer<>()));

    assertThat(group.group().hasMembers()).isFalse();
  }

  @Test
  void anEagerClassicMemberRevokesAllPartitionsWhenItJoins() {
    TopicId topic = group.topic("one", 4);
    group.classic.members = twoMembers();
    group.join("new", "one");
    assertThat(join("b", 0, "one").response().generation()).isEqualTo(6);
    assertThat(synced("b", 6)).hasSize(1);
    assertThat(group.beat("new", 6, null).assignment()).isEqualTo(partitions(topic, 3));
  }

  @Test
  void onlyAGroupOfConsumersBecomesOneAndOnlyIfThePolicyAllowsIt() {
    group.topic("one", 4);
    for (GroupMigration members :
        List.of(
            new GroupMigration(5, "connect", "default", twoMembers().members()),
            new GroupMigration(
                5, "consumer", "range", List.of(member("a", Bytes.wrap(new byte[1])))),
            new GroupMigration(5, "consumer", "range", List.of(withUserData())))) {
      group.classic.members = members;
      Answer<ConsumerHeartbeatResult> refused =
          group.tell(ConsumerGroupDriver.Heartbeat.join("new", "one"));
      assertThat(refused.refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
      assertThat(refused.message()).startsWith("Cannot upgrade classic group group");
      assertThat(group.classic.members).isNotNull();
    }
    ConsumerGroupDriver strict = new ConsumerGroupDriver(MigrationPolicy.DOWNGRADE);
    strict.classic.members = twoMembers();
    assertThat(strict.tell(ConsumerGroupDriver.Heartbeat.join("new", "one")).refusal())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void anEmptyClassicGroupIsReplaced() {
    group.topic("one", 1);
    group.classic.members = new GroupMigration(9, "connect", null, List.of());
    assertThat(group.join("new", "one").memberEpoch())
        .as("after the last generation")
        .isEqualTo(10);
    assertThat(group.classic.members).isNull();
  }

  @Test
  void whenTheLastConsumerProtocolMemberLeavesTheGroupBecomesClassic() {
    group.topic("one", 4);
    group.classic.members = twoMembers();
    group.join("new", "one");
    group.tell(ConsumerGroupDriver.Heartbeat.of("new", -1));
    GroupMigration back = Objects.requireNonNull(group.classic.taken);
    assertThat(back.generation()).isEqualTo(6);
    assertThat(group.classic.rebalanced).isTrue();
    assertThat(back.members())
        .extracting(GroupMigration.Member::memberId)
        .containsExactly("a", "b");
    assertThat(back.members().get(0).protocols())
        .isEqualTo(twoMembers().members().get(0).protocols());
    assertThat(group.group().isPresent()).isFalse();
    group.log.compact();
    assertThat(group.log.events()).isEmpty();
  }

  @Test
  void ifThePolicyForbidsItTheGroupKeepsTheConsumerProtocol() {
    ConsumerGroupDriver strict = new ConsumerGroupDriver(MigrationPolicy.UPGRADE);
    strict.topic("one", 4);
    strict.classic.members = twoMembers();
    strict.join("new", "one");
    strict.tell(ConsumerGroupDriver.Heartbeat.of("new", -1));
    assertThat(strict.classic.taken).isNull();
    assertThat(strict.describe().group().members()).hasSize(2);
  }

  @Test
  void aRestartedStaticMemberWithTheClassicProtocolChangesTheGroup() {
    group.topic("one", 2);
    group.tell(ConsumerGroupDriver.Heartbeat.join("a", "one").as("instance"));
    JoinGroupResult joined = join("", "instance", 1, "range", "one").response();
    assertThat(joined.error()).isEqualTo(ErrorCode.NONE);
    GroupMigration back = Objects.requireNonNull(group.classic.taken);
    assertThat(back.members())
        .extracting(GroupMigration.Member::instanceId)
        .containsExactly("instance");
    assertThat(back.members().get(0).memberId()).isEqualTo(joined.memberId());
    assertThat(back.generation()).isEqualTo(joined.generation());
    assertThat(back.protocol()).isEqualTo(joined.protocolName()).isEqualTo("range");
    assertThat(group.classic.rebalanced).as("one of them has to learn that it leads").isTrue();
    assertThat(partitionsOf(back.members().get(0).assignment())).containsExactly(0, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leaves", "expires", "returns as a classic member"})
  void aGroupIsNotDowngradedWithoutMemoryForTheTopicsOfAnotherProtocol(String lastMember) {
    group.topic("one", 2);
    group.tell(ConsumerGroupDriver.Heartbeat.join("new", "one").as("instance"));
    joinWithSecondProtocol(14, subscriptionToMany(160_000));

    switch (lastMember) {
      case "leaves" -> group.tell(ConsumerGroupDriver.Heartbeat.of("new", -1)).response();
      case "expires" -> group.log.advanceMs(60_000);
      default ->
          assertThat(join("", "instance", 1, "sticky", "one").response().error())
              .isEqualTo(ErrorCode.NONE);
    }

    assertThat(group.classic.taken == null).as("not downgraded").isTrue();
    assertThat(group.describe().group().members().stream().allMatch(Member::isClassic)).isTrue();
  }

  @Test
  void aGroupWithTooMuchMetadataIsDowngradedOnlyOnceItHasLess() {
    group.join("new", "one");
    joinWithSecondProtocol(17, Bytes.wrap(new byte[1_000_000]));

    group.tell(ConsumerGroupDriver.Heartbeat.of("new", -1)).response();
    assertThat(group.classic.taken == null).as("not downgraded").isTrue();

    List<Leaver> one = List.of(new Leaver("", "0", null));
    group.log.tell(new LeaveGroup(ConsumerGroupDriver.GROUP, one, new Answer<>()));
    assertThat(Objects.requireNonNull(group.classic.taken).members().size()).isEqualTo(16);
  }

  @Test
  void anUpgradeAsksForMemoryBeforeItReadsTheSubscriptions() {
    List<ClassicProtocol> large =
        List.of(new ClassicProtocol("range", subscriptionToMany(160_000)));
    List<GroupMigration.Member> members = new ArrayList<>();
    for (int i = 0; i < 14; i++) {
      members.add(new GroupMigration.Member("m" + i, null, "", "", 1, 1, large, Bytes.EMPTY));
    }
    members.add(member("malformed", Bytes.wrap(new byte[1])));
    group.classic.members = new GroupMigration(5, "consumer", "range", members);

    assertThat(group.tell(ConsumerGroupDriver.Heartbeat.join("new", "one")).refusal())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  /** A byte that is not UTF-8 is written as three. */
  @Test
  void anUpgradeWhoseRecordsAreTooLargeIsRefused() {
    ByteBuffer out = ByteBuffer.allocate(1 << 20).putShort((short) 0).putInt(100);
    byte[] invalid = new byte[10_000];
    Arrays.fill(invalid, (byte) 0xff);
    for (int i = 0; i < 100; i++) {
      out.putShort((short) (invalid.length + 1)).put((byte) i).put(invalid);
    }
    List<ClassicProtocol> large =
        List.of(new ClassicProtocol("range", Bytes.copyOf(out.putInt(-1).flip())));
    List<GroupMigration.Member> members = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      members.add(new GroupMigration.Member("m" + i, null, "", "", 1, 1, large, Bytes.EMPTY));
    }
    group.classic.members = new GroupMigration(5, "consumer", "range", members);

    Answer<ConsumerHeartbeatResult> refused =
        group.tell(ConsumerGroupDriver.Heartbeat.join("new", "one"));

    assertThat(refused.refusal()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(refused.message()).contains("too large");
    assertThat(group.classic.members).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"leaves", "expires", "returns as a classic member"})
  void aGroupIsNotDowngradedIfItsRecordWouldNotFitIntoABatch(String lastMember) {
    group.log.limitBatches(1_000_000);
    group.topic("one", 2);
    List<ClassicProtocol> large =
        List.of(new ClassicProtocol("range", Bytes.wrap(new byte[400_000])));
    List<GroupMigration.Member> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      members.add(
          new GroupMigration.Member(
              "m" + i, null, "", "", 1_800_000, 1_800_000, large, Bytes.EMPTY));
    }
    group.classic.members = new GroupMigration(5, "consumer", "range", members);
    group.tell(ConsumerGroupDriver.Heartbeat.join("new", "one").as("instance")).response();

    switch (lastMember) {
      case "leaves" -> group.tell(ConsumerGroupDriver.Heartbeat.of("new", -1)).response();
      case "expires" -> group.log.advanceMs(60_000);
      default -> join("", "instance", 1, "range", "one").response();
    }

    assertThat(group.classic.taken == null).as("not downgraded").isTrue();
    assertThat(group.describe().group().members()).isNotEmpty().allMatch(Member::isClassic);

    group.log.tell(
        new LeaveGroup(
            ConsumerGroupDriver.GROUP, List.of(new Leaver("m0", null, null)), new Answer<>()));
    assertThat(group.classic.taken != null).as("downgraded once it fits").isTrue();
  }

  private void joinWithSecondProtocol(int members, Bytes metadata) {
    for (int i = 0; i < members; i++) {
      Answer<JoinGroupResult> answer = new Answer<>();
      group.log.tell(
          new JoinGroup(
              ConsumerGroupDriver.GROUP,
              "",
              String.valueOf(i),
              "client",
              "/127.0.0.1",
              1_800_000,
              1_800_000,
              "consumer",
              List.of(
                  new ClassicProtocol("range", subscription(0, "one")),
                  new ClassicProtocol("sticky", metadata)),
              true,
              true,
              null,
              answer));
      assertThat(answer.response().error()).isEqualTo(ErrorCode.NONE);
    }
  }

  private static Bytes subscriptionToMany(int topics) {
    ByteBuffer out = ByteBuffer.allocate(1 << 20).putShort((short) 0).putInt(topics);
    for (int i = 0; i < topics; i++) {
      text(out, Integer.toString(i, Character.MAX_RADIX));
    }
    return Bytes.copyOf(out.putInt(-1).flip());
  }

  @Test
  void aClassicMemberThatDoesNotRejoinInTimeIsRemoved() {
    group.topic("one", 2);
    group.classic.members = twoMembers();
    int epoch = group.join("new", "one").memberEpoch();
    for (int ms = 0; ms < REBALANCE_MS; ms += 5_000) {
      assertThat(heartbeat("a", 5).response()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
      epoch = group.beat("new", epoch, null).memberEpoch();
      group.log.advanceMs(5_000);
    }
    assertThat(heartbeat("a", 5).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.describe().group().members()).hasSize(1);

    assertThat(join("a", 2, "one", 0).refusal())
        .as("it would go on where it was, although another member has read on")
        .isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(join("a", 2, "one").response().error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aSessionTimeoutThatNoGroupAllowsIsRefused() {
    group.topic("one", 2);
    group.tell(ConsumerGroupDriver.Heartbeat.join("new", "one"));
    assertThat(join(5_999, "", null, 1, "range", "one").response().error())
        .isEqualTo(ErrorCode.INVALID_SESSION_TIMEOUT);
    assertThat(join(1_800_001, "", null, 1, "range", "one").response().error())
        .isEqualTo(ErrorCode.INVALID_SESSION_TIMEOUT);
  }

  @Test
  void requestsWithAWrongMemberGenerationOrProtocolAreRejected() {
    group.topic("one", 2);
    group.tell(ConsumerGroupDriver.Heartbeat.join("new", "one"));
    assertThat(heartbeat("new", 1).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(heartbeat("nobody", 1).refusal()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    JoinGroupResult named = join("", null, 1, "range", "one").response();
    assertThat(named.error()).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
    JoinGroupResult joined = join(named.memberId(), null, 1, "range", "one").response();
    assertThat(joined.protocolName()).isEqualTo("range");
    assertThat(heartbeat(named.memberId(), 9).refusal()).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(join("x", null, 1, "sticky", "one").refusal())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(sync(named.memberId(), joined.generation(), "sticky").refusal())
        .isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);

    join("", "instance", 1, "range", "one");
    assertThat(join("other", "instance", 1, "range", "one").refusal())
        .isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
  }

  @Test
  void administratorsRemoveMembersOfEitherProtocol() {
    group.topic("one", 2);
    group.join("a", "one");
    group.tell(ConsumerGroupDriver.Heartbeat.join("b", "one").as("instance"));
    Answer<LeaveGroupResult> answer = new Answer<>();
    group.log.tell(
        new LeaveGroup(
            ConsumerGroupDriver.GROUP,
            List.of(
                new LeaveGroup.Leaver("", "instance", null),
                new LeaveGroup.Leaver("a", null, "why not"),
                new LeaveGroup.Leaver("x", null, null)),
            answer));
    assertThat(answer.response().members())
        .extracting(LeaveGroupResult.Left::error)
        .containsExactly(ErrorCode.NONE, ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.state()).isEqualTo("Empty");
  }

  @Test
  void anotherBrokerContinuesWithMembersOfBothProtocols() {
    group.topic("one", 4);
    group.classic.members = twoMembers();
    group.join("new", "one");
    ModernGroupDescription<ConsumerGroupState> before = group.describe();
    group.log.compact();
    group.log.crash();
    assertThat(group.describe()).isEqualTo(before);
    assertThat(heartbeat("a", 5).response()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    group.log.advanceMs(SESSION_MS);
    assertThat(group.describe().group().members())
        .as("sessions of their own length")
        .extracting(Member::id)
        .containsExactly("new");
  }

  private Answer<ErrorCode> heartbeat(String memberId, int generation) {
    Answer<ErrorCode> answer = new Answer<>();
    group.log.tell(
        new Heartbeat(ConsumerGroupDriver.GROUP, memberId, null, generation, false, answer));
    return answer;
  }

  private Answer<JoinGroupResult> join(String memberId, int version, String topic, int... owned) {
    return join(memberId, null, version, "range", topic, owned);
  }

  private Answer<JoinGroupResult> join(
      String memberId,
      @Nullable String instanceId,
      int version,
      String protocol,
      String topic,
      int... owned) {
    return join(SESSION_MS, memberId, instanceId, version, protocol, topic, owned);
  }

  private Answer<JoinGroupResult> join(
      int sessionTimeoutMs,
      String memberId,
      @Nullable String instanceId,
      int version,
      String protocol,
      String topic,
      int... owned) {
    Answer<JoinGroupResult> answer = new Answer<>();
    group.log.tell(
        new JoinGroup(
            ConsumerGroupDriver.GROUP,
            memberId,
            instanceId,
            "client",
            "/127.0.0.1",
            sessionTimeoutMs,
            REBALANCE_MS,
            "consumer",
            List.of(new ClassicProtocol(protocol, subscription(version, topic, owned))),
            true,
            true,
            null,
            answer));
    return answer;
  }

  private Answer<SyncGroupResult> sync(String memberId, int generation, String protocol) {
    Answer<SyncGroupResult> answer = new Answer<>();
    group.log.tell(
        new SyncGroup(
            ConsumerGroupDriver.GROUP,
            memberId,
            null,
            generation,
            "consumer",
            protocol,
            Map.of(),
            false,
            answer));
    return answer;
  }

  private int[] synced(String memberId, int generation) {
    return partitionsOf(sync(memberId, generation, "range").response().assignment());
  }

  private static int[] partitionsOf(Bytes assignment) {
    ByteBuffer in = assignment.asBuffer();
    in.getShort();
    int[] partitions = {};
    for (int topics = in.getInt(); topics > 0; topics--) {
      in.position(in.getShort() + in.position());
      partitions = new int[in.getInt()];
      for (int i = 0; i < partitions.length; i++) {
        partitions[i] = in.getInt();
      }
    }
    assertThat(in.getInt()).as("user data").isEqualTo(-1);
    assertThat(in.hasRemaining()).isFalse();
    return partitions;
  }

  /** Two members at generation 5: a has 0 and 1, b has 2 and 3 of topic one. */
  private static GroupMigration twoMembers() {
    return new GroupMigration(
        5,
        "consumer",
        "range",
        List.of(
            member("a", assignment("one", -1, 0, 1)), member("b", assignment("one", -1, 2, 3))));
  }

  private static GroupMigration.Member withUserData() {
    return member("a", assignment("one", 4, 0));
  }

  private static GroupMigration.Member member(String id, Bytes assignment) {
    return new GroupMigration.Member(
        id,
        null,
        "client",
        "/127.0.0.1",
        REBALANCE_MS,
        SESSION_MS,
        List.of(new ClassicProtocol("range", subscription(1, "one"))),
        assignment);
  }

  private static Bytes subscription(int version, String topic, int... owned) {
    ByteBuffer out = ByteBuffer.allocate(1_000).putShort((short) version).putInt(1);
    text(out, topic).putInt(-1);
    if (version >= 1) {
      partitions(out, topic, owned);
    }
    if (version >= 2) {
      out.putInt(GENERATION);
    }
    return Bytes.copyOf(out.flip());
  }

  private static Bytes assignment(String topic, int userData, int... partitions) {
    ByteBuffer out = ByteBuffer.allocate(1_000).putShort((short) 1);
    partitions(out, topic, partitions).putInt(userData);
    return Bytes.copyOf(out.put(new byte[Math.max(0, userData)]).flip());
  }

  private static ByteBuffer partitions(ByteBuffer out, String topic, int... partitions) {
    text(out.putInt(1), topic).putInt(partitions.length);
    for (int partition : partitions) {
      out.putInt(partition);
    }
    return out;
  }

  private static ByteBuffer text(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return out.putShort((short) bytes.length).put(bytes);
  }

  private static Map<TopicId, SortedSet<Integer>> partitions(TopicId topic, int... numbers) {
    SortedSet<Integer> sorted = new TreeSet<>();
    for (int number : numbers) {
      sorted.add(number);
    }
    return Map.of(topic, sorted);
  }
}
