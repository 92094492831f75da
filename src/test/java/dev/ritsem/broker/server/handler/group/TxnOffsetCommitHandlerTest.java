package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.RecordedGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class TxnOffsetCommitHandlerTest {
  private static final String OFFSETS = "__consumer_offsets";

  private final CoreController controller = CoreController.ofBrokers(1);
  private final TopicId a = controller.create(new NewTopic("a", 2, 1, Map.of())).id();
  private final LedPartitions partitions = new LedPartitions();
  private final LedPartition offsets = partitions.add(new TopicId(9, 9), OFFSETS, 0);
  private final RecordedGroups groups = new RecordedGroups();
  private final List<Set<TopicPartition>> asked = new ArrayList<>();
  private final List<Boolean> verifyOnly = new ArrayList<>();
  private ErrorCode verdict = ErrorCode.NONE;
  private final TxnOffsetCommitHandler handler =
      new TxnOffsetCommitHandler(
          groups.coordinator(),
          controller.publisher(),
          new PartitionLookup(partitions, controller.publisher()),
          (account, transactionalId, producerId, producerEpoch, all, verifies) -> {
            assertThat(transactionalId).isEqualTo("id");
            assertThat(producerId).isEqualTo(7);
            assertThat(producerEpoch).isIn((short) 2, (short) -1);
            asked.add(Set.copyOf(all));
            verifyOnly.add(verifies);
            return CompletableFuture.completedFuture(Map.of(all.iterator().next(), verdict));
          });

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.TXN_OFFSET_COMMIT);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void commitsWithAGuardAfterTheVerification(short version) {
    groups.on(
        CommitOffsets.class,
        asked -> asked.reply().send(List.of(ErrorCode.NONE, ErrorCode.OFFSET_METADATA_TOO_LARGE)));

    TxnOffsetCommitResponseData response =
        call(
            version,
            request()
                .setTopics(
                    List.of(
                        topic(
                            "a", uuid(a), committing(1, 11), committing(5, 12), committing(0, 13)),
                        topic("b", new Uuid(1, 2), committing(0, 14)))));

    assertThat(asked).containsExactly(Set.of(new TopicPartition(OFFSETS, 0)));
    assertThat(verifyOnly).containsExactly(version < 5);
    CommitOffsets commit = groups.last(CommitOffsets.class);
    boolean named = version >= 3;
    assertThat(commit.committer())
        .isEqualTo(
            new CommitterIdentity(
                named ? "m" : "", named ? "i" : null, named ? 4 : -1, true, version));
    assertThat(commit.retentionMs()).isEqualTo(CommitOffsets.BROKERS_RETENTION);
    assertThat(commit.producer()).isEqualTo(new ProducerIdAndEpoch(7, (short) 2));
    assertThat(commit.guard()).isNotNull();
    int epoch = version >= 2 ? 3 : -1;
    assertThat(commit.partitions())
        .containsExactly(
            new CommitOffsets.Partition("a", a, 1, 11, epoch, "note"),
            new CommitOffsets.Partition("a", a, 0, 13, epoch, "note"));
    assertThat(errors(response))
        .containsExactly(
            tuple(1, ErrorCode.NONE),
            tuple(5, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
            tuple(0, ErrorCode.OFFSET_METADATA_TOO_LARGE),
            tuple(
                0,
                version >= 6 ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
  }

  @ParameterizedTest
  @CsvSource({
    "3, TRANSACTION_ABORTABLE, INVALID_TXN_STATE",
    "4, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
    "5, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_EPOCH",
    "5, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
    "5, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING",
    "5, NETWORK_EXCEPTION, COORDINATOR_LOAD_IN_PROGRESS",
    "5, CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS",
    "1, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE",
    "5, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS"
  })
  void commits_nothing_that_is_not_verified(short version, ErrorCode answer, ErrorCode told) {
    verdict = answer;
    assertThat(errors(call(version, one()))).containsExactly(tuple(0, told));
    assertThat(groups.requests()).isEmpty();
  }

  @Test
  void eachPartitionHasTheErrorOfTheGroup() {
    groups.refuseAll(ErrorCode.ILLEGAL_GENERATION, "old");
    assertThat(errors(call((short) 5, one())))
        .containsExactly(tuple(0, ErrorCode.ILLEGAL_GENERATION));
    groups.refuseAll(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "");
    assertThat(errors(call((short) 1, one())))
        .as("old clients fall over it")
        .containsExactly(tuple(0, ErrorCode.COORDINATOR_NOT_AVAILABLE));
  }

  @Test
  void aGroupOfAnotherCoordinatorIsNotVerified() {
    offsets.follow();
    assertThat(errors(call((short) 5, one()))).containsExactly(tuple(0, ErrorCode.NOT_COORDINATOR));
    assertThat(asked).isEmpty();
  }

  @Test
  void rejectsInvalidProducersAndGroups() {
    assertThat(errors(call((short) 5, one().setProducerId(-1))))
        .containsExactly(tuple(0, ErrorCode.INVALID_PRODUCER_ID_MAPPING));
    assertThat(errors(call((short) 5, one().setGroupId(""))))
        .containsExactly(tuple(0, ErrorCode.INVALID_GROUP_ID));
    assertThat(call((short) 5, request()).topics()).isEmpty();
    assertThat(asked).isEmpty();
    assertThat(groups.requests()).isEmpty();
  }

  @Test
  void aMissingEpochIsRejectedByTheTransactionCoordinator() {
    verdict = ErrorCode.PRODUCER_FENCED;
    assertThat(errors(call((short) 5, one().setProducerEpoch((short) -1))))
        .containsExactly(tuple(0, ErrorCode.INVALID_PRODUCER_EPOCH));
    assertThat(groups.requests()).isEmpty();
  }

  private TxnOffsetCommitRequestData one() {
    return request().setTopics(List.of(topic("a", uuid(a), committing(0, 1))));
  }

  private static TxnOffsetCommitRequestData request() {
    return new TxnOffsetCommitRequestData()
        .setTransactionalId("id")
        .setGroupId("g")
        .setProducerId(7)
        .setProducerEpoch((short) 2);
  }

  private static TxnOffsetCommitRequestTopic topic(
      String name, Uuid id, TxnOffsetCommitRequestPartition... partitions) {
    return new TxnOffsetCommitRequestTopic()
        .setName(name)
        .setTopicId(id)
        .setPartitions(List.of(partitions));
  }

  private static TxnOffsetCommitRequestPartition committing(int partition, long offset) {
    return new TxnOffsetCommitRequestPartition()
        .setPartitionIndex(partition)
        .setCommittedOffset(offset)
        .setCommittedLeaderEpoch(3)
        .setCommittedMetadata("note");
  }

  private static Uuid uuid(TopicId id) {
    return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
  }

  private TxnOffsetCommitResponseData call(short version, TxnOffsetCommitRequestData request) {
    if (version >= 3) {
      request.setMemberId("m").setGroupInstanceId("i").setGenerationIdOrMemberEpoch(4);
    }
    return HandlerCalls.call(handler, version, request, TxnOffsetCommitResponseData.class);
  }

  private static List<Tuple> errors(TxnOffsetCommitResponseData response) {
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(part -> tuple(part.partitionIndex(), ErrorCode.of(part.errorCode())))
        .toList();
  }
}
