package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.SUMS;
import static dev.ritsem.client.state.StateTestApplication.assertFails;
import static dev.ritsem.client.state.StateTestApplication.awaitTasks;
import static dev.ritsem.client.state.StateTestApplication.get;
import static dev.ritsem.client.state.TaskStatus.Phase.RUNNING;
import static dev.ritsem.client.state.TaskStatus.Phase.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.ClientMetrics;
import dev.ritsem.client.internal.store.RocksStores;
import dev.ritsem.client.internal.task.TaskStores;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.wire.routing.KeyPartitioner;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RitsemTest(
    settings = {
      "group.streams.initial.rebalance.delay.ms=0",
      "group.streams.assignment.interval.ms=0",
      "group.streams.num.standby.replicas=1"
    })
class StatefulApplicationTest {
  private RitsemCluster cluster;
  private StateTestApplication test;

  @BeforeEach
  void createTopics(RitsemCluster shared) {
    cluster = shared;
    test = new StateTestApplication(cluster, 2);
  }

  @AfterEach
  void stopInstances() {
    test.close();
  }

  @Test
  void bytesThatAreModifiedInPlaceCanBeRestored() {
    State<String, byte[]> counts = new State<>("counts", Serdes.String(), Serdes.ByteArray());
    Consumer<Topology> counting =
        app ->
            app.add(
                app.source(test.in)
                    .via(
                        app.process(
                            counts,
                            (key, value) -> {
                              byte[] count = key.value().orElseGet(() -> new byte[1]);
                              count[0]++;
                              key.update(count);
                              return List.of((long) count[0]);
                            }))
                    .to(app.sink(test.out)));
    StatefulApplication first = test.start(test.settings, counting);
    for (int sent = 1; sent <= 2; sent++) {
      test.send("a", 0);
      test.results(sent);
    }
    get(first.shutdown());

    assertThat(get(test.start(test.settings, counting).state().get(counts, "a")))
        .contains(new byte[] {2});
  }

  @Test
  void everyInstanceAnswersQueriesAndAStandbyTakesOver() {
    List<String> keys = List.of("a", "b", "c", "d", "e", "f");
    List<Keyed<String, Long>> ones = keys.stream().map(key -> new Keyed<>(key, 1L, 1)).toList();
    test.send(test.in, ones);
    StatefulApplication first = test.start();
    test.results(keys.size());
    StatefulApplication second = test.start();
    awaitTasks(first, RUNNING, STANDBY);
    awaitTasks(second, RUNNING, STANDBY);
    for (StatefulApplication instance : List.of(first, second)) {
      keys.forEach(key -> assertThat(get(instance.state().get(SUMS, key))).contains(1L));
      assertThat(get(instance.state().get(SUMS, "unknown"))).isEmpty();
    }

    get(first.shutdown());
    test.send(test.in, ones);

    assertThat(test.results(12).subList(6, 12)).allMatch(result -> result.endsWith("=2"));
    assertThatThrownBy(() -> get(first.state().get(SUMS, "a"))).hasMessageContaining("has stopped");
  }

  @Test
  void aStaleCopyOnDiskCatchesUp(@TempDir Path directory) {
    StateSettings onDisk = test.settings.withProperty("state.dir", directory.toString());
    assertThat(runOnce(onDisk, 1)).isEqualTo("a=1");
    assertThat(runOnce(test.settings, 2)).isEqualTo("a=2");
    assertThat(runOnce(onDisk, 3)).isEqualTo("a=3");
  }

  @Test
  void aCopyOnDiskThatMissedATombstoneIsRebuilt(@TempDir Path directory) {
    StateSettings onDisk = test.settings.withProperty("state.dir", directory.toString());
    runOnce(onDisk, 1);
    try (RocksStores stores = new RocksStores(directory.resolve(onDisk.applicationId()), 1 << 20)) {
      // The store and its checksum agree with each other, but not with the changelog.
      TaskStores.addEntry(stores, partitionOfA(), new byte[] {'x'});
    }

    assertThat(runOnce(onDisk, 2)).isEqualTo("a=2");

    try (RocksStores stores = new RocksStores(directory.resolve(onDisk.applicationId()), 1 << 20)) {
      assertThat(stores.open("task/" + partitionOfA()).get(new byte[] {'x'})).isNull();
    }
  }

