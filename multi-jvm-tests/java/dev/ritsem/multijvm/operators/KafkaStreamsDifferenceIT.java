package dev.ritsem.multijvm.operators;

import static dev.ritsem.multijvm.operators.OperatorScenario.LEFT;
import static dev.ritsem.multijvm.operators.OperatorScenario.RIGHT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.Seed;
import dev.ritsem.multijvm.operators.OperatorScenario.Input;
import dev.ritsem.multijvm.operators.OperatorScenario.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The results of Ritsem's windows and joins, compared with those of Kafka Streams 4.4.0. Random
 * inputs must give equal results, apart from the intended differences, each of which has its own
 * test. Aggregates list their values, so they also show the order of processing.
 */
@Tag("nightly")
class KafkaStreamsDifferenceIT {
  private static final int SCENARIOS = 100;
  private static final ActorSystem SYSTEM = ActorSystem.create();

  /** Kafka Streams needs a further record to close the windows of a join. */
  private static final Input END = new Input(LEFT, "end", "end", 50_000);

  @TempDir static Path directory;

  private final Random random = new Random(Seed.chosen());

  @AfterAll
  static void stop() {
    TestKit.shutdownActorSystem(SYSTEM);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "STREAM_.*")
  void aggregationsAndTableJoinsAgree(Kind kind) throws IOException {
    List<OperatorScenario> scenarios = randomScenarios(kind).toList();
    List<List<String>> expected = kafkaStreams(scenarios);
    assertThat(expected).anyMatch(results -> !results.isEmpty());
    for (int i = 0; i < SCENARIOS; i++) {
      assertThat(comparable(kind, ritsem(scenarios.get(i))))
          .as(describe(scenarios.get(i)))
          .containsExactlyInAnyOrderElementsOf(comparable(kind, expected.get(i)));
    }
  }

