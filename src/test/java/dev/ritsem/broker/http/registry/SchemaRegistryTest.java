package dev.ritsem.broker.http.registry;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The registry of a node over HTTP, at both of its places. */
@Timeout(180)
class SchemaRegistryTest {
  private static final String SCHEMA = "{\"schema\":\"\\\"string\\\"\"}";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @Test
  void schemasSurviveARestart() throws Exception {
    int console = FreePorts.next();
    int port = FreePorts.next();
    try (RitsemCluster cluster =
        RitsemCluster.start(
            ClusterPlan.of(1)
                .with("ritsem.http.address", "127.0.0.1:" + console)
                .with("ritsem.registry.port", Integer.toString(port)))) {
      String registry = "http://127.0.0.1:" + port;
      // HTTP begins when the node serves already.
      awaitAsserted(() -> assertThat(get(registry + "/subjects").body()).isEqualTo("[]"));
      assertThat(cluster.admin().listTopics().toCompletableFuture().get())
          .as("the topic comes with the first schema")
          .isEmpty();

      HttpResponse<String> registered =
          send(
              HttpRequest.newBuilder(URI.create(registry + "/subjects/a%2Fb-value/versions"))
                  .POST(BodyPublishers.ofString(SCHEMA)));

      assertThat(registered.body()).startsWith("{\"id\":1,");
      assertThat(registered.headers().firstValue("Content-Type"))
          .contains("application/vnd.schemaregistry.v1+json");
      assertThat(get("http://127.0.0.1:" + console + "/registry/subjects").body())
          .isEqualTo("[\"a/b-value\"]");

      cluster.killNode(1);
      cluster.startNode(1);

      awaitAsserted(
          () -> assertThat(get(registry + "/schemas/ids/1").body()).contains("\\\"string\\\""));
      assertThat(get(registry + "/nothing").body()).contains("\"error_code\":404");
    }
  }

  @Test
  void theConsoleShowsRecordsWithTheirSchemas() throws Exception {
    int port = FreePorts.next();
    try (RitsemCluster cluster =
        RitsemCluster.start(ClusterPlan.of(1).with("ritsem.http.address", "127.0.0.1:" + port))) {
      String console = "http://127.0.0.1:" + port;
      awaitAsserted(() ->
          assertThat(
                  send(HttpRequest.newBuilder(
                              URI.create(console + "/registry/subjects/names-value/versions"))
                          .POST(BodyPublishers.ofString(SCHEMA)))
                      .body())
              .startsWith("{\"id\":1,"));
      try (KafkaProducer<byte[], byte[]> producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", cluster.bootstrapServers()),
              new ByteArraySerializer(),
              new ByteArraySerializer())) {
        byte[] value = {0, 0, 0, 0, 1, 6, 'A', 'd', 'a'};
        producer.send(new ProducerRecord<>("names", value)).get(60, TimeUnit.SECONDS);
      }

      HttpResponse<Stream<String>> events =
          HTTP.send(
              HttpRequest.newBuilder(URI.create(console + "/api/records/names"))
                  .header("Accept", "text/event-stream")
                  .build(),
              BodyHandlers.ofLines());

      assertThat(events.body().filter(line -> line.contains("Ada")).findFirst().orElseThrow())
          .contains("\"format\":\"avro\"", "\"schema\":1");
    }
  }

  @Test
  @Tag("pre-merge")
  void aCopiedTopicIsServedWithoutARestart() throws Exception {
    int port = FreePorts.next();
    try (RitsemCluster cluster =
        RitsemCluster.start(ClusterPlan.of(1).with("ritsem.http.address", "127.0.0.1:" + port))) {
      String registry = "http://127.0.0.1:" + port + "/registry";
      awaitAsserted(() -> assertThat(register(registry, "own")).startsWith("{\"id\":1,"));
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", cluster.bootstrapServers()),
              new StringSerializer(),
              new StringSerializer())) {
        for (int version = 1; version <= 3; version++) {
          // The order of the key's fields is that of another registry.
          String key = "{\"keytype\":\"SCHEMA\",\"magic\":1,\"subject\":\"copied\",\"version\":%d}";
          String value =
              "{\"subject\":\"copied\",\"version\":%d,\"id\":%d,\"schema\":\"\\\"int\\\"\"}";
          producer
              .send(
                  new ProducerRecord<>(
                      "_schemas", key.formatted(version), value.formatted(version, 70 + version)))
              .get(60, TimeUnit.SECONDS);
        }
      }

      awaitAsserted(() ->
          assertThat(get(registry + "/subjects/copied/versions").body()).isEqualTo("[1,2,3]"));
      assertThat(get(registry + "/schemas/ids/73/schema").body()).isEqualTo("\"int\"");
      assertThat(register(registry, "new")).startsWith("{\"id\":1,");
      assertThat(get(registry + "/subjects").body()).isEqualTo("[\"copied\",\"new\",\"own\"]");
    }
  }

  /** Registers the same schema in a subject. */
  private static String register(String registry, String subject)
      throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(URI.create(registry + "/subjects/" + subject + "/versions"))
            .POST(BodyPublishers.ofString(SCHEMA)))
        .body();
  }

  private static HttpResponse<String> get(String url) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(URI.create(url)));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }
}
