package dev.ritsem.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.wire.calls.KeySequences;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Many partitions with a key index, whose keys together are several times the size of the heap. */
@Tag("nightly")
class KeyIndexHeapIT {
  private static final String TOPIC = "indexed";
  private static final int PARTITIONS = 200;
  private static final int KEYS = 16_000;

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void theNodeKeepsCheckingConditions(@TempDir Path directory) {
    RealNode node = nodes.start(directory, NodeOptions.defaults().withHeap("128m"));
    Clients.createTopic(node, TOPIC, PARTITIONS, Map.of(KeySequences.TOPIC_CONFIG, "true"));

    try (KafkaProducer<byte[], byte[]> producer =
        Clients.producer(node, Map.of("batch.size", 500_000, "linger.ms", 5))) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        Clients.produce(producer, firstRecords(partition));
      }
      for (int partition = 0; partition < PARTITIONS; partition++) {
        assertThat(Clients.refusal(producer.send(record(partition, 0, 0))))
            .hasMessageContaining(KeySequences.conflict(1));
        assertThat(Clients.answer(producer.send(record(partition, KEYS - 1, 1))).offset())
            .isEqualTo(KEYS);
      }
    }
  }

  private static List<ProducerRecord<byte[], byte[]>> firstRecords(int partition) {
    return IntStream.range(0, KEYS).mapToObj(key -> record(partition, key, 0)).toList();
  }

  private static ProducerRecord<byte[], byte[]> record(int partition, int key, long expected) {
    var record = new ProducerRecord<>(TOPIC, partition, ("k" + key).getBytes(UTF_8), new byte[0]);
    record.headers().add(KeySequences.EXPECTED_HEADER, KeySequences.headerValue(expected));
    return record;
  }
}
