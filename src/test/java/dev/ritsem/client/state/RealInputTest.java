package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.SUMS;
import static dev.ritsem.client.state.StateTestApplication.TIMEOUT;
import static dev.ritsem.client.state.StateTestApplication.assertFails;
import static dev.ritsem.client.state.StateTestApplication.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.ClientMetrics;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Inputs with other partitioners, other partition counts, and a history of their own. */
@Tag("pre-merge")
@RitsemTest(
    settings = {
      "group.streams.initial.rebalance.delay.ms=0",
      "group.streams.assignment.interval.ms=0"
    })
class RealInputTest {
  private static final int PARTITIONS = 4;
  private static final List<Keyed<String, Long>> ONES =
      IntStream.range(0, 60).mapToObj(key -> new Keyed<>("customer" + key, 1L, 1)).toList();

  private RitsemCluster cluster;
  private StateTestApplication test;

  @BeforeEach
  void createTopics(RitsemCluster shared) {
    cluster = shared;
    test = new StateTestApplication(cluster, PARTITIONS);
  }

  @AfterEach
  void stopInstances() {
    test.close();
  }

  private static int crc32(byte[] key, int partitions) {
    CRC32 crc = new CRC32();
    crc.update(key);
    return (int) (crc.getValue() % partitions);
  }

  private void sendLikeLibrdkafka(Topic<String, Long> topic, int partitions) {
    test.send(topic, ONES, key -> crc32(Utils.utf8(key), partitions));
  }

  @Test
  void anotherPartitionerIsAggregatedQueriedAndScanned() {
    sendLikeLibrdkafka(test.in, PARTITIONS);
    sendLikeLibrdkafka(test.in, PARTITIONS);
    StatefulApplication first = test.start();
    test.start();
    test.results(2 * ONES.size());

    ONES.forEach(one ->
        await()
            .atMost(TIMEOUT)
            .pollDelay(Duration.ZERO)
            .untilAsserted(() -> assertThat(get(first.state().get(SUMS, one.key()))).contains(2L)));
    assertThat(get(first.state().scan(SUMS).runWith(Sink.seq(), cluster.system())))
        .hasSize(ONES.size())
        .allMatch(entry -> entry.getValue() == 2);
  }

  @Test
  void joinedInputsWithTheSameOtherPartitionerWork() {
    Topic<String, Long> table = test.topic(PARTITIONS);
    sendLikeLibrdkafka(table, PARTITIONS);
    sendLikeLibrdkafka(test.in, PARTITIONS);

    join(table);

    assertThat(test.results(ONES.size())).allMatch(result -> result.endsWith("=2"));
  }

  @Test
  void joinedInputsWithDifferentPartitionersAreAnError() {
    Topic<String, Long> table = test.topic(PARTITIONS);
    test.send(table, ONES);
    sendLikeLibrdkafka(test.in, PARTITIONS);

    assertFails(join(table), "different partitioners", table.name());
  }

  @Test
  void aStrayRecordDoesNotStopAJoin() {
    Topic<String, Long> table = test.topic(PARTITIONS);
    test.send(table, ONES);
    test.send(test.in, ONES.subList(0, 3), key -> 0);
    test.send(test.in, ONES);

    join(table);

    assertThat(test.results(3 + ONES.size()))
        .filteredOn(sum -> sum.endsWith("=2"))
        .hasSizeGreaterThanOrEqualTo(ONES.size());
  }

  private StatefulApplication join(Topic<String, Long> table) {
    return test.start(
        test.settings,
        app ->
            app.add(
                app.source(test.in)
                    .via(app.joinTable(SUMS, app.source(table), (one, row) -> one + row.orElse(0L)))
                    .to(app.sink(test.out))));
  }

  @Test
  void unrelatedGraphsMayHaveDifferentPartitionCounts() {
    Topic<String, Long> small = test.topic(1);
    test.send(test.in, ONES);
    test.send(small, ONES);

    test.start(
        test.settings,
        app -> {
          test.sums(app);
          app.add(
              app.source(small)
                  .via(app.aggregate(State.json("small", Long.class), () -> 0L, Long::sum))
                  .to(app.sink(test.out)));
        });

    assertThat(test.results(2 * ONES.size())).allMatch(result -> result.endsWith("=1"));
  }

