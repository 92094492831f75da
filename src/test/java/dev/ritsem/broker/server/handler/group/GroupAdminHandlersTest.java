package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.ListGroup;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDescription;
import dev.ritsem.broker.coordinator.group.classic.DescribeClassicGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupState;
import dev.ritsem.broker.coordinator.group.consumer.DescribeConsumerGroup;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.wire.routing.OnlyGroupTag;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GroupAdminHandlersTest {
  private static final int NOT_ASKED = Integer.MIN_VALUE;

  /** Read, delete, describe, describe configs, alter configs. */
  private static final int ALL_OPERATIONS = 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11;

  private final RecordedGroups groups = new RecordedGroups();
  private final CoreController controller = CoreController.ofBrokers(1);

  static Stream<Short> listVersions() {
    return HandlerCalls.versionsOf(ApiKeys.LIST_GROUPS);
  }

  static Stream<Short> describeVersions() {
    return HandlerCalls.versionsOf(ApiKeys.DESCRIBE_GROUPS);
  }

  static Stream<Short> deleteVersions() {
    return HandlerCalls.versionsOf(ApiKeys.DELETE_GROUPS);
  }

  static Stream<Short> consumerDescribeVersions() {
    return HandlerCalls.versionsOf(ApiKeys.CONSUMER_GROUP_DESCRIBE);
  }

  @ParameterizedTest
  @MethodSource("listVersions")
  void listsGroupsWithTheFieldsOfEachVersion(short version) {
    groups.collected(List.of(new GroupListing("g", "consumer", "Stable", ClassicGroup.TYPE)));

    ListGroupsResponseData response = list(version, new ListGroupsRequestData());

    assertThat(response.groups())
        .extracting(
            ListedGroup::groupId,
            ListedGroup::protocolType,
            ListedGroup::groupState,
            ListedGroup::groupType)
        .containsExactly(
            tuple("g", "consumer", version >= 4 ? "Stable" : "", version >= 5 ? "classic" : ""));
  }

  @Test
  void listsGroupsByStateAndTypeInAnyCase() {
    groups.collected(
        List.of(
            new GroupListing("a", "consumer", "Stable", ClassicGroup.TYPE),
            new GroupListing("b", "consumer", "Stable", ConsumerGroup.TYPE),
            new GroupListing("c", "consumer", "Empty", ConsumerGroup.TYPE)));

    assertThat(ids(list((short) 5, new ListGroupsRequestData().setStatesFilter(List.of("STABLE")))))
        .containsExactly("a", "b");
    assertThat(
            ids(
                list(
                    (short) 5,
                    new ListGroupsRequestData()
                        .setStatesFilter(List.of("stable", "empty"))
                        .setTypesFilter(List.of("Consumer")))))
        .containsExactly("b", "c");
    assertThat(ids(list((short) 5, new ListGroupsRequestData().setTypesFilter(List.of("share")))))
        .isEmpty();
  }

  @Test
  void listsOnlyTheGroupInTheTag() {
    GroupListing group = new GroupListing("g", "consumer", "Stable", ClassicGroup.TYPE);
    groups.collected(List.of(group, new GroupListing("h", "", "Empty", ClassicGroup.TYPE)));
    groups.on(
        ListGroup.class,
        asked -> asked.reply().send(asked.groupId().equals("g") ? List.of(group) : List.of()));

    assertThat(ids(list((short) 5, OnlyGroupTag.request("g")))).containsExactly("g");
    assertThat(ids(list((short) 5, OnlyGroupTag.request("other")))).isEmpty();
  }

  @Test
  void listingIsRetriableDuringALoad() {
    groups.refuseAll(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "loading");

    assertThat(list((short) 5, OnlyGroupTag.request("g")).errorCode())
        .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code());
    assertThat(list((short) 5, new ListGroupsRequestData()).errorCode())
        .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code());
  }

  @ParameterizedTest
  @MethodSource("describeVersions")
  void aDescriptionKeepsInstanceIdsOnlyIfItEncodesThem(short version) {
    groups.on(DescribeClassicGroup.class, asked -> asked.reply().send(stable(asked.groupId())));

    var response =
        (DescribeGroupsResponseData)
            HandlerCalls.respond(
                new DescribeGroupsHandler(groups.coordinator()),
                version,
                new DescribeGroupsRequestData().setGroups(List.of("g")),
                new HandlerCalls.SomeConnection("PLAINTEXT", null));

    assertThat(response.groups().get(0).members().get(0).groupInstanceId() != null)
        .isEqualTo(version >= 4);
  }

  @ParameterizedTest
  @MethodSource("describeVersions")
  void describesClassicGroups(short version) {
    groups.on(DescribeClassicGroup.class, asked -> asked.reply().send(stable(asked.groupId())));
    DescribeGroupsRequestData request =
        new DescribeGroupsRequestData().setGroups(List.of("g", "h"));
    if (version >= 3) {
      request.setIncludeAuthorizedOperations(true);
    }

    DescribeGroupsResponseData response = describe(version, request);

    assertThat(response.groups())
        .extracting(
            DescribedGroup::groupId,
            DescribedGroup::groupState,
            DescribedGroup::protocolType,
            DescribedGroup::protocolData,
            DescribedGroup::authorizedOperations)
        .containsExactly(
            tuple("g", "Stable", "consumer", "range", version >= 3 ? ALL_OPERATIONS : NOT_ASKED),
            tuple("h", "Stable", "consumer", "range", version >= 3 ? ALL_OPERATIONS : NOT_ASKED));
    assertThat(response.groups().get(0).members())
        .extracting(
            DescribedGroupMember::memberId,
            DescribedGroupMember::groupInstanceId,
            DescribedGroupMember::clientId,
            DescribedGroupMember::clientHost,
            DescribedGroupMember::memberMetadata,
            DescribedGroupMember::memberAssignment)
        .containsExactly(
            tuple("m", version >= 4 ? "i" : null, "c", "/h", new byte[] {1}, new byte[] {2}));
  }

  @ParameterizedTest
  @MethodSource("describeVersions")
  void aMissingGroupIsDeadOrNotFound(short version) {
    groups.refuseAll(ErrorCode.GROUP_ID_NOT_FOUND, "Group g not found.");

    DescribedGroup described =
        describe(version, new DescribeGroupsRequestData().setGroups(List.of("g"))).groups().get(0);

    assertThat(described.groupState()).isEqualTo("Dead");
    assertThat(described.errorCode())
        .isEqualTo(version >= 6 ? ErrorCode.GROUP_ID_NOT_FOUND.code() : 0);
    assertThat(described.errorMessage()).isEqualTo(version >= 6 ? "Group g not found." : null);
  }

  @Test
  void describesNoGroupTwice() {
    groups.on(DescribeClassicGroup.class, asked -> asked.reply().send(stable(asked.groupId())));

    DescribeGroupsResponseData response =
        describe((short) 6, new DescribeGroupsRequestData().setGroups(List.of("g", "g")));

    assertThat(groups.requests()).hasSize(1);
    assertThat(response.groups())
        .extracting(DescribedGroup::errorCode)
        .containsExactly((short) 0, ErrorCode.INVALID_REQUEST.code());
  }

  @ParameterizedTest
  @MethodSource("deleteVersions")
  void eachDeletedGroupHasItsOwnError(short version) {
    groups.on(
        DeleteGroup.class,
        asked -> {
          if (asked.groupId().equals("g")) {
            asked.reply().send(ErrorCode.NONE);
          } else {
            asked.reply().refuse(ErrorCode.NON_EMPTY_GROUP, "The group is not empty.");
          }
        });

    DeleteGroupsResponseData response =
        HandlerCalls.call(
            new DeleteGroupsHandler(groups.coordinator()),
            version,
            new DeleteGroupsRequestData().setGroupsNames(List.of("g", "h", "g")),
            DeleteGroupsResponseData.class);

    assertThat(response.results())
        .extracting(
            DeletableGroupResult::groupId,
            DeletableGroupResult::errorCode,
            DeletableGroupResult::errorMessage)
        .containsExactly(
            tuple("g", (short) 0, null), tuple("h", ErrorCode.NON_EMPTY_GROUP.code(), null));
  }

  @ParameterizedTest
  @MethodSource("consumerDescribeVersions")
  void describesGroupsOfTheConsumerProtocol(short version) {
    TopicId topic = controller.create(new NewTopic("a", 2, 1, Map.of())).id();
    groups.on(
        DescribeConsumerGroup.class,
        asked -> asked.reply().send(reconciling(asked.groupId(), topic)));

    ConsumerGroupDescribeResponseData.DescribedGroup group =
        describeConsumer(version, true).groups().get(0);

    assertThat(group.groupState()).isEqualTo("Reconciling");
    assertThat(group.groupEpoch()).isEqualTo(5);
    assertThat(group.assignmentEpoch()).isEqualTo(4);
    assertThat(group.assignorName()).isEqualTo("uniform");
    assertThat(group.authorizedOperations()).isEqualTo(ALL_OPERATIONS);
    ConsumerGroupDescribeResponseData.Member member = group.members().get(0);
    assertThat(member.memberId()).isEqualTo("m");
    assertThat(member.memberEpoch()).isEqualTo(3);
    assertThat(member.subscribedTopicRegex()).isEmpty();
    assertThat(member.memberType()).isEqualTo(version >= 1 ? (byte) 1 : (byte) -1);
    assertThat(member.assignment().topicPartitions())
        .extracting(
            ConsumerGroupDescribeResponseData.TopicPartitions::topicName,
            ConsumerGroupDescribeResponseData.TopicPartitions::partitions)
        .containsExactly(tuple("a", List.of(0, 1)));
    assertThat(member.targetAssignment().topicPartitions())
        .as("a topic that is gone is left out")
        .isEmpty();
  }

  @Test
  void aConsumerProtocolGroupIsNotDescribedAsAClassicOne() {
    groups.refuseAll(ErrorCode.GROUP_ID_NOT_FOUND, "Group g not found.");
    assertThat(describeConsumer((short) 1, true).groups())
        .extracting(
            ConsumerGroupDescribeResponseData.DescribedGroup::errorCode,
            ConsumerGroupDescribeResponseData.DescribedGroup::errorMessage)
        .containsExactly(tuple(ErrorCode.GROUP_ID_NOT_FOUND.code(), "Group g not found."));

    assertThat(describeConsumer((short) 1, false).groups().get(0).errorCode())
        .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
  }

  @Test
  void aGroupOfTheConsumerProtocolHasAnId() {
    assertThat(describeConsumer((short) 1, true, "").groups().get(0).errorCode())
        .isEqualTo(ErrorCode.INVALID_GROUP_ID.code());
  }

  private static ClassicGroupDescription stable(String group) {
    return new ClassicGroupDescription(
        group,
        "Stable",
        "consumer",
        "range",
        List.of(
            new ClassicGroupDescription.Member(
                "m", "i", "c", "/h", Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {2}))));
  }

  private static ModernGroupDescription<ConsumerGroupState> reconciling(
      String group, TopicId topic) {
    ConsumerGroupState state = ConsumerGroupState.NONE;
    for (GroupEvent event :
        List.of(
            new ConsumerGroupMetadata(group, 5, 0),
            new ConsumerGroupMemberMetadata(
                group, "m", null, null, "c", "/h", List.of("a"), "", 1_000, null, null),
            new ConsumerGroupTargetAssignmentMetadata(group, 4, 0),
            new ConsumerGroupTargetAssignmentMember(
                group, "m", Map.of(new TopicId(1, 2), new TreeSet<>(List.of(0)))),
            new ConsumerGroupCurrentMemberAssignment(
                group,
                "m",
                3,
                2,
                (byte) 0,
                Map.of(topic, new TreeMap<>(Map.of(0, 3, 1, 3))),
                Map.of()))) {
      state = state.apply(event);
    }
    return new ModernGroupDescription<>(group, "Reconciling", "uniform", state);
  }

  private ConsumerGroupDescribeResponseData describeConsumer(short version, boolean served) {
    return describeConsumer(version, served, "g");
  }

  private ConsumerGroupDescribeResponseData describeConsumer(
      short version, boolean served, String group) {
    return HandlerCalls.call(
        new ConsumerGroupDescribeHandler(
            groups.coordinator(), controller.publisher(), () -> served),
        version,
        new ConsumerGroupDescribeRequestData()
            .setGroupIds(List.of(group))
            .setIncludeAuthorizedOperations(true),
        ConsumerGroupDescribeResponseData.class);
  }

  private DescribeGroupsResponseData describe(short version, DescribeGroupsRequestData request) {
    return HandlerCalls.call(
        new DescribeGroupsHandler(groups.coordinator()),
        version,
        request,
        DescribeGroupsResponseData.class);
  }

  private ListGroupsResponseData list(short version, ListGroupsRequestData request) {
    return HandlerCalls.call(
        new ListGroupsHandler(groups.coordinator()),
        version,
        request,
        ListGroupsResponseData.class);
  }

  private static List<String> ids(ListGroupsResponseData response) {
    return response.groups().stream().map(ListedGroup::groupId).toList();
  }
}
