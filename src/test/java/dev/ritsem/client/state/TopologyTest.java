package dev.ritsem.client.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();
  static final StateSettings SETTINGS =
      StateSettings.create("test").withProperty("idle.timeout.ms", "1");
  static final Instant NOW = Instant.ofEpochSecond(1_000);
  static final Topic<String, Long> IN = numbers("in");
  private static final Topic<String, Long> LATE = numbers("late");
  static final Topic<String, String> OUT = new Topic<>("out", Serdes.String(), Serdes.String());
  static final State<String, Long> SUMS = new State<>("sums", Serdes.String(), Serdes.Long());
  private static final TimeWindows TUMBLING =
      TimeWindows.tumbling(Duration.ofMillis(10), Duration.ofMillis(5));

  @AfterAll
  static void stop() {
    akka.testkit.javadsl.TestKit.shutdownActorSystem(SYSTEM);
  }

  @Test
  void hoppingWindowsMatchAModelWhereverTransactionsEnd() {
    Seeds.forEach(
        TopologyTest.class,
        20,
        seed -> {
          Random random = Seeds.random(seed);
          TopologyDriver driver =
              sums(
                  TimeWindows.hopping(
                      Duration.ofMillis(10), Duration.ofMillis(4), Duration.ofMillis(5)),
                  Flow.create());
          Map<String, Long> expected = new TreeMap<>();
          Set<Long> late = new HashSet<>();
          long streamTime = 0;
          for (long value = 0; value < 100; value++) {
            long time = value + random.nextInt(15);
            String key = "k" + random.nextInt(3);
            streamTime = Math.max(streamTime, time);
            for (long start = 0; start <= time; start += 4) {
              if (time < start + 10 && start + 15 > streamTime) {
                expected.merge("%s %d-%d".formatted(key, start, start + 10), value, Long::sum);
              } else if (time < start + 10) {
                late.add(value);
              }
            }
            driver.send(IN, key, value, time);
            if (random.nextInt(10) == 0) {
              driver.commit();
            }
          }
          driver.advance(Duration.ofMillis(16));

          assertThat(results(driver))
              .containsExactlyInAnyOrderElementsOf(
                  expected.entrySet().stream().map(Object::toString).toList());
          assertThat(driver.output(LATE))
              .extracting(Keyed::value)
              .containsExactlyInAnyOrderElementsOf(late);
        });
  }

  @Test
  void aQuietTopicClosesAWindowButAFutureTimestampDoesNot() {
    TopologyDriver driver = sums(TUMBLING, Flow.create());
    driver.send(IN, "a", 1L, 3);
    driver.send(IN, "b", 1L, NOW.plusSeconds(3_600).toEpochMilli());
    driver.advance(Duration.ofMillis(12));
    assertThat(results(driver)).isEmpty();

    driver.advance(Duration.ofMillis(1));
    assertThat(results(driver)).containsExactly("a 0-10=1");
  }

  @Test
  void anOldRecordAfterAQuietTimeDoesNotWaitForTheOtherInput() {
    TopologyDriver driver =
        driver(app ->
            app.add(
                app.source(IN)
                    .via(app.joinTable(SUMS, app.source(numbers("rows")), (one, row) -> "seen"))
                    .to(app.sink(OUT))));
    driver.send(IN, "a", 1L, 3);
    driver.advance(Duration.ofMinutes(1));
    driver.send(IN, "b", 1L, 2);

    driver.commit();

    assertThat(driver.output(OUT)).extracting(Keyed::key).containsExactly("a", "b");
  }

  @Test
  void aFailedTransactionLeavesNoTrace() {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    TopologyDriver driver =
        sums(
            TUMBLING,
            Flow.<Keyed<String, String>>create()
                .mapAsync(
                    1,
                    result ->
                        isBroken.get()
                            ? CompletableFuture.failedFuture(new IllegalStateException("injected"))
                            : CompletableFuture.completedFuture(result)));
    driver.send(IN, "a", 1L, 3);
    driver.send(IN, "a", 2L, 20);

    assertThatThrownBy(driver::commit).hasRootCauseMessage("injected");
    isBroken.set(false);
    driver.advance(Duration.ofSeconds(1));

    assertThat(results(driver)).containsExactly("a 0-10=1", "a 20-30=2");
  }

  @Test
  void earlyResultsPrecedeTheFinalOneAndSurviveTheirSerde() {
    Topic<String, Windowed<Long>> windows =
        new Topic<>("windows", IN.keys(), Windowed.serde(IN.values()));
    TopologyDriver driver =
        driver(app ->
            app.add(
                app.source(IN.withEventTime(value -> value))
                    .via(
                        app.aggregateWindows(
                            TUMBLING.withEarlyResults(),
                            Aggregation.of(SUMS, () -> 0L, Long::sum),
                            app.sink(LATE)))
                    .to(app.sink(windows))));
    driver.send(IN, "a", 3L, 500);
    driver.send(IN, "a", 4L, 600);

    driver.advance(Duration.ofSeconds(1));

    assertThat(driver.output(windows))
        .containsExactly(
            new Keyed<>("a", new Windowed<>(0, 10, 3L, false), 3),
            new Keyed<>("a", new Windowed<>(0, 10, 7L, false), 4),
            new Keyed<>("a", new Windowed<>(0, 10, 7L, true), 9));
  }

  @Test
  void aScanReadsAllPages() {
    TopologyDriver driver = sums(TUMBLING, Flow.create());
    IntStream.range(0, 12_000).forEach(key -> driver.send(IN, "k" + key, 1L, 3));
    driver.commit();

    assertThat(
            StateTestApplication.get(driver.state().scanWindows(SUMS).runWith(Sink.seq(), SYSTEM)))
        .extracting(Map.Entry::getKey)
        .hasSize(12_000)
        .doesNotHaveDuplicates();
  }

  @Test
  void aRecordConnectsTwoSessions() {
    SessionWindows windows = new SessionWindows(Duration.ofMillis(10), Duration.ofMillis(10));
    TopologyDriver driver =
        driver(app ->
            app.add(
                app.source(IN)
                    .via(
                        app.aggregateSessions(
                            windows,
                            Aggregation.of(SUMS, () -> 0L, Long::sum),
                            Long::sum,
                            app.sink(LATE)))
                    .map(TopologyTest::describe)
                    .to(app.sink(OUT))));
    for (long time : new long[] {0, 20, 10, 41, 19}) {
      driver.send(IN, "a", 1L, time);
      driver.commit();
    }
    driver.advance(Duration.ofSeconds(1));

    assertThat(results(driver)).containsExactly("a 0-20=3", "a 41-41=1");
    assertThat(driver.output(LATE)).containsExactly(new Keyed<>("a", 1L, 19));
  }

  @Test
  void aJoinSeesTheRowOfItsTime() {
    Topic<String, Long> table = numbers("table");
    TopologyDriver driver =
        driver(app ->
            app.add(
                app.source(IN)
                    .async()
                    .via(
                        app.joinTable(
                            SUMS, app.source(table), (value, row) -> value + ":" + row.orElse(-1L)))
                    .to(app.sink(OUT))));
    for (long time = 1; time <= 3; time++) {
      driver.send(IN, "a", time, time);
    }
    driver.send(table, "a", 7L, 2);
    driver.send(table, "a", null, 3);
    driver.commit();

    assertThat(results(driver)).containsExactly("a 1:-1", "a 2:7", "a 3:-1");
  }

  /** Has operators of Akka that buffer records or hand them to other threads. */
  private static TopologyDriver sums(
      TimeWindows windows, Flow<Keyed<String, String>, Keyed<String, String>, NotUsed> last) {
    return driver(app ->
        app.add(
            app.source(IN)
                .grouped(7)
                .async()
                .mapAsync(
                    4, group -> CompletableFuture.supplyAsync(() -> group, SYSTEM.dispatcher()))
                .mapConcat(group -> group)
                .via(
                    app.aggregateWindows(
                        windows, Aggregation.of(SUMS, () -> 0L, Long::sum), app.sink(LATE)))
                .map(TopologyTest::describe)
                .via(last)
                .to(app.sink(OUT))));
  }

  private static Keyed<String, String> describe(Keyed<String, Windowed<Long>> record) {
    Windowed<Long> window = record.value();
    return record.withValue(
        "%d-%d=%d".formatted(window.startMs(), window.endMs(), window.result()));
  }

  static List<String> results(TopologyDriver driver) {
    return driver.output(OUT).stream().map(record -> record.key() + " " + record.value()).toList();
  }

  private static TopologyDriver driver(Consumer<Topology> application) {
    return new TopologyDriver(SETTINGS, application, NOW, SYSTEM);
  }

  private static Topic<String, Long> numbers(String name) {
    return new Topic<>(name, Serdes.String(), Serdes.Long());
  }
}
