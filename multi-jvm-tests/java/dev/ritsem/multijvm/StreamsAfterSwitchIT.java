package dev.ritsem.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Kafka Streams application with {@code exactly_once_v2} is killed at work on Apache Kafka, and
 * continues on Ritsem after a switch.
 */
@Tag("nightly")
@Timeout(600)
class StreamsAfterSwitchIT {
  private static final int PARTITIONS = 2;
  private static final int SENTENCES = 2_000;
  private static final List<String> WORDS = List.of("all", "streams", "lead", "here");
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @TempDir Path directory;

  @Test
  void everyWordIsCountedOnce() {
    RealNode kafka = nodes.prepare(directory.resolve("kafka"), NodeOptions.defaults());
    RealNode ritsem = nodes.prepare(directory.resolve("ritsem"), NodeOptions.defaults());
    kafka.installKafka();
    kafka.start();
    ritsem.start();
    List.of("sentences", "counts", "customers", "orders", "enriched")
        .forEach(topic -> Clients.createTopic(kafka, topic, PARTITIONS, Map.of()));
    link(ritsem, "create east --from " + kafka.bootstrap());

    RunningProgram before = program(kafka);
    try {
      write(kafka);
      Deadline.in(LIMIT).await("the first counts", () -> !counts(kafka).isEmpty(), before::said);
      write(kafka);
    } finally {
      before.kill();
    }
    link(ritsem, "switch east --verify");
    kafka.stop();

    RunningProgram after = program(ritsem);
    try {
      write(ritsem);
      Deadline.in(LIMIT)
          .await(
              "all counts",
              () -> counts(ritsem).size() >= 3 * SENTENCES * WORDS.size(),
              after::said);
      after.finish();
    } finally {
      after.kill();
    }
    Map<String, Integer> counted = new TreeMap<>();
    for (ConsumerRecord<byte[], byte[]> record : counts(ritsem)) {
      String word = new String(record.key(), UTF_8);
      assertThat(new String(record.value(), UTF_8))
          .as(word)
          .isEqualTo(counted.merge(word, 1, Integer::sum).toString());
    }
    assertThat(counted.values()).hasSameSizeAs(WORDS).containsOnly(3 * SENTENCES);
  }

  private void link(RealNode node, String arguments) {
    GuideShell.run(
            directory,
            "ritsem link %s --bootstrap-server %s".formatted(arguments, node.bootstrap()))
        .mustSucceed();
  }

  private RunningProgram program(RealNode node) {
    return ExternalProgram.of("kafka-streams-4.3.1")
        .startSource(
            Checkout.root().resolve("multi-jvm-tests/external/StreamsExactlyOnce.java"),
            node.bootstrap(),
            directory.resolve("state").toString(),
            "classic",
            "1");
  }

  private static void write(RealNode node) {
    byte[] sentence = String.join(" ", WORDS).getBytes(UTF_8);
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(node, Map.of())) {
      Clients.produce(
          producer,
          IntStream.range(0, SENTENCES)
              .mapToObj(number ->
                  new ProducerRecord<byte[], byte[]>(
                      "sentences", number % PARTITIONS, null, sentence))
              .toList());
    }
  }

  private static List<ConsumerRecord<byte[], byte[]>> counts(RealNode node) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(number -> new TopicPartition("counts", number))
        .flatMap(partition ->
            Clients.readAll(node, partition, Map.of("isolation.level", "read_committed")).stream())
        .toList();
  }
}
