package dev.ritsem.node.internal.memory;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.balance.BalanceRequest.AdvanceBalance;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The controller's limit on the replicas that reassignments add to a node. It is above that for new
 * partitions and ignores the node's other state, so that users cannot keep a node from being
 * drained.
 */
final class ReassignmentRoom implements GrowthLimit {
  /** Moved replicas may add this part of {@link NodeRoom#replicaBytes}. */
  private static final int SPARE_PART = 4;

  private final Function<BrokerId, Optional<NodeRoom>> reports;

  ReassignmentRoom(Function<BrokerId, Optional<NodeRoom>> reports) {
    this.reports = reports;
  }

  @Override
  public void check(ClusterImage image, ControllerRequest<?> request, List<MetadataEvent> events) {
    if (request instanceof AlterReassignments || request instanceof AdvanceBalance) {
      addedBytes(image, events).forEach((node, added) -> check(image, node, added));
    }
  }

  private void check(ClusterImage image, BrokerId node, long addedBytes) {
    long room = reports.apply(node).orElse(NodeRoom.UNLIMITED).replicaBytes();
    if (MetadataRoom.replicaBytesOn(node, image) + addedBytes > room + room / SPARE_PART) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "Node %s has no memory for more replicas: increase its heap, add a node, or delete unused topics"
              .formatted(node.value()));
    }
  }

  private static Map<BrokerId, Long> addedBytes(ClusterImage image, List<MetadataEvent> events) {
    Map<BrokerId, Long> added = new TreeMap<>();
    for (MetadataEvent event : events) {
      if (event instanceof PartitionsChanged changed) {
        changed.changes().forEach(change -> add(image, change, added));
      }
    }
    return added;
  }

  private static void add(ClusterImage image, PartitionChange change, Map<BrokerId, Long> added) {
    TopicImage topic = Objects.requireNonNull(TopicsImage.of(image).find(change.topicId()));
    if (!MetadataRoom.hasReserve(topic.name(), topic.partitions().size())) {
      List<BrokerId> before = topic.partitions().get(change.partition()).replicas();
      change.registration().replicas().stream()
          .filter(node -> !before.contains(node))
          .forEach(node -> added.merge(node, ReplicaSize.active(topic.name()), Long::sum));
    }
  }
}