  /** The procedure of the guide, for a topic of a Java producer and one of librdkafka. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void addedPartitionsKeepTheState(boolean isJava) {
    IntConsumer send =
        partitions -> {
          if (isJava) {
            test.send(test.in, ONES);
          } else {
            sendLikeLibrdkafka(test.in, partitions);
          }
        };
    send.accept(PARTITIONS);
    StatefulApplication before = test.start();
    test.results(ONES.size());
    get(before.shutdown());
    send.accept(PARTITIONS);
    String id = test.settings.applicationId();
    get(cluster.admin().createPartitions(test.in.name(), 7));
    send.accept(7);
    assertFails(test.start(), "expected 7, found 4", "state.partitions");

    get(cluster.admin().createPartitions(test.changelog(), 7));
    get(cluster.admin().createPartitions(id + "-state-queries", 7));
    get(cluster.admin().deleteConsumerGroup(id));
    Consumer<Topology> after =
        app ->
            app.add(
                app.source(test.in)
                    .via(
                        isJava
                            ? app.repartition("keys", test.in.keys(), test.in.values())
                            : app.repartition(
                                "keys",
                                test.in.keys(),
                                test.in.values(),
                                (topic, key, value, count) ->
                                    crc32(Objects.requireNonNull(key), count)))
                    .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                    .to(app.sink(test.out)));
    assertFails(test.start(test.settings, after), "set state.partitions to 4");
    StatefulApplication instance =
        test.start(test.settings.withProperty("state.partitions", "4"), after);

    assertThat(test.results(3 * ONES.size()))
        .filteredOn(sum -> sum.endsWith("=3"))
        .hasSize(ONES.size());
    assertThat(get(instance.state().get(SUMS, "customer7"))).contains(3L);
  }

  @Test
  void inheritedOffsetsNeedADecision() {
    test.send(test.in, List.of(new Keyed<>("a", 100L, 1), new Keyed<>("a", 1L, 1)), key -> 0);
    get(
        cluster
            .admin()
            .alterConsumerGroupOffsets(
                test.settings.applicationId(),
                Map.of(new TopicPartition(test.in.name(), 0), new OffsetAndMetadata(1))));

    assertFails(test.start(), "has no state", "--reset-application", "start.at.group.offsets");
    test.start(test.settings.withProperty("start.at.group.offsets", "true"), test::sums);

    assertThat(test.results(1)).containsExactly("a=1");
  }

  @Test
  void metersShowLateRecordsStateAndWhatHoldsTimeBack() {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    ClientMetrics.register(cluster.system(), meters);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      int target = partition;
      long timeMs = partition == 2 ? 1_000 : 9_000;
      test.send(
          test.in, List.of(new Keyed<>("a", 1L, timeMs), new Keyed<>("a", 1L, 0)), key -> target);
    }
    test.send(test.in, List.of(new Keyed<>("a", 1L, 2_000)), key -> 2);
    TimeWindows windows = TimeWindows.tumbling(Duration.ofMillis(100), Duration.ZERO);

    test.start(
        test.settings.withProperty("idle.timeout.ms", "600000").withProperty("client.id", "held"),
        app ->
            app.add(
                app.source(test.in)
                    .via(app.repartition("keys", test.in.keys(), test.in.values()))
                    .via(
                        app.aggregateWindows(
                            windows, Aggregation.of(SUMS, () -> 0L, Long::sum), Sink.ignore()))
                    .toMat(Sink.ignore(), Keep.right())));

    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> {
          String state = "ritsem.client.state.";
          assertThat(meters.get(state + "records.waiting").tag("partition", "2").gauge().value())
              .isEqualTo(6);
          assertThat(
                  meters
                      .get(state + "watermark")
                      .tags("topic", test.in.name(), "partition", "2")
                      .gauge()
                      .value())
              .isEqualTo(2_000);
          assertThat(meters.get(state + "records.late").tag("client.id", "held").counter().count())
              .isOne();
          assertThat(meters.get(state + "bytes").gauges()).anyMatch(gauge -> gauge.value() > 0);
        });
  }
}
