package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.SUMS;
import static dev.ritsem.client.state.StateTestApplication.TIMEOUT;
import static dev.ritsem.client.state.StateTestApplication.assertFails;
import static dev.ritsem.client.state.StateTestApplication.awaitTasks;
import static dev.ritsem.client.state.StateTestApplication.get;
import static dev.ritsem.client.state.TaskStatus.Phase.RUNNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.ActorSystem;
import akka.stream.AbruptStageTerminationException;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.state.FaultyConnector.Fault;
import dev.ritsem.client.state.FaultyConnector.Point;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an instance does while it waits, and what it leaves behind when it ends. */
@Tag("nightly")
@RitsemTest(
    settings = {
      "group.streams.initial.rebalance.delay.ms=0",
      "group.streams.assignment.interval.ms=0"
    })
class InstanceLifecycleTest {
  private final AtomicBoolean outage = new AtomicBoolean();
  private final CountingClock clock = new CountingClock();
  private StateTestApplication test;
  private FaultyConnector network;
  private StateSettings settings;

  /** Every poll of a core reads the clock. */
  private static final class CountingClock implements Clock {
    final AtomicLong reads = new AtomicLong();
    final AtomicLong aheadMs = new AtomicLong();

    @Override
    public long nowMs() {
      reads.incrementAndGet();
      return SystemClock.INSTANCE.nowMs() + aheadMs.get();
    }

    @Override
    public long nanoTime() {
      return SystemClock.INSTANCE.nanoTime() + TimeUnit.MILLISECONDS.toNanos(aheadMs.get());
    }
  }

  @BeforeEach
  void createTopics(RitsemCluster cluster) {
    test = new StateTestApplication(cluster, 2);
    network = new FaultyConnector(cluster.bootstrapServers(), outage::get);
    settings = test.settings.withConnector(network).withClock(clock);
  }

  @AfterEach
  void noTransportStaysOpen() {
    outage.set(false);
    network.resume();
    test.close();
    await().atMost(TIMEOUT).until(() -> network.openTransports() == 0);
  }

  @Test
  void aQueryTimesOutWhileItsTaskIsRestoring() {
    network.pauseOnly(api -> api == ApiKeys.INIT_PRODUCER_ID);
    StatefulApplication instance =
        test.start(settings.withProperty("query.timeout.ms", "700"), test::sums);

    assertThatThrownBy(() -> get(instance.state().get(SUMS, "a")))
        .hasCauseInstanceOf(TimeoutException.class)
        .hasMessageContaining("query.timeout.ms");
  }

  @Test
  void aQueryIsRepeatedUntilItsTaskHasMoved() {
    test.send("a", 1);
    test.send("d", 2);
    StatefulApplication doomed = test.start(settings, test::sums);
    test.results(2);
    StatefulApplication survivor = test.start();
    awaitTasks(survivor, RUNNING);
    network.kill();

    assertThat(Stream.of("a", "d").map(key -> survivor.state().get(SUMS, key)).toList())
        .map(answer -> get(answer).orElseThrow())
        .containsExactly(1L, 2L);
    assertFails(doomed, "The test killed");
  }

  @Test
  void waitingQueriesAreBoundedAndFailAtShutdown() {
    network.pauseOnly(api -> true);
    StatefulApplication instance =
        test.start(settings.withProperty("query.timeout.ms", "600000"), test::sums);
    var queries = Stream.generate(() -> instance.state().get(SUMS, "a")).limit(10_001).toList();
    assertThatThrownBy(() -> get(queries.get(10_000)))
        .hasCauseInstanceOf(RejectedExecutionException.class);

    get(instance.shutdown());

    assertThatThrownBy(() -> get(queries.get(0))).hasMessageContaining("has stopped");
  }

  @Test
  void coordinatedShutdownFinishesTheOpenTransaction() {
    ActorSystem system = system(true);
    StatefulApplication instance = StatefulApplication.start(settings, test::sums, system);
    pauseInTransaction(instance);

    system.terminate();
    await().atMost(TIMEOUT).until(() -> instance.tasks().size() < 2);
    network.resume();

    get(instance.completion());
    get(system.getWhenTerminated());
    assertThat(test.results(2)).containsExactly("a=1", "a=11");
  }

