package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.join;
import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.protocol;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.Join;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup.Leaver;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.Member;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.wire.record.ValueTooLarge;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class ClassicGroupMemoryTest {
  /** 30,000 bytes in UTF-8, and 20,000 in the heap. */
  private static final String LONG_TEXT = "\u20ac".repeat(10_000);

  private final GroupUnderTest group = new GroupUnderTest();

  @Test
  void aGenerationThatATimerStartsTakesNoMoreThanTheJoins() {
    List<String> topics = IntStream.range(0, 1_000).mapToObj(i -> "t".repeat(240) + i).toList();
    group.tell(join().with(new ClassicProtocol("range", subscription(topics))));
    long joined = group.group().heapBytes();

    group.advanceMs(GroupUnderTest.QUIET_MS);

    assertThat(group.state()).isEqualTo("CompletingRebalance");
    assertThat(group.group().heapBytes()).isBetween(2 * 240_000L, joined + 100);
  }

  @Test
  void theProtocolNameThatATimerElectsIsChargedWithTheJoin() {
    group.tell(join().with(protocol(LONG_TEXT, "")));
    long joined = group.group().heapBytes();

    group.advanceMs(GroupUnderTest.QUIET_MS);

    assertThat(group.state()).isEqualTo("CompletingRebalance");
    assertThat(group.group().heapBytes()).isLessThan(joined + 100);
  }

  @Test
  void theResponsesToALeaderShareTheListOfMembers() {
    var leader = group.tell(join());
    group.tell(join());
    group.advanceMs(GroupUnderTest.QUIET_MS);

    var again = group.tell(join().as(leader.response().memberId()));

    assertThat(again.response().members()).hasSize(2).isSameAs(leader.response().members());
  }

  @Test
  void namesThatCannotBeTopicsAreNotKept() {
    Bytes subscription = subscription(List.of("t", "t".repeat(250), "\u20ac"));

    assertThat(ConsumerProtocol.topics(List.of(subscription))).containsExactly("t");
  }

  /** The members may have joined again with fewer topics, without completing that generation. */
  @Test
  void loggedTopicsAreChargedBeforeALoadReadsThem() {
    ByteBuffer topics = ByteBuffer.allocate(100_000).putShort((short) 0).putInt(10_000);
    for (int i = 10_000; i < 20_000; i++) {
      topics.putShort((short) 5).put(String.valueOf(i).getBytes(StandardCharsets.UTF_8));
    }
    Bytes subscription = Bytes.copyOf(topics.putInt(-1).flip());
    ClassicGroupEvent.Member member =
        new ClassicGroupEvent.Member("m", null, "", "", 1, 1, subscription, Bytes.EMPTY);
    ClassicState state = new ClassicState("g");
    state.log(
        Assignments.of(
            new ClassicGroupEvent.ClassicGroupMetadata(
                "g", "consumer", 1, "range", "m", 0, List.of(member))));
    long charged = state.heapBytes();

    state.restore();

    assertThat(state.heapBytes()).isLessThan(2 * charged);
  }

  /** Leaving appends nothing until the rebalance ends, and the leader can put that off. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10_000})
  void membersThatALoadBringsBackStayCharged(int nameLength) {
    Join[] joins = new Join[100];
    Arrays.setAll(joins, i -> join().with(protocol("p".repeat(nameLength), "")));
    group.stable(joins).stream().skip(1).forEach(group::leave);
    long charged = group.group().heapBytes();

    group.driver.crash();

    assertThat(group.group().memberCount()).isEqualTo(100);
    assertThat(RetainedHeap.of(group.group())).isLessThan(charged);
  }

  @Test
  void aJoinAsksForTheMemoryOfItsIds() {
    JoinGroup request =
        new JoinGroup(
            "g",
            "",
            LONG_TEXT,
            LONG_TEXT,
            "host",
            1,
            1,
            "consumer",
            List.of(),
            false,
            false,
            null,
            new Answer<>());

    assertThat(GroupMembers.growthBy(request, null)).isGreaterThan(40_000);
  }

  @Test
  void theProtocolNameOfAMemberThatHasLeftIsCharged() {
    long empty = RetainedHeap.of(group.group());
    List<String> members =
        group.stable(
            join().with(protocol("range", ""), protocol(LONG_TEXT.repeat(2), "")),
            join().with(protocol("range", ""), protocol(LONG_TEXT.repeat(2), "")));

    group.leave(members.get(0));

    assertThat(RetainedHeap.of(group.group()) - empty).isLessThan(group.group().heapBytes());
  }

  @Test
  void instanceIdsCountAsMetadata() {
    for (int i = 0; i < GroupMembers.METADATA_BYTES_MAX / 30_000; i++) {
      group.tell(join().instance(i + LONG_TEXT));
    }

    Answer<JoinGroupResult> last = group.tell(join().instance(LONG_TEXT));

    assertThat(last.isOpen()).isFalse();
    assertThat(last.response().error()).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
  }

  @Test
  void aRecordThatCannotBeAppendedIsNotEncoded() {
    Member member = new Member("m", LONG_TEXT, "c", "host", 1, 1, Bytes.EMPTY, Bytes.EMPTY);
    ClassicGroupMetadata metadata =
        new ClassicGroupMetadata("g", "x", 1, "p", "m", 0, Collections.nCopies(1_200, member));

    assertThatThrownBy(() -> GroupTypes.RECORDS.value(metadata)).isInstanceOf(ValueTooLarge.class);
  }

  @Test
  void onlyAFewReasonsOfLeaversAreLogged() {
    Leaver[] leavers =
        group.stableOf(100).stream()
            .map(id -> new Leaver(id, null, LONG_TEXT))
            .toArray(Leaver[]::new);
    Logger logger = (Logger) LoggerFactory.getLogger(Rebalances.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(lines);
    try {
      group.leave(leavers);
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }

    // Ten reasons, each cut to 255 characters.
    assertThat(lines.list.get(0).getFormattedMessage().length()).isBetween(2_550, 4_000);
  }

  private static Bytes subscription(List<String> topics) {
    return Bytes.copyOf(
        org.apache.kafka.clients.consumer.internals.ConsumerProtocol.serializeSubscription(
            new Subscription(topics)));
  }
}
