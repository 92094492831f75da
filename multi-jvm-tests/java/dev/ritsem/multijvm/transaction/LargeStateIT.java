package dev.ritsem.multijvm.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Topology;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.RunningProgram;
import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An application with 1 GB of incompressible state in RocksDB, and a heap of 256 MB. */
@Tag("nightly")
class LargeStateIT {
  private static final int KEYS = 500_000;
  private static final int VALUE_BYTES = 2_000;
  private static final Duration LIMIT = Duration.ofMinutes(4);

  @RegisterExtension final RealNodes nodes = new RealNodes();
  @TempDir Path directory;

  /** Appends each value to the state of its key, and emits the new length. */
  static final class Concatenation {
    private Concatenation() {}

    /** Takes the bootstrap servers and the state directory. */
    public static void main(String[] arguments) {
      var _ =
          StatefulApplication.start(
              StateSettings.create("large")
                  .withBootstrapServers(arguments[0])
                  .withProperty("state.dir", String.valueOf(arguments[1])),
              Concatenation::define,
              ActorSystem.create(
                  "large",
                  ConfigFactory.parseString("akka.actor.provider = local")
                      .withFallback(ConfigFactory.defaultReference())));
    }

    private static void define(Topology app) {
      var state = new State<>("values", Serdes.String(), Serdes.ByteArray());
      app.add(
          app.source(new Topic<>("in", Serdes.String(), Serdes.ByteArray()))
              .via(app.aggregate(state, () -> new byte[0], Concatenation::concat))
              .map(all -> all.withValue(all.value().length))
              .to(app.sink(new Topic<>("out", Serdes.String(), Serdes.Integer()))));
    }

    private static byte[] concat(byte[] first, byte[] second) {
      return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }
  }

  @Test
  void theStateIsBuiltAndRestoredOnAnEmptyDisk() {
    RealNode node = nodes.start(directory, NodeOptions.defaults());
    Clients.createTopic(node, "in", 3, Map.of());
    Clients.createTopic(node, "out", 1, Map.of());
    try (var output =
        Clients.consumer(
            node, Map.of("isolation.level", "read_committed", "max.poll.records", KEYS))) {
      output.assign(List.of(new TopicPartition("out", 0)));
      output.seekToBeginning(output.assignment());

      writeToEveryKey(node, VALUE_BYTES);
      assertThat(runAndKill(node, "first", output)).containsExactly(VALUE_BYTES);

      // Small records that each load a large value make the batches hardest to size.
      writeToEveryKey(node, 1);
      assertThat(runAndKill(node, "second", output)).containsExactly(VALUE_BYTES + 1);
    }
  }

  private static void writeToEveryKey(RealNode node, int bytes) {
    Random random = Seeds.random(1);
    try (var producer = Clients.producer(node, Map.of("batch.size", 500_000))) {
      for (int from = 0; from < KEYS; from += 5_000) {
        Clients.produce(
            producer,
            IntStream.range(from, from + 5_000)
                .mapToObj(key -> record(key, bytes, random))
                .toList());
      }
    }
  }

  private static ProducerRecord<byte[], byte[]> record(int key, int bytes, Random random) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return new ProducerRecord<>("in", ("k" + key).getBytes(UTF_8), value);
  }

  /** Returns the distinct lengths, once there is an output for every key. */
  private List<Integer> runAndKill(
      RealNode node, String stateDir, KafkaConsumer<byte[], byte[]> output) {
    RunningProgram instance =
        ExternalProgram.start(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-Djava.io.tmpdir=" + directory,
            "-cp",
            System.getProperty("java.class.path"),
            Concatenation.class.getName(),
            node.bootstrap(),
            directory.resolve(stateDir).toString());
    try {
      List<Integer> lengths = new ArrayList<>();
      Deadline.in(LIMIT)
          .await(
              "every key has an output",
              () -> {
                output
                    .poll(Duration.ofSeconds(1))
                    .forEach(record -> lengths.add(ByteBuffer.wrap(record.value()).getInt()));
                return lengths.size() >= KEYS;
              },
              instance::said);
      assertThat(lengths.size()).isEqualTo(KEYS);
      return lengths.stream().distinct().toList();
    } finally {
      instance.kill();
    }
  }
}
