package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorSettings;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with a lasting cut of some links between nodes, each in one direction or
 * in both, and no other faults. A partition must commit records again within ten seconds, if two of
 * its replicas can still work together, and go on doing so while the cut lasts.
 */
@ExtendWith(QuietLogs.class)
class PartialCutSimulationTest {
  private static final int CUT_AFTER_MS = 1_000;
  private static final int FAILOVER_MS_MAX = 10_000;

  /** By now every lease from before the cut has ended, so a commit is not one of the last. */
  private static final int NOTICED_MS = 5_000;

  /** Well beyond the time after which a demoted broker that looks well is restored. */
  private static final int WATCHED_MS = 30_000;

  private enum Shape {
    LEADER_AND_FOLLOWER,
    LEADER_AND_CONTROLLER,
    LEADER_AND_ALL_FOLLOWERS,
    ANY_LINKS
  }

  /** The ways in which a partition has met the deadline. */
  private enum Mechanism {
    FOLLOWER_DROPPED,
    LEADER_FENCED,
    LEADER_DEMOTED
  }

  private static final class Cuts extends ClusterMutation {
    private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
    private final Shape shape;
    private @Nullable Cluster formed;

    Cuts(long seed) {
      this.shape = Shape.values()[Math.floorMod(seed, Shape.values().length)];
    }

    /** Of three nodes, a leader without its followers is cut off completely. */
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn
          .with(Set.of(), Set.of())
          .withDurableTopic(shape == Shape.LEADER_AND_ALL_FOLLOWERS ? 5 : drawn.brokers());
    }

    /** With an unused topic, so that each broker follows all others, as in a real cluster. */
    @Override
    List<NewTopic> topics(ClusterScenario scenario) {
      NewTopic unused = scenario.internalTopic(ShareCoordinatorSettings.TOPIC);
      NewTopic everywhere =
          new NewTopic(unused.name(), scenario.brokers(), scenario.brokers(), unused.configs());
      return Stream.concat(Stream.of(everywhere), scenario.topics().stream()).toList();
    }

    @Override
    long faultsMs() {
      return CUT_AFTER_MS + WATCHED_MS + 1_000;
    }

    @Override
    boolean movesDeafControllers() {
      return true;
    }

    @Override
    BrokerCondition condition(Machine machine) {
      return formed == null
          ? BrokerCondition.WELL
          : new BrokerCondition(
              0, 0, false, formed.unreachableFrom(machine.id()), NodeRoom.UNLIMITED);
    }

    @Override
    void formed(Cluster cluster) {
      formed = cluster;
      // Each change of the controller would cut other nodes off from it.
      cluster.membership().heal();
      cluster.scheduler().afterMs(CUT_AFTER_MS, () -> cutLinks(cluster));
    }

    private void cutLinks(Cluster cluster) {
      List<ObservedPartition> partitions = cluster.observer().clientPartitions();
      PartitionRegistration first = cluster.observer().registration(partitions.get(0));
      BrokerId leader = Objects.requireNonNull(first.leader());
      List<BrokerId> followers =
          first.replicas().stream().filter(one -> !one.equals(leader)).toList();
      Random random = cluster.random();
      switch (shape) {
        case LEADER_AND_FOLLOWER -> cut(cluster, leader, followers.get(0));
        case LEADER_AND_CONTROLLER -> {
          BrokerId controller = cluster.membership().presumedController();
          cut(cluster, controller, controller.equals(leader) ? followers.get(0) : leader);
        }
        case LEADER_AND_ALL_FOLLOWERS -> followers.forEach(one -> cut(cluster, leader, one));
        case ANY_LINKS -> {
          for (BrokerId one : cluster.brokers()) {
            for (BrokerId other : cluster.brokers()) {
              if (one.value() < other.value() && random.nextInt(3) == 0) {
                cut(cluster, one, other);
              }
            }
          }
        }
      }
      partitions.forEach(partition -> watch(cluster, partition));
    }

