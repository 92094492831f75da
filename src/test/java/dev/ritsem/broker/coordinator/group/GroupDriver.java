package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import dev.ritsem.broker.coordinator.group.offset.DeleteOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.TopicOffsets;
import dev.ritsem.broker.coordinator.group.offset.OffsetSettings;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metrics.Metrics;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One group with scripted memberships, and short methods for offset requests. */
public final class GroupDriver {
  static final OffsetSettings SETTINGS = new OffsetSettings(60_000, 10_000, 8);

  final FakeMembership classic = new FakeMembership(ClassicGroup.TYPE);
  final FakeMembership consumer = new FakeMembership(ConsumerGroup.TYPE);
  final Metrics metrics = new Metrics();
  final StateMachineDriver<GroupEvent, GroupRequest, GroupStateMachine> driver =
      new StateMachineDriver<>(
          GroupStateMachineTest.GROUP,
          group ->
              new GroupStateMachine(
                  group, SETTINGS, classic, consumer, List.of(), new GroupMeters(metrics)),
          GroupTypes.RECORDS);

  /** Commits without a member id. */
  Answer<List<ErrorCode>> commit(String topic, int partition, long offset) {
    return commit(at(topic, partition, offset));
  }

  Answer<List<ErrorCode>> commit(CommitOffsets.Partition... partitions) {
    return commit(new CommitterIdentity("", null, -1, false, 9), -1, partitions);
  }

  Answer<List<ErrorCode>> commit(
      CommitterIdentity committer, long retentionMs, CommitOffsets.Partition... partitions) {
    Answer<List<ErrorCode>> answer = new Answer<>();
    driver.tell(
        new CommitOffsets(
            GroupStateMachineTest.GROUP,
            committer,
            retentionMs,
            committer.transactional()
                ? new ProducerIdAndEpoch(7, (short) 0)
                : ProducerIdAndEpoch.NONE,
            Arrays.asList(partitions),
            answer));
    return answer;
  }

  /** Commits in a transaction of a producer. */
  Answer<List<ErrorCode>> commitInTransaction(
      long producerId, CommitOffsets.Partition... partitions) {
    Answer<List<ErrorCode>> answer = new Answer<>();
    driver.tell(
        new CommitOffsets(
            GroupStateMachineTest.GROUP,
            new CommitterIdentity("", null, -1, true, 3),
            -1,
            new ProducerIdAndEpoch(producerId, (short) 0),
            Arrays.asList(partitions),
            answer));
    return answer;
  }

  static CommitOffsets.Partition at(String topic, int partition, long offset) {
    return new CommitOffsets.Partition(topic, TopicId.ZERO, partition, offset, -1, "");
  }

  /** What one partition is answered. */
  PartitionOffset fetch(String topic, int partition, boolean requireStable) {
    return fetch(topic, TopicId.ZERO, partition, requireStable);
  }

  PartitionOffset fetch(String topic, TopicId id, int partition, boolean requireStable) {
    return fetch(List.of(new FetchOffsets.Topic(topic, id, List.of(partition))), requireStable)
        .response()
        .get(0)
        .partitions()
        .get(0);
  }

  Answer<List<TopicOffsets>> fetch(
      @Nullable List<FetchOffsets.Topic> topics, boolean requireStable) {
    Answer<List<TopicOffsets>> answer = new Answer<>();
    driver.tell(
        new FetchOffsets(GroupStateMachineTest.GROUP, null, -1, requireStable, topics, answer));
    return answer;
  }

  /** All that is committed, by partition. */
  SortedMap<TopicPartition, Long> offsets() {
    SortedMap<TopicPartition, Long> all = new TreeMap<>();
    for (TopicOffsets topic : fetch(null, false).response()) {
      topic
          .partitions()
          .forEach(it -> all.put(new TopicPartition(topic.name(), it.partition()), it.offset()));
    }
    return all;
  }

  Answer<List<ErrorCode>> deleteOffsets(TopicPartition... partitions) {
    Answer<List<ErrorCode>> answer = new Answer<>();
    driver.tell(new DeleteOffsets(GroupStateMachineTest.GROUP, Arrays.asList(partitions), answer));
    return answer;
  }

  Answer<ErrorCode> deleteGroup() {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new DeleteGroup(GroupStateMachineTest.GROUP, answer));
    return answer;
  }

  public static ClusterImage with(ClusterImage image, String topic, TopicId id) {
    BrokerId broker = new BrokerId(1);
    PartitionRegistration partition =
        PartitionRegistration.initial(List.of(broker), List.of(broker));
    return image.apply(new TopicCreated(new TopicImage(topic, id, List.of(partition), Map.of())));
  }
}
