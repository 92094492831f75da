package dev.ritsem.tool.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.connect.MirrorSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("pre-merge")
class MirrorProgressTest {
  @Test
  void anOpenTransactionIsBehindAndADeletedCopyIsNamed(@TempDir Path home) throws Exception {
    try (StartedNode source =
            StartedNode.with(
                "log.dirs=" + home.resolve("source"), "transaction.state.log.num.partitions=1");
        StartedNode target = StartedNode.with("log.dirs=" + home.resolve("target"));
        KafkaProducer<String, String> killed = producer(source, Map.of("transactional.id", "t"));
        KafkaProducer<String, String> mirror = producer(target, Map.of());
        MirrorProgress progress =
            new MirrorProgress(client(source), client(target), List.of(".*"))) {
      killed.initTransactions();
      killed.beginTransaction();
      killed.send(new ProducerRecord<>("orders", "open")).get();

      assertThat(progress.read().behind()).isEqualTo(1);
      assertThat(progress.deletedCopies()).isEmpty();

      String key = "[\"MirrorSourceConnector\",{\"partition\":0,\"topic\":\"orders\"}]";
      mirror.send(new ProducerRecord<>(MirrorSettings.OFFSETS_TOPIC, key, "{\"offset\":7}")).get();

      assertThat(progress.deletedCopies()).containsExactly("orders");
    }
  }

  private static Map<String, String> client(StartedNode node) {
    return Map.of("bootstrap.servers", node.bootstrapServers());
  }

  private static KafkaProducer<String, String> producer(
      StartedNode node, Map<String, String> more) {
    Map<String, Object> settings = new HashMap<>(client(node));
    settings.putAll(more);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }
}
