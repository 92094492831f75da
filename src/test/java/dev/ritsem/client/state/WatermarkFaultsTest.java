package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.TIMEOUT;
import static dev.ritsem.client.state.StateTestApplication.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.Producer;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.state.FaultyConnector.Fault;
import dev.ritsem.client.state.FaultyConnector.Point;
import dev.ritsem.client.state.RandomApplication.Input;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The graphs of {@link WatermarkSimulationTest} on a real node, with the default settings. One of
 * three instances is killed and one is paused, each in a commit, and all lose messages.
 */
@RitsemTest(
    settings = {
      "group.streams.initial.rebalance.delay.ms=0",
      "group.streams.min.heartbeat.interval.ms=500",
      "group.streams.heartbeat.interval.ms=500",
      "group.streams.min.session.timeout.ms=3000",
      "group.streams.session.timeout.ms=3000"
    })
class WatermarkFaultsTest {
  private static final int CONCURRENT_RUNS = 6;
  private static final List<ApiKeys> COMMIT =
      List.of(ApiKeys.PRODUCE, ApiKeys.TXN_OFFSET_COMMIT, ApiKeys.END_TXN);

  @Test
  @Tag("pre-merge")
  void theOutputEqualsTheModel(RitsemCluster cluster) {
    run(cluster, Integer.getInteger("ritsem.simulation.seeds", 3));
  }

  @Test
  @Tag("nightly")
  @Timeout(1_800)
  void theOutputEqualsTheModelInManyRuns(RitsemCluster cluster) {
    run(cluster, 60);
  }

  private void run(RitsemCluster cluster, int seeds) {
    ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_RUNS);
    try {
      Map<Long, CompletableFuture<?>> runs = new HashMap<>();
      Seeds.forEach(
          getClass(),
          seeds,
          seed -> runs.put(seed, CompletableFuture.runAsync(() -> runOne(cluster, seed), threads)));
      Seeds.forEach(getClass(), seeds, seed -> Objects.requireNonNull(runs.get(seed)).join());
    } finally {
      threads.shutdownNow();
    }
  }

  private static void runOne(RitsemCluster cluster, long seed) {
    long nowMs = System.currentTimeMillis() / 1_000 * 1_000;
    RandomApplication app = new RandomApplication(seed, nowMs - RandomApplication.SETTLING_MS, 0);
    Stream.concat(app.sources().stream(), Stream.of(app.out, app.late))
        .forEach(topic -> cluster.createTopic(topic.name(), app.partitions, 0, Map.of()));
    List<Input> inputs = new ArrayList<>(app.inputs());
    // All other partitions must follow this one by being idle.
    inputs.add(new Input(app.sources().get(0), 0, new Keyed<>("end", 0L, nowMs), nowMs));
    send(cluster, app.out, inputs);
    Random random = Seeds.random(seed);
    List<FaultyConnector> networks =
        Stream.generate(() -> network(cluster, random)).limit(3).toList();
    List<StatefulApplication> instances = new ArrayList<>();
    try {
      for (Fault fault : List.of(Fault.KILL, Fault.PAUSE)) {
        FaultyConnector network = networks.get(instances.size());
        // The first commit is that of a takeover.
        var first = network.inject(Fault.LOSE, new Point(ApiKeys.TXN_OFFSET_COMMIT, false));
        instances.add(start(cluster, app, network));
        get(first);
        get(network.inject(fault, new Point(COMMIT.get(random.nextInt(3)), random.nextBoolean())));
      }
      instances.add(start(cluster, app, networks.get(2)));
      await().atMost(TIMEOUT).until(() -> !instances.get(2).tasks().isEmpty());
      networks.get(1).resume();

      List<Keyed<String, Long>> expected = app.expected();
      await()
          .atMost(TIMEOUT.multipliedBy(2))
          .pollInterval(Duration.ofSeconds(1))
          .until(() ->
              read(cluster, app.out).size() >= expected.size()
                  || !read(cluster, app.late).isEmpty());
      get(instances.get(1).shutdown());
      get(instances.get(2).shutdown());

      assertThat(read(cluster, app.late)).as("late records of %s", app).isEmpty();
      assertThat(read(cluster, app.out))
          .as("%s", app)
          .containsExactlyInAnyOrderElementsOf(expected);
    } finally {
      networks.forEach(FaultyConnector::kill);
    }
  }

  private static FaultyConnector network(RitsemCluster cluster, Random random) {
    Random losses = Seeds.random(random.nextLong());
    int percent = random.nextInt(3);
    return new FaultyConnector(cluster.bootstrapServers(), () -> losses.nextInt(100) < percent);
  }

  private static StatefulApplication start(
      RitsemCluster cluster, RandomApplication app, FaultyConnector network) {
    return StatefulApplication.start(
        StateSettings.create(app.id).withConnector(network), app::define, cluster.system());
  }

  private static void send(RitsemCluster cluster, Topic<String, Long> format, List<Input> inputs) {
    get(
        Source.from(inputs)
            .map(one ->
                new ProducerRecord<>(
                    one.topic().name(),
                    one.partition(),
                    one.record().timestampMs(),
                    one.record().key(),
                    one.record().value()))
            .runWith(
                Producer.sink(
                    cluster.producerSettings(
                        format.keys().serializer(), format.values().serializer())),
                cluster.system()));
  }

  private static List<Keyed<String, Long>> read(RitsemCluster cluster, Topic<String, Long> topic) {
    return get(
        Consumer.plainSource(
                cluster
                    .consumerSettings(topic.keys().deserializer(), topic.values().deserializer())
                    .withProperty("isolation.level", "read_committed"),
                Subscriptions.topics(topic.name())
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .map(record -> new Keyed<>(record.key(), record.value(), record.timestamp()))
            .runWith(Sink.seq(), cluster.system()));
  }
}