  /**
   * Omits the late records, which Kafka Streams drops, and the timestamps that are meant to differ.
   */
  private static List<String> comparable(Kind kind, List<String> results) {
    boolean timestampsDiffer =
        kind == Kind.REKEYED_AGGREGATE || kind == Kind.TUMBLING || kind == Kind.HOPPING;
    return results.stream()
        .filter(result -> !result.startsWith("late "))
        .map(result -> timestampsDiffer ? result.replaceFirst(" @.*", "") : result)
        .toList();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "STREAM_.*")
  void streamJoinsAgreeOnRecordsThatAreNotLate(Kind kind) throws IOException {
    List<OperatorScenario> scenarios =
        randomScenarios(kind).map(KafkaStreamsDifferenceIT::withoutLastMillisecond).toList();
    List<List<String>> results =
        kafkaStreams(scenarios.stream().map(KafkaStreamsDifferenceIT::withoutLate).toList());
    for (int i = 0; i < SCENARIOS; i++) {
      OperatorScenario join = scenarios.get(i);
      List<String> expected = new ArrayList<>(results.get(i));
      join.inputs().forEach(input -> applyDifferences(join, input, expected));
      assertThat(ritsem(join)).as(describe(join)).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  /** How much later a record could have arrived without being late. */
  private static long remainingMs(OperatorScenario join, Input input) {
    return join.sizeMs() + join.graceMs() - join.delayMs(input);
  }

  private static OperatorScenario withoutLastMillisecond(OperatorScenario join) {
    return join.withInputs(
        join.inputs().stream().filter(input -> remainingMs(join, input) != 0).toList());
  }

  private static OperatorScenario withoutLate(OperatorScenario join) {
    return join.withInputs(
        join.inputs().stream().filter(input -> remainingMs(join, input) >= 0).toList());
  }

  /**
   * Adds a late record to the results of Kafka Streams, or corrects whether a record is reported
   * alone before its partner arrives. Kafka Streams does that sometimes before and sometimes after
   * the grace period ends.
   */
  private static void applyDifferences(OperatorScenario join, Input input, List<String> results) {
    if (remainingMs(join, input) < 0) {
      results.add("late " + alone(input));
      return;
    }
    Optional<Input> firstPartner =
        join.inputs().stream()
            .filter(other ->
                !other.topic().equals(input.topic()) && Objects.equals(other.key(), input.key()))
            .filter(other -> Math.abs(other.timeMs() - input.timeMs()) <= join.sizeMs())
            .filter(other -> remainingMs(join, other) >= 0)
            .findFirst();
    long afterWindowMs =
        firstPartner
            .map(partner -> join.streamTimeMs(partner) - input.timeMs() - join.sizeMs())
            .orElse(0L);
    boolean isOuterSide =
        join.kind() == Kind.STREAM_OUTER
            || (join.kind() == Kind.STREAM_LEFT && input.topic().equals(LEFT));
    if (isOuterSide && afterWindowMs > 0) {
      results.remove(alone(input));
      if (afterWindowMs > join.graceMs()) {
        results.add(alone(input));
      }
    }
  }

  private static String alone(Input input) {
    String pair = input.topic().equals(LEFT) ? input.value() + "&null" : "null&" + input.value();
    return input.key() + " " + pair + " @" + input.timeMs();
  }

  /** Ritsem's timestamps never decrease, so no result is late for a window downstream. */
  @Test
  void aTimeWindowHasTheTimestampOfItsEndInsteadOfItsNewestRecord() throws IOException {
    OperatorScenario scenario = scenario(Kind.TUMBLING, left("a", 7), left("b", 2));
    assertThat(kafkaStreams(scenario)).containsExactly("a 0-10 +7 @7", "b 0-10 +2 @2");
    assertThat(ritsem(scenario)).containsExactly("a 0-10 +7 @9", "b 0-10 +2 @9");
  }

  @Test
  void aRunningAggregateHasTheTimestampOfItsInputAndSeesTombstones() throws IOException {
    OperatorScenario scenario =
        scenario(Kind.REKEYED_AGGREGATE, left("a", 7), left("a", 2), new Input(LEFT, "a", null, 8));
    assertThat(kafkaStreams(scenario)).containsExactly("b +7 @7", "b +7+2 @7");
    assertThat(ritsem(scenario)).containsExactly("b +7 @7", "b +7+2 @2", "b +7+2+null @8");
  }

  @Test
  void kafkaStreamsDropsRecordsAfterATimestampInTheFuture() throws IOException {
    OperatorScenario scenario = scenario(Kind.TUMBLING, left("b", 99_999), left("a", 9));
    String future = "b 99990-100000 +99999 @99999";
    assertThat(kafkaStreams(scenario)).containsExactly(future);
    assertThat(ritsem(scenario)).containsExactly("a 0-10 +9 @9", future);
  }

  @Test
  void kafkaStreamsForgetsASessionInItsLastMillisecond() throws IOException {
    OperatorScenario scenario = scenario(Kind.SESSION, left("a", 20), left("b", 35), left("a", 20));
    assertThat(kafkaStreams(scenario)).containsExactly("a 20-20 +20 @20", "b 35-35 +35 @35");
    assertThat(ritsem(scenario)).containsExactly("a 20-20 +20+20 @20", "b 35-35 +35 @35");
  }

  @Test
  void kafkaStreamsLosesAPairInItsLastMillisecond() throws IOException {
    OperatorScenario scenario =
        scenario(Kind.STREAM_INNER, right("a", 10), right("b", 35), left("c", 35), left("a", 20));
    assertThat(kafkaStreams(scenario)).isEmpty();
    assertThat(ritsem(scenario)).containsExactly("a 20&10 @20");
  }

  @Test
  void kafkaStreamsJoinsALateRecordWithOnlySomeOfItsPartners() throws IOException {
    OperatorScenario scenario =
        scenario(
            Kind.STREAM_INNER,
            right("a", 12),
            right("a", 28),
            right("b", 40),
            left("c", 40),
            left("a", 20));
    assertThat(kafkaStreams(scenario)).containsExactly("a 20&28 @28");
    assertThat(ritsem(scenario)).containsExactly("late a 20&null @20");
  }

  @Test
  void kafkaStreamsReportsARecordTwiceIfItArrivesInItsGracePeriod() throws IOException {
    OperatorScenario scenario =
        scenario(Kind.STREAM_LEFT, left("b", 32), left("a", 20), right("b", 33), right("a", 29));
    assertThat(kafkaStreams(scenario))
        .containsExactly("a 20&null @20", "b 32&33 @33", "a 20&29 @29");
    assertThat(ritsem(scenario)).containsExactly("b 32&33 @33", "a 20&29 @29");
  }

  @Test
  void bothReportARecordTwiceIfItsPartnerArrivesAfterItsGracePeriod() throws IOException {
    OperatorScenario scenario =
        scenario(Kind.STREAM_LEFT, left("a", 20), right("b", 36), right("a", 29));
    assertThat(ritsem(scenario))
        .containsExactly("a 20&null @20", "a 20&29 @29")
        .isEqualTo(kafkaStreams(scenario));
  }

  @Test
  void kafkaStreamsDropsRecordsWithoutAKeyAndTombstonesInJoins() throws IOException {
    Input tombstone = new Input(LEFT, "a", null, 2);
    OperatorScenario keyless = scenario(Kind.TUMBLING, new Input(LEFT, null, "1", 1));
    OperatorScenario streams = scenario(Kind.STREAM_LEFT, right("a", 1), tombstone);
    OperatorScenario table = scenario(Kind.TABLE_LEFT, right("a", 1), tombstone);
    OperatorScenario global = scenario(Kind.GLOBAL_LEFT, right("b", 1), tombstone);
    assertThat(kafkaStreams(List.of(keyless, streams, table, global)))
        .hasSize(4)
        .allMatch(List::isEmpty);
    assertThatThrownBy(() -> ritsem(keyless)).hasMessageContaining("needs a key");
    assertThatThrownBy(() -> ritsem(streams)).hasMessageContaining("received a tombstone");
    assertThat(ritsem(table)).containsExactly("a null&1 @2");
    assertThat(ritsem(global)).containsExactly("a null&1 @2");
  }

  /** Windows of 10 ms with a grace period of 5 ms. */
  private static OperatorScenario scenario(Kind kind, Input... inputs) {
    return new OperatorScenario(kind, 10, 10, 5, 0, List.of(inputs));
  }

  private static Input left(String key, long timeMs) {
    return new Input(LEFT, key, Long.toString(timeMs), timeMs);
  }

  private static Input right(String key, long timeMs) {
    return new Input(RIGHT, key, Long.toString(timeMs), timeMs);
  }

  private Stream<OperatorScenario> randomScenarios(Kind kind) {
    return Stream.generate(() -> OperatorScenario.random(kind, random)).limit(SCENARIOS);
  }

  private static String describe(OperatorScenario scenario) {
    return Seed.replay(KafkaStreamsDifferenceIT.class, Seed.chosen()) + "\n" + scenario;
  }

  private List<String> ritsem(OperatorScenario scenario) {
    return RitsemOperators.run(scenario, random, SYSTEM);
  }

  private static List<String> kafkaStreams(OperatorScenario scenario) throws IOException {
    return kafkaStreams(List.of(scenario)).get(0);
  }

  private static List<List<String>> kafkaStreams(List<OperatorScenario> scenarios)
      throws IOException {
    ObjectMapper json = new ObjectMapper();
    Path file = directory.resolve("scenarios.json");
    json.writeValue(
        file.toFile(), scenarios.stream().map(KafkaStreamsDifferenceIT::closed).toList());
    String results =
        ExternalProgram.of("kafka-streams-4.4.0")
            .runSource(
                Checkout.root().resolve("multi-jvm-tests/external/StreamsOperators.java"),
                file.toString())
            .mustSucceed()
            .out();
    return json.readValue(results, new TypeReference<>() {});
  }

  private static OperatorScenario closed(OperatorScenario scenario) {
    return scenario.kind().joinsStreams()
        ? scenario.withInputs(Stream.concat(scenario.inputs().stream(), Stream.of(END)).toList())
        : scenario;
  }
}
