package dev.ritsem.broker.coordinator.group.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.EventFormatContract;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.Member;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupRegularExpression;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetRemoved;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupStatePartitionMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * The records of {@code __consumer_offsets}. {@code multi-jvm-tests/external/GroupRecords.java}
 * wrote the file; GroupRecordsIT verifies it.
 */
class GroupRecordFormatTest extends EventFormatContract<GroupEvent> {
  private static final TopicId TOPIC = new TopicId(0x0102030405060708L, 0x1112131415161718L);
  private static final TopicId OTHER = new TopicId(0x0202030405060708L, 0x2122232425262728L);
  private static final long TIME_MS = 1_700_000_000_000L;
  private final GroupRecordFormat format = GroupTypes.RECORDS;

  GroupRecordFormatTest() {
    super(GroupTypes.RECORDS, "group-records-kafka-4.4.0.txt");
  }

  @Override
  protected List<String> entityIds() {
    return List.of("g", "group-ä");
  }

  @Test
  void unknownTypesAreNull() {
    for (int type : new int[] {4, 9, 18, -1, Short.MAX_VALUE}) {
      ByteBuffer key = ByteBuffer.allocate(20).putShort(0, (short) type);
      assertThat(format.decode(key, null)).as("type " + type).isNull();
    }
  }

  @Test
  void anUnknownVersionIsAnError() {
    ByteBuffer value = ByteBuffer.allocate(100).putShort(0, (short) 5);
    OffsetRemoved event = new OffsetRemoved("g", "t", 0);

    assertThatThrownBy(() -> format.decode(ByteBuffer.wrap(format.key(event)), value))
        .hasMessageContaining("version 5");
  }

  @Test
  void aTruncatedValueIsAnError() {
    OffsetCommitted event =
        new OffsetCommitted("g", "t", 0, new CommittedOffset(1, 2, "text", 3, -1, TOPIC));
    byte[] value = Objects.requireNonNull(format.value(event));
    for (int length = 0; length < value.length; length++) {
      ByteBuffer cut = ByteBuffer.wrap(value, 0, length);
      assertThatThrownBy(() -> format.decode(ByteBuffer.wrap(format.key(event)), cut))
          .isInstanceOf(RuntimeException.class);
    }
  }

  @Override
  protected Map<String, GroupEvent> expected() {
    Map<String, GroupEvent> events = new LinkedHashMap<>();
    offsets(events);
    classicGroups(events);
    consumerGroups(events);
    members(events);
    assignments(events);
    shareGroups(events);
    StreamsRecordSamples.addTo(events, TIME_MS);
    return events;
  }

  private static void shareGroups(Map<String, GroupEvent> events) {
    events.put("share-group", new ShareGroupMetadata("g", 9, 0x1122334455667788L));
    events.put(
        "share-member",
        new ShareGroupMemberMetadata("g", "m", "rack", "client", "/127.0.0.1", List.of("a", "b")));
    events.put(
        "share-member-removed",
        new RecordRemoved("g", RecordType.SHARE_GROUP_MEMBER_METADATA, "m"));
    events.put("share-target", new ShareGroupTargetAssignmentMetadata("g", 9, TIME_MS));
    events.put(
        "share-target-of-member",
        new ShareGroupTargetAssignmentMember(
            "g", "m", Map.of(TOPIC, new TreeSet<>(List.of(0, 2)))));
    events.put(
        "share-current",
        new ShareGroupCurrentMemberAssignment(
            "g", "m", 5, 4, Map.of(TOPIC, new TreeSet<>(List.of(1, 2)))));
    events.put(
        "share-state",
        new ShareGroupStatePartitionMetadata(
            "g",
            Map.of(TOPIC, new TopicPartitions("a", new TreeSet<>(List.of(3)))),
            Map.of(
                TOPIC,
                new TopicPartitions("a", new TreeSet<>(List.of(1, 2))),
                OTHER,
                new TopicPartitions("b", new TreeSet<>(List.of(0)))),
            Map.of(OTHER, "b")));
    events.put(
        "share-state-removed",
        new RecordRemoved("g", RecordType.SHARE_GROUP_STATE_PARTITION_METADATA, null));
  }

  private static void offsets(Map<String, GroupEvent> events) {
    long expiryMs = TIME_MS + 100_000;
    events.put("offset", offset(7, "méta", -1, TopicId.ZERO));
    events.put("offset-with-topic-id", offset(7, "méta", -1, TOPIC));
    events.put("offset-with-expiry", offset(-1, "méta", expiryMs, TopicId.ZERO));
    events.put("offset-removed", new OffsetRemoved("group-ä", "topic", 3));
    events.put("read-offset-version-0", offset(-1, "m", -1, TopicId.ZERO));
    events.put("read-offset-version-1", offset(-1, "m", expiryMs, TopicId.ZERO));
    events.put("read-offset-version-2", offset(-1, "m", -1, TopicId.ZERO));
    events.put("read-offset-version-3", offset(-1, "m", -1, TopicId.ZERO));
  }

