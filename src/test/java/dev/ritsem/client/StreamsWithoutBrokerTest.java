package dev.ritsem.client;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.RestartSettings;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streams whose client never reached a broker. */
@Timeout(120)
class StreamsWithoutBrokerTest {
  private static final long WAIT_SECONDS = 60;
  private static final CompletableFuture<Void> CLOSED = CompletableFuture.completedFuture(null);

  private static ActorSystem system;

  @BeforeAll
  static void start() {
    system =
        ActorSystem.create(
            "nowhere",
            ConfigFactory.parseString("akka.loglevel = OFF, akka.stdout-loglevel = OFF")
                .withFallback(ConfigFactory.load()));
  }

  @AfterAll
  static void stop() throws Exception {
    system.terminate();
    get(system.getWhenTerminated());
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  /** Never answers. */
  private record Silent(CompletableFuture<Void> closed) implements Transport {
    @Override
    public CompletionStage<ApiMessage> send(
        BrokerAddress broker,
        ConnectionPurpose lane,
        ApiKeys api,
        ApiMessage request,
        short highestVersion) {
      return new CompletableFuture<>();
    }

    @Override
    public List<BrokerAddress> bootstrap() {
      return List.of(new BrokerAddress(BrokerAddress.UNKNOWN_ID, "localhost", 9092));
    }

    @Override
    public void listen(java.util.function.Consumer<TransportEvent> listener) {}

    @Override
    public CompletionStage<Void> close() {
      return closed;
    }
  }

  private static Transport refuse() {
    throw new IllegalStateException("no file with keys");
  }

  private static Source<ConsumerRecord<String, String>, Control> reading(
      TransportConnector connector) {
    return Consumer.plainSource(
        ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
            .withConnector(connector),
        Subscriptions.topics("t"));
  }

  private static ProducerSettings<String, String> producing(TransportConnector connector) {
    return ProducerSettings.create(new StringSerializer(), new StringSerializer())
        .withConnector(connector);
  }

  @Test
  void aSinkThatCannotUseItsSettingsSaysWhy() {
    assertThatThrownBy(() ->
            get(
                Source.single(new ProducerRecord<>("t", "k", "v"))
                    .runWith(Producer.sink(producing(options -> refuse())), system)))
        .cause()
        .hasMessage("no file with keys");
  }

  @Test
  void aSourceThatCannotUseItsSettingsIsShutDown() throws Exception {
    Control control = reading(options -> refuse()).to(Sink.ignore()).run(system);

    assertThat(get(control.isShutdown())).isEqualTo(Done.getInstance());
  }

  @Test
  void aSourceIsControlledWhileTheConnectionsOfTheOneBeforeAreBeingClosed() throws Exception {
    AtomicInteger lives = new AtomicInteger();
    CompletableFuture<Void> slow = new CompletableFuture<>();
    Control control =
        Consumer.restartingSource(
                RestartSettings.create(Duration.ofMillis(1), Duration.ofMillis(1), 0),
                () ->
                    lives.incrementAndGet() == 1
                        ? reading(options -> new Silent(slow))
                            .merge(Source.failed(new IllegalStateException("on purpose")))
                        : reading(options -> new Silent(CLOSED)))
            .to(Sink.ignore())
            .run(system);
    await(() -> lives.get() == 2);

    await(() -> control.metrics().toCompletableFuture().get(1, TimeUnit.SECONDS) != null);
    slow.complete(null);
    get(control.shutdown());
  }
}
