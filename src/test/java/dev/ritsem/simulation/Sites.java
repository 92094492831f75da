package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.simulation.Operator.Operation;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of five brokers in two or three racks, with {@code ritsem.min.insync.racks=2}. Racks
 * are cut off, and then one is destroyed with all its disks. No {@link FaultBudget} is asked: that
 * a copy of each record remains is the brokers' promise.
 *
 * <p>Half of the seeds have other faults and operations as well. The others are calm, and must
 * recover in time.
 */
class Sites extends ClusterMutation {
  private static final String MIN_RACKS = LogSettings.MIN_INSYNC_RACKS.name();
  private static final int CUTS_MS = 7_000;
  private static final int CUT_MS_MAX = 4_000;
  private static final int FAILOVER_MS_MAX = 10_000;

  /** Longer than clients rest. */
  private static final int WINDOW_MS = 5_000;

  private static final int AGAIN_MS = 200;

  /** What a run has shown. */
  enum Mechanism {
    /** The ISR met min.insync.replicas, but was in one rack. */
    TOO_FEW_RACKS,
    /** A replica outside the ISR was elected, because the ISR's rack was destroyed. */
    ELIGIBLE_LEADER_ELECTED,
    /** Two of three racks went on by themselves. */
    TWO_RACKS_GO_ON,
    /** One of two racks went on after the operator had lowered the minimum. */
    ONE_RACK_GOES_ON
  }

  private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
  private final Map<BrokerId, String> racks = new TreeMap<>();
  private final Random random;
  private final boolean hasThirdRack;
  private final boolean isCalm;
  private final int minInSync;

  /** Of two racks, broker 5 is the voter that breaks the tie. It has no rack. */
  Sites(long seed) {
    this.random = Seeds.random(Seeds.scramble(~seed));
    this.hasThirdRack = seed % 3 == 0;
    this.isCalm = seed % 2 == 1;
    this.minInSync = 1 + random.nextInt(2);
    for (int id = 1; id <= (hasThirdRack ? 5 : 4); id++) {
      racks.put(new BrokerId(id), List.of("north", "south", "west").get((id - 1) / 2));
    }
  }

  Map<BrokerId, String> racks() {
    return racks;
  }

  Set<Mechanism> reached() {
    return reached;
  }

  /** The brokers' default of {@code ritsem.min.insync.racks}. */
  int minRacks() {
    return 2;
  }

  /** A damaged or replaced disk, or a single replica, would be a loss besides the rack. */
  @Override
  ClusterScenario scenario(ClusterScenario drawn) {
    Set<Fault> faults = new TreeSet<>(isCalm ? Set.of() : drawn.faults());
    faults.removeIf(fault -> fault.compareTo(Fault.OLD_IMAGE) > 0 || fault == Fault.POWER_LOSS);
    Set<Operation> operations = new TreeSet<>(isCalm ? Set.of() : drawn.operations());
    operations.removeIf(one -> one.percentOfSeeds() == 0);
    operations.removeAll(Set.of(Operation.CHANGE_REPLICATION_FACTOR, Operation.REPLACE_BROKER));
    return drawn
        .with(faults, operations)
        .withDurableTopic(5)
        .withSettings(Map.of(LogSettings.MIN_INSYNC_RACKS, String.valueOf(minRacks())));
  }

  @Override
  @Nullable String rack(BrokerId broker) {
    return racks.get(broker);
  }

  @Override
  NewTopic created(NewTopic topic) {
    Map<String, @Nullable String> configs = new TreeMap<>(topic.configs());
    configs.put("min.insync.replicas", String.valueOf(minInSync));
    return new NewTopic(
        topic.name(),
        NewTopic.USE_DEFAULT,
        NewTopic.USE_DEFAULT,
        IntStream.range(0, topic.partitions())
            .mapToObj(partition -> new ReplicaAssignment(partition, replicas()))
            .toList(),
        configs);
  }

  private List<Integer> replicas() {
    List<Integer> replicas =
        new ArrayList<>(
            hasThirdRack
                ? List.of(1 + random.nextInt(2), 3 + random.nextInt(2), 5)
                : List.of(1, 2, 3, 4));
    Collections.shuffle(replicas, random);
    return replicas;
  }

  @Override
  long faultsMs() {
    return CUTS_MS + CUT_MS_MAX + FAILOVER_MS_MAX + WINDOW_MS + 1_000;
  }

  @Override
  void formed(Cluster cluster) {
    if (isCalm) {
      cluster.membership().heal();
    }
    for (int i = 0; i < 2; i++) {
      cluster.scheduler().afterMs(random.nextInt(CUTS_MS - CUT_MS_MAX), () -> cutAny(cluster));
    }
    cluster.scheduler().afterMs(CUTS_MS, () -> loseAny(cluster));
  }

