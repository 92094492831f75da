package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.handler.WireNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group member with the oldest supported API versions. */
@Timeout(120)
class OldGroupVersionsTest {
  private static final int OLDEST = 0;
  private static final byte[] SUBSCRIPTION = {1, 2};
  private static final byte[] ASSIGNMENT = {3, 4, 5};

  private WireNode node;
  private RawClient client;

  @BeforeEach
  void start(@TempDir Path data) throws IOException {
    node =
        new WireNode(
            data,
            Map.of("group.initial.rebalance.delay.ms", "0", "offsets.topic.num.partitions", "2"));
    client = node.connect();
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    node.close();
  }

  @Test
  void aMemberJoinsCommitsAndLeavesInTheOldestVersions() throws IOException {
    var _ = node.createTopic(client, "t");
    awaitCoordinator();

    JoinGroupResponseData joined =
        ask(ApiKeys.JOIN_GROUP, OLDEST, joining(), JoinGroupResponseData.class);
    assertThat(ErrorCode.of(joined.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(joined.leader()).isEqualTo(joined.memberId());
    assertThat(joined.protocolName()).isEqualTo("mine");
    assertThat(joined.members().get(0).metadata()).isEqualTo(SUBSCRIPTION);

    SyncGroupResponseData synced =
        ask(
            ApiKeys.SYNC_GROUP,
            OLDEST,
            new SyncGroupRequestData()
                .setGroupId("g")
                .setGenerationId(joined.generationId())
                .setMemberId(joined.memberId())
                .setAssignments(
                    List.of(
                        new SyncGroupRequestAssignment()
                            .setMemberId(joined.memberId())
                            .setAssignment(ASSIGNMENT))),
            SyncGroupResponseData.class);
    assertThat(ErrorCode.of(synced.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(synced.assignment()).isEqualTo(ASSIGNMENT);

    assertThat(heartbeat(joined.memberId(), joined.generationId())).isEqualTo(ErrorCode.NONE);
    assertThat(heartbeat(joined.memberId(), joined.generationId() + 1))
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(heartbeat("somebody", joined.generationId())).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

    assertThat(commit(joined.memberId(), joined.generationId())).isEqualTo(ErrorCode.NONE);
    assertThat(commit(joined.memberId(), joined.generationId() - 1))
        .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    assertThat(fetched().committedOffset()).isEqualTo(42);
    assertThat(fetched().metadata()).isEqualTo("note");

    DescribedGroup described =
        ask(
                ApiKeys.DESCRIBE_GROUPS,
                OLDEST,
                new DescribeGroupsRequestData().setGroups(List.of("g")),
                DescribeGroupsResponseData.class)
            .groups()
            .get(0);
    assertThat(described.groupState()).isEqualTo("Stable");
    assertThat(described.members().get(0).memberAssignment()).isEqualTo(ASSIGNMENT);
    assertThat(
            ask(
                    ApiKeys.LIST_GROUPS,
                    OLDEST,
                    new ListGroupsRequestData(),
                    ListGroupsResponseData.class)
                .groups())
        .extracting(ListGroupsResponseData.ListedGroup::groupId)
        .containsExactly("g");

    assertThat(leave(joined.memberId())).isEqualTo(ErrorCode.NONE);
    assertThat(leave(joined.memberId())).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aMemberWithoutAnIdIsAcceptedOnlyBeforeVersion4() throws IOException {
    awaitCoordinator();

    assertThat(joinError(3)).isEqualTo(ErrorCode.NONE);
    assertThat(joinError(4)).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
  }

  private ErrorCode joinError(int version) throws IOException {
    try (RawClient another = node.connect()) {
      JoinGroupResponseData joined =
          (JoinGroupResponseData)
              another.ask(ApiKeys.JOIN_GROUP, version, joining().setGroupId("g" + version));
      return ErrorCode.of(joined.errorCode());
    }
  }

  private ErrorCode heartbeat(String member, int generation) throws IOException {
    return ErrorCode.of(
        ask(
                ApiKeys.HEARTBEAT,
                OLDEST,
                new HeartbeatRequestData()
                    .setGroupId("g")
                    .setMemberId(member)
                    .setGenerationId(generation),
                HeartbeatResponseData.class)
            .errorCode());
  }

  private ErrorCode leave(String member) throws IOException {
    return ErrorCode.of(
        ask(
                ApiKeys.LEAVE_GROUP,
                OLDEST,
                new LeaveGroupRequestData().setGroupId("g").setMemberId(member),
                LeaveGroupResponseData.class)
            .errorCode());
  }

  private ErrorCode commit(String member, int generation) throws IOException {
    OffsetCommitResponseData response =
        ask(
            ApiKeys.OFFSET_COMMIT,
            2,
            new OffsetCommitRequestData()
                .setGroupId("g")
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(
                    List.of(
                        new OffsetCommitRequestTopic()
                            .setName("t")
                            .setPartitions(
                                List.of(
                                    new OffsetCommitRequestPartition()
                                        .setPartitionIndex(0)
                                        .setCommittedOffset(42)
                                        .setCommittedMetadata("note"))))),
            OffsetCommitResponseData.class);
    return ErrorCode.of(response.topics().get(0).partitions().get(0).errorCode());
  }

  private OffsetFetchResponsePartition fetched() throws IOException {
    return ask(
            ApiKeys.OFFSET_FETCH,
            1,
            new OffsetFetchRequestData()
                .setGroupId("g")
                .setTopics(
                    List.of(
                        new OffsetFetchRequestTopic()
                            .setName("t")
                            .setPartitionIndexes(List.of(0)))),
            OffsetFetchResponseData.class)
        .topics()
        .get(0)
        .partitions()
        .get(0);
  }

  /** The offsets topic is created with the first request for a coordinator, and then loaded. */
  private void awaitCoordinator() throws IOException {
    FindCoordinatorResponseData found;
    do {
      found =
          ask(
              ApiKeys.FIND_COORDINATOR,
              OLDEST,
              new FindCoordinatorRequestData().setKey("g"),
              FindCoordinatorResponseData.class);
    } while (ErrorCode.of(found.errorCode()) == ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(ErrorCode.of(found.errorCode())).isEqualTo(ErrorCode.NONE);
    ErrorCode listed;
    do {
      listed =
          ErrorCode.of(
              ask(
                      ApiKeys.LIST_GROUPS,
                      OLDEST,
                      new ListGroupsRequestData(),
                      ListGroupsResponseData.class)
                  .errorCode());
    } while (listed == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(listed).isEqualTo(ErrorCode.NONE);
  }

  private static JoinGroupRequestData joining() {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId("g")
            .setSessionTimeoutMs(10_000)
            .setMemberId("")
            .setProtocolType("own");
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("mine").setMetadata(SUBSCRIPTION));
    return request;
  }

  private <R> R ask(ApiKeys api, int version, ApiMessage request, Class<R> response)
      throws IOException {
    return response.cast(client.ask(api, version, request));
  }
}
