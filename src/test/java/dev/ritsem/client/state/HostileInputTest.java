package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.SUMS;
import static dev.ritsem.client.state.StateTestApplication.TIMEOUT;
import static dev.ritsem.client.state.StateTestApplication.awaitTasks;
import static dev.ritsem.client.state.StateTestApplication.get;
import static dev.ritsem.client.state.TaskStatus.Phase.RUNNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.stream.javadsl.Sink;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records that a careless or malicious producer can write. */
@Tag("nightly")
@RitsemTest(
    settings = {
      "group.streams.initial.rebalance.delay.ms=0",
      "group.streams.assignment.interval.ms=0"
    })
class HostileInputTest {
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
  @SuppressWarnings("NullAway") // A record without a key.
  void aGlobalTableSkipsRecordsWithoutAKey() {
    Topic<String, Long> factors = test.topic(1);
    test.send(factors, List.of(new Keyed<>(null, 1L, 0), new Keyed<>("a", 10L, 0)));
    test.send("a", 2);

    StatefulApplication instance =
        test.start(
            test.settings,
            app ->
                app.add(
                    app.source(test.in)
                        .via(
                            app.joinGlobalTable(
                                factors,
                                (key, value) -> key,
                                (value, factor) -> value * factor.orElseThrow()))
                        .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                        .to(app.sink(test.out))));

    awaitSum(instance, 20);
  }

  @Test
  void aRepartitionTopicAcceptsAnEventTimeInTheFuture() {
    test.send("a", 1L << 50);

    StatefulApplication instance =
        test.start(
            test.settings,
            app ->
                app.add(
                    app.source(test.in.withEventTime(value -> value))
                        .via(app.repartition("keys", test.in.keys(), test.in.values()))
                        .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                        .map(sum -> sum.withTimestamp(1))
                        .to(app.sink(test.out))));

    awaitSum(instance, 1L << 50);
  }

  @Test
  void nonsenseInTheQueriesTopicIsIgnored() {
    StatefulApplication first = test.start();
    StatefulApplication second = test.start();
    awaitTasks(first, RUNNING);
    awaitTasks(second, RUNNING);
    test.send(
        Topic.json(test.settings.applicationId() + "-state-queries", String.class),
        Stream.of("", "x", "x:999999999:sums", "x:0:unknown", "x:-1:sums", "x:0:~checkpoint")
            .map(key -> new Keyed<>(key, "a", 1))
            .toList());
    test.send("a", 1);

    awaitSum(first, 1);
    awaitSum(second, 1);
  }

  @Test
  void aKeyCanHaveManyOpenSessions() {
    SessionWindows sessions = new SessionWindows(Duration.ofMillis(1), Duration.ofHours(1));
    TopologyDriver driver =
        driver(app ->
            app.add(
                app.source(test.in)
                    .via(
                        app.aggregateSessions(
                            sessions,
                            Aggregation.of(SUMS, () -> 0L, Long::sum),
                            Long::sum,
                            Sink.ignore()))
                    .map(session -> session.mapValue(Windowed::result))
                    .to(app.sink(test.out))));
    IntStream.range(0, 40_000).forEach(i -> driver.send(test.in, "a", 1L, 2L * i));

    driver.commit();

    assertThat(get(driver.state().windows(SUMS, "a"))).hasSize(40_000);
  }

  @Test
  void aRepeatingTimerFarInThePastTakesManyTransactions() {
    TopologyDriver driver =
        driver(app ->
            app.add(
                app.source(test.in)
                    .via(app.process(SUMS, (key, value) -> tick(key), HostileInputTest::tick))
                    .to(app.sink(test.out))));
    driver.send(test.in, "a", 1L, 0);
    driver.send(test.in, "a", 1L, 1_100_000);

    driver.commit();

    assertThat(driver.output(test.out)).extracting(Keyed::timestampMs).hasSize(1_100).isSorted();
  }

  private static List<Long> tick(KeyContext<String, Long> key) {
    key.setTimer(key.timestampMs() + 1);
    return key.timestampMs() % 1_000 == 1 ? List.of(1L) : List.of();
  }

  private static void awaitSum(StatefulApplication instance, long sum) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(get(instance.state().get(SUMS, "a"))).contains(sum));
  }

  private TopologyDriver driver(Consumer<Topology> application) {
    return new TopologyDriver(
        test.settings, application, Instant.parse("2026-01-01T00:00:00Z"), cluster.system());
  }
}
