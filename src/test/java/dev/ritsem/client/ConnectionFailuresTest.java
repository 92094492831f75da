package dev.ritsem.client;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What streams do when connections break, hang or cannot be made. */
@Tag("pre-merge")
class ConnectionFailuresTest {
  private static final long WAIT_SECONDS = 60;

  private ActorSystem system;
  private FakeBroker broker;

  @BeforeEach
  void start() throws IOException {
    system =
        ActorSystem.create(
            "failures",
            ConfigFactory.parseString("akka.loglevel = OFF, akka.stdout-loglevel = OFF")
                .withFallback(ConfigFactory.load()));
    broker = new FakeBroker();
    broker.cluster().createTopic("t", 3);
  }

  @AfterEach
  void stop() throws Exception {
    broker.close();
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  private ProducerSettings<String, String> producing() {
    return ProducerSettings.create(new StringSerializer(), new StringSerializer())
        .withBootstrapServers(broker.servers())
        .with(ProducerKeys.BATCH_SIZE, 500);
  }

  private ConsumerSettings<String, String> consuming() {
    return ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
        .withBootstrapServers(broker.servers());
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void brokenConnectionsLoseAndDuplicateNoRecords() throws Exception {
    int count = 20_000;
    var sent =
        Source.range(0, count - 1)
            .map(i -> new ProducerRecord<String, String>("t", 0, null, "v" + i))
            .wireTap(record -> {
              if (record.value().endsWith("777")) {
                broker.cutConnections();
              }
            })
            .runWith(Producer.sink(producing()), system);
    var read =
        Consumer.plainSource(consuming(), Subscriptions.topics("t").startingAt(StartAt.earliest()))
            .map(ConsumerRecord::value)
            .take(count)
            .runWith(Sink.<String>seq(), system);

    get(sent);
    List<String> values = get(read);
    assertThat(new HashSet<>(values)).hasSize(count);
    assertThat(values)
        .containsExactlyElementsOf(IntStream.range(0, count).mapToObj(i -> "v" + i).toList());
  }

  @Test
  void aBrokerWithoutResponseIsSkippedAndRetriedLater() throws Exception {
    broker.silent(true);
    Queue<ConnectionEvent> events = new ConcurrentLinkedQueue<>();
    var sent =
        Source.single(new ProducerRecord<String, String>("t", "v"))
            .runWith(
                Producer.sink(
                    producing()
                        .with(ConnectionKeys.REQUEST_TIMEOUT_MS, 200)
                        .withConnectionListener(events::add)),
                system);
    await(() ->
        events.stream().anyMatch(event -> event.kind() == ConnectionEvent.Kind.CONNECT_FAILED));
    broker.silent(false);

    get(sent);
    assertThat(events).anyMatch(event -> event.kind() == ConnectionEvent.Kind.CONNECTED);
  }

  @Test
  void streamsWithoutABrokerFailAtTheTimeoutWithTheTriedAddresses() throws Exception {
    String nowhere = "127.0.0.1:" + FreePorts.next();

    assertThatThrownBy(() ->
            get(
                Source.single(new ProducerRecord<String, String>("t", "v"))
                    .runWith(
                        Producer.sink(
                            producing()
                                .withBootstrapServers(nowhere)
                                .with(ConnectionKeys.BROKER_UNAVAILABLE_MAX_MS, 1_500L)),
                        system)))
        .cause()
        .isInstanceOf(BrokersUnavailableException.class)
        .hasMessageContaining(nowhere)
        .hasMessageContaining("refused");
    assertThatThrownBy(() ->
            get(
                Consumer.plainSource(
                        consuming()
                            .withBootstrapServers(nowhere)
                            .with(ConnectionKeys.BROKER_UNAVAILABLE_MAX_MS, 1_500L),
                        Subscriptions.topics("t"))
                    .runWith(Sink.ignore(), system)))
        .cause()
        .isInstanceOf(BrokersUnavailableException.class)
        .hasMessageContaining(nowhere);
  }

  @Test
  void aDamagedBatchFailsTheStreamAndIsNamed() throws Exception {
    TopicPartition partition = new TopicPartition("t", 1);
    get(
        Source.single(new ProducerRecord<String, String>("t", 1, null, "v"))
            .runWith(Producer.sink(producing()), system));
    ByteBuffer stored = broker.cluster().partition(partition).batches.get(0);
    int last = stored.limit() - 1;
    stored.put(last, (byte) ~stored.get(last));

    assertThatThrownBy(() ->
            get(
                Consumer.plainSource(consuming(), Subscriptions.assignmentWithOffset(partition, 0))
                    .runWith(Sink.ignore(), system)))
        .cause()
        .isInstanceOf(KafkaException.class)
        .hasMessageContaining("t-1 at offset 0")
        .hasMessageContaining("checksum");
  }

  @Test
  void nothingFollowsARecordThatCannotBeRead() throws Exception {
    for (String value : List.of("bad", "good")) {
      get(
          Source.single(new ProducerRecord<String, String>("t", 1, null, value))
              .runWith(Producer.sink(producing()), system));
    }
    Queue<String> read = new ConcurrentLinkedQueue<>();
    CompletableFuture<Done> fetched = new CompletableFuture<>();
    CompletableFuture<Done> ended = new CompletableFuture<>();
    Control control =
        Consumer.plainPartitionedSource(
                ConsumerSettings.create(new StringDeserializer(), ConnectionFailuresTest::good)
                    .withBootstrapServers(broker.servers())
                    .with(ConsumerKeys.MAX_PARTITION_FETCH_BYTES, 1),
                Subscriptions.assignmentWithOffset(new TopicPartition("t", 1), 0))
            .to(
                Sink.foreach(partition -> {
                  var _ =
                      fetched
                          .thenCompose(done ->
                              partition
                                  .second()
                                  .runForeach(record -> read.add(record.value()), system))
                          .whenComplete((done, failure) -> ended.complete(Done.getInstance()));
                }))
            .run(system);
    await(() -> get(control.metrics()).fetches() >= 2);

    fetched.complete(Done.getInstance());
    get(ended);
    assertThat(read).isEmpty();
  }

  private static String good(String topic, byte[] value) {
    if (value[0] != 'g') {
      throw new IllegalArgumentException("not good");
    }
    return "good";
  }

  @Test
  void whatASinkTookBeforeItsStreamFailedIsStored() {
    var sent =
        Source.range(0, 100)
            .map(i -> new ProducerRecord<String, String>("t", 2, null, valueBefore(100, i)))
            .runWith(Producer.sink(producing()), system);

    assertThatThrownBy(() -> get(sent)).cause().hasMessage("on purpose");
    assertThat(broker.cluster().partition(new TopicPartition("t", 2)).endOffset()).isEqualTo(100);
  }

  @Test
  void theFailureOfARejectionPolicyIsThatOfTheSink() {
    broker.cluster().maxBatchBytes = 10;
    var sent =
        Source.single(new ProducerRecord<String, String>("t", "v"))
            .runWith(
                Producer.sink(
                    producing()
                        .withRejectionPolicy(rejection -> {
                          throw new IllegalStateException("no decision");
                        })),
                system);

    assertThatThrownBy(() -> get(sent)).cause().hasMessage("no decision");
  }

  private static String valueBefore(int end, int i) {
    if (i == end) {
      throw new IllegalStateException("on purpose");
    }
    return "v" + i;
  }

  @Test
  void aStalledStreamBuffersAtMostItsCredit() throws Exception {
    String value = "x".repeat(1_000);
    get(
        Source.range(0, 4_999)
            .map(i -> new ProducerRecord<String, String>("t", i % 3, null, value))
            .runWith(Producer.sink(producing().withBatchSize(16_384)), system));
    long credit = 500_000;
    var running =
        Consumer.plainSource(
                consuming().withPrefetchBytes(credit),
                Subscriptions.topics("t").startingAt(StartAt.earliest()))
            .toMat(Sink.<ConsumerRecord<String, String>>queue(), Keep.both())
            .run(system);
    assertThat(get(running.second().pull())).isPresent();
    long before = -1;
    ConsumerMetrics now = get(running.first().metrics());
    while (now.fetches() != before) {
      before = now.fetches();
      now =
          get(
              akka.pattern.Patterns.after(
                  java.time.Duration.ofMillis(100),
                  system.scheduler(),
                  system.dispatcher(),
                  () -> running.first().metrics()));
    }

    assertThat(now.bytesBuffered()).isBetween(1L, credit + 20_000);
    for (int i = 1; i < 5_000; i++) {
      assertThat(get(running.second().pull())).isPresent();
    }
    get(running.first().shutdown());
  }
}
