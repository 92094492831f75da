package dev.ritsem.broker.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.broker.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancePlan.BrokerLoad;
import dev.ritsem.wire.calls.BalancePlan.Cause;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import dev.ritsem.wire.calls.BalancePlan.PlannedMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalancePlannerTest {
  private static final int SEEDS = 200;
  private static final int FEW_SEEDS = 20;

  /** Plans in a day. */
  private static final int DAY = 288;

  /** Plans in ten minutes. */
  private static final int RESTS = 2;

  @Test
  @Tag("pre-merge")
  void neverBreaksARuleNorMakesAnythingWorse() {
    Seeds.forEach(
        BalancePlannerTest.class,
        SEEDS,
        seed -> {
          Random random = Seeds.random(seed);
          int racks = random.nextInt(5);
          int replicas = 1 + random.nextInt(3);
          int brokers = replicas + 1 + random.nextInt(8);
          int used = replicas + random.nextInt(brokers - replicas + 1);
          RandomCluster before =
              RandomCluster.of(
                  random, brokers, used, racks, 1 + random.nextInt(200), replicas, 1.5);
          BalancePlan plan = before.plan(BalanceScope.LOAD, random);
          RandomCluster after = before.after(plan);

          assertThat(plan.moves())
              .allSatisfy(move ->
                  assertThat(move.after())
                      .doesNotHaveDuplicates()
                      .hasSameSizeAs(move.before())
                      .isNotEqualTo(move.before()));
          assertThat(plan.moves().stream().map(PlannedMove::partition)).doesNotHaveDuplicates();
          assertThat(after.sharedRacks()).isLessThanOrEqualTo(before.sharedRacks());
          assertThat(cost(after)).isLessThanOrEqualTo(cost(before) + costAllowed(before, plan));
          assertThat(after.plan(BalanceScope.LOAD, random).moves()).isEmpty();
        });
  }

  private static double cost(RandomCluster cluster) {
    return new PlanDraft(cluster.brokers(), cluster.partitions(), BalanceScope.LOAD)
        .shares()
        .cost();
  }

  /** Racks and the spread of topics come before the loads. */
  private static double costAllowed(RandomCluster before, BalancePlan plan) {
    boolean racksMoved = plan.moves().stream().anyMatch(move -> move.cause() == Cause.RACK);
    PlanDraft draft = new PlanDraft(before.brokers(), before.partitions(), BalanceScope.LOAD);
    return racksMoved || new TopicSearch(draft).run() ? Double.MAX_VALUE : 1e-9;
  }

  /**
   * One small, busy topic among many empty partitions; the second node joins while the first moves
   * rest.
   */
  @ParameterizedTest
  @CsvSource({"1, 0", "1, 40000", "2, 0", "2, 40000"})
  void newNodesGetTheirShareOfEachTopicsReplicasAndLeaders(int replicas, long bytes) {
    Seeds.forEach(
        BalancePlannerTest.class,
        FEW_SEEDS,
        seed -> {
          Random random = Seeds.random(seed);
          List<BalancedPartition> partitions =
              new ArrayList<>(topic("__consumer_offsets", 50, replicas, random, bytes / 10));
          partitions.addAll(topic("busy", 12, replicas, random, bytes));
          RandomCluster cluster = new RandomCluster(nodes(replicas, replicas), partitions);

          for (int size = replicas + 1; size <= replicas + 2; size++) {
            cluster = new RandomCluster(nodes(size, size - 1), cluster.partitions());
            cluster = cluster.after(cluster.plan(BalanceScope.NODES, random)).with(Motion.RESTING);

            List<BalancedPartition> busy = cluster.partitions().subList(50, 62);
            assertThat(countsByBroker(busy, replicas))
                .hasSize(size)
                .containsOnly(12L * replicas / size);
            assertThat(countsByBroker(busy, 1)).hasSize(size).containsOnly(12L / size);
          }
        });
  }

  @Test
  void excludedPartitionsMoveOnlyOffNodesThatLeave() {
    Random random = Seeds.random(1);
    RandomCluster cluster =
        new RandomCluster(nodes(3, 3), topic("pinned", 6, 1, random, 1_000)).with(Motion.EXCLUDED);

    BalancePlan plan = cluster.plan(BalanceScope.REQUESTED, random);

    assertThat(plan.moves()).isEmpty();
    assertThat(plan.obstacles())
        .hasSize(3)
        .allSatisfy(
            one -> assertThat(one.reason()).endsWith("its topic is excluded from balancing"));
    assertThat(cluster.with(0, Standing.LEAVING).plan(BalanceScope.NODES, random).moves())
        .hasSize(6);
  }

  @Test
  void topicsAreExcludedByNameOrPrefix() {
    BalanceSettings settings =
        new BalanceSettings(
            BalanceSettings.Mode.LOAD, Duration.ZERO, 1, List.of("audit", "pinned-*"), 1);

    assertThat(List.of("audit", "audit2", "pinned", "pinned-eu"))
        .filteredOn(settings::excludes)
        .containsExactly("audit", "pinned-eu");
  }

  /** Nodes of which the first ones have got their share. */
  private static List<BalancedBroker> nodes(int count, int settled) {
    return IntStream.range(0, count)
        .mapToObj(
            id -> RandomCluster.broker(id, 0, id < settled ? Standing.OPEN : Standing.JOINING))
        .toList();
  }

  /** A topic on as many nodes as it has replicas. */
  private static List<BalancedPartition> topic(
      String name, int partitions, int replicas, Random random, long bytesMax) {
    List<BalancedPartition> all = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      List<BrokerId> own =
          IntStream.range(i, i + replicas).mapToObj(id -> new BrokerId(id % replicas)).toList();
      all.add(
          new BalancedPartition(
              new TopicPartition(name, i),
              own,
              own,
              Motion.STEADY,
              random.nextLong(bytesMax + 1),
              0,
              0));
    }
    return all;
  }

  private static Collection<Long> countsByBroker(
      List<BalancedPartition> partitions, int positions) {
    return partitions.stream()
        .flatMap(one -> one.replicas().stream().limit(positions))
        .collect(Collectors.groupingBy(id -> id, Collectors.counting()))
        .values();
  }

  @Test
  @Tag("pre-merge")
  void aNewNodeGetsItsShareWithFewCopies() {
    Seeds.forEach(
        BalancePlannerTest.class,
        FEW_SEEDS,
        seed -> {
          Random random = Seeds.random(seed);
          RandomCluster even = RandomCluster.of(random, 5, 5, 0, 1_000, 3, 1.0);
          even = even.after(even.plan(BalanceScope.REQUESTED, random));
          RandomCluster joined =
              new RandomCluster(
                  Stream.concat(
                          even.brokers().stream(),
                          Stream.of(RandomCluster.broker(5, 0, Standing.JOINING)))
                      .toList(),
                  even.partitions());
          BalancePlan plan = joined.plan(BalanceScope.NODES, random);
          double share = plan.before().stream().mapToLong(BrokerLoad::bytes).sum() / 6.0;

          assertThat(RandomCluster.spread(plan.after(), BrokerLoad::bytes)).isLessThan(0.1);
          assertThat(RandomCluster.spread(plan.after(), BrokerLoad::bytesIn)).isLessThan(0.1);
          assertThat(RandomCluster.spread(plan.after(), BrokerLoad::bytesOut)).isLessThan(0.1);
          assertThat(plan.copiedBytes()).isLessThan((long) (1.2 * share));
          assertThat(plan.moves())
              .allSatisfy(move -> assertThat(move.targets()).isSubsetOf(List.of(new BrokerId(5))));
        });
  }

  @Test
  void replacesLostReplicasAndEmptiesNodesThatLeave() {
    Seeds.forEach(
        BalancePlannerTest.class,
        FEW_SEEDS,
        seed -> {
          Random random = Seeds.random(seed);
          RandomCluster cluster =
              RandomCluster.of(random, 8, 8, 4, 200, 3, 1)
                  .with(0, Standing.LOST)
                  .with(1, Standing.LEAVING);
          BalancePlan plan = cluster.plan(BalanceScope.NODES, random);

          assertThat(plan.obstacles()).isEmpty();
          assertThat(plan.after().subList(0, 2)).extracting(BrokerLoad::replicas).containsOnly(0);
          assertThat(plan.moves())
              .extracting(PlannedMove::cause)
              .containsOnly(Cause.LOST, Cause.LEAVING);
        });
  }

  @Test
  void saysWhyAReplicaStays() {
    Random random = Seeds.random(1);
    RandomCluster three = RandomCluster.of(random, 3, 3, 0, 1, 3, 0).with(2, Standing.LOST);

    assertThat(three.plan(BalanceScope.NODES, random).obstacles())
        .containsExactly(
            new Obstacle(
                "topic0-0",
                "all eligible nodes already host one of its replicas or lack disk space",
                "add a node: 'ritsem join'"));
    assertThat(three.with(1, Standing.LOST).plan(BalanceScope.NODES, random).obstacles())
        .singleElement()
        .satisfies(obstacle -> assertThat(obstacle.reason()).contains("too many are down"));
  }

  @Test
  void aLostReplicaStaysInItsRackIfItsTopicNeedsThatRack() {
    List<BrokerId> replicas = List.of(new BrokerId(0), new BrokerId(1));
    BalancedPartition partition =
        new BalancedPartition(
            new TopicPartition("a", 0),
            replicas,
            replicas.subList(0, 1),
            2,
            Motion.STEADY,
            0,
            0,
            0);
    RandomCluster cluster =
        new RandomCluster(
                IntStream.range(0, 5)
                    .mapToObj(id -> RandomCluster.broker(id, 2, Standing.OPEN))
                    .toList(),
                List.of(partition))
            .with(1, Standing.LOST);

    assertThat(cluster.plan(BalanceScope.NODES, Seeds.random(1)).moves())
        .singleElement()
        .extracting(PlannedMove::after)
        .isEqualTo(List.of(new BrokerId(0), new BrokerId(3)));

    BalancePlan plan = cluster.with(3, Standing.LOST).plan(BalanceScope.NODES, Seeds.random(1));
    assertThat(plan.moves()).isEmpty();
    assertThat(plan.obstacles()).anyMatch(one -> one.reason().contains("ritsem.min.insync.racks"));
  }

  @Test
  void saysWhyANodeKeepsMoreThanItsShare() {
    Random random = Seeds.random(1);
    RandomCluster cluster = RandomCluster.of(random, 3, 3, 0, 40, 1, 0);
    List<BalancedPartition> partitions = new ArrayList<>(cluster.partitions());
    BalancedPartition first = partitions.get(0);
    partitions.set(
        0,
        new BalancedPartition(
            first.id(), first.replicas(), first.inSync(), first.motion(), 1L << 40, 0, 0));
    BalancePlan plan =
        new RandomCluster(cluster.brokers(), partitions).plan(BalanceScope.LOAD, random);

    assertThat(plan.obstacles())
        .anySatisfy(obstacle -> {
          assertThat(obstacle.subject()).isEqualTo("node " + first.replicas().get(0));
          assertThat(obstacle.reason())
              .contains("more data than its fair share; topic0-0 alone is");
          assertThat(obstacle.remedy()).startsWith("add partitions to topic topic0, unless");
        });
  }

  @Test
  void neverAdvisesAddingPartitionsToAnInternalTopic() {
    Random random = Seeds.random(1);
    RandomCluster cluster = RandomCluster.of(random, 3, 3, 0, 40, 1, 0);
    List<BalancedPartition> partitions = new ArrayList<>(cluster.partitions());
    BalancedPartition first = partitions.get(0);
    partitions.add(
        new BalancedPartition(
            new TopicPartition("__consumer_offsets", 0),
            first.replicas(),
            first.inSync(),
            first.motion(),
            1L << 40,
            0,
            0));

    BalancePlan plan =
        new RandomCluster(cluster.brokers(), partitions).plan(BalanceScope.LOAD, random);

    assertThat(plan.obstacles())
        .anyMatch(obstacle -> obstacle.reason().contains("__consumer_offsets-0"))
        .noneMatch(obstacle -> obstacle.remedy().contains("add partitions"));
  }

  /** Every five minutes there is a plan, and the load of each partition has its own hours. */
  @Test
  void doesNotFollowTheLoadOfTheDay() {
    Random random = Seeds.random(7);
    RandomCluster cluster = RandomCluster.of(random, 6, 6, 3, 60, 2, 1);
    List<BalancedPartition> mean = cluster.partitions();
    Map<TopicPartition, Integer> moved = new HashMap<>();
    int moves = 0;
    for (int time = 0; time < DAY; time++) {
      List<BalancedPartition> now = new ArrayList<>();
      for (int i = 0; i < mean.size(); i++) {
        double phase = 2 * Math.PI * ((double) time / DAY + i % 7 / 7.0);
        BalancedPartition before = cluster.partitions().get(i);
        boolean rests = time - moved.getOrDefault(before.id(), -DAY) <= RESTS;
        now.add(
            new BalancedPartition(
                before.id(),
                before.replicas(),
                before.inSync(),
                rests ? Motion.RESTING : Motion.STEADY,
                before.bytes(),
                mean.get(i).bytesIn() * (1 + 0.3 * Math.sin(phase)),
                mean.get(i).bytesOut() * (1 + 0.3 * Math.sin(phase))));
      }
      cluster = new RandomCluster(cluster.brokers(), now);
      BalancePlan plan = cluster.plan(BalanceScope.LOAD, random);
      for (PlannedMove move : plan.moves()) {
        assertThat(time - moved.getOrDefault(move.partition(), -DAY)).isGreaterThan(RESTS);
        moved.put(move.partition(), time);
      }
      moves += time == 0 ? 0 : plan.moves().size();
      cluster = cluster.after(plan);
    }

    assertThat(moves).isLessThan(mean.size());
  }
}
