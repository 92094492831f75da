package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One partition gets nearly all records of a node without a balancer, and then none. */
@Timeout(180)
@Tag("pre-merge")
class HotPartitionTest {
  private static final int PARTITIONS = 6;
  private static final int RECORD_BYTES = 500_000;
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int MINUTES_MAX = 60;
  private static final String COUNT = "ritsem_controller_balancer_hotpartitionscount ";

  private final HttpClient http = HttpClient.newHttpClient();
  private final int port = FreePorts.next();

  @Test
  void isNamedWithAdviceUntilItsTrafficEnds() throws Exception {
    try (RitsemCluster cluster =
            RitsemCluster.start(
                ClusterPlan.of(1)
                    .withManualClock()
                    .with("ritsem.balance", "off")
                    .with("ritsem.hot.partition.bytes.per.second", "5000")
                    .with("ritsem.http.address", "127.0.0.1:" + port));
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      cluster.createTopic("rides", PARTITIONS, 0, Map.of());
      assertThat(get("/metrics")).contains(COUNT + 0);

      for (int minute = 0; !get("/metrics").contains(COUNT + 1); minute++) {
        assertThat(minute).isLessThan(MINUTES_MAX);
        producer.send(new ProducerRecord<>("rides", 0, null, new byte[RECORD_BYTES])).get();
        cluster.clock().advance(MINUTE);
      }

      ToolRun health = ToolRun.of("health", "--bootstrap-server", cluster.bootstrapServers());
      assertThat(health.exitCode()).as(health.out() + health.err()).isEqualTo(ExitCode.OK);
      assertThat(health.out())
          .startsWith("HEALTHY")
          .containsPattern("Hot partition: .* the other partitions of its topic get much less")
          .containsPattern("\n +rides-0\n");

      for (int minute = 0; !get("/metrics").contains(COUNT + 0); minute++) {
        assertThat(minute).isLessThan(MINUTES_MAX);
        cluster.clock().advance(MINUTE);
      }
      assertThat(get("/api/health")).doesNotContain("hot-partition");
    }
  }

  private String get(String path) throws IOException, InterruptedException {
    URI address = URI.create("http://127.0.0.1:" + port + path);
    return http.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString()).body();
  }
}
