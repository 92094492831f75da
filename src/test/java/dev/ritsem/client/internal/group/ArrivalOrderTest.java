package dev.ritsem.client.internal.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.UncommittedRecordException;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Elements in the order in which their records were delivered. */
class ArrivalOrderTest {
  private static final int WAITING_MAX = 50;

  private final ArrivalOrder<DeliveredRecord> order = new ArrivalOrder<>(false, WAITING_MAX);

  private static AssignedPartition partition(int number) {
    return new AssignedPartition(new TopicPartition("t", number), new Uuid(1, 1), false);
  }

  private static List<DeliveredRecord> handOut(AssignedPartition partition, int count) {
    List<DeliveredRecord> places = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      // Offsets have gaps, where a topic was compacted or has markers.
      places.add(partition.delivered(i * 3L));
    }
    return places;
  }

  private List<DeliveredRecord> let(List<DeliveredRecord> arriving) {
    List<DeliveredRecord> passed = new ArrayList<>();
    for (DeliveredRecord place : arriving) {
      order.arrived(place, place);
      DeliveredRecord next = order.next();
      while (next != null) {
        passed.add(next);
        next = order.next();
      }
    }
    return passed;
  }

  @Test
  void elementsOfAPartitionPassInOrderIndependentOfTheirArrival() {
    Random random = Seeds.random(3);
    AssignedPartition first = partition(0);
    AssignedPartition second = partition(1);
    List<DeliveredRecord> ofFirst = handOut(first, 20);
    List<DeliveredRecord> ofSecond = handOut(second, 20);
    List<DeliveredRecord> all = new ArrayList<>(ofFirst);
    all.addAll(ofSecond);
    Collections.shuffle(all, random);

    List<DeliveredRecord> passed = let(all);

    assertThat(passed).filteredOn(place -> place.from() == first).isEqualTo(ofFirst);
    assertThat(passed).filteredOn(place -> place.from() == second).isEqualTo(ofSecond);
    order.ended();
  }

  @Test
  void aMissingElementBlocksOnlyItsPartitionAndIsAnErrorAtTheEnd() {
    List<DeliveredRecord> ofFirst = handOut(partition(0), 5);
    List<DeliveredRecord> ofSecond = handOut(partition(1), 5);
    DeliveredRecord missing = ofFirst.remove(2);

    assertThat(let(ofFirst)).hasSize(2);
    assertThat(let(ofSecond)).hasSize(5);
    assertThatThrownBy(order::ended)
        .isInstanceOf(UncommittedRecordException.class)
        .hasMessageContaining("t-0 before offset 9");
    assertThat(let(List.of(missing))).hasSize(3);
    order.ended();
  }

  @Test
  void tooManyWaitingElementsAreAnError() {
    List<DeliveredRecord> places = handOut(partition(0), WAITING_MAX + 2);
    places.remove(0);

    assertThatThrownBy(() -> let(places)).isInstanceOf(UncommittedRecordException.class);
  }

  @Test
  void aDuplicateElementIsAnError() {
    List<DeliveredRecord> places = handOut(partition(0), 3);
    let(places);

    assertThatThrownBy(() -> let(List.of(places.get(1))))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("arrived twice");
  }

  @Test
  void withGapsAllowedAnElementReleasesTheEarlierOnes() {
    ArrivalOrder<DeliveredRecord> gaps = new ArrivalOrder<>(true, WAITING_MAX);
    List<DeliveredRecord> places = handOut(partition(0), 5);
    gaps.arrived(places.get(3), places.get(3));

    assertThat(gaps.next()).isEqualTo(places.get(3));
    gaps.ended();
    assertThatThrownBy(() -> gaps.arrived(places.get(2), places.get(2)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void waitingElementsAreDroppedWithTheirAssignment() {
    AssignedPartition given = partition(0);
    let(handOut(given, 5).subList(2, 5));
    order.forget(Set.of(given));

    order.ended();
    assertThat(order.assignments()).isEmpty();
  }

  @Test
  void aRevokedPartitionWaitsForItsTransactionAndStartsNoNewOne() {
    AssignedPartition partition = partition(0);
    handOut(partition, 1);
    assertThat(partition.tryHold()).isTrue();
    partition.read();
    partition.drain(1_000);

    assertThat(partition.canBeRevoked(999)).isFalse();
    assertThat(partition.tryHold()).as("while it drains").isTrue();
    partition.releaseHold();
    assertThat(partition.canBeRevoked(1_000)).as("a transaction has records of it").isFalse();
    assertThat(partition.takeAwaitsTransaction()).isTrue();
    assertThat(partition.takeAwaitsTransaction()).as("told once").isFalse();
    assertThat(partition.tryHold()).isFalse();
    assertThat(partition.isForOthers()).isTrue();
    long longest = 1_000 + AssignedPartition.TRANSACTION_END_MS;
    assertThat(partition.wakeAtMs(1_000)).isEqualTo(longest);
    assertThat(partition.canBeRevoked(longest)).as("it has waited for long enough").isTrue();
    partition.releaseHold();
    assertThat(partition.canBeRevoked(1_001)).isTrue();
  }
}
