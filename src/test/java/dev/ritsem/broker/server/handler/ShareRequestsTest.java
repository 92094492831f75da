package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopicCollection;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartitionCollection;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopicCollection;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Share sessions, as single requests see them. The members need not be known to the group. */
@Timeout(120)
class ShareRequestsTest {
  private static final short VERSION = 2;
  private static final short FETCH_VERSION = 13;
  private static final int FIND_VERSION = 6;
  private static final byte ACCEPT = 1;
  private static final byte RECORD_LIMIT = 1;
  private static final int BATCH = 10;
  private static final int WAIT_MS = 30_000;

  private static WireNode node;
  private static RawClient client;
  private static Uuid topic;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    node =
        new WireNode(
            data,
            Map.of(
                "offsets.topic.num.partitions",
                "2",
                "share.coordinator.state.topic.num.partitions",
                "2"));
    client = node.connect();
    topic = node.createTopic(client, "t");
    // The first batch, with one record, is from the creation.
    assertThat(WireNode.produce(client, "t", WireNode.batch(BATCH)).errorCode()).isZero();
  }

  @AfterAll
  static void stop() throws IOException {
    client.close();
    node.close();
  }

  /** Creates a group that begins with the second batch. */
  private static void create(String group) {
    AlterShareGroupOffsetsRequestData request =
        new AlterShareGroupOffsetsRequestData()
            .setGroupId(group)
            .setTopics(
                new AlterShareGroupOffsetsRequestTopicCollection(
                    List.of(
                            new AlterShareGroupOffsetsRequestTopic()
                                .setTopicName("t")
                                .setPartitions(
                                    List.of(
                                        new AlterShareGroupOffsetsRequestPartition()
                                            .setPartitionIndex(0)
                                            .setStartOffset(1))))
                        .iterator()));
    FindCoordinatorRequestData coordinator =
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
    Patience.await(() -> {
      // The first request creates the coordinator's topic.
      client.ask(ApiKeys.FIND_COORDINATOR, FIND_VERSION, coordinator);
      AlterShareGroupOffsetsResponseData response =
          (AlterShareGroupOffsetsResponseData)
              client.ask(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, request);
      return response.errorCode() == 0
          && response.responses().iterator().next().partitions().get(0).errorCode() == 0;
    });
  }

  @Test
  void offsetsOfUnknownPartitionsOfAKnownTopicCreateTheGroup() throws IOException {
    create("known");
    AlterShareGroupOffsetsRequestTopicCollection topics =
        new AlterShareGroupOffsetsRequestTopicCollection();
    topics.add(
        new AlterShareGroupOffsetsRequestTopic()
            .setTopicName("t")
            .setPartitions(
                List.of(new AlterShareGroupOffsetsRequestPartition().setPartitionIndex(99))));
    Patience.await(() ->
        ((AlterShareGroupOffsetsResponseData)
                    client.ask(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                        0,
                        new AlterShareGroupOffsetsRequestData()
                            .setGroupId("empty")
                            .setTopics(topics)))
                .errorCode()
            == 0);

    DeleteShareGroupOffsetsResponseData deleted =
        (DeleteShareGroupOffsetsResponseData)
            client.ask(
                ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                0,
                new DeleteShareGroupOffsetsRequestData()
                    .setGroupId("empty")
                    .setTopics(
                        List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName("t"))));

    assertThat(deleted.errorCode()).isZero();
  }

  @Test
  void anEmptyGroupIdOpensNoSessionAndHasNone() throws IOException {
    assertThat(ErrorCode.of(ask(request("", 0, 1)).errorCode()))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(ErrorCode.of(ask(request("", 1, 1)).errorCode()))
        .isEqualTo(ErrorCode.SHARE_SESSION_NOT_FOUND);
  }

  private static ShareFetchRequestData request(String group, int epoch, int maxRecords) {
    return new ShareFetchRequestData()
        .setGroupId(group)
        .setMemberId("member")
        .setShareSessionEpoch(epoch)
        .setMaxWaitMs(maxRecords == 0 ? 0 : WAIT_MS)
        .setMinBytes(maxRecords == 0 ? 0 : 1)
        .setMaxBytes(maxRecords == 0 ? 0 : 1_000_000)
        .setMaxRecords(maxRecords)
        .setBatchSize(maxRecords)
        .setShareAcquireMode(RECORD_LIMIT)
        .setTopics(
            new FetchTopicCollection(
                List.of(
                        new FetchTopic()
                            .setTopicId(topic)
                            .setPartitions(
                                new FetchPartitionCollection(
                                    List.of(new FetchPartition().setPartitionIndex(0)).iterator())))
                    .iterator()));
  }

  private static ShareFetchRequestData accepting(ShareFetchRequestData request, long offset) {
    request
        .topics()
        .iterator()
        .next()
        .partitions()
        .iterator()
        .next()
        .setAcknowledgementBatches(
            List.of(
                new AcknowledgementBatch()
                    .setFirstOffset(offset)
                    .setLastOffset(offset)
                    .setAcknowledgeTypes(List.of(ACCEPT))));
    return request;
  }

  private static ShareFetchResponseData ask(ShareFetchRequestData request) throws IOException {
    return (ShareFetchResponseData) client.ask(ApiKeys.SHARE_FETCH, VERSION, request);
  }

  private static PartitionData partition(ShareFetchResponseData response) {
    assertThat(ErrorCode.of(response.errorCode())).isEqualTo(ErrorCode.NONE);
    return response.responses().iterator().next().partitions().get(0);
  }

  @Test
  void anIdThatIsLongerThanAUuidIsInvalid() throws IOException {
    ShareFetchRequestData request = request("long", 5, 1);
    assertThat(ErrorCode.of(ask(request.setMemberId("m".repeat(36))).errorCode()))
        .isEqualTo(ErrorCode.SHARE_SESSION_NOT_FOUND);
    assertThat(ErrorCode.of(ask(request.setMemberId("m".repeat(37))).errorCode()))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void anAcknowledgementNeedsAGroup() throws IOException {
    ShareAcknowledgeRequestData request =
        new ShareAcknowledgeRequestData()
            .setGroupId(null)
            .setMemberId("member")
            .setShareSessionEpoch(1);

    assertThat(
            ((ShareAcknowledgeResponseData) client.ask(ApiKeys.SHARE_ACKNOWLEDGE, VERSION, request))
                .errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @Test
  void theRequestThatOpensASessionMayNotAcknowledge() throws IOException {
    assertThat(ErrorCode.of(ask(accepting(request("opening", 0, 1), 1)).errorCode()))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void oneRecordOfABatchIsAcquiredAndTheWholeBatchIsSent() throws IOException {
    create("limited");
    PartitionData first = partition(ask(request("limited", 0, 1)));
    assertThat(first.acquiredRecords())
        .containsExactly(
            new AcquiredRecords().setFirstOffset(1).setLastOffset(1).setDeliveryCount((short) 1));
    assertThat(RecordBatch.at(WireRecords.bytesOf(first.records()), 0).recordsCount())
        .isEqualTo(BATCH);

    PartitionData acknowledged = partition(ask(accepting(request("limited", 1, 0), 1)));
    assertThat(ErrorCode.of(acknowledged.acknowledgeErrorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(acknowledged.acquiredRecords()).isEmpty();
  }

  /** As librdkafka's own tests ask: fetch.min.bytes is above all that there will ever be. */
  @Test
  void theEndOfTheWaitBringsWhatIsThere() throws IOException {
    create("demanding");

    PartitionData waited =
        partition(ask(request("demanding", 0, 1).setMinBytes(900_000).setMaxWaitMs(100)));
    assertThat(waited.acquiredRecords()).hasSize(1);

    PartitionData impatient =
        partition(ask(request("demanding", 1, 1).setMinBytes(900_000).setMaxWaitMs(0)));
    assertThat(impatient.acquiredRecords()).hasSize(1);
  }

  @Test
  void aRepeatedEpochIsRefusedAndANewSessionDoesNotReleaseTheRecords() throws IOException {
    create("repeating");
    assertThat(partition(ask(request("repeating", 0, BATCH))).acquiredRecords()).hasSize(1);
    assertThat(ErrorCode.of(ask(request("repeating", 1, 0)).errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(ErrorCode.of(ask(request("repeating", 1, 0)).errorCode()))
        .isEqualTo(ErrorCode.INVALID_SHARE_SESSION_EPOCH);

    assertThat(ErrorCode.of(ask(request("repeating", 0, 0)).errorCode())).isEqualTo(ErrorCode.NONE);
    // Acquired before the session was opened again, and still held.
    assertThat(
            ErrorCode.of(
                partition(ask(accepting(request("repeating", 1, 0), 2))).acknowledgeErrorCode()))
        .isEqualTo(ErrorCode.NONE);
    assertThat(ErrorCode.of(ask(request("repeating", -1, 0)).errorCode()))
        .isEqualTo(ErrorCode.NONE);
    assertThat(ErrorCode.of(ask(request("repeating", 1, 0)).errorCode()))
        .isEqualTo(ErrorCode.SHARE_SESSION_NOT_FOUND);

    // The end of the session has released the others.
    assertThat(partition(ask(request("repeating", 0, 1))).acquiredRecords())
        .containsExactly(
            new AcquiredRecords().setFirstOffset(1).setLastOffset(1).setDeliveryCount((short) 2));
  }

  @Test
  void aStoppingNodeRespondsToWaitingFetchesAndToWhatFollows(@TempDir Path data)
      throws IOException {
    WireNode stopping = new WireNode(data, Map.of());
    try (RawClient waiting = stopping.connect()) {
      FetchRequestData fetch =
          new FetchRequestData()
              .setMaxWaitMs(WAIT_MS)
              .setMinBytes(1_000_000)
              .setTopics(
                  List.of(
                      new FetchRequestData.FetchTopic()
                          .setTopicId(stopping.createTopic(waiting, "t"))
                          .setPartitions(
                              List.of(
                                  new FetchRequestData.FetchPartition()
                                      .setFetchOffset(1)
                                      .setPartitionMaxBytes(1_000_000)))));
      ShareFetchRequestData shareFetch =
          request("idle", 0, 1).setTopics(new FetchTopicCollection());
      // One write sends all requests: with the first response the node has received them all.
      waiting.sendBytes(
          joined(
              RequestEncoder.encode(
                  ApiKeys.API_VERSIONS, (short) 0, 101, "raw", new ApiVersionsRequestData()),
              RequestEncoder.encode(ApiKeys.FETCH, FETCH_VERSION, 102, "raw", fetch),
              RequestEncoder.encode(ApiKeys.SHARE_FETCH, VERSION, 103, "raw", shareFetch),
              RequestEncoder.encode(
                  ApiKeys.API_VERSIONS, (short) 0, 104, "raw", new ApiVersionsRequestData())));
      assertThat(waiting.receive(ApiKeys.API_VERSIONS, 0).correlationId()).isEqualTo(101);

      stopping.close();
      assertThat(waiting.receive(ApiKeys.FETCH, FETCH_VERSION).correlationId()).isEqualTo(102);
      assertThat(waiting.receive(ApiKeys.SHARE_FETCH, VERSION).correlationId()).isEqualTo(103);
      assertThat(waiting.receive(ApiKeys.API_VERSIONS, 0).correlationId()).isEqualTo(104);
    } finally {
      stopping.close();
    }
  }

  private static ByteBuffer joined(ByteBuffer... frames) {
    ByteBuffer all = ByteBuffer.allocate(Stream.of(frames).mapToInt(ByteBuffer::remaining).sum());
    Stream.of(frames).forEach(all::put);
    return all.flip();
  }

  /** As in Kafka: the group matters to a deletion, also if its topics are missing. */
  @Test
  void aMissingGroupHasNoOffsetsToDescribeOrDelete() throws IOException {
    create("existing");
    DeleteShareGroupOffsetsRequestData deletion =
        new DeleteShareGroupOffsetsRequestData()
            .setGroupId("missing")
            .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName("missing")));
    Patience.await(
        "the deletion is refused",
        () ->
            ErrorCode.of(
                    ((DeleteShareGroupOffsetsResponseData)
                            client.ask(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, deletion))
                        .errorCode())
                == ErrorCode.GROUP_ID_NOT_FOUND);
    deletion.setTopics(List.of());
    assertThat(
            ((DeleteShareGroupOffsetsResponseData)
                    client.ask(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, deletion))
                .errorCode())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());
    DescribeShareGroupOffsetsRequestGroup group =
        new DescribeShareGroupOffsetsRequestGroup()
            .setGroupId("missing")
            .setTopics(
                List.of(
                    new DescribeShareGroupOffsetsRequestTopic()
                        .setTopicName("t")
                        .setPartitions(List.of(0))));

    DescribeShareGroupOffsetsResponseGroup described = describe(group);
    assertThat(described.errorCode()).isZero();
    assertThat(described.topics().get(0).partitions().get(0).startOffset()).isEqualTo(-1);

    DescribeShareGroupOffsetsResponseGroup all = describe(group.setTopics(null));
    assertThat(all.errorCode()).isZero();
    assertThat(all.topics()).isEmpty();
  }

  private static DescribeShareGroupOffsetsResponseGroup describe(
      DescribeShareGroupOffsetsRequestGroup group) throws IOException {
    return ((DescribeShareGroupOffsetsResponseData)
            client.ask(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                1,
                new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group))))
        .groups()
        .get(0);
  }

  @Test
  void eachPartOfARequestForStateIsAnswered() throws IOException {
    create("stored");
    for (int partition : new int[] {0, -1}) {
      ReadShareGroupStateResponseData response =
          read(List.of(new ReadShareGroupStateRequestData.PartitionData().setPartition(partition)));
      assertThat(response.results().get(0).partitions())
          .singleElement()
          .satisfies(one -> assertThat(one.errorCode() == 0).isEqualTo(partition == 0));
    }
    assertThat(
            read(List.of(new ReadShareGroupStateRequestData.PartitionData().setLeaderEpoch(-1)))
                .results()
                .get(0)
                .partitions()
                .get(0)
                .errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(read(List.of()).results()).isEmpty();
  }

  private static ReadShareGroupStateResponseData read(
      List<ReadShareGroupStateRequestData.PartitionData> partitions) throws IOException {
    return (ReadShareGroupStateResponseData)
        client.ask(
            ApiKeys.READ_SHARE_GROUP_STATE,
            0,
            new ReadShareGroupStateRequestData()
                .setGroupId("stored")
                .setTopics(
                    List.of(
                        new ReadShareGroupStateRequestData.ReadStateData()
                            .setTopicId(topic)
                            .setPartitions(partitions))));
  }

  @Test
  void aPartitionWithoutStateHasNoStartOffset() throws IOException {
    create("another");
    ReadStateSummaryData wanted =
        new ReadStateSummaryData()
            .setTopicId(topic)
            .setPartitions(
                List.of(new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(0)));

    assertThat(summary("never seen", wanted).partitions())
        .singleElement()
        .satisfies(partition -> {
          assertThat(partition.errorCode()).isZero();
          assertThat(partition.startOffset()).isEqualTo(-1);
        });
    wanted.partitions().get(0).setPartition(-1);
    assertThat(summary("never seen", wanted).partitions())
        .singleElement()
        .satisfies(partition -> assertThat(partition.errorCode()).isNotZero());
  }

  @Test
  void aPartitionWithoutStateEndsTheWaitWithAnError() throws IOException {
    create("another");

    assertThat(ErrorCode.of(partition(ask(request("stateless", 0, 1))).errorCode()))
        .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
  }

  @Test
  void aPartitionThatIsNamedTwiceKeepsItsAcknowledgements() throws IOException {
    create("twice");
    long offset = partition(ask(request("twice", 0, 1))).acquiredRecords().get(0).firstOffset();
    ShareFetchRequestData twice = accepting(request("twice", 1, 0), offset + 5);
    twice.topics().iterator().next().partitions().add(new FetchPartition().setPartitionIndex(0));

    assertThat(partition(ask(twice)).acknowledgeErrorCode())
        .as("the member does not hold that record")
        .isNotZero();
  }

  private static ReadStateSummaryResult summary(String group, ReadStateSummaryData topic)
      throws IOException {
    return ((ReadShareGroupStateSummaryResponseData)
            client.ask(
                ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
                1,
                new ReadShareGroupStateSummaryRequestData()
                    .setGroupId(group)
                    .setTopics(List.of(topic))))
        .results()
        .get(0);
  }
}
