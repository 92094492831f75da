package dev.ritsem.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.metadata.balance.BalancePlan.BrokerLoad;
import dev.ritsem.metadata.balance.BalancePlan.Cause;
import dev.ritsem.metadata.balance.BalancePlan.Obstacle;
import dev.ritsem.metadata.balance.BalancePlan.PlannedMove;
import dev.ritsem.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
              .allSatisfy(
                  move ->
                      assertThat(move.after())
                          .doesNotHaveDuplicates()
                          .hasSameSizeAs(move.before())
                          .isNotEqualTo(move.before()));
          assertThat(plan.moves().stream().map(PlannedMove::partition)).doesNotHaveDuplicates();
          assertThat(after.sharedRacks()).isLessThanOrEqualTo(before.sharedRacks());
          assertThat(cost(after)).isLessThanOrEqualTo(cost(before) + racksMoved(plan));
          assertThat(after.plan(BalanceScope.LOAD, random).moves()).isEmpty();
        });
  }

  private static double cost(RandomCluster cluster) {
    return new PlanDraft(cluster.brokers(), cluster.partitions(), BalanceScope.LOAD)
        .shares()
        .cost();
  }

  /** Moves out of a rack may cost evenness. */
  private static double racksMoved(BalancePlan plan) {
    boolean moved = plan.moves().stream().anyMatch(move -> move.cause() == Cause.RACK);
    return moved ? Double.MAX_VALUE : 1e-9;
  }

  @Test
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
                "all nodes that take replicas have one of it already, or no room on their disks",
                "add a node: 'ritsem join'"));
    assertThat(three.with(1, Standing.LOST).plan(BalanceScope.NODES, random).obstacles())
        .singleElement()
        .satisfies(obstacle -> assertThat(obstacle.reason()).contains("so many are down"));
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
        .anySatisfy(
            obstacle -> {
              assertThat(obstacle.subject()).isEqualTo("node " + first.replicas().get(0));
              assertThat(obstacle.reason()).contains("more data than its share; topic0-0 alone is");
              assertThat(obstacle.remedy()).startsWith("add partitions to topic topic0, unless");
            });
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
