package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Placement;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.CordonedLogDirs;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives an internal topic that was created in a smaller cluster the replicas that it would get now.
 *
 * <p>Partitions grow by one replica at a time, and {@code min.insync.replicas} rises before the
 * last one. So each step follows from the metadata alone, and an operator who lowers that config in
 * an outage is not overruled.
 *
 * @param minInSync 1 if the topic does not set it
 */
public record InternalTopicGrowth(String topic, int replicas, int minInSync) {
  private static final String MIN_IN_SYNC = "min.insync.replicas";
  private static final int PARTITIONS_AT_ONCE = 25;

  /**
   * The growth of a topic to a number of replicas.
   *
   * @param configs with which the topic would be created now
   */
  public static InternalTopicGrowth to(String topic, int replicas, Map<String, String> configs) {
    return new InternalTopicGrowth(topic, replicas, minInSync(configs));
  }

  private static int minInSync(Map<String, String> configs) {
    return Integer.parseInt(configs.getOrDefault(MIN_IN_SYNC, "1").trim());
  }

  /** The next request to the controller; empty if there is nothing to do now. */
  public Optional<ControllerRequest<?>> next(ClusterImage image) {
    TopicImage found = TopicsImage.of(image).find(topic);
    if (found == null || !found.partitions().stream().allMatch(InternalTopicGrowth::isSteady)) {
      return Optional.empty();
    }
    int fewest =
        found.partitions().stream().mapToInt(one -> one.replicas().size()).min().orElseThrow();
    List<Placement.Broker> brokers = openBrokers(image);
    if (fewest >= replicas || brokers.size() < replicas) {
      return Optional.empty();
    }
    if (fewest >= minInSync && minInSync(found.configs()) < minInSync) {
      ConfigOperation raised = ConfigOperation.set(MIN_IN_SYNC, Integer.toString(minInSync));
      return Optional.of(
          new AlterTopicConfigs(
              List.of(ConfigAlteration.incremental(topic, List.of(raised))), false));
    }
    return Optional.of(
        new AlterReassignments(grown(found, brokers, fewest), /* factorMayChange= */ true));
  }

  private static boolean isSteady(PartitionRegistration partition) {
    return partition.leader() != null
        && !partition.reassigning()
        && partition.isr().size() == partition.replicas().size();
  }

  private static List<Placement.Broker> openBrokers(ClusterImage image) {
    return CordonedLogDirs.usableBrokers(image).stream()
        .filter(BrokerRegistration::mayLead)
        .filter(broker -> !BalanceImage.of(image).leaving().contains(broker.id()))
        .map(broker -> new Placement.Broker(broker.id().value(), broker.rack(), true, true))
        .toList();
  }

  private List<NewReassignment> grown(
      TopicImage found, List<Placement.Broker> brokers, int fewest) {
    Placement placement = new Placement(brokers, Placement.FIRST);
    found
        .partitions()
        .forEach(one -> placement.add(one.replicas().stream().map(BrokerId::value).toList()));
    List<NewReassignment> grown = new ArrayList<>();
    for (PlacedPartition partition : placement.partitions()) {
      if (grown.size() < PARTITIONS_AT_ONCE
          && partition.size() == fewest
          && placement.grow(partition, fewest + 1)) {
        grown.add(
            new NewReassignment(new TopicPartition(topic, partition.number()), partition.ids()));
      }
    }
    return grown;
  }
}
