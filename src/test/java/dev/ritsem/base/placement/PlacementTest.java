package dev.ritsem.base.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.placement.Placement.Broker;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementTest {

  private static final int SEEDS = 200;
  private static final int STEPS = 100;

  private static Broker open(int id, String rack) {
    return new Broker(id, rack, true, true);
  }

  private static Placement of(Broker... brokers) {
    return new Placement(List.of(brokers), Placement.FIRST);
  }

  @Test
  void anotherRackComesBeforeLessLoad() {
    Placement placement = of(open(1, "a"), open(2, "a"), open(3, "b"));
    placement.add(List.of(3));
    PlacedPartition partition = placement.add(List.of(1));

    assertThat(placement.nextReplica(partition, 1)).contains(placement.broker(3));
    assertThat(placement.nextReplica(partition, 0))
        .as("the replica that moves leaves its rack")
        .contains(placement.broker(2));
  }

  @Test
  void anActiveBrokerComesBeforeAnotherRack() {
    Placement placement = of(open(1, "a"), new Broker(2, "b", false, true), open(3, "a"));

    assertThat(placement.create(3).ids()).containsExactly(1, 3, 2);
  }

  @Test
  void aCostOfTheCallerChoosesAmongTheRacksThatItAllows() {
    Placement placement = of(open(1, "a"), open(2, "a"), open(3, "a"), open(4, "a"));
    PlacedPartition partition = placement.add(List.of(1, 2));

    assertThat(placement.nextReplica(partition, 0, 1, one -> -one.id()))
        .contains(placement.broker(4));
    assertThat(placement.nextReplica(partition, 0, 0, one -> -one.id())).isEmpty();
  }

  @Test
  void aDiskIsFilledToFourFifths() {
    Placement placement = of(open(1, "a"), new Broker(2, "a", true, true, 70));
    placement.add(List.of(2), new PartitionLoad(30, 0, 0));
    PlacedPartition large = placement.add(List.of(1), new PartitionLoad(50, 0, 0));
    PlacedPartition small = placement.add(List.of(1), new PartitionLoad(1, 0, 0));

    large.move(0, placement.nextReplica(large, 0).orElseThrow());

    assertThat(placement.nextReplica(small, 0)).isEmpty();
  }

  @Test
  void closedAndUnknownBrokersGetNothing() {
    Placement placement = of(open(1, "a"), new Broker(2, "b", true, false));
    placement.add(List.of(3));
    PlacedPartition partition = placement.add(List.of(1));

    assertThat(placement.grow(partition, 2)).isFalse();
    assertThat(placement.nextLeader(placement.brokers())).contains(placement.broker(1));
    assertThatThrownBy(() -> placement.create(2))
        .hasMessage("not enough eligible brokers for 2 replicas");
  }

  @Test
  void theLoadsOfBrokersFollowEveryChange() {
    Seeds.forEach(
        PlacementTest.class,
        SEEDS,
        seed -> {
          Random random = Seeds.random(seed);
          List<Broker> brokers =
              IntStream.range(0, 2 + random.nextInt(6))
                  .mapToObj(id -> open(id, "rack" + random.nextInt(3)))
                  .toList();
          Placement placement = new Placement(brokers, random);
          for (int id = 0; id < brokers.size(); id++) {
            placement.add(
                List.of(id),
                new PartitionLoad(random.nextInt(9), random.nextInt(9), random.nextInt(9)));
          }
          for (int step = 0; step < STEPS; step++) {
            change(placement, random);
          }
          placement.brokers().forEach(broker -> assertLoadOf(broker, placement));
        });
  }

  private static void change(Placement placement, Random random) {
    PlacedPartition partition =
        placement.partitions().get(random.nextInt(placement.partitions().size()));
    int position = random.nextInt(partition.size());
    int count = 1 + random.nextInt(placement.brokers().size());
    switch (random.nextInt(5)) {
      case 0 -> partition.lead(position);
      case 1 -> partition.demote(position);
      case 2 ->
          placement.nextReplica(partition, position).ifPresent(to -> partition.move(position, to));
      case 3 -> assertThat(placement.resize(partition, List.of(), -1, count)).isTrue();
      default -> assertThat(placement.create(count).replicas()).hasSize(count);
    }
    assertThat(partition.replicas()).doesNotHaveDuplicates();
  }

  private static void assertLoadOf(PlacedBroker broker, Placement placement) {
    List<PlacedPartition> own =
        placement.partitions().stream().filter(one -> one.replicas().contains(broker)).toList();
    assertThat(IntStream.range(0, broker.replicas()).mapToObj(broker::partition))
        .containsExactlyInAnyOrderElementsOf(own);
    for (Resource resource : Resource.values()) {
      assertThat(broker.load(resource))
          .as(resource.text())
          .isEqualTo(
              own.stream().mapToDouble(one -> one.load(resource, one.position(broker) == 0)).sum());
    }
  }
}