  @Test
  void abruptTerminationFailsTheInstanceAndReleasesItsStore(@TempDir Path directory) {
    ActorSystem system = system(false);
    StateSettings onDisk = settings.withProperty("state.dir", directory.toString());
    StatefulApplication instance = StatefulApplication.start(onDisk, test::sums, system);
    pauseInTransaction(instance);

    system.terminate();
    get(system.getWhenTerminated());

    assertThatThrownBy(() -> get(instance.completion()))
        .hasCauseInstanceOf(AbruptStageTerminationException.class);
    assertThatThrownBy(() -> get(instance.state().get(SUMS, "a")))
        .hasMessageContaining("has stopped");
    StatefulApplication next =
        test.start(test.settings.withProperty("state.dir", directory.toString()), test::sums);
    test.send("a", 100);
    assertThat(test.results(3)).containsExactly("a=1", "a=11", "a=111");
    get(next.shutdown());
  }

  private void pauseInTransaction(StatefulApplication instance) {
    awaitTasks(instance, RUNNING, RUNNING);
    test.send("a", 1);
    test.results(1);
    // Each task has committed its marker and its first offsets.
    await()
        .atMost(TIMEOUT)
        .until(() ->
            IntStream.of(0, 1)
                .allMatch(
                    task -> network.commits(settings.applicationId() + "-task-" + task) >= 2));
    CompletableFuture<?> paused =
        network.inject(Fault.PAUSE, new Point(ApiKeys.TXN_OFFSET_COMMIT, true));
    test.send("a", 10);
    get(paused);
  }

  private static ActorSystem system(boolean coordinatedShutdown) {
    return ActorSystem.create(
        "application",
        ConfigFactory.parseMap(
                Map.of(
                    "akka.actor.provider",
                    "local",
                    "akka.coordinated-shutdown.run-by-actor-system-terminate",
                    coordinatedShutdown))
            .withFallback(ConfigFactory.defaultReference()));
  }

  @Test
  void anInstanceWaitsForItsClusterAndSaysSo() {
    StatefulApplication instance = test.start(settings, test::sums);
    awaitTasks(instance, RUNNING, RUNNING);
    try (CapturedLog log = new CapturedLog("dev.ritsem.client.internal.task.StartupWait")) {
      outage.set(true);
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            clock.aheadMs.addAndGet(20_000);
            return log.lines().stream().filter(line -> line.contains("No broker")).count() > 10;
          });
    }

    outage.set(false);
    test.send("a", 1);
    assertThat(test.results(1)).containsExactly("a=1");
  }

  @Test
  void anOutageBeyondAGivenLimitFailsTheInstance() {
    StatefulApplication instance =
        test.start(
            settings.withProperty("ritsem.client.broker.unavailable.max.ms", "1000"), test::sums);
    awaitTasks(instance, RUNNING, RUNNING);

    outage.set(true);

    assertFails(instance, "no broker could be reached");
  }

  @Test
  void aWaitingInstanceIsQuiet() {
    network.pauseOnly(api -> true);
    Topic<String, Long> table = test.topic(2);
    Topic<String, Long> global = test.topic(2);
    StatefulApplication instance =
        test.start(
            settings.withProperty("heartbeat.interval.ms", "500"),
            app ->
                app.add(
                    app.source(test.in)
                        .via(app.repartition("again", test.in.keys(), test.in.values()))
                        .via(
                            app.joinGlobalTable(global, (key, value) -> key, (value, row) -> value))
                        .via(app.joinTable(SUMS, app.source(table), (value, row) -> value))
                        .to(app.sink(test.out))));
    for (ApiKeys awaited :
        List.of(
            ApiKeys.METADATA,
            ApiKeys.FETCH,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.END_TXN)) {
      network.pauseOnly(api -> api == awaited);
      await().atMost(TIMEOUT).until(() -> network.requests().containsKey(awaited));
      assertBecomesQuiet("waiting for " + awaited);
    }
    network.resume();
    test.send("a", 1);
    test.results(1);
    awaitTasks(instance, RUNNING, RUNNING);
    assertBecomesQuiet("idle");
    outage.set(true);
    assertBecomesQuiet("in an outage");
    outage.set(false);
    test.send("a", 2);
    test.results(2);
    assertBecomesQuiet("idle after an outage");
  }

  /** Four readers and the heartbeat make two requests per second each. */
  private void assertBecomesQuiet(String situation) {
    AtomicInteger earlier = new AtomicInteger(requests());
    clock.reads.set(0);
    await(situation)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofSeconds(10))
        .untilAsserted(() -> {
          long reads = clock.reads.getAndSet(0);
          int total = requests();
          assertThat(total - earlier.getAndSet(total))
              .as("requests per second, of %s", network.requests())
              .isLessThan(20);
          assertThat(reads).as("clock reads per second").isLessThan(300);
        });
  }

  private int requests() {
    return network.requests().values().stream().mapToInt(count -> count).sum();
  }
}
