package dev.ritsem.broker.metadata.topic;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaPlacementTest {
  private static final int SEEDS = 200;

  @Test
  void spreadsLeadersAndReplicasEvenly() {
    Seeds.forEach(
        ReplicaPlacementTest.class,
        SEEDS,
        seed -> {
          List<List<BrokerId>> placed = place(seed, brokers(6, null), List.of(), 10, 3);

          assertThat(counts(placed, replicas -> replicas).values()).containsOnly(5L);
          assertThat(counts(placed, replicas -> replicas.subList(0, 1)).values())
              .allSatisfy(count -> assertThat(count).isBetween(1L, 2L));
          assertThat(placed).allSatisfy(replicas -> assertThat(replicas).doesNotHaveDuplicates());
        });
  }

  @Test
  void putsTheReplicasOfAPartitionOnDifferentRacks() {
    Seeds.forEach(
        ReplicaPlacementTest.class,
        SEEDS,
        seed -> {
          List<List<BrokerId>> placed =
              place(seed, brokers(6, id -> "rack" + id / 3), List.of(), 12, 2);

          assertThat(placed)
              .allSatisfy(replicas ->
                  assertThat(replicas.stream().map(id -> id.value() / 3).distinct()).hasSize(2));
          assertThat(counts(placed, replicas -> replicas).values())
              .allSatisfy(count -> assertThat(count).isBetween(3L, 5L));
          assertThat(counts(placed, replicas -> replicas.subList(0, 1)).values()).containsOnly(2L);
        });
  }

  @Test
  void usesEveryRackBeforeARackIsUsedTwice() {
    Seeds.forEach(
        ReplicaPlacementTest.class,
        SEEDS,
        seed -> {
          List<List<BrokerId>> placed =
              place(seed, brokers(5, id -> id == 0 ? "small" : "large"), List.of(), 5, 3);
          assertThat(placed).allSatisfy(replicas -> assertThat(replicas).contains(new BrokerId(0)));
        });
  }

  @Test
  void spreadsOverAnyRacksAndBrokers() {
    Seeds.forEach(ReplicaPlacementTest.class, 5 * SEEDS, ReplicaPlacementTest::placeOnAnyCluster);
  }

  private static void placeOnAnyCluster(long seed) {
    Random random = Seeds.random(seed);
    int racks = 1 + random.nextInt(5);
    Map<BrokerId, BrokerRegistration> brokers = new TreeMap<>();
    for (BrokerRegistration broker :
        brokers(1 + random.nextInt(12), id -> "rack" + random.nextInt(racks))) {
      boolean fenced = !brokers.isEmpty() && random.nextInt(4) == 0;
      brokers.put(broker.id(), fenced ? fenced(broker) : broker);
    }
    int factor = 1 + random.nextInt(brokers.size());

    List<List<BrokerId>> placed =
        place(seed, brokers.values(), List.of(), 1 + random.nextInt(40), factor);

    for (List<BrokerId> replicas : placed) {
      assertThat(replicas).hasSize(factor).doesNotHaveDuplicates();
      List<BrokerRegistration> chosen = replicas.stream().map(brokers::get).toList();
      assertThat(chosen).isSortedAccordingTo(comparing(BrokerRegistration::fenced));
      assertEvenOverRacks(
          chosen.stream().filter(broker -> !broker.fenced()).toList(),
          brokers.values().stream().filter(broker -> !broker.fenced()).toList());
      if (chosen.get(factor - 1).fenced()) {
        assertThat(chosen.stream().filter(broker -> !broker.fenced()).count())
            .as("fenced brokers only where others do not suffice")
            .isEqualTo(brokers.values().stream().filter(broker -> !broker.fenced()).count());
      }
    }
    LongSummaryStatistics leaders =
        brokers.values().stream()
            .filter(broker -> !broker.fenced())
            .mapToLong(
                broker -> placed.stream().filter(it -> it.get(0).equals(broker.id())).count())
            .summaryStatistics();
    assertThat(leaders.getMax() - leaders.getMin()).as("leaders per broker").isLessThan(2);
  }

  /** No rack has two replicas more than another one that has a broker left. */
  private static void assertEvenOverRacks(
      List<BrokerRegistration> chosen, List<BrokerRegistration> all) {
    Map<String, Long> used = perRack(chosen);
    long most = Collections.max(used.values());
    perRack(all)
        .forEach((rack, size) ->
            assertThat(used.getOrDefault(rack, 0L))
                .as("%s of %s", rack, used)
                .isGreaterThanOrEqualTo(Math.min(size, most - 1)));
  }

  private static Map<String, Long> perRack(List<BrokerRegistration> brokers) {
    return brokers.stream()
        .collect(
            Collectors.groupingBy(
                broker -> Objects.requireNonNull(broker.rack()), Collectors.counting()));
  }

  private static BrokerRegistration fenced(BrokerRegistration broker) {
    return new BrokerRegistration(
        broker.id(), broker.incarnation(), broker.epoch(), broker.endpoints(), broker.rack(), true);
  }

  @Test
  void changesThePartnersOfABroker() {
    List<List<BrokerId>> placed = place(1, brokers(6, null), List.of(), 60, 2);
    Set<BrokerId> partners = new HashSet<>();
    placed.stream()
        .filter(replicas -> replicas.contains(new BrokerId(0)))
        .forEach(partners::addAll);

    assertThat(partners).hasSizeGreaterThan(4);
  }

  @Test
  void beginsSinglePartitionsOnChangingBrokers() {
    Set<BrokerId> leaders = new HashSet<>();
    for (long seed = 0; seed < 50; seed++) {
      leaders.add(place(seed, brokers(3, null), List.of(), 1, 1).get(0).get(0));
    }

    assertThat(leaders).hasSize(3);
  }

  @Test
  void countsThePartitionsThatATopicHasAlready() {
    BrokerId zero = new BrokerId(0);
    PartitionRegistration existing = PartitionRegistration.initial(List.of(zero), List.of(zero));

    List<List<BrokerId>> placed = place(1, brokers(3, null), List.of(existing, existing), 4, 1);

    assertThat(counts(placed, replicas -> replicas))
        .isEqualTo(Map.of(new BrokerId(1), 2L, new BrokerId(2), 2L));
  }

  @Test
  void placesEquallyForEqualSeeds() {
    assertThat(place(7, brokers(6, null), List.of(), 20, 3))
        .isEqualTo(place(7, brokers(6, null), List.of(), 20, 3));
  }

  private static List<List<BrokerId>> place(
      long seed,
      Collection<BrokerRegistration> brokers,
      List<PartitionRegistration> existing,
      int partitions,
      int replicationFactor) {
    return new ReplicaPlacement(Seeds.random(seed))
        .place(brokers, existing, partitions, replicationFactor);
  }

  private static List<BrokerRegistration> brokers(
      int count, @Nullable Function<Integer, String> rack) {
    List<BrokerRegistration> brokers = new ArrayList<>();
    for (int id = 0; id < count; id++) {
      brokers.add(
          new BrokerRegistration(
              new BrokerId(id),
              new UUID(0, id),
              id,
              List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9092)),
              rack == null ? null : rack.apply(id),
              false));
    }
    return brokers;
  }

  private static Map<BrokerId, Long> counts(
      List<List<BrokerId>> placed, Function<List<BrokerId>, List<BrokerId>> part) {
    return placed.stream()
        .flatMap(replicas -> part.apply(replicas).stream())
        .collect(Collectors.groupingBy(id -> id, Collectors.counting()));
  }
}
