package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import dev.ritsem.testkit.Link;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sending without a stream. */
@RitsemTest
@Timeout(120)
class SendProducerTest {
  private static final long LIMIT_S = 60;

  @Test
  void everyCallLearnsThePlaceOfItsRecord(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    SendProducer<String, String> producer = producer(cluster, settings(cluster));
    List<CompletionStage<ProducerResult<String, String, Done>>> calls =
        IntStream.range(0, 500)
            .mapToObj(i -> producer.send(new ProducerRecord<>(topic, "v" + i)))
            .toList();

    for (int i = 0; i < calls.size(); i++) {
      ProducerResult<String, String, Done> result = get(calls.get(i));
      assertThat(result.offset()).isEqualTo(i);
      assertThat(result.record().value()).isEqualTo("v" + i);
    }
    get(producer.closeAsync());
  }

  @Test
  void anEnvelopeIsSentAsAWhole(RitsemCluster cluster, @TestTopic String topic) throws Exception {
    try (SendProducer<String, String> producer = producer(cluster, settings(cluster))) {
      ProducerResults<String, String, String> results =
          get(
              producer.sendEnvelope(
                  ProducerEnvelope.multi(
                      List.of(new ProducerRecord<>(topic, "a"), new ProducerRecord<>(topic, "b")),
                      "mine")));

      assertThat(results.passThrough()).isEqualTo("mine");
      assertThat(results.results()).extracting(ProducerResult::offset).containsExactly(0L, 1L);
    }
  }

  @Test
  void aRejectedRecordFailsOnlyItsCall(
      RitsemCluster cluster, @TestTopic(configs = "cleanup.policy=compact") String topic)
      throws Exception {
    try (SendProducer<String, String> producer = producer(cluster, settings(cluster))) {
      var one = producer.send(new ProducerRecord<>(topic, "key", "good"));
      var bad = producer.send(new ProducerRecord<>(topic, null, "bad"));
      var two = producer.send(new ProducerRecord<>(topic, "key", "good"));

      assertThat(get(one).offset()).isEqualTo(0);
      assertThatThrownBy(() -> get(bad))
          .isInstanceOf(ExecutionException.class)
          .hasRootCauseInstanceOf(InvalidRecordException.class);
      assertThat(get(two).offset()).isEqualTo(1);
    }
  }

  @Test
  void callsBeforeTheCloseAreAnsweredAndLaterOnesFail(
      RitsemCluster cluster, @TestTopic String topic) throws Exception {
    SendProducer<String, String> producer = producer(cluster, settings(cluster));
    var before = producer.send(new ProducerRecord<>(topic, "in time"));

    CompletionStage<Done> closed = producer.closeAsync();

    assertThatThrownBy(() -> get(producer.send(new ProducerRecord<>(topic, "late"))))
        .hasRootCauseInstanceOf(IllegalStateException.class);
    assertThat(get(before).offset()).isEqualTo(0);
    get(closed);
  }

  @Test
  @Tag("pre-merge")
  void aProducerThatFailsFailsAllItsCalls(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    ProducerSettings<String, String> impatient =
        settings(cluster)
            .withProperty("request.timeout.ms", "500")
            .withProperty("delivery.timeout.ms", "1500");
    SendProducer<String, String> producer = producer(cluster, impatient);
    // On a busy machine the first record may need longer.
    while (!get(
        producer
            .send(new ProducerRecord<>(topic, "there"))
            .handle((sent, failure) -> failure == null))) {
      producer = producer(cluster, impatient);
    }

    cluster.link(1, Link.Kind.CLIENTS).cut();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      calls.add(producer.send(new ProducerRecord<>(topic, "lost")).toCompletableFuture());
    }

    for (CompletableFuture<?> call : calls) {
      assertThatThrownBy(() -> call.get(LIMIT_S, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class);
    }
  }

  private static SendProducer<String, String> producer(
      RitsemCluster cluster, ProducerSettings<String, String> settings) {
    return SendProducer.create(settings, cluster.system());
  }

  private static ProducerSettings<String, String> settings(RitsemCluster cluster) {
    return cluster.producerSettings(new StringSerializer(), new StringSerializer());
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
  }
}
