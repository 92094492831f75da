package dev.ritsem.broker.coordinator.group.streams;

import static dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.GROUP;
import static dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.active;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ClientTags;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.Beat;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult.EndpointPartitions;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers of a streams group, as Apache Kafka 4.3 gives them. */
class StreamsGroupTest {
  private static final AssignedTasks ALL = active("0_0", "0_1", "1_0", "1_1");

  private final StreamsGroupDriver group = new StreamsGroupDriver();

  @Test
  void theFirstMemberWaitsForTopicsAndForOthers() {
    StreamsHeartbeatResult joined = group.join("m");
    assertThat(joined.memberEpoch()).isEqualTo(1);
    assertThat(joined.tasks()).isEqualTo(AssignedTasks.NONE);
    assertThat(codes(joined)).containsExactly(Code.ASSIGNMENT_DELAYED, Code.MISSING_SOURCE_TOPICS);
    assertThat(joined.missingTopics()).isEmpty();
    assertThat(group.describe().state()).isEqualTo("NotReady");

    group.topic("in", 2);
    StreamsHeartbeatResult waiting = group.beat("m", 1, null);
    assertThat(codes(waiting))
        .containsExactly(Code.ASSIGNMENT_DELAYED, Code.MISSING_INTERNAL_TOPICS);
    assertThat(waiting.missingTopics())
        .extracting(InternalTopic::name, InternalTopic::partitions)
        .containsExactly(tuple(GROUP + "-changelog", 2), tuple(GROUP + "-repartition", 2));

    group.topic(GROUP + "-repartition", 2);
    group.topic(GROUP + "-changelog", 2);
    assertThat(group.describe().state()).isEqualTo("Assigning");
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    StreamsHeartbeatResult assigned = group.beat("m", 1, null);
    assertThat(assigned.tasks()).isEqualTo(ALL);
    assertThat(assigned.memberEpoch()).isEqualTo(group.describe().group().epoch());
    assertThat(assigned.status()).isEmpty();
    assertThat(group.describe().state()).isEqualTo("Stable");
  }

  @Test
  void aTaskMovesOnlyAfterItsOwnerHasRevokedIt() {
    int epoch = single("m");
    group.beat("m", epoch, ALL);
    group.log.advanceMs(10_000);

    StreamsHeartbeatResult second = group.join("n");
    assertThat(second.memberEpoch()).isEqualTo(epoch + 1);
    assertThat(second.tasks()).isEqualTo(AssignedTasks.NONE);

    StreamsHeartbeatResult told = group.beat("m", epoch, null);
    AssignedTasks rest = told.tasks();
    assertThat(told.memberEpoch()).isEqualTo(epoch);
    assertThat(rest).isNotNull();
    assertThat(rest.active()).hasSize(2);
    assertThat(group.beat("m", epoch, null).memberEpoch()).as("no report").isEqualTo(epoch);
    assertThat(group.beat("m", epoch, ALL).memberEpoch()).as("not yet").isEqualTo(epoch);
    assertThat(group.beat("n", epoch + 1, null).tasks()).isNull();

    assertThat(group.beat("m", epoch, rest).memberEpoch()).isEqualTo(epoch + 1);
    assertThat(group.beat("n", epoch + 1, null).tasks()).isEqualTo(ALL.minus(rest));
  }

