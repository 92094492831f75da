import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Writes records of __consumer_offsets with Apache Kafka's own classes: one line per record, its
 * name, its key and its value in hexadecimal, "null" for a tombstone. Compiled at run time against
 * the jars of kafka-tools-4.4.0.xml. What the records say is in GroupRecordFormatTest, under the
 * same names.
 *
 * <p>java -cp JARS GroupRecords.java
 */
final class GroupRecords {
  private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();
  private static final Uuid TOPIC = new Uuid(0x0102030405060708L, 0x1112131415161718L);
  private static final Uuid OTHER = new Uuid(0x0202030405060708L, 0x2122232425262728L);

  private GroupRecords() {}

  public static void main(String[] arguments) {
    offsets();
    classicGroups();
    consumerGroups();
    members();
    assignments();
    shareGroups();
    streamsGroups();
    streamsMembers();
  }

  private static void offsets() {
    print("offset", offset(OptionalInt.of(7), OptionalLong.empty(), Uuid.ZERO_UUID));
    print("offset-with-topic-id", offset(OptionalInt.of(7), OptionalLong.empty(), TOPIC));
    print(
        "offset-with-expiry",
        offset(OptionalInt.empty(), OptionalLong.of(1_700_000_100_000L), Uuid.ZERO_UUID));
    print(
        "offset-removed",
        GroupCoordinatorRecordHelpers.newOffsetCommitTombstoneRecord("group-ä", "topic", 3));
    for (short version : new short[] {0, 1, 2, 3}) {
      OffsetCommitValue value =
          new OffsetCommitValue()
              .setOffset(42)
              .setMetadata("m")
              .setCommitTimestamp(1_700_000_000_000L);
      if (version == 1) {
        value.setExpireTimestamp(1_700_000_100_000L);
      }
      print("read-offset-version-" + version, offsetKey(), value, version);
    }
  }

