package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.stream.RestartSettings;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sources that start again after a failure, over each transport. */
@Timeout(120)
class RestartingSourceTest {
  private static StreamsTestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new StreamsTestCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static void produce(Way way, String topic, int partition, int first, int count)
      throws Exception {
    get(
        Source.range(first, first + count - 1)
            .map(i -> new ProducerRecord<>(topic, partition, "k", "v" + i))
            .runWith(Producer.sink(cluster.producing(way)), cluster.system()));
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void aControlSurvivesTheRestartsOfItsSource(Way way) throws Exception {
    String topic = cluster.createTopic(way, 2);
    TopicPartition paused = new TopicPartition(topic, 1);
    produce(way, topic, 0, 0, 10);
    produce(way, topic, 1, 0, 10);
    AtomicInteger lives = new AtomicInteger();
    CompletableFuture<Done> isPaused = new CompletableFuture<>();
    Collection<ConsumerRecord<String, String>> read = new ConcurrentLinkedQueue<>();
    DrainingControl<Done> control =
        Consumer.restartingSource(
                RestartSettings.create(Duration.ofMillis(10), Duration.ofMillis(50), 0),
                () -> {
                  int life = lives.incrementAndGet();
                  return Consumer.plainSource(
                          cluster.consuming(way),
                          Subscriptions.topics(topic).startingAt(StartAt.earliest()))
                      .mapAsync(1, record -> isPaused.thenApply(done -> record))
                      .map(record -> failAt(record, life < 3 ? 7 : Integer.MAX_VALUE));
                })
            .toMat(Sink.foreach(read::add), DrainingControl::create)
            .run(cluster.system());
    isPaused.complete(get(control.pause(Set.of(paused))));
    await(() -> lives.get() == 3);
    get(control.positions());
    await(() -> read.stream().anyMatch(record -> record.value().equals("v9")));

    assertThat(read.stream().filter(record -> record.value().equals("v9")))
        .extracting(ConsumerRecord::partition)
        .containsExactly(0);
    get(control.resume(Set.of(paused)));
    await(() -> read.stream().filter(record -> record.value().equals("v9")).count() == 2);
    get(control.drainAndShutdown(cluster.system().dispatcher()));
    get(control.isShutdown());
    assertThat(lives).hasValue(3);
  }

  private static ConsumerRecord<String, String> failAt(
      ConsumerRecord<String, String> record, int offset) {
    if (record.offset() == offset) {
      throw new IllegalStateException("on purpose");
    }
    return record;
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void aSourceInItsRestartPauseStopsImmediately(Way way) throws Exception {
    CompletableFuture<Done> failed = new CompletableFuture<>();
    var running =
        Consumer.restartingSource(
                RestartSettings.create(Duration.ofDays(1), Duration.ofDays(1), 0),
                () -> {
                  Source<ConsumerRecord<String, String>, Control> broken =
                      Consumer.plainSource(
                              cluster.consuming(way).with(ConsumerKeys.DEFAULT_API_TIMEOUT_MS, 50),
                              Subscriptions.topics("missing").startingAt(StartAt.earliest()))
                          .mapMaterializedValue(control -> {
                            control.isShutdown().thenAccept(failed::complete);
                            return control;
                          });
                  return broken;
                })
            .toMat(Sink.ignore(), Keep.both())
            .run(cluster.system());
    get(failed);

    await(() -> {
      var _ = running.first().stop();
      return running.second().toCompletableFuture().isDone();
    });
    get(running.first().isShutdown());
  }
}
