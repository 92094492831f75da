package dev.ritsem.broker.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.broker.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HotPartitionsTest {
  private static final int SEEDS = 200;
  private static final int READINGS = HotPartitions.READINGS;
  private static final long BUSY = 20_000_000;
  private static final double MEGABYTE = 1e6;

  private final HotPartitions core = new HotPartitions();

  private List<Obstacle> read(int readings, int nodes, List<BalancedPartition> partitions) {
    List<Obstacle> found = List.of();
    for (int i = 0; i < readings; i++) {
      found = core.next(partitions, nodes, BUSY);
    }
    return found;
  }

  private static BalancedPartition partition(
      String topic, int number, int replicas, double megabytesIn, double megabytesOut) {
    List<BrokerId> brokers = IntStream.range(0, replicas).mapToObj(BrokerId::new).toList();
    return new BalancedPartition(
        new TopicPartition(topic, number),
        brokers,
        brokers,
        Motion.STEADY,
        0,
        megabytesIn * MEGABYTE,
        megabytesOut * MEGABYTE);
  }

  /** The partitions of a topic with one replica, by the megabytes that clients write there. */
  private static List<BalancedPartition> rides(double... megabytes) {
    return IntStream.range(0, megabytes.length)
        .mapToObj(i -> partition("rides", i, 1, megabytes[i], 0))
        .toList();
  }

  /** Whatever the loads are: with a hot partition no plan makes the nodes even, and it is named. */
  @Test
  @Tag("pre-merge")
  void namesWhatNoPlanEvensOut() {
    Seeds.forEach(
        HotPartitionsTest.class,
        SEEDS,
        seed -> {
          Random random = Seeds.random(seed);
          int nodes = 2 + random.nextInt(8);
          double skew = 3 * random.nextDouble();
          List<BalancedBroker> brokers =
              IntStream.range(0, nodes)
                  .mapToObj(
                      id -> new BalancedBroker(new BrokerId(id), null, Standing.OPEN, 1L << 40))
                  .toList();
          List<BalancedPartition> partitions =
              rides(
                  IntStream.range(0, nodes * (2 + random.nextInt(20)))
                      .mapToDouble(i -> 100 * Math.exp(skew * random.nextGaussian()))
                      .toArray());
          double mean = partitions.stream().mapToDouble(BalancedPartition::bytesIn).sum() / nodes;
          List<String> tooMuch =
              partitions.stream()
                  .filter(one -> one.bytesIn() >= Math.max(BUSY, HotPartitions.HOT * mean))
                  .map(one -> one.id().toString())
                  .toList();

          assertThat(new HotPartitionsTest().read(READINGS, nodes, partitions))
              .extracting(Obstacle::subject)
              .containsExactlyElementsOf(tooMuch);
          if (!tooMuch.isEmpty()) {
            double most =
                new BalancePlanner(random)
                    .plan(brokers, partitions, BalanceScope.REQUESTED).after().stream()
                        .mapToDouble(BalancePlan.BrokerLoad::bytesIn)
                        .max()
                        .orElseThrow();
            assertThat(most).isGreaterThanOrEqualTo(HotPartitions.HOT * mean);
          }
        });
  }

  @Test
  void aBurstIsNotHotAndAPauseDoesNotEndIt() {
    List<BalancedPartition> hot = rides(100, 10, 10);
    List<BalancedPartition> even = rides(30, 30, 30);

    assertThat(read(READINGS - 1, 3, hot)).isEmpty();
    assertThat(read(READINGS, 3, even)).isEmpty();
    assertThat(read(READINGS, 3, hot)).extracting(Obstacle::subject).containsExactly("rides-0");
    assertThat(read(READINGS - 1, 3, even)).hasSize(1);
    assertThat(read(READINGS, 3, hot)).hasSize(1);
    assertThat(read(READINGS, 3, even)).isEmpty();
  }

  @Test
  void aHotPartitionStaysNamedAtTheLimit() {
    read(READINGS, 3, rides(52, 24, 24));

    assertThat(read(2 * READINGS, 3, rides(45, 27, 28))).hasSize(1);
    assertThat(new HotPartitionsTest().read(2 * READINGS, 3, rides(45, 27, 28))).isEmpty();
  }

  @Test
  void littleTrafficIsNeverHot() {
    assertThat(read(READINGS, 3, rides(19, 0, 0))).isEmpty();
    assertThat(read(READINGS, 3, rides(0, 0, 0))).isEmpty();
  }

  @Test
  void aDeletedTopicIsForgottenAtOnce() {
    assertThat(read(READINGS, 3, rides(100, 1))).hasSize(1);

    assertThat(read(1, 3, List.of(partition("orders", 0, 1, 1, 1)))).isEmpty();
  }

  @Test
  void aSingleNodeHasAHotPartitionIfASecondNodeWouldNotHelp() {
    assertThat(read(READINGS, 1, rides(30, 30))).isEmpty();
    assertThat(read(READINGS, 1, rides(30, 2))).hasSize(1);
  }

  private static Obstacle advice(BalancedPartition... partitions) {
    List<Obstacle> found = new HotPartitionsTest().read(READINGS, 3, List.of(partitions));
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  @Test
  void theAdviceFollowsTheCause() {
    BalancedPartition much = partition("rides", 0, 3, 50, 50);
    BalancedPartition little = partition("rides", 1, 3, 1, 0);

    // The leader has 200 MB/s, the followers 100; half a share of three nodes is 50.
    assertThat(advice(much))
        .isEqualTo(
            new Obstacle(
                "rides-0",
                "its leader has 67 % of the cluster's traffic, because its topic has few partitions",
                "Add partitions: 'ritsem topics --alter --topic rides --partitions 4'"));
    assertThat(advice(much, little).remedy()).contains("suffix", "ritsem.key.order.enable");
    assertThat(advice(partition("rides", 0, 3, 10, 50), little).remedy())
        .contains("follower fetching");
    assertThat(advice(partition("rides", 0, 1, 10, 50), little).remedy()).contains("suffix");
    assertThat(advice(partition("__consumer_offsets", 0, 3, 50, 50)).remedy())
        .contains("Commit less often");
  }
}
