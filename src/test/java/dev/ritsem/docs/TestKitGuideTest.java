package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippet of docs/guides/develop/test.md. */
@Timeout(120)
@Tag("pre-merge")
class TestKitGuideTest {
  @Test
  @RitsemTest(nodes = 3)
  void survivesLeaderFailure(RitsemCluster cluster, @TestTopic String topic) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, "before")).get();

      cluster.killLeader(topic, 0);

      long offset = producer.send(new ProducerRecord<>(topic, "after")).get().offset();
      assertThat(offset).isEqualTo(1);
    }
  }
}
