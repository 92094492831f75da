package dev.ritsem.multijvm;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs Confluent's client of the schema registry against the one in the nodes. The program is
 * {@code multi-jvm-tests/external/ConfluentRegistryClient.java}.
 */
@Tag("pre-merge")
class ConfluentRegistryClientIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Path PROGRAM =
      Checkout.root().resolve("multi-jvm-tests/external/ConfluentRegistryClient.java");
  private static final int PORTS_TRIED = 20;

  /** Other servers may take the request and say nothing. */
  private static final Duration OTHER_PORT = Duration.ofSeconds(2);

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private static RitsemCluster start(int nodes, int port) {
    return RitsemCluster.start(
        ClusterPlan.of(nodes)
            .with("ritsem.http.address", "127.0.0.1:" + port)
            .with("ritsem.registry.port", "0"));
  }

  /** The registries by the ids of their nodes, which have successive ports. */
  private static Map<Integer, String> registries(int port, int nodes) {
    Map<Integer, String> urls = new TreeMap<>();
    awaitAsserted(() -> {
      for (int next = port; next < port + PORTS_TRIED && urls.size() < nodes; next++) {
        String url = "http://127.0.0.1:" + next;
        int id = nodeAt(url);
        if (id > 0) {
          urls.put(id, url + "/registry");
        }
      }
      assertThat(urls).hasSize(nodes);
    });
    return urls;
  }

  private static int nodeAt(String url) throws InterruptedException {
    try {
      String me =
          HTTP.send(
                  HttpRequest.newBuilder(URI.create(url + "/api/me")).timeout(OTHER_PORT).build(),
                  BodyHandlers.ofString())
              .body();
      return new ObjectMapper().readTree(me).path("node").asInt();
    } catch (IOException e) {
      // Another server's port, or none.
      return 0;
    }
  }

  @Test
  void theClientFindsConfluentsApi() throws Exception {
    int port = FreePorts.next();
    try (RitsemCluster cluster = start(1, port)) {
      assertThat(cluster.runningNodes()).hasSize(1);
      Verdict verdict =
          ExternalProgram.of("confluent-registry-client-7.5")
              .runSource(PROGRAM, "api", registries(port, 1).values().iterator().next())
              .mustSucceed();

      assertThat(verdict.out().lines()).hasSize(30).endsWith("missing");
      onlyItsSchemasAreStored(cluster);
    }
  }

  /** The client has registered schema 1 for trips, and schema 4 for prices. */
  private static void onlyItsSchemasAreStored(RitsemCluster cluster) throws Exception {
    cluster.createTopic("trips", 1, 1, Map.of("confluent.value.schema.validation", "true"));
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      byte[] trip = {0, 0, 0, 0, 1, 10};
      byte[] price = {0, 0, 0, 0, 4, 10};
      assertThat(producer.send(new ProducerRecord<>("trips", trip)).get().offset()).isZero();
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("trips", price)).get())
          .hasCauseInstanceOf(InvalidRecordException.class);
    }
  }

  @Test
  void noRegisteredSchemaIsLostWithTheLeader() {
    int port = FreePorts.next();
    try (RitsemCluster cluster = start(3, port)) {
      Map<Integer, String> urls = registries(port, 3);
      List<String> arguments = new ArrayList<>(urls.values());
      arguments.add(0, "load");
      RunningProgram client =
          ExternalProgram.of("confluent-registry-client-7.5")
              .startSource(PROGRAM, arguments.toArray(String[]::new));
      try {
        awaitMore(client, 30);
        int killed = cluster.killLeader("_schemas", 0);
        int before = Integer.parseInt(client.ask("count", "registered ", LIMIT));
        awaitMore(client, before + 30);

        String all = client.ask("stop", "stopped after ", LIMIT);

        urls.remove(killed);
        for (String url : urls.values()) {
          assertThat(client.ask("verify " + url, "verified ", LIMIT)).isEqualTo(all + " of " + all);
        }
        assertThat(client.said()).doesNotContain("two schemas");
      } finally {
        client.kill();
      }
    }
  }

  private static void awaitMore(RunningProgram client, int count) {
    awaitAsserted(() ->
        assertThat(Integer.parseInt(client.ask("count", "registered ", LIMIT)))
            .isGreaterThan(count));
  }
}
