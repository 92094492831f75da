package dev.ritsem.multijvm.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RunningProgram;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * An idempotent producer of librdkafka, through confluent's Python client, that writes 0, 1, 2, …
 * to each partition of its topics at a steady rate. Unlike the Java client it starts a new producer
 * epoch after OUT_OF_ORDER_SEQUENCE_NUMBER and repeats all batches in flight, or fails.
 */
final class LibrdkafkaLoad implements AutoCloseable {
  static final int PARTITIONS = 3;
  private static final int PER_SECOND = 1_000;
  private static final Duration FLOW_LIMIT = Duration.ofSeconds(60);

  /** The interpreter of Debian's packages, even if another one is first on the path. */
  static final String PYTHON = "/usr/bin/python3";

  private final RealCluster cluster;
  private final List<String> topics;
  private final RunningProgram producer;

  private LibrdkafkaLoad(RealCluster cluster, List<String> topics, RunningProgram producer) {
    this.cluster = cluster;
    this.topics = topics;
    this.producer = producer;
  }

  static boolean isInstalled() {
    try {
      return ExternalProgram.command("", PYTHON, "-c", "import confluent_kafka").exitCode() == 0;
    } catch (UncheckedIOException notThere) {
      return false;
    }
  }

  /** Creates the topics and returns when every partition of them has acknowledged. */
  static LibrdkafkaLoad start(RealCluster cluster, String... topics) {
    for (String topic : topics) {
      AuditedTopic.create(cluster, topic, PARTITIONS);
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                PYTHON,
                Checkout.root().resolve("multi-jvm-tests/external/confluent_load.py").toString(),
                cluster.bootstrap(),
                Integer.toString(PARTITIONS),
                Integer.toString(PER_SECOND)));
    command.addAll(List.of(topics));
    RunningProgram producer = ExternalProgram.start(command.toArray(String[]::new));
    LibrdkafkaLoad load = new LibrdkafkaLoad(cluster, List.of(topics), producer);
    load.awaitFlow();
    return load;
  }

  /**
   * Returns when every partition acknowledges again.
   *
   * @return in ms, the longest time since the last call without an acknowledgement of one
   *     partition, and of all partitions
   */
  String awaitFlow() {
    return producer.ask("flow", "gap ", FLOW_LIMIT);
  }

  /** As {@link #awaitFlow}, and prints those times. */
  void reportGap(String event) {
    String[] gaps = awaitFlow().split(" ", 2);
    System.out.printf(
        "GAP %-52s %6s ms, all partitions %6s ms, librdkafka%n", event, gaps[0], gaps[1]);
  }

  /** Stops writing; every record must have been acknowledged and be there once, in order. */
  void audit() {
    producer.finish();
    for (String topic : topics) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        TopicPartition place = new TopicPartition(topic, partition);
        List<String> values =
            Clients.readAll(cluster, place).stream()
                .map(stored -> new String(stored.value(), UTF_8))
                .toList();
        for (int i = 0; i < values.size(); i++) {
          assertThat(values.get(i)).as("record %d of %s", i, place).isEqualTo(Integer.toString(i));
        }
      }
    }
  }

  @Override
  public void close() {
    producer.kill();
  }
}
