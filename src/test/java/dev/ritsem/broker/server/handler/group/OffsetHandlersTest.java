package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.DeleteOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.TopicOffsets;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.role.LeaderClaim;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.wire.protocol.WireIds;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.assertj.core.groups.Tuple;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class OffsetHandlersTest {
  private static final short WITH_IDS = 10;

  private final RecordedGroups groups = new RecordedGroups();
  private final CoreController controller = CoreController.ofBrokers(1);
  private final TopicId a = controller.create(new NewTopic("a", 2, 1, Map.of())).id();
  private final OffsetCommitHandler commit =
      new OffsetCommitHandler(groups.coordinator(), controller.publisher());
  private final OffsetFetchHandler fetch =
      fetchHandler(controller, claim -> CompletableFuture.completedStage(null));
  private final OffsetDeleteHandler delete =
      new OffsetDeleteHandler(groups.coordinator(), controller.publisher());

  static Stream<Short> commitVersions() {
    return HandlerCalls.versionsOf(ApiKeys.OFFSET_COMMIT);
  }

  static Stream<Short> fetchVersions() {
    return HandlerCalls.versionsOf(ApiKeys.OFFSET_FETCH);
  }

  /** Each one could keep another image. */
  @Test
  void aWaitingCommitKeepsNoImage() {
    groups.on(CommitOffsets.class, asked -> {});
    ImagePublisher images = new ImagePublisher();
    TopicImage topic = TopicsImage.of(controller.publisher().current()).find(a);
    images.publish(ClusterImage.EMPTY.apply(new TopicCreated(Objects.requireNonNull(topic))));
    WeakReference<ClusterImage> onArrival = new WeakReference<>(images.current());
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId("g")
            .setTopics(List.of(topic("a", uuid(a), committing(1, 11))));
    var waiting =
        HandlerCalls.start(
            new OffsetCommitHandler(groups.coordinator(), images),
            WITH_IDS,
            request,
            new ClosableConnection());

    images.publish(images.current().apply(new TopicDeleted(a)));
    System.gc();

    assertThat(onArrival.get()).isNull();
    groups.last(CommitOffsets.class).reply().send(List.of(ErrorCode.NONE));
    assertThat(waiting.sent()).isCompleted();
  }

  @ParameterizedTest
  @MethodSource("commitVersions")
  void commitsExistingPartitionsAndAnswersInOrder(short version) {
    groups.on(
        CommitOffsets.class,
        asked -> asked.reply().send(List.of(ErrorCode.NONE, ErrorCode.OFFSET_METADATA_TOO_LARGE)));
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId("g")
            .setMemberId("m")
            .setGenerationIdOrMemberEpoch(7)
            .setRetentionTimeMs(5_000)
            .setTopics(
                List.of(
                    topic("a", uuid(a), committing(1, 11), committing(5, 12), committing(0, 13)),
                    topic("b", new Uuid(1, 2), committing(0, 14))));

    OffsetCommitResponseData response =
        HandlerCalls.call(commit, version, request, OffsetCommitResponseData.class);

    CommitOffsets asked = groups.last(CommitOffsets.class);
    assertThat(asked.committer()).isEqualTo(new CommitterIdentity("m", null, 7, false, version));
    assertThat(asked.retentionMs()).isEqualTo(version <= 4 ? 5_000 : -1);
    assertThat(asked.producer()).isEqualTo(ProducerIdAndEpoch.NONE);
    int epoch = version >= 6 ? 3 : -1;
    assertThat(asked.partitions())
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
                version >= WITH_IDS
                    ? ErrorCode.UNKNOWN_TOPIC_ID
                    : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    assertThat(response.topics().get(0).name()).isEqualTo(version >= WITH_IDS ? "" : "a");
    assertThat(response.topics().get(0).topicId())
        .isEqualTo(version >= WITH_IDS ? uuid(a) : Uuid.ZERO_UUID);
  }

  @ParameterizedTest
  @MethodSource("commitVersions")
  void eachPartitionHasItsOwnError(short version) {
    groups.refuseAll(ErrorCode.ILLEGAL_GENERATION, "old");
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId("g")
            .setTopics(List.of(topic("a", uuid(a), committing(0, 1), committing(1, 2))));

    assertThat(errors(HandlerCalls.call(commit, version, request, OffsetCommitResponseData.class)))
        .containsExactly(
            tuple(0, ErrorCode.ILLEGAL_GENERATION), tuple(1, ErrorCode.ILLEGAL_GENERATION));
  }

  @Test
  void nullMetadataIsEmptyAndAnEmptyRequestReachesNoCoordinator() {
    groups.on(CommitOffsets.class, asked -> asked.reply().send(List.of(ErrorCode.NONE)));
    OffsetCommitRequestData nothing =
        new OffsetCommitRequestData()
            .setGroupId("g")
            .setTopics(List.of(topic("b", Uuid.ZERO_UUID, committing(0, 1))));
    HandlerCalls.call(commit, 9, nothing, OffsetCommitResponseData.class);
    assertThat(groups.requests()).isEmpty();

    OffsetCommitRequestData silent =
        new OffsetCommitRequestData()
            .setGroupId("")
            .setTopics(
                List.of(topic("a", Uuid.ZERO_UUID, committing(0, 1).setCommittedMetadata(null))));
    HandlerCalls.call(commit, 9, silent, OffsetCommitResponseData.class);
    assertThat(groups.last(CommitOffsets.class).partitions().get(0).metadata()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("fetchVersions")
  void fetchesPartitionsOfAGroup(short version) {
    groups.on(
        FetchOffsets.class,
        asked ->
            asked
                .reply()
                .send(
                    List.of(
                        new TopicOffsets(
                            "a",
                            version >= WITH_IDS ? a : TopicId.ZERO,
                            List.of(
                                new PartitionOffset(1, 42, 3, "note", ErrorCode.NONE),
                                new PartitionOffset(
                                    0, -1, -1, "", ErrorCode.UNSTABLE_OFFSET_COMMIT))))));

    OffsetFetchResponseData response = fetch(version, List.of(1, 0));

    FetchOffsets asked = groups.last(FetchOffsets.class);
    assertThat(asked.groupId()).isEqualTo("g");
    assertThat(asked.requireStable()).isEqualTo(version >= 7);
    assertThat(asked.memberId()).isEqualTo(version >= 9 ? "m" : null);
    assertThat(asked.memberEpoch()).isEqualTo(version >= 9 ? 5 : -1);
    assertThat(asked.topics()).containsExactly(new FetchOffsets.Topic("a", a, List.of(1, 0)));
    int epoch = version >= 5 ? 3 : -1;
    assertThat(offsets(response, version))
        .containsExactly(
            tuple("a", 1, 42L, epoch, "note", ErrorCode.NONE),
            tuple("a", 0, -1L, -1, "", ErrorCode.UNSTABLE_OFFSET_COMMIT));
  }

  @ParameterizedTest
  @MethodSource("fetchVersions")
  void fetchesAllThatAGroupCommitted(short version) {
    if (version < 2) {
      return; // Null is not allowed there.
    }
    controller.create(new NewTopic("b", 1, 1, Map.of()));
    groups.on(
        FetchOffsets.class,
        asked ->
            asked
                .reply()
                .send(
                    List.of(
                        new TopicOffsets(
                            "b",
                            TopicId.ZERO,
                            List.of(new PartitionOffset(0, 1, -1, "", ErrorCode.NONE))),
                        new TopicOffsets(
                            "gone",
                            TopicId.ZERO,
                            List.of(new PartitionOffset(0, 2, -1, "", ErrorCode.NONE))))));

    OffsetFetchResponseData response = fetch(version, null);

    assertThat(groups.last(FetchOffsets.class).topics()).isNull();
    assertThat(offsets(response, version))
        .extracting(entry -> entry.toList().get(0))
        .containsExactlyElementsOf(version >= WITH_IDS ? List.of("b") : List.of("b", "gone"));
  }

  @ParameterizedTest
  @MethodSource("fetchVersions")
  void aRejectedGroupHasItsErrorInTheFieldOfEachVersion(short version) {
    groups.refuseAll(ErrorCode.NOT_COORDINATOR, "elsewhere");

    OffsetFetchResponseData response = fetch(version, List.of(1));

    short code = ErrorCode.NOT_COORDINATOR.code();
    if (version >= 8) {
      assertThat(response.groups())
          .extracting(OffsetFetchResponseGroup::errorCode)
          .containsExactly(code);
    } else if (version >= 2) {
      assertThat(response.errorCode()).isEqualTo(code);
    } else {
      assertThat(response.topics().get(0).partitions().get(0).errorCode()).isEqualTo(code);
    }
  }

  @Test
  void fetchesOffsetsOfManyGroups() {
    groups.on(
        FetchOffsets.class,
        asked -> {
          if (asked.groupId().equals("h")) {
            asked.reply().refuse(ErrorCode.STALE_MEMBER_EPOCH, null);
          } else {
            asked.reply().send(List.of());
          }
        });
    OffsetFetchRequestData request =
        new OffsetFetchRequestData().setGroups(List.of(asking("g"), asking("h"), asking("g")));

    OffsetFetchResponseData response =
        HandlerCalls.call(fetch, 9, request, OffsetFetchResponseData.class);

    assertThat(response.groups())
        .extracting(OffsetFetchResponseGroup::groupId, OffsetFetchResponseGroup::errorCode)
        .containsExactly(
            tuple("g", ErrorCode.NONE.code()),
            tuple("h", ErrorCode.STALE_MEMBER_EPOCH.code()),
            tuple("g", ErrorCode.INVALID_REQUEST.code()));
  }

  @Test
  void answersTopicsWithUnknownIdsItselfAndNoPartitionTwice() {
    groups.on(FetchOffsets.class, asked -> asked.reply().send(List.of()));
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setGroups(
                List.of(
                    asking("g")
                        .setTopics(
                            List.of(
                                new OffsetFetchRequestTopics()
                                    .setTopicId(new Uuid(1, 2))
                                    .setPartitionIndexes(List.of(3)))),
                    asking("h")
                        .setTopics(
                            List.of(
                                new OffsetFetchRequestTopics()
                                    .setTopicId(uuid(a))
                                    .setPartitionIndexes(List.of(0, 1, 0))))));

    OffsetFetchResponseData response =
        HandlerCalls.call(fetch, 10, request, OffsetFetchResponseData.class);

    assertThat(groups.last(FetchOffsets.class).topics()).isEmpty();
    assertThat(response.groups().get(0).topics().get(0).partitions().get(0).errorCode())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID.code());
    assertThat(response.groups().get(1).errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, NONE",
    "true, false, COORDINATOR_LOAD_IN_PROGRESS",
    "false, false, NONE"
  })
  void stableOffsetsNeedOneConfirmationOfTheFollowersPerPartition(
      boolean requireStable, boolean isConfirmed, ErrorCode expected) {
    CoreController cluster = CoreController.ofBrokers(3);
    cluster.create(new NewTopic(SystemTopics.CONSUMER_OFFSETS, 1, 3, Map.of()));
    groups.on(FetchOffsets.class, asked -> asked.reply().send(List.of()));
    List<LeaderClaim> claims = new ArrayList<>();
    OffsetFetchHandler handler =
        fetchHandler(
            cluster,
            claim -> {
              claims.add(claim);
              return isConfirmed
                  ? CompletableFuture.completedStage(null)
                  : CompletableFuture.failedStage(
                      new WireException(ErrorCode.NOT_LEADER_OR_FOLLOWER));
            });
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(requireStable)
            .setGroups(List.of(asking("g"), asking("h")));

    assertThat(HandlerCalls.call(handler, 9, request, OffsetFetchResponseData.class).groups())
        .extracting(OffsetFetchResponseGroup::errorCode)
        .containsExactly(expected.code(), expected.code());
    assertThat(claims)
        .hasSize(requireStable ? 1 : 0)
        .allMatch(claim -> claim.witnesses().size() == 2);
  }

  /** The handler of the broker that leads the offsets topic. */
  private OffsetFetchHandler fetchHandler(
      CoreController cluster, Function<LeaderClaim, CompletionStage<Void>> witnesses) {
    TopicImage offsets = TopicsImage.of(cluster.image()).find(SystemTopics.CONSUMER_OFFSETS);
    BrokerId self = offsets == null ? new BrokerId(1) : Objects.requireNonNull(offsets.leader(0));
    return new OffsetFetchHandler(
        groups.coordinator(),
        cluster.publisher(),
        new CoordinatorConfirmation(self, cluster.publisher(), cluster, witnesses));
  }

  @Test
  void deletesOffsetsOfPartitionsThatExist() {
    groups.on(
        DeleteOffsets.class,
        asked ->
            asked
                .reply()
                .send(
                    Collections.nCopies(
                        asked.partitions().size(), ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC)));

    OffsetDeleteResponseData response = delete(deleting());

    assertThat(groups.last(DeleteOffsets.class).partitions())
        .containsExactly(new TopicPartition("a", 0), new TopicPartition("a", 1));
    List<Tuple> errors = new ArrayList<>();
    response
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(partition ->
                    errors.add(
                        tuple(
                            topic.name(),
                            partition.partitionIndex(),
                            ErrorCode.of(partition.errorCode())))));
    assertThat(errors)
        .containsExactly(
            tuple("a", 0, ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC),
            tuple("a", 1, ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC),
            tuple("a", 2, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
            tuple("a", -1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
            tuple("b", 0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
  }

  @Test
  void anErrorOfTheGroupIsReturnedOnce() {
    groups.refuseAll(ErrorCode.NON_EMPTY_GROUP, "busy");

    OffsetDeleteResponseData response = delete(deleting());

    assertThat(response.errorCode()).isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
    assertThat(response.topics()).isEmpty();
    assertThat(delete(new OffsetDeleteRequestData().setGroupId("g")).errorCode())
        .as("also if the request names no partition")
        .isEqualTo(ErrorCode.NON_EMPTY_GROUP.code());
    assertThat(delete(new OffsetDeleteRequestData()).errorCode())
        .isEqualTo(ErrorCode.INVALID_GROUP_ID.code());
  }

  private OffsetDeleteResponseData delete(OffsetDeleteRequestData request) {
    return HandlerCalls.call(delete, 0, request, OffsetDeleteResponseData.class);
  }

  private static OffsetDeleteRequestData deleting() {
    OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId("g");
    request
        .topics()
        .add(
            new OffsetDeleteRequestTopic()
                .setName("a")
                .setPartitions(
                    List.of(
                        new OffsetDeleteRequestPartition().setPartitionIndex(0),
                        new OffsetDeleteRequestPartition().setPartitionIndex(1),
                        new OffsetDeleteRequestPartition().setPartitionIndex(2),
                        new OffsetDeleteRequestPartition().setPartitionIndex(-1))));
    request
        .topics()
        .add(
            new OffsetDeleteRequestTopic()
                .setName("b")
                .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0))));
    return request;
  }

  private OffsetFetchResponseData fetch(short version, @Nullable List<Integer> partitions) {
    OffsetFetchRequestData request = new OffsetFetchRequestData();
    if (version < 8) {
      request
          .setGroupId("g")
          .setTopics(
              partitions == null
                  ? null
                  : List.of(
                      new OffsetFetchRequestTopic().setName("a").setPartitionIndexes(partitions)));
    } else {
      request.setGroups(
          List.of(
              asking("g")
                  .setMemberId("m")
                  .setMemberEpoch(5)
                  .setTopics(
                      partitions == null
                          ? null
                          : List.of(
                              new OffsetFetchRequestTopics()
                                  .setName("a")
                                  .setTopicId(uuid(a))
                                  .setPartitionIndexes(partitions)))));
    }
    if (version >= 7) {
      request.setRequireStable(true);
    }
    return HandlerCalls.call(fetch, version, request, OffsetFetchResponseData.class);
  }

  private static OffsetFetchRequestGroup asking(String group) {
    return new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
  }

  private List<Tuple> offsets(OffsetFetchResponseData response, short version) {
    List<Tuple> offsets = new ArrayList<>();
    if (version < 8) {
      response
          .topics()
          .forEach(topic ->
              topic
                  .partitions()
                  .forEach(p ->
                      offsets.add(
                          tuple(
                              topic.name(),
                              p.partitionIndex(),
                              p.committedOffset(),
                              p.committedLeaderEpoch(),
                              p.metadata(),
                              ErrorCode.of(p.errorCode())))));
      return offsets;
    }
    response
        .groups()
        .get(0)
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(p ->
                    offsets.add(
                        tuple(
                            version >= WITH_IDS ? named(topic.topicId()) : topic.name(),
                            p.partitionIndex(),
                            p.committedOffset(),
                            p.committedLeaderEpoch(),
                            p.metadata(),
                            ErrorCode.of(p.errorCode())))));
    return offsets;
  }

  private String named(Uuid id) {
    TopicId topicId = WireIds.topicId(id);
    return Objects.requireNonNull(TopicsImage.of(controller.image()).find(topicId)).name();
  }

  private static List<Tuple> errors(OffsetCommitResponseData response) {
    List<Tuple> errors = new ArrayList<>();
    response
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(partition ->
                    errors.add(
                        tuple(partition.partitionIndex(), ErrorCode.of(partition.errorCode())))));
    return errors;
  }

  private static OffsetCommitRequestTopic topic(
      String name, Uuid id, OffsetCommitRequestPartition... partitions) {
    return new OffsetCommitRequestTopic()
        .setName(name)
        .setTopicId(id)
        .setPartitions(List.of(partitions));
  }

  private static OffsetCommitRequestPartition committing(int partition, long offset) {
    return new OffsetCommitRequestPartition()
        .setPartitionIndex(partition)
        .setCommittedOffset(offset)
        .setCommittedLeaderEpoch(3)
        .setCommittedMetadata("note");
  }

  private static Uuid uuid(TopicId id) {
    return WireIds.uuid(id);
  }
}
