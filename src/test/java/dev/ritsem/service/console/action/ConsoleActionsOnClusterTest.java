package dev.ritsem.service.console.action;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The actions of the console at any node, while others lead or fail. */
@Tag("nightly")
class ConsoleActionsOnClusterTest {
  private static final int NODES = 3;
  private static final int PORTS_TRIED = 20;
  private static final long LIMIT_S = 60;
  private static final Duration OTHER_PORT = Duration.ofSeconds(2);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private static RitsemCluster cluster;

  /** The consoles by the ids of their nodes. */
  private static final Map<Integer, String> CONSOLES = new TreeMap<>();

  @BeforeAll
  static void start() {
    int port = FreePorts.next();
    cluster =
        RitsemCluster.start(
            ClusterPlan.of(NODES)
                .with("ritsem.http.address", "127.0.0.1:" + port)
                .with("ritsem.registry.port", "0")
                .with("ritsem.rest.port", "0"));
    findConsoles(port);
  }

  /** Nodes of one machine take successive ports; other servers may have some of them. */
  private static void findConsoles(int first) {
    awaitAsserted(() -> {
      for (int port = first; port < first + PORTS_TRIED && CONSOLES.size() < NODES; port++) {
        String url = "http://127.0.0.1:" + port;
        try {
          HttpRequest request =
              HttpRequest.newBuilder(URI.create(url + "/api/me")).timeout(OTHER_PORT).build();
          String me = HTTP.send(request, BodyHandlers.ofString()).body();
          CONSOLES.put(JSON.readTree(me).path("node").asInt(), url);
        } catch (IOException e) {
          // Another server's port, or none.
        }
      }
      assertThat(CONSOLES).hasSize(NODES);
    });
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void restartKilledNodes() {
    cluster.restore();
  }

  private static JsonNode call(int node, String method, String path, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create(CONSOLES.get(node) + path))
                .timeout(Duration.ofSeconds(LIMIT_S))
                .method(method, BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s %s: %s", method, path, response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  private static int nodeBeside(int other) {
    return CONSOLES.keySet().stream().filter(id -> id != other).findFirst().orElseThrow();
  }

  /** Each partition gets as many records as its number says, and one more. */
  private static void fill(int node, String topic) throws IOException, InterruptedException {
    for (int partition = 0; partition < NODES; partition++) {
      for (int i = 0; i <= partition; i++) {
        String record = "{\"value\":\"%d\",\"partition\":%d}".formatted(i, partition);
        call(node, "POST", "/api/topics/" + topic + "/records", record);
      }
    }
  }

  private static void create(int node, String topic) throws IOException, InterruptedException {
    String body = "{\"name\":\"%s\",\"partitions\":%d,\"replicas\":3}".formatted(topic, NODES);
    call(node, "POST", "/api/topics", body);
  }

  private static int records(int node, String topic) throws IOException, InterruptedException {
    return call(node, "GET", "/api/topics/" + topic + "/content", "").path("records").asInt();
  }

  @Test
  void eachNodeListsTheTransactionsOfAllCoordinators() throws Exception {
    List<String> ids = IntStream.range(0, 9).mapToObj(one -> "pay-" + one).toList();
    for (String id : ids) {
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", id),
              new StringSerializer(),
              new StringSerializer())) {
        producer.initTransactions();
      }
    }

    for (int node : CONSOLES.keySet()) {
      JsonNode listed = call(node, "GET", "/api/transactions", "");
      assertThat(listed.findValuesAsText("id")).isEqualTo(ids);
      assertThat(listed.findValuesAsText("coordinator")).contains("" + nodeBeside(node));
      assertThat(listed.path("missing")).isEmpty();
    }
  }

  @Test
  void eachNodeShowsTheSettingsOfAnother() throws Exception {
    for (int node : CONSOLES.keySet()) {
      int other = nodeBeside(node);
      assertThat(call(node, "GET", "/api/nodes/" + other + "/settings", ""))
          .filteredOn(row -> row.path("name").asText().equals("node.id"))
          .map(row -> row.path("value").asInt())
          .containsExactly(other);
    }
  }

  @Test
  void eachNodeActsOnPartitionsOfAllLeaders() throws Exception {
    for (int node : CONSOLES.keySet()) {
      String topic = "by-" + node;
      create(node, topic);
      assertThat(IntStream.range(0, NODES).mapToObj(one -> cluster.leader(topic, one)))
          .as("leaders")
          .containsExactlyInAnyOrderElementsOf(CONSOLES.keySet());
      fill(node, topic);
      int next = nodeBeside(node);
      awaitAsserted(() -> assertThat(records(next, topic)).isEqualTo(6));
      call(next, "DELETE", "/api/topics/" + topic + "/records", "");
      assertThat(records(node, topic)).isZero();
      call(next, "DELETE", "/api/topics/" + topic, "");
    }
  }

  @Test
  void offsetsAreResetAsPreviewedAlthoughTheCoordinatorFailsBetween() throws Exception {
    create(1, "read");
    fill(1, "read");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      Map<TopicPartition, OffsetAndMetadata> ends =
          IntStream.range(0, NODES)
              .boxed()
              .collect(
                  Collectors.toMap(
                      partition -> new TopicPartition("read", partition),
                      partition -> new OffsetAndMetadata(partition + 1)));
      admin.alterConsumerGroupOffsets("readers", ends).all().get(LIMIT_S, TimeUnit.SECONDS);
      int coordinator =
          admin
              .describeConsumerGroups(List.of("readers"))
              .describedGroups()
              .values()
              .iterator()
              .next()
              .get(LIMIT_S, TimeUnit.SECONDS)
              .coordinator()
              .id();
      int node = nodeBeside(coordinator);
      String offsets = "/api/groups/readers/offsets";
      JsonNode steps = call(node, "GET", offsets + "?to=shift&value=-1", "");
      assertThat(steps.findValuesAsText("to")).containsExactlyInAnyOrder("0", "1", "2");

      cluster.killNode(coordinator);
      call(node, "POST", offsets, "{\"offsets\":" + steps + "}");

      assertThat(
              admin
                  .listConsumerGroupOffsets("readers")
                  .partitionsToOffsetAndMetadata()
                  .get(LIMIT_S, TimeUnit.SECONDS))
          .allSatisfy(
              (partition, offset) -> assertThat(offset.offset()).isEqualTo(partition.partition()));
    }
  }

  @Test
  void aTopicIsEmptiedAndDeletedAlthoughItsLeaderAndTheControllerFailBefore() throws Exception {
    create(2, "rides");
    fill(2, "rides");
    int leader = cluster.leader("rides", 2);
    int node = nodeBeside(leader);
    assertThat(records(node, "rides")).isEqualTo(6);

    cluster.killNode(leader);
    call(node, "DELETE", "/api/topics/rides/records", "");
    assertThat(records(node, "rides")).isZero();
    cluster.restore();

    int controller = controller();
    int other = nodeBeside(controller);
    cluster.killNode(controller);
    call(other, "DELETE", "/api/topics/rides", "");
    assertThat(call(other, "GET", "/api/changes?search=rides", "").findValuesAsText("text"))
        .contains("deleted", "6 records deleted");
  }

  private static int controller() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      return admin.describeMetadataQuorum().quorumInfo().get(LIMIT_S, TimeUnit.SECONDS).leaderId();
    }
  }
}
