package dev.ritsem.client.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Producer;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.testkit.RitsemCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** One test's application on a shared node: its topics, and the instances that it has started. */
final class StateTestApplication implements AutoCloseable {
  static final State<String, Long> SUMS = State.json("sums", Long.class);
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  final Topic<String, Long> in;
  final Topic<String, Long> out;
  final StateSettings settings;

  private final RitsemCluster cluster;
  private final List<StatefulApplication> instances = new ArrayList<>();

  StateTestApplication(RitsemCluster cluster, int partitions) {
    this(
        cluster,
        Topic.json(cluster.createTopic(partitions), Long.class),
        Topic.json(cluster.createTopic(1), Long.class));
  }

  private StateTestApplication(
      RitsemCluster cluster, Topic<String, Long> in, Topic<String, Long> out) {
    this.cluster = cluster;
    this.in = in;
    this.out = out;
    this.settings =
        StateSettings.create("app-" + in.name())
            .withBootstrapServers(cluster.bootstrapServers())
            .withProperty("heartbeat.interval.ms", "100")
            .withProperty("commit.interval.ms", "10")
            .withProperty("idle.timeout.ms", "500");
  }

  /** The same application on a cluster that has copies of its topics. */
  StateTestApplication on(RitsemCluster other) {
    return new StateTestApplication(other, in, out);
  }

  Topic<String, Long> topic(int partitions) {
    return Topic.json(cluster.createTopic(partitions), Long.class);
  }

  String changelog() {
    return settings.applicationId() + "-state-changelog";
  }

  /** Emits the running sum of each key. */
  void sums(Topology app) {
    app.add(app.source(in).via(app.aggregate(SUMS, () -> 0L, Long::sum)).to(app.sink(out)));
  }

  StatefulApplication start() {
    return start(settings, this::sums);
  }

  StatefulApplication start(StateSettings chosen, Consumer<Topology> application) {
    StatefulApplication instance = StatefulApplication.start(chosen, application, cluster.system());
    instances.add(instance);
    return instance;
  }

  void send(String key, long value) {
    send(in, List.of(new Keyed<>(key, value, 1)));
  }

  <K, V> void send(Topic<K, V> topic, List<Keyed<K, V>> records) {
    send(topic, records, key -> null);
  }

  <K, V> void send(
      Topic<K, V> topic, List<Keyed<K, V>> records, Function<K, @Nullable Integer> partitions) {
    get(
        Source.from(records)
            .map(record ->
                new ProducerRecord<>(
                    topic.name(),
                    partitions.apply(record.key()),
                    record.timestampMs(),
                    record.key(),
                    record.value()))
            .runWith(
                Producer.sink(
                    cluster.producerSettings(
                        topic.keys().serializer(), topic.values().serializer())),
                cluster.system()));
  }

  /** Waits for the first committed results. */
  List<String> results(int count) {
    return get(
        dev.ritsem.client.Consumer.plainSource(
                cluster
                    .consumerSettings(out.keys().deserializer(), out.values().deserializer())
                    .withProperty("isolation.level", "read_committed"),
                Subscriptions.topics(out.name()).startingAt(StartAt.earliest()))
            .take(count)
            .map(record -> record.key() + "=" + record.value())
            .runWith(Sink.seq(), cluster.system()));
  }

  static void awaitTasks(StatefulApplication instance, TaskStatus.Phase... phases) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(instance.tasks())
                .extracting(TaskStatus::phase)
                .containsExactlyInAnyOrder(phases));
  }

  static void assertFails(StatefulApplication instance, String... messageParts) {
    assertThatThrownBy(() -> get(instance.completion())).hasMessageContainingAll(messageParts);
  }

  static <T> T get(CompletionStage<T> result) {
    return result
        .toCompletableFuture()
        .copy()
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  @Override
  public void close() {
    instances.stream()
        .filter(instance -> !instance.completion().toCompletableFuture().isDone())
        .forEach(instance -> get(instance.shutdown()));
  }
}
