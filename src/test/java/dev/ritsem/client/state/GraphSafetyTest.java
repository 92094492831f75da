package dev.ritsem.client.state;

import static dev.ritsem.client.state.TopologyTest.IN;
import static dev.ritsem.client.state.TopologyTest.NOW;
import static dev.ritsem.client.state.TopologyTest.SETTINGS;
import static dev.ritsem.client.state.TopologyTest.SUMS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.DeadLetters;
import dev.ritsem.client.serde.SchemaPendingException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Graphs that could drop records without a trace must fail instead. */
class GraphSafetyTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();
  private static final Topic<String, Long> OUT = Topic.json("out", Long.class);

  @AfterAll
  static void stop() {
    akka.testkit.javadsl.TestKit.shutdownActorSystem(SYSTEM);
  }

  @Test
  void aCancelledSourceFails() {
    assertFails(
        "was cancelled",
        app -> app.add(app.source(IN).takeWhile(record -> false).to(app.sink(OUT))));
  }

  @Test
  void aFailedOperatorCannotBeRecoveredOrResumed() {
    assertFails(
        "/ by zero",
        app ->
            app.add(
                app.source(IN)
                    .via(app.aggregate(SUMS, () -> 0L, (sum, value) -> value / sum))
                    .recoverWith(RuntimeException.class, Source::empty)
                    .to(app.sink(OUT))
                    .addAttributes(
                        ActorAttributes.withSupervisionStrategy(
                            Supervision.getResumingDecider()))));
  }

  @Test
  void statefulStagesOfAkkaAreRejected() {
    Flow<Keyed<String, Long>, Keyed<String, Long>, NotUsed> flow = Flow.create();
    Map.of(
            "throttle", flow.throttle(2, Duration.ofSeconds(1)),
            "statefulMap",
                flow.statefulMap(
                    () -> 0, Pair::create, any -> Optional.<Keyed<String, Long>>empty()),
            "statefulMapConcat", flow.<Keyed<String, Long>>statefulMapConcat(() -> List::of),
            "zipWithIndex", flow.zipWithIndex().map(Pair::first),
            "reduce", flow.reduce((one, other) -> other).async(),
            "take", flow.take(1))
        .forEach((name, stage) ->
            assertRejected(name, app -> app.add(app.source(IN).via(stage).to(app.sink(OUT)))));
  }

  @Test
  void aSegmentCannotWaitForItself() {
    assertRejected(
        "repartition step too",
        app ->
            app.add(
                app.source(IN)
                    .via(app.repartition("again", IN.keys(), IN.values()))
                    .merge(app.source(IN))
                    .to(app.sink(OUT))));
  }

  @Test
  void anElementWithAnotherTimestampIsRejectedByAnOperator() {
    assertFails(
        "Topic.withEventTime",
        app ->
            app.add(
                app.source(IN)
                    .map(record -> record.withTimestamp(0))
                    .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                    .to(app.sink(OUT))));
  }

  @Test
  void aForgottenGraphFails() {
    assertRejected(
        "must be part of a graph",
        app -> {
          app.add(app.source(IN).to(app.sink(OUT)));
          app.source(IN).to(app.sink(OUT));
        });
  }

  @Test
  void aSinkInASubstreamFails() {
    assertRejected(
        "outside of substreams",
        app ->
            app.add(app.source(IN).alsoTo(app.sink(OUT)).groupBy(9, Keyed::key).to(app.sink(OUT))));
  }

  @Test
  void aForeignSinkMustReportItsCompletion() {
    Sink<Keyed<String, Long>, CompletionStage<Done>> failing =
        Flow.<Keyed<String, Long>>create()
            .grouped(100)
            .async()
            .toMat(
                Sink.foreachAsync(
                    1,
                    all -> CompletableFuture.failedFuture(new IllegalStateException("injected"))),
                Keep.right());
    assertFails("cannot tell when", app -> app.add(app.source(IN).to(failing)));
    assertFails("injected", app -> app.add(app.source(IN).toMat(failing, Keep.right())));
  }

  @Test
  void aSinkForDivertedRecordsDoesNotEndAGraph() {
    assertFails(
        "cannot tell when",
        app ->
            app.add(
                app.source(IN, app.sink(Topic.ofBytes("unreadable"))).async().to(Sink.ignore())));
  }

  @Test
  void anOperatorInTwoGraphsFails() {
    assertRejected(
        "appears twice",
        app -> {
          var sums = app.source(IN).via(app.aggregate(SUMS, () -> 0L, Long::sum));
          app.add(sums.to(app.sink(OUT)));
          app.add(sums.to(app.sink(OUT)));
        });
  }

  @Test
  void anUnreadableRecordFailsOrIsDiverted() {
    Topic<String, Long> asJson = Topic.json(IN.name(), Long.class);
    Topic<byte[], byte[]> unreadable = Topic.ofBytes("unreadable");
    assertFails("offset 0 of in-0", app -> app.add(app.source(asJson).to(app.sink(OUT))));

    TopologyDriver driver =
        withInput(app -> app.add(app.source(asJson, app.sink(unreadable)).to(app.sink(OUT))));
    driver.commit();

    assertThat(driver.output(unreadable))
        .hasSize(3)
        .allSatisfy(record ->
            assertThat(record.headers()).extracting(Header::key).contains(DeadLetters.OFFSET));
  }

  @Test
  void aPendingSchemaDelaysTheRecordInsteadOfDivertingIt() {
    AtomicInteger calls = new AtomicInteger();
    Topic<String, Long> registered =
        new Topic<>(
            IN.name(),
            IN.keys(),
            Serdes.serdeFrom(
                IN.values().serializer(),
                (topic, bytes) -> {
                  if (calls.incrementAndGet() == 3) {
                    throw new SchemaPendingException(CompletableFuture.completedFuture(1));
                  }
                  return IN.values().deserializer().deserialize(topic, bytes);
                }));
    TopologyDriver driver =
        withInput(app ->
            app.add(
                app.source(registered, Sink.ignore())
                    .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                    .to(app.sink(OUT))));

    driver.commit();

    assertThat(driver.output(OUT)).extracting(Keyed::value).containsExactly(1L, 3L, 6L);
  }

  @Test
  void theTraceContextPassesRepartitioningAndAggregation() {
    List<Header> trace = List.of(new RecordHeader("traceparent", new byte[] {1}));
    TopologyDriver driver =
        withInput(app ->
            app.add(
                app.source(IN)
                    .via(app.repartition("keys", IN.keys(), IN.values()))
                    .via(app.aggregate(SUMS, () -> 0L, Long::sum))
                    .to(app.sink(OUT))));
    driver.send(IN, new Keyed<>("a", 4L, 4, trace));

    driver.commit();

    assertThat(driver.output(OUT)).last().isEqualTo(new Keyed<>("a", 10L, 4, trace));
  }

  private static void assertFails(String message, Consumer<Topology> application) {
    TopologyDriver driver = withInput(application);
    assertThatThrownBy(driver::commit).hasMessageContaining(message);
    assertThat(driver.output(OUT)).isEmpty();
  }

  private static void assertRejected(String message, Consumer<Topology> application) {
    assertThatThrownBy(() -> withInput(application))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  private static TopologyDriver withInput(Consumer<Topology> application) {
    TopologyDriver driver = new TopologyDriver(SETTINGS, application, NOW, SYSTEM);
    LongStream.of(1, 2, 3).forEach(value -> driver.send(IN, "a", value, value));
    return driver;
  }
}
