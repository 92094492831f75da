package dev.ritsem.client.state;

import static dev.ritsem.client.state.TopologyTest.IN;
import static dev.ritsem.client.state.TopologyTest.NOW;
import static dev.ritsem.client.state.TopologyTest.SETTINGS;
import static dev.ritsem.client.state.TopologyTest.SUMS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.testkit.javadsl.TestKit;
import com.fasterxml.jackson.annotation.JsonAlias;
import dev.ritsem.client.DeadLetters;
import dev.ritsem.client.serde.JsonSerde;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A record that fails is named or diverted, and has no other effect. */
class FailedRecordsTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();
  private static final Topic<String, Long> OUT = Topic.json("out", Long.class);
  private static final Topic<byte[], byte[]> FAILED = Topic.ofBytes("failed");
  private static final long BREAKS_MAP = 20;
  private static final long BREAKS_OPERATOR = 40;

  record Total(long cents) {
    public boolean isEmpty() {
      return cents == 0;
    }
  }

  record Renamed(long amount) {}

  record Evolved(@JsonAlias("cents") long amount) {
    public boolean isEmpty() {
      return amount == 0;
    }
  }

  @AfterAll
  static void stop() {
    TestKit.shutdownActorSystem(SYSTEM);
  }

  private static void counts(Topology app) {
    app.add(
        app.source(IN)
            .map(record -> record.mapValue(value -> value + 0 / (value - BREAKS_MAP)))
            .async()
            .via(
                app.process(
                    SUMS,
                    (key, value) -> {
                      key.update(key.value().orElse(0L) + 1);
                      return List.of(key.value().orElseThrow() + 0 / (value - BREAKS_OPERATOR));
                    }))
            .to(app.sink(OUT)));
  }

  @ParameterizedTest
  @ValueSource(longs = {BREAKS_MAP, BREAKS_OPERATOR})
  void theErrorNamesTheRecordAfterAllEarlierOnesAreCommitted(long bad) {
    TopologyDriver driver = new TopologyDriver(SETTINGS, FailedRecordsTest::counts, NOW, SYSTEM);
    IntStream.range(0, 1_000).forEach(i -> driver.send(IN, "k" + i, i == 345 ? bad : 1, i));

    assertThatThrownBy(driver::commit)
        .hasMessageContainingAll("offset 345 of in-0", "key k345", "/ by zero");
    assertThat(driver.output(OUT)).hasSize(345);
  }

  @Test
  void aTombstoneDoesNotAdvanceTheEventTimeOfValues() {
    Topic<String, Long> times = Topic.json("times", Long.class).withEventTime(timeMs -> timeMs);
    Topic<String, Long> late = Topic.json("late", Long.class);
    var windows = TimeWindows.tumbling(Duration.ofMinutes(1), Duration.ofSeconds(10));
    var count =
        Aggregation.<String, Long, Long>of(
            State.json("count", Long.class), () -> 0L, (sum, time) -> sum + 1);
    var driver =
        new TopologyDriver(
            StateSettings.create("backfill"),
            app ->
                app.add(
                    app.source(times)
                        .filter(time -> time.value() != null)
                        .via(app.aggregateWindows(windows, count, app.sink(late)))
                        .toMat(Sink.ignore(), Keep.right())),
            Instant.ofEpochMilli(9_000_000),
            SYSTEM);

    driver.send(times, "a", null, 9_000_000);
    driver.send(times, "a", 1_000L, 9_000_000);
    driver.commit();

    assertThat(driver.output(late)).isEmpty();
  }

  @Test
  @SuppressWarnings("NullAway") // A record without a key.
  void divertedRecordsLeaveNoTrace() {
    TopologyDriver driver =
        new TopologyDriver(
            SETTINGS,
            app -> {
              app.divertFailures(app.sink(FAILED));
              counts(app);
            },
            NOW,
            SYSTEM);
    LongStream.range(0, 100).forEach(i -> driver.send(IN, i == 60 ? null : "a", i, i));

    driver.commit();

    assertThat(driver.output(OUT))
        .extracting(Keyed::value)
        .isEqualTo(LongStream.rangeClosed(1, 97).boxed().toList());
    assertThat(driver.output(FAILED))
        .map(one ->
            Utils.utf8(new RecordHeaders(one.headers()).lastHeader(DeadLetters.OFFSET).value()))
        .containsExactly("20", "40", "60");
  }

  @Test
  void stateWithARenamedFieldIsAnErrorThatDivertsNothing() {
    TopologyDriver driver = withStateWrittenAsTotal(Renamed.class, Renamed::new, Renamed::amount);

    assertThatThrownBy(driver::commit).hasMessageContainingAll("\"cents\"", "@JsonAlias");
    assertThat(driver.output(FAILED)).isEmpty();
  }

  @Test
  void anAliasKeepsTheState() {
    TopologyDriver driver = withStateWrittenAsTotal(Evolved.class, Evolved::new, Evolved::amount);

    driver.commit();

    assertThat(driver.output(OUT)).extracting(Keyed::value).containsExactly(100L, 200L);
  }

  private static <S> TopologyDriver withStateWrittenAsTotal(
      Class<S> type, LongFunction<S> create, ToLongFunction<S> amount) {
    Serde<S> format =
        Serdes.serdeFrom(
            (topic, value) ->
                JsonSerde.of(Total.class)
                    .serializer()
                    .serialize(topic, new Total(amount.applyAsLong(value))),
            JsonSerde.of(type).strict().deserializer());
    TopologyDriver driver =
        new TopologyDriver(
            SETTINGS,
            app -> {
              app.divertFailures(app.sink(FAILED));
              app.add(
                  app.source(IN)
                      .via(
                          app.aggregate(
                              new State<>("totals", IN.keys(), format),
                              () -> create.apply(0),
                              (total, more) -> create.apply(amount.applyAsLong(total) + more)))
                      .map(total -> total.mapValue(amount::applyAsLong))
                      .to(app.sink(OUT)));
            },
            NOW,
            SYSTEM);
    driver.send(IN, "a", 100L, 1);
    driver.commit();
    driver.send(IN, "a", 100L, 2);
    return driver;
  }
}
