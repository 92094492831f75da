package dev.ritsem.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.KeyedTopic.Stored;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.testkit.Link;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RitsemTest
class KeyedTopicTest {
  private static final String TOPIC = "indexed";

  private RitsemCluster cluster;
  private ProducerSettings<String, String> settings;

  @BeforeAll
  static void createTopic(RitsemCluster cluster) {
    cluster.createTopic(
        TOPIC, 2, 1, Map.of("ritsem.key.index", "true", "max.message.bytes", "200000"));
  }

  @BeforeEach
  void connect(RitsemCluster cluster) {
    this.cluster = cluster;
    this.settings = cluster.producerSettings(new StringSerializer(), new StringSerializer());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsRangesAcrossPages(boolean inProcess) {
    String key = "pages-" + inProcess;
    List<String> values = IntStream.rangeClosed(1, 1500).mapToObj(Integer::toString).toList();
    try (var topic =
        open(TOPIC, inProcess ? settings.withConnector(cluster.inProcess()) : settings)) {
      assertThat(get(topic.last(key))).isEmpty();
      assertThat(get(topic.append(key, 0, values)).lastSequence()).isEqualTo(1500);

      assertThat(read(topic, key, 0, Long.MAX_VALUE)).isEqualTo(values);
      assertThat(read(topic, key, 7, 8)).containsExactly("7", "8");
      assertThat(read(topic, key, 1501, 2000)).isEmpty();
      assertThat(get(topic.last(key)).map(Stored::value)).contains("1500");
    }
  }

  @Test
  @SuppressWarnings("NullAway") // As in Kafka, a generic value can be null.
  void aRecordCanBeAppendedAgainWithItsHeadersAndANullValue() {
    try (var topic = open(TOPIC, settings)) {
      get(
          topic.appendEntries(
              "copy",
              0,
              List.of(new Entry<>(null, List.of(new RecordHeader("h", new byte[] {1}))))));
      Stored<String> first = get(topic.last("copy")).orElseThrow();
      get(
          topic.appendEntries(
              "copy", 1, List.of(new Entry<>(first.value(), List.of(first.headers().toArray())))));

      Stored<String> copy = get(topic.last("copy")).orElseThrow();
      assertThat(copy.sequence()).isEqualTo(2);
      assertThat(copy.value()).isNull();
      assertThat(copy.headers().lastHeader("h").value()).containsExactly(1);
    }
  }

  @Test
  void eachKeyHasOneWinnerAndAnOversizedAppendFailsAlone() {
    var topic = open(TOPIC, settings.withBatchSize(1_000_000));
    get(topic.lastSequence("large"));
    var outcomes =
        IntStream.range(0, 301)
            .mapToObj(i ->
                i == 150
                    ? topic.append("large", 0, List.of("x".repeat(300_000)))
                    : topic.append("race-" + i % 100, 0, List.of("a", "b")))
            .map(append ->
                append.handle((stored, failure) -> failure == null ? stored : failure.getCause()))
            .toList();
    get(topic.closeAsync());

    assertThat(
            outcomes.stream()
                .collect(
                    Collectors.groupingBy(
                        outcome -> get(outcome).getClass().getSimpleName(), Collectors.counting())))
        .isEqualTo(
            Map.of(
                "Appended",
                100L,
                "SequenceConflictException",
                200L,
                "RecordTooLargeException",
                1L));
    assertThatThrownBy(() -> get(topic.lastSequence("late"))).hasMessageContaining("closed");
  }

  @Test
  void aTopicThatWouldIgnoreTheConditionIsRefused(@TestTopic String ordinary) {
    try (var topic = open(ordinary, settings)) {
      assertThatThrownBy(() -> get(topic.append("a", 0, List.of("1"))))
          .hasCauseInstanceOf(InvalidTopicException.class);
    }
  }

  @Test
  void theWaitForATopicIsBounded() {
    try (var topic = open("missing", settings.with(ProducerKeys.MAX_BLOCK_MS, 50L))) {
      assertThatThrownBy(() -> get(topic.append("a", 0, List.of("1"))))
          .hasCauseInstanceOf(TimeoutException.class);
    }
  }

  @Test
  void memoryIsBoundedAndReleased() {
    try (var topic = open(TOPIC, settings.withBufferMemory(1))) {
      cluster.link(1, Link.Kind.CLIENTS).cut();
      var first = topic.append("memory", 0, List.of("1"));
      assertThatThrownBy(() -> get(topic.append("other", 0, List.of("1"))))
          .hasCauseInstanceOf(BufferExhaustedException.class);
      cluster.restore();
      get(first);

      assertThat(get(topic.lastSequence("other"))).isZero();
    }
  }

  @Test
  void aSerializerMayWaitForItsSchema() {
    CompletableFuture<String> schema = new CompletableFuture<>();
    Serializer<String> waiting =
        (name, value) -> {
          if (!schema.isDone()) {
            throw new SchemaPendingException(schema);
          }
          return value.getBytes(UTF_8);
        };
    try (var topic = open(TOPIC, cluster.producerSettings(new StringSerializer(), waiting))) {
      var append = topic.append("schema", 0, List.of("1"));
      schema.complete("found");

      assertThat(get(append).lastSequence()).isEqualTo(1);
    }
  }

  private KeyedTopic<String, String> open(String topic, ProducerSettings<String, String> chosen) {
    return KeyedTopic.create(topic, chosen, new StringDeserializer(), cluster.system());
  }

  private List<String> read(KeyedTopic<String, String> topic, String key, long from, long to) {
    return get(topic.read(key, from, to).map(Stored::value).runWith(Sink.seq(), cluster.system()));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