  private static OffsetCommitted offset(
      int leaderEpoch, String metadata, long expireTimestampMs, TopicId topicId) {
    return new OffsetCommitted(
        "group-ä",
        "topic",
        3,
        new CommittedOffset(42, leaderEpoch, metadata, TIME_MS, expireTimestampMs, topicId));
  }

  private static void classicGroups(Map<String, GroupEvent> events) {
    Member one =
        new Member(
            "m-1",
            "static-1",
            "client",
            "/127.0.0.1",
            300_000,
            45_000,
            Bytes.wrap(new byte[] {1, 2, 3}),
            Bytes.wrap(new byte[] {4, 5}));
    Member two = new Member("m-2", null, "", "/h", 1, 2, Bytes.EMPTY, Bytes.wrap(new byte[200]));
    ClassicGroupMetadata group =
        new ClassicGroupMetadata("g", "consumer", 5, "range", "m-1", TIME_MS, List.of(one, two));
    events.put("classic-group", group);
    events.put(
        "classic-group-empty", new ClassicGroupMetadata("g", "", 0, null, null, -1, List.of()));
    events.put("classic-group-removed", new ClassicGroupRemoved("g"));
    Member withoutTimeout = aged(one, one.sessionTimeoutMs());
    events.put("read-classic-group-version-0", aged(group, -1, withoutTimeout, aged(two, 2)));
    events.put("read-classic-group-version-1", aged(group, -1, aged(one, 300_000), aged(two, 1)));
    events.put(
        "read-classic-group-version-2", aged(group, TIME_MS, aged(one, 300_000), aged(two, 1)));
    events.put("read-classic-group-version-4", group);
  }

  /** The group in an old version of the record. */
  private static ClassicGroupMetadata aged(
      ClassicGroupMetadata group, long timestampMs, Member... members) {
    return new ClassicGroupMetadata(
        group.groupId(),
        group.protocolType(),
        group.generation(),
        group.protocol(),
        group.leader(),
        timestampMs,
        List.of(members));
  }

  /** A member in an old version of the record, which had no instance ids. */
  private static Member aged(Member member, int rebalanceTimeoutMs) {
    return new Member(
        member.memberId(),
        null,
        member.clientId(),
        member.clientHost(),
        rebalanceTimeoutMs,
        member.sessionTimeoutMs(),
        member.subscription(),
        member.assignment());
  }

  private static void consumerGroups(Map<String, GroupEvent> events) {
    events.put("consumer-group", new ConsumerGroupMetadata("g", 9, 0x1122334455667788L));
    events.put("consumer-group-without-hash", new ConsumerGroupMetadata("g", 9, 0));
    events.put(
        "consumer-group-removed", new RecordRemoved("g", RecordType.CONSUMER_GROUP_METADATA, null));
    events.put("target", new ConsumerGroupTargetAssignmentMetadata("g", 9, TIME_MS));
    events.put("target-without-time", new ConsumerGroupTargetAssignmentMetadata("g", 9, 0));
    events.put(
        "target-removed",
        new RecordRemoved("g", RecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_METADATA, null));
    events.put(
        "expression",
        new ConsumerGroupRegularExpression("g", "t.*", List.of("t1", "t2"), 12, TIME_MS));
    events.put(
        "expression-removed",
        new RecordRemoved("g", RecordType.CONSUMER_GROUP_REGULAR_EXPRESSION, "t.*"));
  }

  private static void members(Map<String, GroupEvent> events) {
    events.put(
        "member",
        new ConsumerGroupMemberMetadata(
            "g",
            "m",
            "static",
            "rack",
            "client",
            "/127.0.0.1",
            List.of("a", "b"),
            "t.*",
            300_000,
            "uniform",
            null));
    events.put(
        "member-of-the-classic-protocol",
        new ConsumerGroupMemberMetadata(
            "g",
            "m",
            null,
            null,
            "",
            "",
            List.of(),
            null,
            -1,
            null,
            new ClassicMemberMetadata(
                45_000,
                List.of(
                    new ClassicProtocol(
                        "range", Bytes.wrap("meta".getBytes(StandardCharsets.UTF_8))),
                    new ClassicProtocol("x", Bytes.wrap(new byte[150]))))));
    events.put(
        "member-removed", new RecordRemoved("g", RecordType.CONSUMER_GROUP_MEMBER_METADATA, "m"));
  }

  private static void assignments(Map<String, GroupEvent> events) {
    events.put(
        "target-of-member",
        new ConsumerGroupTargetAssignmentMember(
            "g",
            "m",
            Map.of(TOPIC, new TreeSet<>(List.of(0, 2, 300)), OTHER, new TreeSet<>(List.of(1)))));
    events.put(
        "target-of-member-removed",
        new RecordRemoved("g", RecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER, "m"));
    events.put(
        "current",
        new ConsumerGroupCurrentMemberAssignment(
            "g",
            "m",
            5,
            4,
            (byte) 1,
            Map.of(TOPIC, new TreeMap<>(Map.of(1, 3, 2, 5))),
            Map.of(TOPIC, new TreeMap<>(Map.of(7, -1)))));
    events.put(
        "current-removed",
        new RecordRemoved("g", RecordType.CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT, "m"));
  }
}
