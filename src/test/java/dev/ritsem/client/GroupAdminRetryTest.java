package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.admin.PartitionsRejectedException;
import dev.ritsem.client.internal.transport.InProcessConnector;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How group operations find their coordinator and read its answers, by script. */
class GroupAdminRetryTest {
  private static final Uuid TOPIC_ID = new Uuid(4, 2);
  private static final TopicPartition PARTITION = new TopicPartition("rides", 1);
  private static final long WAIT_SECONDS = 60;

  private final ScriptedBroker broker = new ScriptedBroker();
  private Admin admin;

  @BeforeEach
  void open() {
    admin =
        Admin.create(
            AdminSettings.create(Map.of("retry.backoff.ms", "1"))
                .withConnector(new InProcessConnector(broker)));
  }

  @AfterEach
  void close() throws Exception {
    get(admin.closeAsync());
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void aLoadingOrMovedCoordinatorIsLookedUpAgain() throws Exception {
    broker.coordinator(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    broker.coordinator(ErrorCode.NONE);
    broker.offsets(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    broker.coordinator(ErrorCode.NONE);
    broker.offsets(ErrorCode.NOT_COORDINATOR);
    broker.coordinator(ErrorCode.NONE);
    broker.offsets(ErrorCode.NONE);

    Map<TopicPartition, OffsetAndMetadata> offsets = get(admin.listConsumerGroupOffsets("g"));

    assertThat(offsets).containsOnlyKeys(PARTITION);
    assertThat(offsets.values()).extracting(OffsetAndMetadata::offset).containsExactly(42L);
    assertThat(broker.isDone()).isTrue();
  }

  @Test
  void aGroupThatIsNotOfTheConsumerProtocolIsDescribedAsClassic() throws Exception {
    broker.coordinator(ErrorCode.NONE);
    broker.consumerGroup(ErrorCode.GROUP_ID_NOT_FOUND);
    broker.classicGroup("consumer", ErrorCode.NONE);

    ConsumerGroupDescription described = get(admin.describeConsumerGroup("g"));

    assertThat(described.type()).isEqualTo(GroupType.CLASSIC);
    assertThat(described.partitionAssignor()).isEqualTo("range");
  }

  @Test
  void groupsOfOtherProtocolTypesAreRejected() {
    broker.coordinator(ErrorCode.NONE);
    broker.consumerGroup(ErrorCode.GROUP_ID_NOT_FOUND);
    broker.classicGroup("connect", ErrorCode.NONE);

    assertThatThrownBy(() -> get(admin.describeConsumerGroup("g")))
        .cause()
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("connect");
  }

  @Test
  void anUnknownGroupIsNotFound() {
    broker.coordinator(ErrorCode.NONE);
    broker.consumerGroup(ErrorCode.GROUP_ID_NOT_FOUND);
    broker.classicGroup("", ErrorCode.GROUP_ID_NOT_FOUND);

    assertThatThrownBy(() -> get(admin.describeConsumerGroup("g")))
        .cause()
        .isInstanceOf(GroupIdNotFoundException.class);
  }

  @Test
  void severalGroupsAreDescribedTogetherAndUnknownOnesAreMissing() throws Exception {
    broker.coordinator(ErrorCode.NONE, "new", "old", "gone");
    broker.consumerGroups(
        Map.of(
            "new", ErrorCode.NONE,
            "old", ErrorCode.GROUP_ID_NOT_FOUND,
            "gone", ErrorCode.GROUP_ID_NOT_FOUND));
    broker.classicGroups(
        "consumer", Map.of("old", ErrorCode.NONE, "gone", ErrorCode.GROUP_ID_NOT_FOUND));

    Map<String, ConsumerGroupDescription> groups =
        get(admin.describeConsumerGroups(List.of("new", "old", "gone")));

    assertThat(groups.values())
        .extracting(ConsumerGroupDescription::groupId, ConsumerGroupDescription::type)
        .containsExactlyInAnyOrder(
            tuple("new", GroupType.CONSUMER), tuple("old", GroupType.CLASSIC));
    assertThat(broker.isDone()).isTrue();
  }

  @Test
  void aRequestForOffsetsHasAtMostAHundredGroups() throws Exception {
    String[] names = IntStream.range(0, 250).mapToObj(i -> "g" + i).toArray(String[]::new);
    broker.coordinator(ErrorCode.NONE, names);
    for (int i = 0; i < names.length; i += 100) {
      broker.offsets(ErrorCode.NONE, Arrays.copyOfRange(names, i, Math.min(names.length, i + 100)));
    }

    assertThat(get(admin.listConsumerGroupOffsets(List.of(names))))
        .containsOnlyKeys(names)
        .allSatisfy((group, offsets) -> assertThat(offsets).containsOnlyKeys(PARTITION));
    assertThat(broker.isDone()).isTrue();
    assertThat(broker.groupsInRequest).isEqualTo(100);
  }

  @Test
  void aRejectedPartitionIsNamedWithTheReason() {
    broker.coordinator(ErrorCode.NONE);
    broker.committed(ErrorCode.UNKNOWN_MEMBER_ID);

    assertThatThrownBy(() ->
            get(admin.alterConsumerGroupOffsets("g", Map.of(PARTITION, new OffsetAndMetadata(3)))))
        .cause()
        .hasMessageContaining("rides-1")
        .isInstanceOfSatisfying(
            PartitionsRejectedException.class,
            rejected ->
                assertThat(rejected.failures())
                    .hasEntrySatisfying(
                        PARTITION,
                        why -> assertThat(why).isInstanceOf(UnknownMemberIdException.class)));
  }

  @Test
  void aCommitWithARetriableErrorIsRepeated() throws Exception {
    broker.coordinator(ErrorCode.NONE);
    broker.committed(ErrorCode.NOT_COORDINATOR);
    broker.coordinator(ErrorCode.NONE);
    broker.committed(ErrorCode.NONE);

    get(admin.alterConsumerGroupOffsets("g", Map.of(PARTITION, new OffsetAndMetadata(3))));

    assertThat(broker.isDone()).isTrue();
    assertThat(Set.copyOf(broker.asked)).contains(ApiKeys.FIND_COORDINATOR);
  }

  private static final class ScriptedBroker implements LocalBroker {
    private final Map<ApiKeys, Queue<ApiMessage>> script = new EnumMap<>(ApiKeys.class);
    private final Queue<ApiKeys> asked = new ArrayDeque<>();
    private int groupsInRequest;

    @Override
    public BrokerAddress address() {
      return new BrokerAddress(5, "localhost", 9_092);
    }

    private void answer(ApiKeys api, ApiMessage answer) {
      script.computeIfAbsent(api, any -> new ArrayDeque<>()).add(answer);
    }

    synchronized boolean isDone() {
      return script.values().stream().allMatch(Queue::isEmpty);
    }

    void coordinator(ErrorCode error) {
      coordinator(error, "g");
    }

    void coordinator(ErrorCode error, String... groups) {
      answer(
          ApiKeys.FIND_COORDINATOR,
          new FindCoordinatorResponseData()
              .setCoordinators(
                  Arrays.stream(groups)
                      .map(group ->
                          new FindCoordinatorResponseData.Coordinator()
                              .setKey(group)
                              .setNodeId(5)
                              .setHost("localhost")
                              .setPort(9_092)
                              .setErrorCode(error.code()))
                      .toList()));
    }

    void offsets(ErrorCode error) {
      offsets(error, "g");
    }

    void offsets(ErrorCode error, String... groups) {
      answer(
          ApiKeys.OFFSET_FETCH,
          new OffsetFetchResponseData()
              .setGroups(Arrays.stream(groups).map(group -> offsetsOf(group, error)).toList()));
    }

    private static OffsetFetchResponseData.OffsetFetchResponseGroup offsetsOf(
        String group, ErrorCode error) {
      return new OffsetFetchResponseData.OffsetFetchResponseGroup()
          .setGroupId(group)
          .setErrorCode(error.code())
          .setTopics(
              List.of(
                  new OffsetFetchResponseData.OffsetFetchResponseTopics()
                      .setName(PARTITION.topic())
                      .setPartitions(
                          List.of(
                              new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                                  .setPartitionIndex(1)
                                  .setCommittedOffset(42)
                                  .setMetadata("")))));
    }

    void consumerGroup(ErrorCode error) {
      consumerGroups(Map.of("g", error));
    }

    void consumerGroups(Map<String, ErrorCode> groups) {
      ConsumerGroupDescribeResponseData response = new ConsumerGroupDescribeResponseData();
      groups.forEach((group, error) ->
          response
              .groups()
              .add(
                  new ConsumerGroupDescribeResponseData.DescribedGroup()
                      .setGroupId(group)
                      .setGroupState("Stable")
                      .setErrorCode(error.code())));
      answer(ApiKeys.CONSUMER_GROUP_DESCRIBE, response);
    }

    void classicGroup(String protocolType, ErrorCode error) {
      classicGroups(protocolType, Map.of("g", error));
    }

    void classicGroups(String protocolType, Map<String, ErrorCode> groups) {
      DescribeGroupsResponseData response = new DescribeGroupsResponseData();
      groups.forEach((group, error) ->
          response
              .groups()
              .add(
                  new DescribeGroupsResponseData.DescribedGroup()
                      .setGroupId(group)
                      .setGroupState("Stable")
                      .setProtocolType(protocolType)
                      .setProtocolData("range")
                      .setErrorCode(error.code())));
      answer(ApiKeys.DESCRIBE_GROUPS, response);
    }

    void committed(ErrorCode error) {
      answer(
          ApiKeys.OFFSET_COMMIT,
          new OffsetCommitResponseData()
              .setTopics(
                  List.of(
                      new OffsetCommitResponseData.OffsetCommitResponseTopic()
                          .setName(PARTITION.topic())
                          .setPartitions(
                              List.of(
                                  new OffsetCommitResponseData.OffsetCommitResponsePartition()
                                      .setPartitionIndex(1)
                                      .setErrorCode(error.code()))))));
    }

    @Override
    public synchronized void dispatch(
        ApiKeys api,
        short version,
        String clientId,
        ApiMessage request,
        Consumer<ApiMessage> reply) {
      asked.add(api);
      if (request instanceof OffsetFetchRequestData fetch) {
        groupsInRequest = Math.max(groupsInRequest, fetch.groups().size());
      }
      if (api == ApiKeys.METADATA) {
        reply.accept(metadata((MetadataRequestData) request));
      } else {
        Queue<ApiMessage> answers = script.getOrDefault(api, new ArrayDeque<>());
        ApiMessage answer = answers.poll();
        if (answer == null) {
          throw new IllegalStateException("unexpected " + api);
        }
        reply.accept(answer);
      }
    }

    private static MetadataResponseData metadata(MetadataRequestData request) {
      MetadataResponseData answer = new MetadataResponseData().setControllerId(5);
      answer
          .brokers()
          .add(new MetadataResponseBroker().setNodeId(5).setHost("localhost").setPort(9_092));
      request
          .topics()
          .forEach(topic ->
              answer
                  .topics()
                  .add(
                      new MetadataResponseTopic().setName(PARTITION.topic()).setTopicId(TOPIC_ID)));
      return answer;
    }
  }
}
