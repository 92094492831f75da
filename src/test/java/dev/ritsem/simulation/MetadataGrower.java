package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerLiveness;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.topic.NewPartitions;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.node.internal.memory.MetadataRoom;
import dev.ritsem.simulation.PressureSimulationTest.Mechanism;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A user who grows the metadata against the controller's limits. It keeps asking for a partition on
 * a broker that reports no room for a while, and sets a config to values of any length.
 */
final class MetadataGrower {
  static final int SNAPSHOT_BYTES_MAX = 12_000;

  private static final String CONFIG = "leader.replication.throttled.replicas";
  private static final int CONFIG_ENTRIES_MAX = 2_500;
  private static final int PAUSE_MS = 600;

  /** Older heartbeats have arrived by then. */
  private static final int FIRST_REQUEST_MS = 1_500;

  private static final int FULL_UNTIL_MS = 8_000;

  private final Set<Mechanism> reached;
  private final List<String> violations = new ArrayList<>();
  private @Nullable BrokerId full;

  MetadataGrower(Set<Mechanism> reached) {
    this.reached = reached;
  }

  NodeRoom room(Machine machine) {
    return machine.id().equals(full)
        ? new NodeRoom(NodeRoom.UNLIMITED.bytes(), 0)
        : NodeRoom.UNLIMITED;
  }

  /** For one controller. */
  GrowthLimit limit(BrokerLiveness liveness, Settings settings) {
    return new WatchedReplicaRoom(new MetadataRoom(liveness::roomOf, settings))
        .and(
            watched(
                new MetadataRoom(
                    any -> Optional.of(NodeRoom.UNLIMITED), settings, SNAPSHOT_BYTES_MAX)));
  }

  void start(Cluster cluster) {
    full =
        cluster
            .observer()
            .registration(cluster.observer().clientPartitions().get(0))
            .replicas()
            .get(0);
    cluster.scheduler().afterMs(FIRST_REQUEST_MS, () -> step(cluster));
  }

  private void step(Cluster cluster) {
    if (!violations.isEmpty()) {
      throw new AssertionError(violations.get(0));
    }
    long nowMs = cluster.scheduler().nowMs();
    if (nowMs >= FULL_UNTIL_MS) {
      full = null;
    }
    TopicImage topic = TopicsImage.of(cluster.observer().image()).find(ClusterScenario.TOPIC);
    if (topic != null && nowMs < Simulation.FAULTS_MS) {
      addPartition(cluster, topic);
      setConfig(cluster, 1 + cluster.random().nextInt(CONFIG_ENTRIES_MAX));
    }
    cluster.scheduler().afterMs(PAUSE_MS, () -> step(cluster));
  }

  private void addPartition(Cluster cluster, TopicImage topic) {
    int wanted = cluster.scenario().partitions() + 1;
    if (topic.partitions().size() < wanted) {
      List<Integer> replicas =
          topic.partitions().get(0).replicas().stream().map(BrokerId::value).toList();
      NewPartitions more = new NewPartitions(topic.name(), wanted, List.of(replicas));
      Operator.ask(cluster, new CreatePartitions(List.of(more), /* validateOnly= */ false, null));
    } else if (reached.contains(Mechanism.PARTITION_REFUSED)) {
      reached.add(Mechanism.REFUSED_PARTITION_CREATED_LATER);
    }
  }

  private static void setConfig(Cluster cluster, int entries) {
    String value =
        IntStream.range(0, entries).mapToObj(i -> i + ":1").collect(Collectors.joining(","));
    ConfigAlteration alteration =
        ConfigAlteration.incremental(
            ClusterScenario.TOPIC, List.of(ConfigOperation.set(CONFIG, value)));
    Operator.ask(cluster, new AlterTopicConfigs(List.of(alteration), /* validateOnly= */ false));
  }

  /** No config takes the metadata beyond the limit, and none is refused that fits. */
  private GrowthLimit watched(MetadataRoom room) {
    return (image, request, events) -> {
      boolean isConfig = request instanceof AlterTopicConfigs;
      try {
        room.check(image, request, events);
      } catch (WireException refusal) {
        if (request instanceof CreateDelegationToken) {
          throw refusal;
        }
        reached.add(Mechanism.REFUSED_FOR_THE_SNAPSHOT);
        if (!outgrowsSnapshot(image, events)) {
          violations.add("the controller refuses what fits into a snapshot");
        }
        throw refusal;
      }
      if (isConfig && outgrowsSnapshot(image, events)) {
        violations.add("the controller admits what fits into no snapshot");
      }
    };
  }

  private static boolean outgrowsSnapshot(ClusterImage image, List<MetadataEvent> events) {
    return MetadataSubjects.FORMAT.sizeOf(image.applyAll(events))
        > Math.max(SNAPSHOT_BYTES_MAX, MetadataSubjects.FORMAT.sizeOf(image));
  }

  /** A controller that has had the report of a registration does not forget it. */
  private final class WatchedReplicaRoom implements GrowthLimit {
    private final MetadataRoom room;
    private long refusedBrokerEpoch = -1;

    WatchedReplicaRoom(MetadataRoom room) {
      this.room = room;
    }

    @Override
    public void check(
        ClusterImage image, ControllerRequest<?> request, List<MetadataEvent> events) {
      BrokerRegistration broker = full == null ? null : BrokersImage.of(image).find(full);
      try {
        room.check(image, request, events);
      } catch (WireException refusal) {
        if (refusal.error() == ErrorCode.POLICY_VIOLATION
            && !(request instanceof CreateDelegationToken)) {
          reached.add(Mechanism.PARTITION_REFUSED);
          refusedBrokerEpoch = broker == null ? -1 : broker.epoch();
        }
        throw refusal;
      }
      if (broker != null
          && broker.epoch() == refusedBrokerEpoch
          && request instanceof CreatePartitions more
          && !events.isEmpty()
          && isOn(broker.id(), more)) {
        violations.add("broker %s gets a partition without room for it".formatted(full));
      }
    }

    private static boolean isOn(BrokerId broker, CreatePartitions request) {
      List<List<Integer>> assignments = request.topics().get(0).assignments();
      return assignments != null && assignments.get(0).contains(broker.value());
    }
  }
}
