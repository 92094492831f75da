package dev.ritsem.client;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Source;
import akka.stream.testkit.TestSubscriber;
import akka.stream.testkit.javadsl.TestSink;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.internal.transport.InProcessConnector;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.transport.BrokerAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@link dev.ritsem.client.Consumer#shareSource} with a broker in memory, element by element. */
@Timeout(120)
class ShareStreamsTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
  private static ActorSystem system;

  @BeforeAll
  static void start() {
    system =
        ActorSystem.create(
            "share",
            ConfigFactory.parseString(
                    "akka.loglevel = OFF, akka.stdout-loglevel = OFF,"
                        + " akka.test.single-expect-default = 60s")
                .withFallback(ConfigFactory.load()));
  }

  @AfterAll
  static void stop() {
    system.terminate();
  }

  @Test
  void demandDecidesHowMuchIsAcquired() throws Exception {
    try (ShareBroker broker = new ShareBroker(100)) {
      Pair<Control, TestSubscriber.Probe<ShareMessage<String, String>>> run = run(broker);

      run.second().request(1);
      ShareMessage<String, String> first = run.second().requestNext();

      assertThat(first.record().value()).isEqualTo("job 0");
      assertThat(first.record().deliveryCount()).contains((short) 1);
      assertThat(broker.acquired()).isLessThan(4);
      run.first().shutdown().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void theEndReleasesWhatIsNotAcknowledged() throws Exception {
    try (ShareBroker broker = new ShareBroker(3)) {
      Pair<Control, TestSubscriber.Probe<ShareMessage<String, String>>> run = run(broker);
      List<ShareMessage<String, String>> jobs =
          List.of(
              run.second().requestNext(), run.second().requestNext(), run.second().requestNext());
      jobs.get(0).accept().send().toCompletableFuture().get(60, TimeUnit.SECONDS);
      jobs.get(1).reject().send().toCompletableFuture().get(60, TimeUnit.SECONDS);

      run.first().shutdown().toCompletableFuture().get(60, TimeUnit.SECONDS);
      run.second().expectComplete();

      assertThat(broker.isEnded(0)).isTrue();
      assertThat(broker.isEnded(1)).isTrue();
      await(() -> broker.holder(2).isEmpty());
      assertThatThrownBy(() -> jobs.get(2).accept().send().toCompletableFuture().get())
          .hasCauseInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void aStoppedSourceWaitsForItsAcknowledgements() throws Exception {
    try (ShareBroker broker = new ShareBroker(1)) {
      Pair<Control, TestSubscriber.Probe<ShareMessage<String, String>>> run = run(broker);
      ShareMessage<String, String> job = run.second().requestNext();
      var stopped = run.first().stop().toCompletableFuture();
      run.second().expectComplete();

      List<Acknowledger.Result> results =
          Source.single(job.accept())
              .via(Acknowledger.flow())
              .runWith(akka.stream.javadsl.Sink.seq(), system)
              .toCompletableFuture()
              .get(60, TimeUnit.SECONDS);

      stopped.get(60, TimeUnit.SECONDS);
      assertThat(results).singleElement().matches(result -> result.failure().isEmpty());
      assertThat(broker.isEnded(0)).isTrue();
    }
  }

  @Test
  void aSecondAcknowledgementFailsAlone() throws Exception {
    try (ShareBroker broker = new ShareBroker(1)) {
      Pair<Control, TestSubscriber.Probe<ShareMessage<String, String>>> run = run(broker);
      ShareMessage<String, String> job = run.second().requestNext();

      List<Acknowledger.Result> results =
          Source.from(List.of(job.accept(), job.reject()))
              .via(Acknowledger.flow())
              .runWith(akka.stream.javadsl.Sink.seq(), system)
              .toCompletableFuture()
              .get(60, TimeUnit.SECONDS);

      assertThat(results.get(0).failure()).isEmpty();
      assertThat(results.get(1).failure()).containsInstanceOf(InvalidRecordStateException.class);
      run.first().shutdown().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void aRecordThatCannotBeDeserialisedFailsTheStreamAndIsReleased() throws Exception {
    try (ShareBroker broker = new ShareBroker(1)) {
      Pair<Control, TestSubscriber.Probe<ShareMessage<String, Long>>> run =
          run(broker, new LongDeserializer());
      run.second().request(1);

      assertThat(run.second().expectError()).isInstanceOf(RecordDeserializationException.class);
      await(() -> broker.holder(0).isEmpty());
    }
  }

  @Test
  void aShareGroupHasTopicsAndNoPositions() throws Exception {
    ConsumerSettings<String, String> settings =
        ConsumerSettings.create(new StringDeserializer(), new StringDeserializer());
    Subscription topics = Subscriptions.topics("jobs");
    assertThatThrownBy(() -> dev.ritsem.client.Consumer.shareSource(settings, topics))
        .hasMessageContaining("group.id");
    assertThatThrownBy(() ->
            dev.ritsem.client.Consumer.shareSource(
                settings.withGroupId("workers"), topics.startingAt(StartAt.earliest())))
        .hasMessageContaining("share.auto.offset.reset");
    try (ShareBroker broker = new ShareBroker(1)) {
      Control control = run(broker).first();
      assertThatThrownBy(() -> control.positions().toCompletableFuture().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(UnsupportedOperationException.class);
      control.shutdown().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  private static Pair<Control, TestSubscriber.Probe<ShareMessage<String, String>>> run(
      ShareBroker broker) {
    return run(broker, new StringDeserializer());
  }

  private static <V> Pair<Control, TestSubscriber.Probe<ShareMessage<String, V>>> run(
      ShareBroker broker, Deserializer<V> values) {
    return dev.ritsem.client.Consumer.shareSource(
            ConsumerSettings.create(new StringDeserializer(), values)
                .withGroupId("workers")
                .withConnector(new InProcessConnector(broker)),
            Subscriptions.topics("jobs"))
        .toMat(TestSink.create(system), Keep.both())
        .run(system);
  }

  /** A broker with a share group of one partition. */
  private static final class ShareBroker implements LocalBroker, AutoCloseable {
    private static final long EMPTY_WAIT_MS = 5;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final SimulatedCluster cluster;
    private final SimulatedShareGroup shares;

    ShareBroker(int records) {
      cluster = new SimulatedCluster(Seeds.random(1), address());
      cluster.createTopic(JOBS.topic(), 1);
      shares = new SimulatedShareGroup(cluster, JOBS.topic());
      shares.lockMs = 30_000;
      cluster.shares = shares;
      BatchBuilder batch = new BatchBuilder(Compression.NONE);
      for (int i = 0; i < records; i++) {
        batch.append(
            i, null, ByteBuffer.wrap(("job " + i).getBytes(StandardCharsets.UTF_8)), List.of());
      }
      cluster.partition(JOBS).append(batch.build(), Integer.MAX_VALUE, false);
    }

    @Override
    public BrokerAddress address() {
      return new BrokerAddress(0, "memory", 9092);
    }

    @Override
    public void dispatch(
        ApiKeys api,
        short version,
        String clientId,
        ApiMessage request,
        Consumer<ApiMessage> reply) {
      thread.execute(() -> {
        ApiMessage answer;
        synchronized (cluster) {
          answer = cluster.handle(0, api, request);
        }
        boolean isEmpty =
            answer instanceof ShareFetchResponseData fetch && SimulatedShareGroup.isEmpty(fetch);
        var _ =
            thread.schedule(
                () -> reply.accept(answer), isEmpty ? EMPTY_WAIT_MS : 0, TimeUnit.MILLISECONDS);
      });
    }

    int acquired() {
      synchronized (cluster) {
        return shares.acquired;
      }
    }

    boolean isEnded(long offset) {
      synchronized (cluster) {
        return shares.state(JOBS, offset).isEnded();
      }
    }

    String holder(long offset) {
      synchronized (cluster) {
        return shares.state(JOBS, offset).holder;
      }
    }

    @Override
    public void close() {
      thread.shutdownNow();
    }
  }
}
