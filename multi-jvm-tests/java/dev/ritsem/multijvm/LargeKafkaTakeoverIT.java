package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The pause of clients while an Apache Kafka node with 10,000 partitions is taken over, beside that
 * of a restart of Kafka.
 */
@Tag("nightly")
@Tag("alone")
@Timeout(1200)
class LargeKafkaTakeoverIT {
  private static final Duration PAUSE_MAX = Duration.ofSeconds(15);
  private static final int WRITE_LIMIT_MS = 300_000;
  private static final int TOPICS = 100;
  private static final int PARTITIONS = 100;

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void clientsWaitForLessTimeThanForARestartOfKafka(@TempDir Path directory) throws Exception {
    Path logs = directory.resolve("node-1").resolve("log");
    RealNode node =
        nodes.prepare(
            directory, NodeOptions.defaults().withHeap("1g").with("log.dirs", logs.toString()));
    node.installKafka();
    node.start();
    for (int topic = 0; topic < TOPICS; topic++) {
      Clients.createTopic(node, "topic-" + topic, PARTITIONS, Map.of());
    }
    writeToEachTopic(node);
    node.stop();

    Stopwatch restart = Stopwatch.start();
    node.launch();
    writeToEachTopic(node);
    Duration ofKafka = restart.elapsed();
    node.stop();

    ClassArchive.TOOLS.prepare();
    ClassArchive.NODE.prepare();
    node.install(Checkout.root());
    Stopwatch takeover = Stopwatch.start();
    node.changeHands("takeover");
    node.launch();
    writeToEachTopic(node);
    Duration ofRitsem = takeover.elapsed();

    System.out.printf(
        "LargeKafkaTakeoverIT: clients wait for %s while Kafka restarts, and for %s until Ritsem continues%n",
        ofKafka, ofRitsem);
    assertThat(ofRitsem).isLessThan(PAUSE_MAX).isLessThan(ofKafka);
  }

  /** Returns when a partition of each topic has acknowledged a record. */
  private static void writeToEachTopic(RealNode node) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        Clients.producer(
            node, Map.of("max.block.ms", WRITE_LIMIT_MS, "delivery.timeout.ms", WRITE_LIMIT_MS))) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int topic = 0; topic < TOPICS; topic++) {
        byte[] value = "record".getBytes(StandardCharsets.UTF_8);
        sent.add(
            producer.send(new ProducerRecord<>("topic-" + topic, PARTITIONS - 1, null, value)));
      }
      for (Future<RecordMetadata> one : sent) {
        one.get();
      }
    }
  }
}
