package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The controller's logic for AlterPartition requests, with which leaders change their ISR (KIP-497,
 * KIP-903). A proposal must have the current partition epoch, so that it cannot undo newer changes,
 * and the current broker epochs, so that a restarted replica cannot be in the ISR.
 */
final class IsrChanges {
  private final LeaderElection election;

  IsrChanges(LeaderElection election) {
    this.election = election;
  }

  ControllerResult<List<AlterPartitionResult>> alter(ClusterImage image, AlterPartitions request) {
    List<AlterPartitionResult> results = new ArrayList<>();
    List<PartitionChange> changes = new ArrayList<>();
    Set<Object> answered = new HashSet<>();
    for (IsrProposal proposal : request.proposals()) {
      boolean repeated = !answered.add(List.of(proposal.topicId(), proposal.partition()));
      results.add(
          repeated
              ? rejected(proposal, ErrorCode.INVALID_REQUEST)
              : alter(image, request, proposal, changes));
    }
    List<MetadataEvent> events = PartitionChanges.events(changes);
    return new ControllerResult<>(events, results);
  }

  private AlterPartitionResult alter(
      ClusterImage image,
      AlterPartitions request,
      IsrProposal proposal,
      List<PartitionChange> changes) {
    BrokerId leader = request.leader();
    TopicImage topic = TopicsImage.of(image).find(proposal.topicId());
    if (topic == null) {
      return rejected(proposal, ErrorCode.UNKNOWN_TOPIC_ID);
    }
    PartitionRegistration before = topic.partition(proposal.partition());
    if (before == null) {
      return rejected(proposal, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    ErrorCode error = validate(image, leader, proposal, before);
    if (error == ErrorCode.INELIGIBLE_REPLICA && request.repeats()) {
      // The leader stops waiting for the replica, so a delayed copy must not add it to the ISR.
      changes.add(new PartitionChange(topic.id(), proposal.partition(), withNextEpoch(before)));
    }
    if (error != ErrorCode.NONE) {
      return rejected(proposal, error);
    }
    PartitionRegistration after =
        election
            .next(image, topic, before)
            .withIsr(proposal.isr().stream().map(IsrMember::id).toList())
            .decide()
            .orElse(before);
    if (!after.equals(before)) {
      changes.add(new PartitionChange(topic.id(), proposal.partition(), after));
    }
    return Objects.equals(after.leader(), leader)
        ? new AlterPartitionResult(proposal.topicId(), proposal.partition(), ErrorCode.NONE, after)
        : rejected(proposal, ErrorCode.NEW_LEADER_ELECTED);
  }

  private static PartitionRegistration withNextEpoch(PartitionRegistration before) {
    return before
        .next(before.isr(), before.leader())
        .with(before.eligibleLeaders(), before.recovery(), before.offlineReplicas());
  }

  private static ErrorCode validate(
      ClusterImage image, BrokerId leader, IsrProposal proposal, PartitionRegistration before) {
    if (proposal.leaderEpoch() > before.leaderEpoch()
        || proposal.partitionEpoch() > before.partitionEpoch()) {
      return ErrorCode.NOT_CONTROLLER;
    }
    if (proposal.leaderEpoch() < before.leaderEpoch()) {
      return ErrorCode.FENCED_LEADER_EPOCH;
    }
    if (!before.isLedBy(leader)) {
      return ErrorCode.INVALID_REQUEST;
    }
    if (proposal.partitionEpoch() < before.partitionEpoch()) {
      return ErrorCode.INVALID_UPDATE_VERSION;
    }
    List<BrokerId> isr = proposal.isr().stream().map(IsrMember::id).toList();
    boolean valid =
        isr.contains(leader)
            && before.replicas().containsAll(isr)
            && new HashSet<>(isr).size() == isr.size();
    if (!valid) {
      return ErrorCode.INVALID_REQUEST;
    }
    boolean eligible =
        proposal.isr().stream()
            .allMatch(member ->
                isEligible(image, leader, member)
                    && (before.isr().contains(member.id()) || before.admitsToIsr(member.id()))
                    && !before.isReportedOffline(member.id(), BrokersImage.of(image)));
    return eligible ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA;
  }

  // A leader in controlled shutdown still leads until another replica is in sync, so it can be in
  // its ISR.
  private static boolean isEligible(ClusterImage image, BrokerId leader, IsrMember member) {
    BrokerRegistration broker = BrokersImage.of(image).find(member.id());
    return broker != null
        && broker.epoch() == member.brokerEpoch()
        && (broker.mayLead() || (member.id().equals(leader) && !broker.fenced()));
  }

  private static AlterPartitionResult rejected(IsrProposal proposal, ErrorCode error) {
    return new AlterPartitionResult(proposal.topicId(), proposal.partition(), error, null);
  }
}
