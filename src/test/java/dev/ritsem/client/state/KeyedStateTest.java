package dev.ritsem.client.state;

import static dev.ritsem.client.state.TopologyTest.IN;
import static dev.ritsem.client.state.TopologyTest.NOW;
import static dev.ritsem.client.state.TopologyTest.OUT;
import static dev.ritsem.client.state.TopologyTest.SETTINGS;
import static dev.ritsem.client.state.TopologyTest.SUMS;
import static dev.ritsem.client.state.TopologyTest.results;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Timers, expiry and the join of two streams, against models. */
class KeyedStateTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();
  private static final long TTL_MS = 100;

  @AfterAll
  static void stop() {
    akka.testkit.javadsl.TestKit.shutdownActorSystem(SYSTEM);
  }

  /**
   * Counts the records of a key, whose values say when to report the count; 0 cancels the report.
   */
  private static void reminders(Topology app) {
    app.add(
        app.source(IN)
            .via(
                app.process(
                    SUMS.withTimeToLive(Duration.ofMillis(TTL_MS)),
                    (key, delayMs) -> {
                      key.update(key.value().orElse(0L) + 1);
                      if (delayMs == 0) {
                        key.cancelTimer();
                      } else {
                        key.setTimer(key.timestampMs() + delayMs);
                      }
                      return List.<String>of();
                    },
                    key -> List.of(key.value().orElse(0L) + "@" + key.timestampMs())))
            .to(app.sink(OUT)));
  }

  @Test
  void timersAndExpiryMatchAModel() {
    record Last(long atMs, long delayMs, long count) {
      Stream<String> report(String key, long untilMs) {
        return delayMs > 0 && atMs + delayMs <= untilMs
            ? Stream.of("%s %d@%d".formatted(key, delayMs < TTL_MS ? count : 0, atMs + delayMs))
            : Stream.of();
      }
    }
    Seeds.forEach(
        KeyedStateTest.class,
        5,
        seed -> {
          Random random = Seeds.random(seed);
          TopologyDriver driver =
              new TopologyDriver(SETTINGS, KeyedStateTest::reminders, NOW, SYSTEM);
          Map<String, Last> model = new HashMap<>();
          List<String> expected = new ArrayList<>();
          for (long time = 0; time < 500; time += random.nextInt(2)) {
            String key = "k" + random.nextInt(150);
            long delayMs = 25L * random.nextInt(7);
            Last last = model.getOrDefault(key, new Last(0, 0, 0));
            last.report(key, time).forEach(expected::add);
            model.put(
                key, new Last(time, delayMs, time - last.atMs() < TTL_MS ? last.count() + 1 : 1));
            driver.send(IN, key, delayMs, time);
            if (random.nextInt(100) == 0) {
              driver.commit();
            }
          }
          driver.send(IN, "end", 0L, 10_000);
          driver.commit();
          model.forEach((key, last) -> last.report(key, 10_000).forEach(expected::add));
          assertThat(results(driver)).containsExactlyInAnyOrderElementsOf(expected);
          assertThat(driver.output(OUT)).extracting(Keyed::timestampMs).isSorted();
          assertThat(driver.state().get(SUMS, "k1")).isCompletedWithValue(Optional.empty());
        });
  }

  @Test
  @Tag("pre-merge")
  void timersThatDoNotFitInOneBatchKeepTheirOrder() {
    int keys = 21_000;
    TopologyDriver driver = new TopologyDriver(SETTINGS, KeyedStateTest::reminders, NOW, SYSTEM);
    IntStream.range(0, keys).forEach(key -> driver.send(IN, "k" + key, 1L, 0));
    driver.send(IN, "last", 2L, 0);
    driver.commit();

    driver.send(IN, "last", 0L, TTL_MS);
    driver.commit();

    assertThat(results(driver)).hasSize(keys + 1);
    assertThat(results(driver)).last().isEqualTo("last 1@2");
    assertThat(driver.state().get(SUMS, "last")).isCompletedWithValue(Optional.of(1L));
  }

  @Test
  void timersFireEvenIfEveryTimestampIsInTheFuture() {
    TopologyDriver driver = new TopologyDriver(SETTINGS, KeyedStateTest::reminders, NOW, SYSTEM);
    driver.send(IN, "a", 1L, NOW.plusSeconds(300).toEpochMilli());
    driver.advance(Duration.ofSeconds(299));
    assertThat(results(driver)).isEmpty();
    driver.advance(Duration.ofSeconds(2));
    assertThat(results(driver)).hasSize(1);
  }

  @Test
  void aJoinOfTwoStreamsMatchesAModel() {
    Topic<String, Long> right = new Topic<>("right", IN.keys(), IN.values());
    JoinWindow window = new JoinWindow(Duration.ofMillis(3), Duration.ofMillis(5));
    Seeds.forEach(
        KeyedStateTest.class,
        5,
        seed -> {
          Random random = Seeds.random(seed);
          TopologyDriver driver =
              new TopologyDriver(
                  SETTINGS,
                  app ->
                      app.add(
                          app.source(IN)
                              .via(
                                  app.joinStream(
                                      new JoinState<>(
                                          "pairs", IN.keys(), IN.values(), right.values()),
                                      app.source(right),
                                      window,
                                      Sink.ignore()))
                              .map(joined ->
                                  joined.withValue(
                                      joined.value().left().orElse(-1L)
                                          + "+"
                                          + joined.value().right().orElse(-1L)))
                              .to(app.sink(OUT))),
                  NOW,
                  SYSTEM);
          for (long value = 0; value < 100; value++) {
            driver.send(
                random.nextBoolean() ? IN : right,
                "k" + random.nextInt(3),
                value,
                value + random.nextInt(6));
            if (random.nextInt(10) == 0) {
              driver.commit();
            }
          }
          driver.advance(Duration.ofSeconds(1));
          Set<String> expected =
              new HashSet<>(leftJoin(driver.output(IN), driver.output(right), "%s %d+%d"));
          expected.addAll(leftJoin(driver.output(right), driver.output(IN), "%s %3$d+%2$d"));
          assertThat(results(driver)).containsExactlyInAnyOrderElementsOf(expected);
        });
  }

  private static List<String> leftJoin(
      List<Keyed<String, Long>> leftSide, List<Keyed<String, Long>> rightSide, String format) {
    List<String> results = new ArrayList<>();
    for (Keyed<String, Long> left : leftSide) {
      List<Long> partners =
          rightSide.stream()
              .filter(right ->
                  right.key().equals(left.key())
                      && Math.abs(right.timestampMs() - left.timestampMs()) <= 3)
              .map(Keyed::value)
              .toList();
      (partners.isEmpty() ? List.of(-1L) : partners)
          .forEach(partner -> results.add(format.formatted(left.key(), left.value(), partner)));
    }
    return results;
  }
}
