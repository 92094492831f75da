package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.KeyIndexRules;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.DuplicateNames;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quota.MutationQuotas.Charge;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The controller's logic for CreatePartitions requests. Counts are totals; a count that is not
 * higher than the current one is rejected, because partitions cannot be merged.
 */
final class PartitionCreation {
  private final TopicConfigRules configRules;
  private final PartitionPlanner planner;

  PartitionCreation(TopicConfigRules configRules, PartitionPlanner planner) {
    this.configRules = configRules;
    this.planner = planner;
  }

  ControllerResult<List<TopicResult>> create(
      ClusterImage image, List<NewPartitions> requests, boolean validateOnly, Charge charge) {
    RequestLimits.checkEntries(requests);
    Set<String> repeated = DuplicateNames.in(requests.stream().map(NewPartitions::topic).toList());
    Set<String> answered = new HashSet<>();
    List<TopicResult> results = new ArrayList<>();
    List<MetadataEvent> events = new ArrayList<>();
    long roomLeft = RequestLimits.PARTITIONS_MAX;
    for (NewPartitions request : requests) {
      if (!answered.add(request.topic())) {
        continue;
      }
      try {
        if (repeated.contains(request.topic())) {
          throw new WireException(ErrorCode.INVALID_REQUEST, "Duplicate topic name.");
        }
        TopicImage topic = require(image, request.topic());
        int additional = additional(topic, request);
        if (additional > roomLeft) {
          throw RequestLimits.excessive();
        }
        roomLeft -= additional;
        List<PartitionRegistration> added = added(image, topic, request);
        PartitionsCreated event =
            EventWrites.checked(
                new PartitionsCreated(topic.id(), topic.partitions().size(), added));
        charge.partitions(additional);
        events.add(event);
        results.add(success(topic, request.totalCount()));
      } catch (WireException e) {
        results.add(TopicResult.failure(request.topic(), TopicId.ZERO, e.error(), e.getMessage()));
      }
    }
    return new ControllerResult<>(validateOnly ? List.of() : events, results);
  }

  /** The new partitions for a count that is higher than the present one. */
  List<PartitionRegistration> added(ClusterImage image, TopicImage topic, NewPartitions request) {
    int present = topic.partitions().size();
    InSyncRacks racks = InSyncRacks.of(image, topic.configs(), configRules);
    return racks.admit(
        topic.name(), present, plan(image, racks, topic, request, request.totalCount() - present));
  }

  private static TopicImage require(ClusterImage image, String name) {
    TopicImage topic = TopicsImage.of(image).find(name);
    if (topic == null) {
      throw new WireException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
    }
    return topic;
  }

  private static int additional(TopicImage topic, NewPartitions request) {
    int present = topic.partitions().size();
    if (request.totalCount() == present) {
      throw new WireException(
          ErrorCode.INVALID_PARTITIONS, "Topic already has %s partition(s).".formatted(present));
    }
    if (request.totalCount() < present) {
      throw new WireException(
          ErrorCode.INVALID_PARTITIONS,
          "The topic %s currently has %s partition(s); %s would not be an increase."
              .formatted(topic.name(), present, request.totalCount()));
    }
    if (topic.name().equals(SystemTopics.REMOTE_LOG_METADATA)) {
      throw new WireException(
          ErrorCode.INVALID_PARTITIONS,
          "Partitions cannot be added to %s: nodes would not find the remote segments."
              .formatted(topic.name()));
    }
    if (!MirrorTopics.linkOf(topic).isEmpty()) {
      throw new WireException(
          ErrorCode.INVALID_PARTITIONS,
          "Partitions cannot be added to %s: it is a mirror, and gets those of its source."
              .formatted(topic.name()));
    }
    if (KeyIndexRules.isIndexed(topic.configs())) {
      throw new WireException(
          ErrorCode.INVALID_PARTITIONS,
          "Partitions cannot be added to %s: it has a key index, and keys would move away from their records."
              .formatted(topic.name()));
    }
    return request.totalCount() - present;
  }

  private List<PartitionRegistration> plan(
      ClusterImage image,
      InSyncRacks racks,
      TopicImage topic,
      NewPartitions request,
      int additional) {
    List<List<Integer>> assignments = request.assignments();
    int factor = topic.replicationFactor();
    if (assignments == null) {
      return planner.placed(image, racks, topic.partitions(), additional, factor);
    }
    if (assignments.size() != additional) {
      throw new WireException(
          ErrorCode.INVALID_REPLICA_ASSIGNMENT,
          "Attempted to add %s additional partition(s), but only %s assignment(s) were specified."
              .formatted(additional, assignments.size()));
    }
    List<PartitionRegistration> added = new ArrayList<>();
    for (List<Integer> brokerIds : assignments) {
      int partition = topic.partitions().size() + added.size();
      added.add(planner.assigned(image, partition, brokerIds, factor));
    }
    return added;
  }

  private static TopicResult success(TopicImage topic, int partitions) {
    return TopicResult.success(
        topic.name(), topic.id(), partitions, topic.replicationFactor(), Map.of());
  }
}
