package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDescription;
import dev.ritsem.broker.coordinator.group.classic.DescribeClassicGroup;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeatResult;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.OffsetSettings;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A group as a broker puts it together, with one topic. */
final class WholeGroup {
  static final String GROUP = "whole";
  static final String TOPIC = "t";
  static final TopicId TOPIC_ID = new TopicId(4, 4);
  private static final int SESSION_MS = 45_000;
  private static final int FORMATION_MS = 3_000;

  /** The default settings, with an offset retention of one hour. */
  final GroupSettings settings =
      GroupSettings.of(
          Settings.of(
              OffsetSettings.ALL,
              Map.of(OffsetSettings.RETENTION_MINUTES.name(), new Settings.Given("60", "a test"))));

  final StateMachineDriver<GroupEvent, GroupRequest, GroupStateMachine> driver;

  /** Receives the deliveries on which members ended. */
  WholeGroup() {
    ClusterImage image = GroupDriver.with(ClusterImage.EMPTY, TOPIC, TOPIC_ID);
    driver =
        new StateMachineDriver<>(
            GROUP,
            new GroupStateMachineFactory(
                settings,
                () -> image,
                IdSource.from(Seeds.random(3)),
                new GroupMeters(new Metrics()),
                (group, patterns, permissions) -> {}),
            GroupTypes.RECORDS);
    driver.topics(image);
  }

  /** A member of the classic protocol joins and the group gets stable with it alone. */
  JoinGroupResult formClassic() {
    Answer<JoinGroupResult> joined = join("");
    driver.advanceMs(FORMATION_MS);
    JoinGroupResult member = joined.response();
    Answer<SyncGroupResult> synced = new Answer<>();
    driver.tell(
        new SyncGroup(
            GROUP,
            member.memberId(),
            null,
            member.generation(),
            "consumer",
            "range",
            Map.of(member.memberId(), assignment()),
            false,
            synced));
    synced.response();
    return member;
  }

  Answer<JoinGroupResult> join(String memberId) {
    return join(memberId, /* memberIdRequired= */ false);
  }

  Answer<JoinGroupResult> join(String memberId, boolean memberIdRequired) {
    Answer<JoinGroupResult> joined = new Answer<>();
    driver.tell(
        new JoinGroup(
            GROUP,
            memberId,
            null,
            "client",
            "/127.0.0.1",
            SESSION_MS,
            SESSION_MS,
            "consumer",
            List.of(new ClassicProtocol("range", subscription())),
            memberIdRequired,
            true,
            null,
            joined));
    return joined;
  }

  ErrorCode heartbeat(String memberId, int generation) {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new Heartbeat(GROUP, memberId, null, generation, false, answer));
    return answer.response();
  }

  LeaveGroupResult leave(String memberId) {
    Answer<LeaveGroupResult> answer = new Answer<>();
    driver.tell(
        new LeaveGroup(GROUP, List.of(new LeaveGroup.Leaver(memberId, null, null)), answer));
    return answer.response();
  }

  /** A heartbeat of the consumer protocol. */
  Answer<ConsumerHeartbeatResult> consumerHeartbeat(String memberId, int epoch) {
    return consumerHeartbeat(memberId, null, epoch);
  }

  /** The same of a static member, if it has an instance id. */
  Answer<ConsumerHeartbeatResult> consumerHeartbeat(
      String memberId, @Nullable String instanceId, int epoch) {
    Answer<ConsumerHeartbeatResult> answer = new Answer<>();
    boolean joins = epoch == ConsumerHeartbeat.JOIN_EPOCH;
    driver.tell(
        new ConsumerHeartbeat(
            1,
            GROUP,
            memberId,
            epoch,
            instanceId,
            null,
            joins ? SESSION_MS : -1,
            joins ? List.of(TOPIC) : null,
            null,
            null,
            joins ? Map.of() : null,
            "client",
            "/127.0.0.1",
            topic -> true,
            null,
            false,
            answer));
    return answer;
  }

  /** Commits offset 1 of partition 0. */
  Answer<List<ErrorCode>> commit(String memberId, int generationOrEpoch) {
    return commit(memberId, generationOrEpoch, 1);
  }

  /** Commits an offset of partition 0. */
  Answer<List<ErrorCode>> commit(String memberId, int generationOrEpoch, long offset) {
    Answer<List<ErrorCode>> answer = new Answer<>();
    driver.tell(
        new CommitOffsets(
            GROUP,
            new CommitterIdentity(memberId, null, generationOrEpoch, false, 9),
            CommitOffsets.BROKERS_RETENTION,
            ProducerIdAndEpoch.NONE,
            List.of(new CommitOffsets.Partition(TOPIC, TOPIC_ID, 0, offset, -1, "")),
            answer));
    return answer;
  }

  /** The committed offset of partition 0, as a consumer fetches it that starts to read. */
  FetchOffsets.PartitionOffset committed() {
    Answer<List<FetchOffsets.TopicOffsets>> answer = new Answer<>();
    driver.tell(
        new FetchOffsets(
            GROUP,
            null,
            -1,
            true,
            List.of(new FetchOffsets.Topic(TOPIC, TOPIC_ID, List.of(0))),
            answer));
    return answer.response().get(0).partitions().get(0);
  }

  Answer<ErrorCode> delete() {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new DeleteGroup(GROUP, answer));
    return answer;
  }

  Answer<ClassicGroupDescription> describeClassic() {
    Answer<ClassicGroupDescription> answer = new Answer<>();
    driver.tell(new DescribeClassicGroup(GROUP, answer));
    return answer;
  }

  private static Bytes subscription() {
    return Bytes.copyOf(
        ConsumerProtocol.serializeSubscription(
            new Subscription(List.of(TOPIC), null, List.of(), 1, Optional.<String>empty())));
  }

  private static Bytes assignment() {
    return Bytes.copyOf(
        ConsumerProtocol.serializeAssignment(
            new Assignment(List.of(new TopicPartition(TOPIC, 0)))));
  }
}