  @Test
  @Tag("pre-merge")
  void aRekeyedStreamIsJoinedAndItsWindowClosesOnAQuietTopic() {
    Topic<String, Long> factors = test.topic(3);
    Topic<String, Long> bonuses = test.topic(3);
    test.send(factors, List.of(new Keyed<>("a", 10L, 0), new Keyed<>("d", 100L, 0)));
    test.send(bonuses, List.of(new Keyed<>("all", 1L, 0)));
    test.send("a", 1);
    test.send("d", 2);
    TimeWindows windows = TimeWindows.tumbling(Duration.ofMillis(10), Duration.ZERO);
    test.start(
        test.settings.withProperty("idle.timeout.ms", "2000"),
        app ->
            app.add(
                app.source(test.in)
                    .via(
                        app.joinGlobalTable(
                            factors,
                            (key, value) -> key,
                            (value, factor) -> value * factor.orElseThrow()))
                    .map(record -> record.withKey("all"))
                    .via(app.repartition("all", test.in.keys(), test.in.values()))
                    .via(
                        app.joinTable(
                            State.json("bonuses", Long.class),
                            app.source(bonuses),
                            (value, bonus) -> value + bonus.orElseThrow()))
                    .via(
                        app.aggregateWindows(
                            windows, Aggregation.of(SUMS, () -> 0L, Long::sum), app.sink(test.out)))
                    .map(window -> window.mapValue(Windowed::result))
                    .to(app.sink(test.out))));

    assertThat(test.results(1)).containsExactly("all=212");
  }

  @Test
  void aFencedOwnerRepeatsItsBatchOnce() {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    ClientMetrics.register(cluster.system(), meters);
    StatefulApplication instance =
        test.start(test.settings.withProperty("client.id", "sums"), test::sums);
    test.send("a", 1);
    test.results(1);

    get(
        cluster
            .admin()
            .terminateTransaction(test.settings.applicationId() + "-task-" + partitionOfA()));
    test.send("a", 10);
    test.send("a", 100);

    assertThat(test.results(3)).containsExactly("a=1", "a=11", "a=111");
    get(instance.shutdown());
    assertThat(meters.get("ritsem.client.transactions.failed").counter().count()).isEqualTo(1);
    assertThat(
            meters.get("ritsem.client.consumer.records").tag("client.id", "sums").counter().count())
        .as("including the repeated batch")
        .isBetween(4.0, 5.0);
  }

  @Test
  void offsetsSurviveTheGroupAndAResetIsHonored() {
    runOnce(test.settings, 1);
    get(cluster.admin().deleteConsumerGroup(test.settings.applicationId()));
    runOnce(test.settings, 2);
    test.send("a", 100);
    get(
        cluster
            .admin()
            .alterConsumerGroupOffsets(
                test.settings.applicationId(),
                Map.of(
                    new TopicPartition(test.in.name(), partitionOfA()), new OffsetAndMetadata(3))));
    test.send("a", 10);

    test.start();

    assertThat(test.results(3)).containsExactly("a=1", "a=2", "a=12");
  }

  @Test
  @Tag("pre-merge")
  void anotherInputNeedsANewGroupButKeepsTheState() {
    runOnce(test.settings, 1);
    Topic<String, Long> more = test.topic(2);
    test.send(more, List.of(new Keyed<>("a", 10L, 1)));
    Consumer<Topology> both =
        app ->
            app.add(
                app.source(test.in)
                    .merge(app.source(more))
                    .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                    .to(app.sink(test.out)));
    assertFails(test.start(test.settings, both), "delete the group");

    get(cluster.admin().deleteConsumerGroup(test.settings.applicationId()));
    test.start(test.settings, both);

    assertThat(test.results(2)).containsExactly("a=1", "a=11");
  }

