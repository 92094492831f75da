package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.cli.ToolRun;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The event stream, the console and {@code tail} must report records that they cannot filter. */
class IncompleteSearchTest {
  private static final String DEAD_REGISTRY = "http://localhost:1";
  private static final String UNAVAILABLE = "the schema registry is unavailable";

  private static StartedNode node;
  private static String address;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    address = "localhost:" + FreePorts.next();
    node =
        StartedNode.with(
            "log.dirs=" + directory,
            "ritsem.http.address=" + address,
            "schema.registry.url=" + DEAD_REGISTRY);
    produceBeforeAMatch("large", "x".repeat(5_000_000) + "needle");
    produceBeforeAMatch("encoded", "\0\0\0\0\7needle");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void theEventStreamWarnsOfASkippedOversizedRecord() throws Exception {
    for (String selection : new String[] {"where=needle", "cloudevents=1"}) {
      assertThat(get("/kafka/topics/large/records?from=start&max=1&" + selection))
          .containsSubsequence("event: warning", "offset 0 of large-0 is too large", "needle");
    }
  }

  @Test
  void theEventStreamWarnsOfUnavailableSchemas() throws Exception {
    String path = "/kafka/topics/encoded/records?from=start&max=1";
    assertThat(get(path + "&where=needle"))
        .containsSubsequence("event: warning", UNAVAILABLE, "needle");
    assertThat(get(path)).doesNotContain("warning");
  }

  @Test
  void theConsoleWarnsOfUnavailableSchemas() throws Exception {
    assertThat(get("/api/records/encoded?where=needle")).contains(UNAVAILABLE);
    assertThat(get("/api/records/encoded")).doesNotContain("warning");
  }

  @Test
  void tailFailsIfSchemasAreUnavailable() {
    ToolRun run =
        ToolRun.of(
            "tail",
            "encoded",
            "--since=start",
            "--where=needle",
            "--schema-registry=" + DEAD_REGISTRY,
            "--bootstrap-server=" + node.bootstrapServers());

    assertThat(run.err()).contains(UNAVAILABLE);
    assertThat(run.exitCode()).isEqualTo(1);
  }

  private static void produceBeforeAMatch(String topic, String value) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                node.bootstrapServers(),
                "compression.type",
                "gzip",
                "max.request.size",
                10_000_000),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, 0, "k", value)).get();
      ProducerRecord<String, String> match = new ProducerRecord<>(topic, 0, "k", "needle");
      match.headers().add("ce_specversion", "1.0".getBytes(StandardCharsets.UTF_8));
      producer.send(match).get();
    }
  }

  private static String get(String path) throws Exception {
    return RestCluster.send(HttpRequest.newBuilder(URI.create("http://" + address + path))).body();
  }
}