    private static void cut(Cluster cluster, BrokerId one, BrokerId other) {
      int ways = cluster.random().nextInt(3);
      cluster
          .trace()
          .fault("%s %s %s is cut".formatted(one, List.of("->", "<-", "<->").get(ways), other));
      if (ways != 1) {
        cluster.network().cut(one.value(), other.value());
      }
      if (ways != 0) {
        cluster.network().cut(other.value(), one.value());
      }
    }

    private void watch(Cluster cluster, ObservedPartition partition) {
      Scheduler scheduler = cluster.scheduler();
      BrokerId leader = Objects.requireNonNull(cluster.observer().registration(partition).leader());
      int windowMs = FAILOVER_MS_MAX - NOTICED_MS;
      for (int fromMs = NOTICED_MS; fromMs + windowMs <= WATCHED_MS; fromMs += windowMs) {
        int toMs = fromMs + windowMs;
        scheduler.afterMs(
            fromMs,
            () -> {
              long committed = partition.log().endOffset();
              scheduler.afterMs(windowMs, () -> check(cluster, partition, leader, committed, toMs));
            });
      }
    }

    private void check(
        Cluster cluster,
        ObservedPartition partition,
        BrokerId oldLeader,
        long committed,
        int afterMs) {
      PartitionRegistration now = cluster.observer().registration(partition);
      if (!canWork(cluster, now.replicas())) {
        return;
      }
      assertThat(partition.log().endOffset())
          .as("the end of %s, %d ms after the cut of %s", partition.log(), afterMs, shape)
          .isGreaterThan(committed);
      BrokersImage brokers = BrokersImage.of(cluster.observer().image());
      if (afterMs > FAILOVER_MS_MAX) {
        return;
      }
      if (!brokers.isActive(oldLeader)) {
        reached.add(Mechanism.LEADER_FENCED);
      } else if (brokers.isDemoted(oldLeader)) {
        reached.add(Mechanism.LEADER_DEMOTED);
        if (shape == Shape.LEADER_AND_ALL_FOLLOWERS) {
          watchDemotion(cluster, oldLeader, afterMs);
        }
      } else if (oldLeader.equals(now.leader()) && !now.isr().containsAll(now.replicas())) {
        reached.add(Mechanism.FOLLOWER_DROPPED);
      }
    }

    /** A relapse stalls the writes for less than a window, so the commits may not show it. */
    private void watchDemotion(Cluster cluster, BrokerId cutOff, int fromMs) {
      for (int ms = 0; fromMs + ms < WATCHED_MS; ms += 250) {
        cluster
            .scheduler()
            .afterMs(
                ms,
                () -> {
                  BrokersImage brokers = BrokersImage.of(cluster.observer().image());
                  assertThat(brokers.isActive(cutOff) && !brokers.isDemoted(cutOff))
                      .as("%s is restored although its followers still miss it", cutOff)
                      .isFalse();
                });
      }
    }

    /** Whether two replicas have links to each other, to the controller and to a majority. */
    private static boolean canWork(Cluster cluster, List<BrokerId> replicas) {
      BrokerId controller = cluster.membership().presumedController();
      List<BrokerId> fit =
          replicas.stream()
              .filter(one -> hasMajority(cluster, one) && areLinked(cluster, one, controller))
              .toList();
      return hasMajority(cluster, controller)
          && fit.stream()
              .anyMatch(
                  one -> fit.stream().filter(other -> areLinked(cluster, one, other)).count() > 1);
    }

    private static boolean hasMajority(Cluster cluster, BrokerId broker) {
      return cluster.unreachableFrom(broker).size() <= cluster.brokers().size() / 2;
    }

    private static boolean areLinked(Cluster cluster, BrokerId one, BrokerId other) {
      return !cluster.unreachableFrom(one).contains(other);
    }
  }

  @Test
  @Tag("pre-merge")
  void partitionsWorkAgainInTimeInEachWay() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, this::run);
  }

  @Test
  @Tag("nightly")
  void partitionsWorkAgainInTimeForManySeeds() {
    Seeds.forEach(getClass(), 60, this::run);
  }

  private Set<Mechanism> run(long seed) {
    Cuts cuts = new Cuts(seed);
    new Simulation(seed, cuts, Simulation.invariants()).run();
    return cuts.reached;
  }
}