  private static CoordinatorRecord offset(
      OptionalInt leaderEpoch, OptionalLong expireTimestampMs, Uuid topicId) {
    return GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
        "group-ä",
        "topic",
        3,
        new OffsetAndMetadata(
            42, leaderEpoch, "méta", 1_700_000_000_000L, expireTimestampMs, topicId));
  }

  private static OffsetCommitKey offsetKey() {
    return new OffsetCommitKey().setGroup("group-ä").setTopic("topic").setPartition(3);
  }

  private static void classicGroups() {
    GroupMetadataKey key = new GroupMetadataKey().setGroup("g");
    GroupMetadataValue.MemberMetadata one =
        new GroupMetadataValue.MemberMetadata()
            .setMemberId("m-1")
            .setGroupInstanceId("static-1")
            .setClientId("client")
            .setClientHost("/127.0.0.1")
            .setRebalanceTimeout(300_000)
            .setSessionTimeout(45_000)
            .setSubscription(new byte[] {1, 2, 3})
            .setAssignment(new byte[] {4, 5});
    GroupMetadataValue.MemberMetadata two =
        new GroupMetadataValue.MemberMetadata()
            .setMemberId("m-2")
            .setClientId("")
            .setClientHost("/h")
            .setRebalanceTimeout(1)
            .setSessionTimeout(2)
            .setSubscription(new byte[0])
            .setAssignment(new byte[200]);
    GroupMetadataValue group =
        new GroupMetadataValue()
            .setProtocolType("consumer")
            .setGeneration(5)
            .setProtocol("range")
            .setLeader("m-1")
            .setCurrentStateTimestamp(1_700_000_000_000L)
            .setMembers(List.of(one, two));
    print("classic-group", key, group, 3);
    print(
        "classic-group-empty",
        key,
        new GroupMetadataValue()
            .setProtocolType("")
            .setGeneration(0)
            .setProtocol(null)
            .setLeader(null)
            .setCurrentStateTimestamp(-1)
            .setMembers(List.of()),
        3);
    print("classic-group-removed", key);
    for (int version : new int[] {0, 1, 2, 4}) {
      print("read-classic-group-version-" + version, key, group, version);
    }
  }

  private static void consumerGroups() {
    ConsumerGroupMetadataKey key = new ConsumerGroupMetadataKey().setGroupId("g");
    print(
        "consumer-group",
        key,
        new ConsumerGroupMetadataValue().setEpoch(9).setMetadataHash(0x1122334455667788L),
        0);
    print("consumer-group-without-hash", key, new ConsumerGroupMetadataValue().setEpoch(9), 0);
    print("consumer-group-removed", key);
    ConsumerGroupTargetAssignmentMetadataKey target =
        new ConsumerGroupTargetAssignmentMetadataKey().setGroupId("g");
    print(
        "target",
        target,
        new ConsumerGroupTargetAssignmentMetadataValue()
            .setAssignmentEpoch(9)
            .setAssignmentTimestamp(1_700_000_000_000L),
        0);
    print(
        "target-without-time",
        target,
        new ConsumerGroupTargetAssignmentMetadataValue().setAssignmentEpoch(9),
        0);
    print("target-removed", target);
    ConsumerGroupRegularExpressionKey expression =
        new ConsumerGroupRegularExpressionKey().setGroupId("g").setRegularExpression("t.*");
    print(
        "expression",
        expression,
        new ConsumerGroupRegularExpressionValue()
            .setTopics(List.of("t1", "t2"))
            .setVersion(12)
            .setTimestamp(1_700_000_000_000L),
        0);
    print("expression-removed", expression);
  }

  private static void members() {
    ConsumerGroupMemberMetadataKey key =
        new ConsumerGroupMemberMetadataKey().setGroupId("g").setMemberId("m");
    print(
        "member",
        key,
        new ConsumerGroupMemberMetadataValue()
            .setInstanceId("static")
            .setRackId("rack")
            .setClientId("client")
            .setClientHost("/127.0.0.1")
            .setSubscribedTopicNames(List.of("a", "b"))
            .setSubscribedTopicRegex("t.*")
            .setRebalanceTimeoutMs(300_000)
            .setServerAssignor("uniform")
            .setClassicMemberMetadata(null),
        0);
    print(
        "member-of-the-classic-protocol",
        key,
        new ConsumerGroupMemberMetadataValue()
            .setInstanceId(null)
            .setRackId(null)
            .setClientId("")
            .setClientHost("")
            .setSubscribedTopicNames(List.of())
            .setSubscribedTopicRegex(null)
            .setRebalanceTimeoutMs(-1)
            .setServerAssignor(null)
            .setClassicMemberMetadata(
                new ConsumerGroupMemberMetadataValue.ClassicMemberMetadata()
                    .setSessionTimeoutMs(45_000)
                    .setSupportedProtocols(
                        List.of(
                            new ConsumerGroupMemberMetadataValue.ClassicProtocol()
                                .setName("range")
                                .setMetadata("meta".getBytes(StandardCharsets.UTF_8)),
                            new ConsumerGroupMemberMetadataValue.ClassicProtocol()
                                .setName("x")
                                .setMetadata(new byte[150])))),
        0);
    print("member-removed", key);
  }

  private static void assignments() {
    ConsumerGroupTargetAssignmentMemberKey target =
        new ConsumerGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m");
    print(
        "target-of-member",
        target,
        new ConsumerGroupTargetAssignmentMemberValue()
            .setTopicPartitions(
                List.of(
                    new ConsumerGroupTargetAssignmentMemberValue.TopicPartition()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(0, 2, 300)),
                    new ConsumerGroupTargetAssignmentMemberValue.TopicPartition()
                        .setTopicId(OTHER)
                        .setPartitions(List.of(1)))),
        0);
    print("target-of-member-removed", target);
    ConsumerGroupCurrentMemberAssignmentKey current =
        new ConsumerGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m");
    print(
        "current",
        current,
        new ConsumerGroupCurrentMemberAssignmentValue()
            .setMemberEpoch(5)
            .setPreviousMemberEpoch(4)
            .setState((byte) 1)
            .setAssignedPartitions(
                List.of(
                    new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(1, 2))
                        .setAssignmentEpochs(List.of(3, 5))))
            .setPartitionsPendingRevocation(
                List.of(
                    new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(7))
                        .setAssignmentEpochs(null))),
        0);
    print("current-removed", current);
  }

  private static void shareGroups() {
    print(
        "share-group",
        new ShareGroupMetadataKey().setGroupId("g"),
        new ShareGroupMetadataValue().setEpoch(9).setMetadataHash(0x1122334455667788L),
        0);
    print(
        "share-member",
        new ShareGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
        new ShareGroupMemberMetadataValue()
            .setRackId("rack")
            .setClientId("client")
            .setClientHost("/127.0.0.1")
            .setSubscribedTopicNames(List.of("a", "b")),
        0);
    print(
        "share-member-removed", new ShareGroupMemberMetadataKey().setGroupId("g").setMemberId("m"));
    print(
        "share-target",
        new ShareGroupTargetAssignmentMetadataKey().setGroupId("g"),
        new ShareGroupTargetAssignmentMetadataValue()
            .setAssignmentEpoch(9)
            .setAssignmentTimestamp(1_700_000_000_000L),
        0);
    print(
        "share-target-of-member",
        new ShareGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
        new ShareGroupTargetAssignmentMemberValue()
            .setTopicPartitions(
                List.of(
                    new ShareGroupTargetAssignmentMemberValue.TopicPartition()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(0, 2)))),
        0);
    print(
        "share-current",
        new ShareGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"),
        new ShareGroupCurrentMemberAssignmentValue()
            .setMemberEpoch(5)
            .setPreviousMemberEpoch(4)
            .setState((byte) 0)
            .setAssignedPartitions(
                List.of(
                    new ShareGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(1, 2)))),
        0);
    ShareGroupStatePartitionMetadataKey state =
        new ShareGroupStatePartitionMetadataKey().setGroupId("g");
    print(
        "share-state",
        state,
        new ShareGroupStatePartitionMetadataValue()
            .setInitializingTopics(List.of(stateOf(TOPIC, "a", 3)))
            .setInitializedTopics(List.of(stateOf(TOPIC, "a", 1, 2), stateOf(OTHER, "b", 0)))
            .setDeletingTopics(
                List.of(
                    new ShareGroupStatePartitionMetadataValue.TopicInfo()
                        .setTopicId(OTHER)
                        .setTopicName("b"))),
        0);
    print("share-state-removed", state);
  }

  private static ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo stateOf(
      Uuid id, String name, Integer... partitions) {
    return new ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo()
        .setTopicId(id)
        .setTopicName(name)
        .setPartitions(List.of(partitions));
  }

  private static void streamsGroups() {
    StreamsGroupMetadataKey group = new StreamsGroupMetadataKey().setGroupId("g");
    print(
        "streams-group",
        group,
        new StreamsGroupMetadataValue()
            .setEpoch(9)
            .setMetadataHash(0x1122334455667788L)
            .setValidatedTopologyEpoch(3)
            .setLastAssignmentConfigs(
                List.of(
                    new StreamsGroupMetadataValue.LastAssignmentConfig()
                        .setKey("num.standby.replicas")
                        .setValue("1"))),
        0);
    print("streams-group-new", group, new StreamsGroupMetadataValue().setEpoch(2), 0);
    print("streams-group-removed", group);
    print(
        "streams-target",
        new StreamsGroupTargetAssignmentMetadataKey().setGroupId("g"),
        new StreamsGroupTargetAssignmentMetadataValue()
            .setAssignmentEpoch(9)
            .setAssignmentTimestamp(1_700_000_000_000L),
        0);
    StreamsGroupTopologyValue.TopicInfo changelog =
        new StreamsGroupTopologyValue.TopicInfo()
            .setName("store-changelog")
            .setTopicConfigs(
                List.of(
                    new StreamsGroupTopologyValue.TopicConfig()
                        .setKey("cleanup.policy")
                        .setValue("compact")));
    StreamsGroupTopologyValue.TopicInfo repartition =
        new StreamsGroupTopologyValue.TopicInfo()
            .setName("r-repartition")
            .setPartitions(4)
            .setReplicationFactor((short) 3)
            .setTopicConfigs(List.of());
    print(
        "streams-topology",
        new StreamsGroupTopologyKey().setGroupId("g"),
        new StreamsGroupTopologyValue()
            .setEpoch(3)
            .setSubtopologies(
                List.of(
                    new StreamsGroupTopologyValue.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of("a", "b"))
                        .setSourceTopicRegex(List.of())
                        .setStateChangelogTopics(List.of(changelog))
                        .setRepartitionSinkTopics(List.of("s-repartition"))
                        .setRepartitionSourceTopics(List.of(repartition))
                        .setCopartitionGroups(
                            List.of(
                                new StreamsGroupTopologyValue.CopartitionGroup()
                                    .setSourceTopics(List.of((short) 1))
                                    .setSourceTopicRegex(List.of())
                                    .setRepartitionSourceTopics(List.of((short) 0)))))),
        0);
  }

  private static void streamsMembers() {
    StreamsGroupMemberMetadataKey member =
        new StreamsGroupMemberMetadataKey().setGroupId("g").setMemberId("m");
    print(
        "streams-member",
        member,
        new StreamsGroupMemberMetadataValue()
            .setInstanceId("static")
            .setRackId("rack")
            .setClientId("client")
            .setClientHost("/127.0.0.1")
            .setRebalanceTimeoutMs(300_000)
            .setTopologyEpoch(3)
            .setProcessId("process")
            .setUserEndpoint(
                new StreamsGroupMemberMetadataValue.Endpoint().setHost("host").setPort(65_000))
            .setClientTags(
                List.of(
                    new StreamsGroupMemberMetadataValue.KeyValue().setKey("zone").setValue("a"))),
        0);
    print(
        "streams-member-without-options",
        member,
        new StreamsGroupMemberMetadataValue()
            .setInstanceId(null)
            .setRackId(null)
            .setClientId("")
            .setClientHost("")
            .setProcessId("p")
            .setUserEndpoint(null)
            .setClientTags(List.of()),
        0);
    print(
        "streams-target-of-member",
        new StreamsGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
        new StreamsGroupTargetAssignmentMemberValue()
            .setActiveTasks(
                List.of(
                    new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                        .setSubtopologyId("0")
                        .setPartitions(List.of(0, 2))))
            .setStandbyTasks(
                List.of(
                    new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                        .setSubtopologyId("1")
                        .setPartitions(List.of(1))))
            .setWarmupTasks(List.of()),
        0);
    StreamsGroupCurrentMemberAssignmentKey current =
        new StreamsGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m");
    print(
        "streams-current",
        current,
        new StreamsGroupCurrentMemberAssignmentValue()
            .setMemberEpoch(5)
            .setPreviousMemberEpoch(4)
            .setState((byte) 2)
            .setActiveTasks(List.of(tasks("0", 1, 2).setAssignmentEpochs(List.of(3, 5))))
            .setStandbyTasks(List.of(tasks("0", 4)))
            .setWarmupTasks(List.of())
            .setActiveTasksPendingRevocation(List.of(tasks("1", 7).setAssignmentEpochs(List.of(2))))
            .setStandbyTasksPendingRevocation(List.of())
            .setWarmupTasksPendingRevocation(List.of(tasks("1", 8))),
        0);
    print("streams-current-removed", current);
  }

  private static StreamsGroupCurrentMemberAssignmentValue.TaskIds tasks(
      String subtopology, Integer... partitions) {
    return new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
        .setSubtopologyId(subtopology)
        .setPartitions(List.of(partitions));
  }

  private static void print(String name, ApiMessage key, ApiMessage value, int version) {
    print(name, CoordinatorRecord.record(key, new ApiMessageAndVersion(value, (short) version)));
  }

  private static void print(String name, ApiMessage key) {
    print(name, CoordinatorRecord.tombstone(key));
  }

  private static void print(String name, CoordinatorRecord coordinatorRecord) {
    byte[] value = SERDE.serializeValue(coordinatorRecord);
    HexFormat hex = HexFormat.of();
    System.out.println(
        name
            + " "
            + hex.formatHex(SERDE.serializeKey(coordinatorRecord))
            + " "
            + (value == null ? "null" : hex.formatHex(value)));
  }
}