  @Test
  void aMemberThatDoesNotRevokeIsRemovedAfterItsRebalanceTimeout() {
    int epoch = single("m");
    group.beat("m", epoch, ALL);
    group.log.advanceMs(10_000);
    group.join("n");
    group.beat("m", epoch, null);
    for (int i = 0; i < 7; i++) {
      group.log.advanceMs(9_000);
      group.tell(Beat.of("m", epoch));
      group.beat("n", epoch + 1, null);
    }

    assertThat(group.refusal(Beat.of("m", epoch))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(group.described("n").target()).isEqualTo(ALL);
  }

  @Test
  void epochsFenceMembers() {
    int epoch = single("m");

    assertThat(group.refusal(Beat.of("m", epoch + 1))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(group.refusal(Beat.of("m", 1))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(group.refusal(Beat.of("x", epoch))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    StreamsHeartbeatResult repeated = group.beat("m", 1, AssignedTasks.NONE);
    assertThat(repeated.memberEpoch()).as("the response was lost").isEqualTo(epoch);
    assertThat(repeated.tasks()).isEqualTo(ALL);
  }

  @Test
  void anotherTopologyNeedsAnotherGroup() {
    single("m");
    StreamsTopology known = StreamsGroupDriver.topology();

    assertThat(
            group.refusal(
                Beat.join("n", "n")
                    .running(new StreamsTopology(0, known.subtopologies().subList(0, 1)))))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(
            group.refusal(
                Beat.join("n", "n").running(new StreamsTopology(1, known.subtopologies()))))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void wrongRequestsAreRejectedBeforeTheyChangeAnything() {
    assertThat(group.refusal(Beat.of("m", 3))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    for (Beat wrong :
        List.of(
            Beat.join("", "p"),
            Beat.join("m", "p").within(-1),
            Beat.join("m", "p").owning(null),
            Beat.join("m", "p").owning(ALL),
            Beat.join("m", "p").running(null),
            Beat.join("m", "p").as(""),
            Beat.of("m", -3),
            Beat.of("m", -2),
            Beat.of("m", 1).running(StreamsGroupDriver.topology()))) {
      assertThat(group.refusal(wrong)).isEqualTo(ErrorCode.INVALID_REQUEST);
    }
    assertThat(group.log.events()).isEmpty();
  }

  @Test
  void oneMemberCanEndTheApplicationForAll() {
    int epoch = single("m");
    group.tell(Beat.of("m", epoch).endingAll());
    assertThat(codes(group.join("n"))).contains(Code.SHUTDOWN_APPLICATION);

    group.tell(Beat.of("m", -1));
    assertThat(codes(group.beat("n", group.described("n").epoch(), null)))
        .contains(Code.SHUTDOWN_APPLICATION);
    group.tell(Beat.of("n", -1));
    assertThat(codes(group.join("o"))).doesNotContain(Code.SHUTDOWN_APPLICATION);
  }

  @Test
  void membersLearnWherePartitionsCanBeQueried() {
    group.topics(2);
    Endpoint endpoint = new Endpoint("host", 8080);
    group.tell(Beat.join("m", "m").querying(endpoint, 0));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    StreamsHeartbeatResult assigned = group.beat("m", 1, null);

    assertThat(assigned.endpoints())
        .containsExactly(
            new EndpointPartitions(
                endpoint,
                new TreeMap<>(
                    Map.of(
                        "in",
                        new TreeSet<>(List.of(0, 1)),
                        GROUP + "-repartition",
                        new TreeSet<>(List.of(0, 1)))),
                new TreeMap<>()));
    Beat known = Beat.of("m", assigned.memberEpoch()).querying(null, assigned.endpointEpoch());
    assertThat(group.tell(known).response().endpoints()).as("unchanged").isNull();

    group.log.holdAppends();
    group.tell(Beat.join("n", "n"));
    group.log.refuseNext(ErrorCode.NOT_ENOUGH_REPLICAS);
    group.log.releaseAppends();
    assertThat(group.tell(known).response().endpoints()).as("after a failed append").isNull();
  }

  @Test
  void aStaticMemberReturnsWithItsTasks() {
    group.topics(2);
    group.tell(Beat.join("m", "p").as("i"));
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    int epoch = group.tell(Beat.of("m", 1).as("i")).response().memberEpoch();
    assertThat(group.refusal(Beat.join("n", "p").as("i")))
        .isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);

    group.tell(Beat.of("m", -2).as("i"));
    StreamsHeartbeatResult returned = group.tell(Beat.join("n", "p").as("i")).response();

    assertThat(returned.tasks()).isEqualTo(ALL);
    assertThat(returned.memberEpoch()).isEqualTo(epoch);
    assertThat(group.refusal(Beat.of("m", epoch).as("i"))).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
  }

  @Test
  void aCommitNeedsTheEpochSinceWhichTheMemberHasTheTask() {
    int epoch = single("m");
    assertThat(commit("m", epoch, 0)).isEqualTo(ErrorCode.NONE);
    assertThat(commit("m", epoch - 1, 0)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(commit("m", epoch + 1, 0)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    assertThat(commit("", -1, 0)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

    group.beat("m", epoch, ALL);
    group.log.advanceMs(10_000);
    group.join("n");
    AssignedTasks rest = group.beat("m", epoch, null).tasks();
    assertThat(rest).isNotNull();
    group.beat("m", epoch, rest);
    for (int partition = 0; partition < 2; partition++) {
      boolean kept = active("0_" + partition).common(rest).active().size() == 1;
      assertThat(commit("m", epoch, partition))
          .isEqualTo(kept ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH);
    }
  }

  @Test
  void anEmptyGroupCanBeDeletedAndLeavesNothingBehind() {
    int epoch = single("m");
    Answer<ErrorCode> early = new Answer<>();
    group.log.tell(new DeleteGroup(GROUP, early));
    assertThat(early.refusal()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);

    assertThat(commit("m", epoch, 0)).isEqualTo(ErrorCode.NONE);
    group.tell(Beat.of("m", -1));
    Answer<ErrorCode> deleted = new Answer<>();
    group.log.tell(new DeleteGroup(GROUP, deleted));
    assertThat(deleted.response()).isEqualTo(ErrorCode.NONE);
    group.log.compact();
    assertThat(group.log.events()).isEmpty();
  }

  @Test
  void anExpiredSessionRemovesTheMember() {
    single("m");
    group.log.advanceMs(StreamsGroupDriver.SESSION_MS + 1);
    assertThat(group.describe().state()).isEqualTo("Empty");
  }

  @ParameterizedTest
  @CsvSource({"500, 1500", "60000, 15000", "0, 15000", "soon, 15000"})
  void aDisconnectedMemberIsRemovedAfterThreeOfItsOwnIntervals(
      String promised, int removedAfterMs) {
    group.tell(Beat.join("m", "m").tagged(ClientTags.HEARTBEAT_INTERVAL_MS, promised));
    group.log.tell(new MemberDisconnected(GROUP, "m", "ada"));
    group.log.advanceMs(removedAfterMs - 1);
    assertThat(group.describe().group().members()).hasSize(1);
    group.log.advanceMs(2);
    assertThat(group.describe().group().members()).isEmpty();
  }

  /** Forms a group of one member with all tasks, and returns its epoch. */
  private int single(String memberId) {
    group.topics(2);
    group.join(memberId);
    group.log.advanceMs(StreamsGroupDriver.QUIET_MS);
    return group.beat(memberId, 1, null).memberEpoch();
  }

  private ErrorCode commit(String memberId, int epoch, int partition) {
    Answer<List<ErrorCode>> answer = new Answer<>();
    group.log.tell(
        new CommitOffsets(
            GROUP,
            new CommitterIdentity(memberId, null, epoch, false, 9),
            CommitOffsets.BROKERS_RETENTION,
            ProducerIdAndEpoch.NONE,
            List.of(new CommitOffsets.Partition("in", TopicId.ZERO, partition, 1, -1, "")),
            answer));
    ErrorCode refusal = answer.refusal();
    return refusal == null ? answer.response().get(0) : refusal;
  }

  private static List<Code> codes(StreamsHeartbeatResult result) {
    return result.status().stream().map(StreamsStatus::code).toList();
  }
}
