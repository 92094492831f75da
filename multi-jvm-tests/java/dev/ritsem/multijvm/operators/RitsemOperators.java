package dev.ritsem.multijvm.operators;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.state.Aggregation;
import dev.ritsem.client.state.JoinState;
import dev.ritsem.client.state.JoinWindow;
import dev.ritsem.client.state.Joined;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.SessionWindows;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.TimeWindows;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Topology;
import dev.ritsem.client.state.TopologyDriver;
import dev.ritsem.client.state.Windowed;
import dev.ritsem.multijvm.operators.OperatorScenario.Input;
import dev.ritsem.multijvm.operators.OperatorScenario.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** Ritsem's counterpart of {@code multi-jvm-tests/external/StreamsOperators.java}. */
final class RitsemOperators {
  private static final Serde<String> TEXT = Serdes.String();
  private static final State<String, String> STATE = new State<>("state", TEXT, TEXT);
  private static final Topic<String, String> LEFT = topic(OperatorScenario.LEFT);
  private static final Topic<String, String> RIGHT = topic(OperatorScenario.RIGHT);
  private static final Topic<String, String> OUT = topic("out");

  private RitsemOperators() {}

  /** Returns the results and the late records. Transactions end at random. */
  @SuppressWarnings("NullAway") // A record may have no key.
  static List<String> run(OperatorScenario scenario, Random random, ActorSystem system) {
    Kind kind = scenario.kind();
    TopologyDriver driver =
        new TopologyDriver(
            StateSettings.create("operators"),
            app ->
                app.add(
                    app.source(LEFT)
                        .via(operator(app, scenario))
                        .filter(result -> keeps(kind, result.value()))
                        .to(app.sink(OUT))),
            Instant.EPOCH,
            system);
    boolean isGlobal = kind == Kind.GLOBAL_INNER || kind == Kind.GLOBAL_LEFT;
    int batchRecords = random.nextInt(1, 40);
    for (Input input : scenario.inputs()) {
      // The driver updates a global table immediately, ahead of the records that are waiting.
      if (random.nextInt(batchRecords) == 0 || (isGlobal && input.topic().equals(RIGHT.name()))) {
        driver.commit();
      }
      driver.send(topic(input.topic()), input.key(), input.value(), input.timeMs());
    }
    driver.advance(Duration.ofDays(1));
    return driver.output(OUT).stream()
        .map(record -> record.key() + " " + record.value() + " @" + record.timestampMs())
        .toList();
  }

  private static Flow<Keyed<String, String>, Keyed<String, String>, NotUsed> operator(
      Topology app, OperatorScenario scenario) {
    Duration size = Duration.ofMillis(scenario.sizeMs());
    Duration advance = Duration.ofMillis(scenario.advanceMs());
    Duration grace = Duration.ofMillis(scenario.graceMs());
    return switch (scenario.kind()) {
      case REKEYED_AGGREGATE ->
          Flow.<Keyed<String, String>>create()
              .map(record -> record.withKey(newKey(record.key())))
              .via(app.repartition("rekeyed", TEXT, TEXT))
              .via(app.aggregate(STATE, () -> "", RitsemOperators::append));
      case TUMBLING, HOPPING ->
          app.aggregateWindows(
                  TimeWindows.hopping(size, advance, grace),
                  Aggregation.of(STATE, () -> "", RitsemOperators::append),
                  late(app))
              .map(RitsemOperators::showWindow);
      case SESSION ->
          app.aggregateSessions(
                  new SessionWindows(size, grace),
                  Aggregation.of(STATE, () -> "", RitsemOperators::append),
                  String::concat,
                  late(app))
              .map(RitsemOperators::showWindow);
      case TABLE_INNER, TABLE_LEFT ->
          app.joinTable(STATE, app.source(RIGHT), RitsemOperators::pair);
      case GLOBAL_INNER, GLOBAL_LEFT ->
          app.joinGlobalTable(RIGHT, (key, value) -> newKey(key), RitsemOperators::pair);
      case STREAM_INNER, STREAM_LEFT, STREAM_OUTER ->
          app.joinStream(
                  new JoinState<>("state", TEXT, TEXT, TEXT),
                  app.source(RIGHT),
                  new JoinWindow(size, grace),
                  late(app).contramap(RitsemOperators::showPair))
              .map(RitsemOperators::showPair);
    };
  }

  /** Inner and left joins are filters on the results. */
  private static boolean keeps(Kind kind, String result) {
    return switch (kind) {
      case TABLE_INNER, GLOBAL_INNER, STREAM_INNER -> !result.contains("null");
      case STREAM_LEFT -> !result.startsWith("null");
      default -> true;
    };
  }

  private static Sink<Keyed<String, String>, NotUsed> late(Topology app) {
    return app.sink(OUT).contramap(record -> record.withKey("late " + record.key()));
  }

  private static String newKey(String key) {
    return key.equals("a") ? "b" : "a";
  }

  private static String append(String all, String value) {
    return all + "+" + value;
  }

  private static String pair(String left, Optional<String> right) {
    return left + "&" + right.orElse("null");
  }

  private static Keyed<String, String> showPair(Keyed<String, Joined<String, String>> record) {
    return record.withValue(pair(record.value().left().orElse("null"), record.value().right()));
  }

  private static Keyed<String, String> showWindow(Keyed<String, Windowed<String>> record) {
    Windowed<String> window = record.value();
    return record.withValue(window.startMs() + "-" + window.endMs() + " " + window.result());
  }

  private static Topic<String, String> topic(String name) {
    return new Topic<>(name, TEXT, TEXT);
  }
}
