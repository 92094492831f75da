package dev.ritsem.service.rest;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the node's own clients hold for HTTP users is in the memory budget. */
@Tag("pre-merge")
class RestMemoryTest {
  private static final int PARTITIONS = 200;
  private static final int ROLLING_PARTITIONS = 20;

  /** As measured in a heap dump. */
  private static final long CONSUMER_BYTES = PARTITIONS * 1_800L;

  private final String address = "127.0.0.1:" + FreePorts.next();
  private final RitsemCluster cluster =
      RitsemCluster.start(
          ClusterPlan.of(1)
              .with("ritsem.http.address", address)
              .with("ritsem.memory.budget.bytes", "16000000")
              .with("ritsem.registry.port", "0")
              .with("ritsem.rest.port", "0"));

  @BeforeEach
  void createTopic() {
    cluster.createTopic("wide", PARTITIONS, 1, Map.of());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aConsumerIsChargedForThePartitionsThatItsGroupAssigns() throws Exception {
    String consumer = create("one");
    long before = used();

    call("POST", consumer + "/subscription", "{\"topic_pattern\":\"wi.*\"}");

    awaitAsserted(
        () -> assertThat(call("GET", consumer + "/assignments", "").body()).contains("199"));
    long subscribed = used();
    assertThat(subscribed - before).isGreaterThan(CONSUMER_BYTES);
    call("DELETE", consumer + "/subscription", "");
    awaitAsserted(() -> assertThat(subscribed - used()).isGreaterThan(CONSUMER_BYTES));
  }

  @Test
  void consumersEndWhenTheirPartitionsExceedTheBudget() throws Exception {
    String all =
        IntStream.range(0, PARTITIONS)
            .mapToObj("{\"topic\":\"wide\",\"partition\":%s}"::formatted)
            .collect(Collectors.joining(",", "{\"partitions\":[", "]}"));

    for (int i = 0; i < 30; i++) {
      String consumer = create("c" + i);
      call("POST", consumer + "/assignments", all);
      assertThat(call("GET", consumer + "/assignments", "").statusCode()).isEqualTo(200);
    }

    assertThat(call("GET", "/kafka/consumers/g/instances/c0/assignments", "").statusCode())
        .isEqualTo(404);
  }

  /** Without logins, the account is the address. Waits until the node's producers give up. */
  @Test
  void writesAreChargedToTheirUser() throws Exception {
    cluster.createTopic("rolling", ROLLING_PARTITIONS, 1, Map.of("segment.ms", "1"));
    cluster.createTopic("keyed", 1, 1, Map.of("segment.ms", "1", "ritsem.key.index", "true"));
    for (int i = 0; i < 50; i++) {
      assertThat(append("k" + i).get().statusCode()).isEqualTo(200);
    }
    fillWithSegments("rolling");
    String values =
        IntStream.range(0, ROLLING_PARTITIONS)
            .mapToObj("{\"value\":1,\"partition\":%s}"::formatted)
            .collect(Collectors.joining(",", "{\"records\":[", "]}"));

    var written = post("/kafka/topics/rolling", values);
    var appended = append("last");

    assertThat(written.get().body()).contains("no memory", "of 127.0.0.1");
    assertThat(appended.get().statusCode()).isGreaterThan(500);
  }

  private void fillWithSegments(String topic) {
    Map<String, Object> once =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "enable.idempotence",
            false,
            "retries",
            0);
    ByteArraySerializer bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(once, bytes, bytes)) {
      AtomicInteger refused = new AtomicInteger();
      for (long ms = SystemClock.INSTANCE.nowMs() - 100_000;
          refused.get() < ROLLING_PARTITIONS;
          ms += 10) {
        refused.set(0);
        for (int i = 0; i < ROLLING_PARTITIONS; i++) {
          var _ =
              producer.send(
                  new ProducerRecord<>(topic, i, ms, new byte[1], new byte[1]),
                  (stored, failure) ->
                      refused.addAndGet(failure instanceof NotEnoughReplicasException ? 1 : 0));
        }
        producer.flush();
      }
    }
  }

  private CompletableFuture<HttpResponse<String>> append(String key) {
    return post(
        "/kafka/topics/keyed/keys/%s?expected_sequence=0".formatted(key),
        "{\"records\":[{\"value\":1}]}");
  }

  private CompletableFuture<HttpResponse<String>> post(String path, String records) {
    return RestCluster.sendAsync(
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .header("Content-Type", "application/vnd.kafka.json.v2+json")
            .POST(BodyPublishers.ofString(records)));
  }

  private String create(String name) throws Exception {
    assertThat(call("POST", "/kafka/consumers/g", "{\"name\":\"%s\"}".formatted(name)).statusCode())
        .isEqualTo(200);
    return "/kafka/consumers/g/instances/" + name;
  }

  private long used() throws Exception {
    return call("GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.contains("memorybudget_usedbytes") && !line.startsWith("#"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .max()
        .orElseThrow();
  }

  private HttpResponse<String> call(String method, String path, String body) throws Exception {
    return RestCluster.send(
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .header("Content-Type", "application/vnd.kafka.v2+json")
            .method(method, BodyPublishers.ofString(body)));
  }
}
