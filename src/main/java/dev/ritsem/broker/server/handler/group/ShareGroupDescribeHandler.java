package dev.ritsem.broker.server.handler.group;

import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DescribeShareGroup;
import dev.ritsem.broker.coordinator.group.share.ShareGroupState;
import dev.ritsem.broker.coordinator.group.share.ShareMember;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;

/** Handles ShareGroupDescribe (KIP-932). Version 1. Leaves out deleted topics. */
public final class ShareGroupDescribeHandler
    implements RequestHandler<ShareGroupDescribeRequestData> {
  private static final GroupDescriber<ModernGroupDescription<ShareGroupState>, DescribedGroup>
      DESCRIBER =
          new GroupDescriber<>(
              DescribeShareGroup::new,
              all -> new ShareGroupDescribeResponseData().setGroups(all),
              ShareGroupDescribeHandler::refused,
              group ->
                  group.members().stream()
                      .flatMap(member -> member.subscribedTopicNames().stream()));

  private final ShareVersion version;
  private final GroupCoordinator groups;
  private final ImagePublisher images;

  public ShareGroupDescribeHandler(
      ShareVersion version, GroupCoordinator groups, ImagePublisher images) {
    this.version = version;
    this.groups = groups;
    this.images = images;
  }

  @Override
  public void handle(ShareGroupDescribeRequestData request, RequestContext context, Reply reply) {
    version.require();
    DESCRIBER.send(
        request.groupIds(),
        request.includeAuthorizedOperations(),
        context,
        reply,
        groups,
        this::answer);
  }

  private DescribedGroup answer(ModernGroupDescription<ShareGroupState> group, int operations) {
    return new DescribedGroup()
        .setGroupId(group.groupId())
        .setAuthorizedOperations(operations)
        .setGroupState(group.state())
        .setGroupEpoch(group.group().epoch())
        .setAssignmentEpoch(group.group().assignmentEpoch())
        .setAssignorName(group.assignor())
        .setMembers(group.group().members().stream().map(this::member).toList());
  }

  private Member member(ShareMember member) {
    List<TopicPartitions> topics = new ArrayList<>();
    member
        .assigned()
        .forEach((id, partitions) -> {
          TopicImage topic = TopicsImage.of(images.current()).find(id);
          if (topic != null) {
            topics.add(
                new TopicPartitions()
                    .setTopicId(WireIds.uuid(id))
                    .setTopicName(topic.name())
                    .setPartitions(new ArrayList<>(partitions)));
          }
        });
    ShareGroupMemberMetadata metadata = member.requireMetadata();
    return new Member()
        .setMemberId(member.id())
        .setRackId(metadata.rackId())
        .setMemberEpoch(member.epoch())
        .setClientId(metadata.clientId())
        .setClientHost(metadata.clientHost())
        .setSubscribedTopicNames(metadata.subscribedTopicNames())
        .setAssignment(new Assignment().setTopicPartitions(topics));
  }

  private static DescribedGroup refused(String group, Refusal refusal) {
    return new DescribedGroup()
        .setGroupId(group)
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
