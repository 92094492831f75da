package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupState;
import dev.ritsem.broker.coordinator.group.consumer.DescribeConsumerGroup;
import dev.ritsem.broker.coordinator.group.consumer.Member;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;

/**
 * Handles ConsumerGroupDescribe (KIP-848). Versions 0 and 1; from 1 on with the protocol of each
 * member (KIP-1099). Leaves out deleted topics.
 */
public final class ConsumerGroupDescribeHandler
    implements RequestHandler<ConsumerGroupDescribeRequestData> {
  private static final byte CLASSIC_MEMBER = 0;
  private static final byte CONSUMER_MEMBER = 1;

  private static final GroupDescriber<ModernGroupDescription<ConsumerGroupState>, DescribedGroup>
      DESCRIBER =
          new GroupDescriber<>(
              DescribeConsumerGroup::new,
              all -> new ConsumerGroupDescribeResponseData().setGroups(all),
              ConsumerGroupDescribeHandler::refused,
              group ->
                  group.members().stream()
                      .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                      .flatMap(assignment -> assignment.topicPartitions().stream())
                      .map(TopicPartitions::topicName));

  private final GroupCoordinator groups;
  private final ImagePublisher images;
  private final BooleanSupplier served;

  /**
   * @param served whether the consumer protocol is enabled
   */
  public ConsumerGroupDescribeHandler(
      GroupCoordinator groups, ImagePublisher images, BooleanSupplier served) {
    this.groups = groups;
    this.images = images;
    this.served = served;
  }

  @Override
  public void handle(
      ConsumerGroupDescribeRequestData request, RequestContext context, Reply reply) {
    if (!served.getAsBoolean()) {
      throw new WireException(ErrorCode.UNSUPPORTED_VERSION);
    }
    DESCRIBER.send(
        request.groupIds(),
        request.includeAuthorizedOperations(),
        context,
        reply,
        groups,
        this::answer);
  }

  private DescribedGroup answer(
      ModernGroupDescription<ConsumerGroupState> described, int operations) {
    ClusterImage image = images.current();
    return new DescribedGroup()
        .setGroupId(described.groupId())
        .setAuthorizedOperations(operations)
        .setGroupState(described.state())
        .setGroupEpoch(described.group().epoch())
        .setAssignmentEpoch(described.group().assignmentEpoch())
        .setAssignorName(described.assignor())
        .setMembers(
            described.group().members().stream().map(member -> member(member, image)).toList());
  }

  private static ConsumerGroupDescribeResponseData.Member member(
      Member member, ClusterImage image) {
    ConsumerGroupMemberMetadata metadata = member.requireMetadata();
    return new ConsumerGroupDescribeResponseData.Member()
        .setMemberId(member.id())
        .setInstanceId(member.instanceId())
        .setRackId(metadata.rackId())
        .setMemberEpoch(member.epoch())
        .setClientId(metadata.clientId())
        .setClientHost(metadata.clientHost())
        .setSubscribedTopicNames(metadata.subscribedTopicNames())
        .setSubscribedTopicRegex(member.pattern())
        .setAssignment(assignment(member.owned(), image))
        .setTargetAssignment(assignment(member.target(), image))
        .setMemberType(member.isClassic() ? CLASSIC_MEMBER : CONSUMER_MEMBER);
  }

  private static Assignment assignment(
      Map<TopicId, SortedSet<Integer>> assignment, ClusterImage image) {
    List<TopicPartitions> topics = new ArrayList<>(assignment.size());
    assignment.forEach((id, partitions) -> {
      TopicImage topic = TopicsImage.of(image).find(id);
      if (topic != null) {
        topics.add(
            new TopicPartitions()
                .setTopicId(WireIds.uuid(id))
                .setTopicName(topic.name())
                .setPartitions(new ArrayList<>(partitions)));
      }
    });
    return new Assignment().setTopicPartitions(topics);
  }

  private static DescribedGroup refused(String group, Refusal refusal) {
    return new DescribedGroup()
        .setGroupId(group)
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