  /** Cuts a rack off from all other brokers, or from one other rack. */
  private void cutAny(Cluster cluster) {
    List<List<BrokerId>> order = shuffledRacks();
    cut(
        cluster,
        order.get(0),
        random.nextBoolean() ? cluster.brokers() : order.get(1),
        random.nextInt(CUT_MS_MAX));
  }

  /** Often another rack has been cut off until that moment, and has left the ISR. */
  private void loseAny(Cluster cluster) {
    List<List<BrokerId>> order = shuffledRacks();
    if (random.nextInt(3) > 0) {
      cut(cluster, order.get(1), cluster.brokers(), CUT_MS_MAX);
    }
    cluster.scheduler().afterMs(CUT_MS_MAX, () -> destroy(cluster, order.get(0)));
  }

  private List<List<BrokerId>> shuffledRacks() {
    List<List<BrokerId>> all = new ArrayList<>();
    for (String rack : new TreeSet<>(racks.values())) {
      all.add(racks.keySet().stream().filter(broker -> rack.equals(racks.get(broker))).toList());
    }
    Collections.shuffle(all, random);
    return all;
  }

  private static void cut(Cluster cluster, List<BrokerId> rack, List<BrokerId> others, int ms) {
    cluster.trace().fault("brokers %s are cut off from %s for %d ms".formatted(rack, others, ms));
    SimulatedNetwork network = cluster.network();
    for (BrokerId one : rack) {
      for (BrokerId other : others.stream().filter(any -> !rack.contains(any)).toList()) {
        network.cut(one.value(), other.value());
        network.cut(other.value(), one.value());
        cluster.scheduler().afterMs(ms, () -> network.repair(one.value(), other.value()));
        cluster.scheduler().afterMs(ms, () -> network.repair(other.value(), one.value()));
      }
    }
  }

  private void destroy(Cluster cluster, List<BrokerId> rack) {
    ClusterObserver observer = cluster.observer();
    observer.checkDisks();
    observer.report(Invariant::disksMayLoseData);
    cluster.trace().fault("brokers %s are destroyed".formatted(rack));
    for (BrokerId broker : rack) {
      cluster.losePower(broker);
      observer.report(invariant -> invariant.journalCheckpointAltered(broker));
      observer.partitions().forEach(partition -> partition.harm(broker));
      cluster.machine(broker).disk().loseDirectory(Path.of("/"));
    }
    observer.checkDisks();
    if (isCalm) {
      observer.clientPartitions().forEach(partition -> watch(cluster, partition, rack));
    }
    if (!hasThirdRack) {
      cluster.scheduler().afterMs(FAILOVER_MS_MAX, () -> lowerMinimum(cluster, WINDOW_MS));
    }
  }

  private void watch(Cluster cluster, ObservedPartition partition, List<BrokerId> lost) {
    PartitionRegistration before = cluster.observer().registration(partition);
    if (before.lacksRacks() && before.isr().size() >= minInSync) {
      reached.add(Mechanism.TOO_FEW_RACKS);
    }
    withEndAfter(
        cluster,
        partition,
        FAILOVER_MS_MAX,
        committed -> {
          assertThat(cluster.observer().registration(partition).leader())
              .as("the leader of %s after the loss of %s", partition.log(), lost)
              .isNotNull()
              .isNotIn(lost);
          if (lost.containsAll(before.isr())) {
            reached.add(Mechanism.ELIGIBLE_LEADER_ELECTED);
          }
          withEndAfter(
              cluster,
              partition,
              WINDOW_MS,
              later -> {
                assertThat(later)
                    .as("the end of %s after the loss of %s", partition.log(), lost)
                    .isGreaterThan(committed);
                reached.add(hasThirdRack ? Mechanism.TWO_RACKS_GO_ON : Mechanism.ONE_RACK_GOES_ON);
              });
        });
  }

  private static void withEndAfter(
      Cluster cluster, ObservedPartition partition, int ms, LongConsumer check) {
    cluster.scheduler().afterMs(ms, () -> check.accept(partition.log().endOffset()));
  }

  /** The operator repeats the request, which may get lost. */
  private static void lowerMinimum(Cluster cluster, int forMs) {
    List<ConfigOperation> lower = List.of(ConfigOperation.set(MIN_RACKS, "1"));
    List<ConfigAlteration> changes =
        TopicsImage.of(cluster.observer().image()).all().stream()
            .filter(topic -> !topic.configs().containsKey(MIN_RACKS))
            .map(topic -> ConfigAlteration.incremental(topic.name(), lower))
            .toList();
    if (!changes.isEmpty() && forMs > 0) {
      Operator.ask(cluster, new AlterTopicConfigs(changes, /* validateOnly= */ false));
      cluster.scheduler().afterMs(AGAIN_MS, () -> lowerMinimum(cluster, forMs - AGAIN_MS));
    }
  }
}
