package dev.ritsem.tool.cli.group;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.Admin;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Describes consumer groups and streams groups in one form. A streams member owns the inputs of its
 * active tasks.
 */
final class GroupLookup {
  private GroupLookup() {}

  /** Returns the groups by ID, and omits those that do not exist or have another type. */
  static CompletionStage<Map<String, ConsumerGroupDescription>> describe(
      Admin admin, List<String> ids) {
    return admin
        .describeConsumerGroups(ids)
        .thenCompose(consumers -> {
          List<String> others = ids.stream().filter(id -> !consumers.containsKey(id)).toList();
          return streamsGroups(admin, others)
              .thenApply(streams -> {
                Map<String, ConsumerGroupDescription> all = new HashMap<>(consumers);
                streams.forEach((id, group) -> all.put(id, asConsumerGroup(group)));
                return all;
              });
        });
  }

  private static CompletionStage<Map<String, StreamsGroupDescription>> streamsGroups(
      Admin admin, List<String> ids) {
    if (ids.isEmpty()) {
      return completedFuture(Map.of());
    }
    // A broker without the API has no streams groups.
    return admin
        .describeStreamsGroups(ids)
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof UnsupportedVersionException
                ? completedFuture(Map.of())
                : failedFuture(failure));
  }

  private static ConsumerGroupDescription asConsumerGroup(StreamsGroupDescription group) {
    return new ConsumerGroupDescription(
        group.groupId(),
        false,
        group.members().stream().map(member -> asConsumer(group, member)).toList(),
        group.assignorName().orElse(""),
        GroupType.STREAMS,
        group.groupState(),
        group.coordinator(),
        group.authorizedOperations(),
        Optional.of(group.groupEpoch()),
        Optional.of(group.targetAssignmentEpoch()));
  }

  private static MemberDescription asConsumer(
      StreamsGroupDescription group, StreamsGroupMemberDescription member) {
    return new MemberDescription(
        member.memberId(),
        member.instanceId(),
        member.rackId(),
        member.clientId(),
        member.clientHost(),
        partitions(group, member.assignment()),
        Optional.of(partitions(group, member.targetAssignment())),
        Optional.of(member.memberEpoch()),
        Optional.empty());
  }

  private static MemberAssignment partitions(
      StreamsGroupDescription group, StreamsGroupMemberAssignment assignment) {
    Set<TopicPartition> owned = new HashSet<>();
    for (var tasks : assignment.activeTasks()) {
      for (String topic : inputs(group, tasks.subtopologyId())) {
        tasks.partitions().forEach(partition -> owned.add(new TopicPartition(topic, partition)));
      }
    }
    return new MemberAssignment(owned);
  }

  private static List<String> inputs(StreamsGroupDescription group, String subtopologyId) {
    return group.subtopologies().stream()
        .filter(part -> part.subtopologyId().equals(subtopologyId))
        .flatMap(part ->
            Stream.concat(
                part.sourceTopics().stream(), part.repartitionSourceTopics().keySet().stream()))
        .toList();
  }
}
