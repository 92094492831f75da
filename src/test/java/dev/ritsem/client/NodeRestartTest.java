package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streams that run on while their node stops and starts again. */
@Tag("pre-merge")
@RitsemTest
@Timeout(180)
class NodeRestartTest {
  private static final int RECORDS = 10_000;
  private static final int RESTART_AT = 4_000;

  @Test
  void aRestartOfTheNodeLosesAndDuplicatesNoRecordsAndFailsNoStream(
      RitsemCluster cluster, @TestTopic String topic) throws Exception {
    CountDownLatch reached = new CountDownLatch(1);
    var sent =
        Source.range(0, RECORDS - 1)
            .map(i -> {
              if (i == RESTART_AT) {
                reached.countDown();
              }
              return new ProducerRecord<String, String>(topic, "v" + i);
            })
            .throttle(RECORDS / 5, Duration.ofSeconds(1))
            .runWith(
                Producer.sink(
                    cluster.producerSettings(new StringSerializer(), new StringSerializer())),
                cluster.system());
    var read =
        Consumer.plainSource(
                cluster.consumerSettings(new StringDeserializer(), new StringDeserializer()),
                Subscriptions.topics(topic).startingAt(StartAt.earliest()))
            .map(ConsumerRecord::value)
            .take(RECORDS)
            .toMat(Sink.<String>seq(), Keep.right())
            .run(cluster.system());

    assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
    cluster.stopNode(1);
    cluster.startNode(1);

    get(sent);
    List<String> values = get(read);
    assertThat(values)
        .containsExactlyElementsOf(IntStream.range(0, RECORDS).mapToObj(i -> "v" + i).toList());
  }
}