  @Test
  void theStateOfAnotherKindOfOperatorIsAnError() {
    runOnce(test.settings, 1);
    TimeWindows windows = TimeWindows.tumbling(Duration.ofMinutes(1), Duration.ZERO);

    assertFails(
        test.start(
            test.settings,
            app ->
                app.add(
                    app.source(test.in)
                        .via(
                            app.aggregateWindows(
                                windows,
                                Aggregation.of(SUMS, () -> 0L, Long::sum),
                                app.sink(test.out)))
                        .toMat(Sink.ignore(), Keep.right()))),
        "choose a new state name");
  }

  @Test
  void aDeletedChangelogIsAnError() {
    runOnce(test.settings, 1);
    get(cluster.admin().deleteTopic(test.changelog()));

    assertFails(test.start(), "the changelog was deleted or truncated");
  }

  @Test
  void aForeignRecordInTheChangelogIsAnError() {
    runOnce(test.settings, 1);
    test.send(Topic.json(test.changelog(), Long.class), List.of(new Keyed<>("a", 1L, 1)));

    assertFails(test.start(), "does not match its checksum");
  }

  @Test
  void inputThatWasDeletedUnreadIsAnError() {
    runOnce(test.settings, 1);
    test.send("a", 1);
    get(
        cluster
            .admin()
            .deleteRecords(Map.of(new TopicPartition(test.in.name(), partitionOfA()), 2L)));

    assertFails(test.start(), "no longer exists", "reset the offsets");
  }

  @Test
  void inputsWithDifferentPartitionCountsAreAnError() {
    Topic<String, Long> table = test.topic(3);

    assertFails(
        test.start(
            test.settings,
            app ->
                app.add(
                    app.source(test.in)
                        .via(app.joinTable(SUMS, app.source(table), (value, row) -> value))
                        .to(app.sink(test.out)))),
        "not co-partitioned",
        table.name());
  }

  @Test
  void aChangedKeyWithoutRepartitioningIsAnError() {
    test.send("a", 1);
    test.send("d", 1);

    assertFails(
        test.start(
            test.settings,
            app ->
                app.add(
                    app.source(test.in)
                        .map(record -> record.withKey("all"))
                        .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                        .to(app.sink(test.out)))),
        "the key all arrived in partition",
        "Topology.repartition");
  }

  @Test
  void aFailingFunctionNamesItsRecord() {
    test.send(test.in, Stream.of(1L, 1L, 0L, 1L).map(value -> new Keyed<>("a", value, 1)).toList());

    assertFails(
        test.start(
            test.settings,
            app ->
                app.add(
                    app.source(test.in)
                        .map(record -> record.withValue(1 / record.value()))
                        .to(app.sink(test.out)))),
        "/ by zero",
        "offset 2 of %s-%s with the key a".formatted(test.in.name(), partitionOfA()));
    assertThat(test.results(2)).containsExactly("a=1", "a=1");
  }

  @Test
  void aCallThatNeverCompletesIsAnError() {
    test.send("a", 1);

    assertFails(
        test.start(
            test.settings.withProperty("batch.timeout.ms", "200"),
            app ->
                app.add(
                    app.source(test.in)
                        .mapAsync(1, record -> new CompletableFuture<Keyed<String, Long>>())
                        .to(app.sink(test.out)))),
        "batch.timeout.ms (200)");
  }

  /** Adds one to the key "a" with a new instance, and returns the result with this number. */
  private String runOnce(StateSettings settings, int number) {
    test.send("a", 1);
    StatefulApplication instance = test.start(settings, test::sums);
    String result = test.results(number).get(number - 1);
    get(instance.shutdown());
    return result;
  }

  private static int partitionOfA() {
    return KeyPartitioner.partitionOf(new byte[] {'a'}, 2);
  }
}
