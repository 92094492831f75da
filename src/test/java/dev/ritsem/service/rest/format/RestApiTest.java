package dev.ritsem.service.rest.format;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.service.rest.RestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Records in and out over HTTP, at nodes that do not lead all partitions. */
@Timeout(180)
class RestApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String JSON_RECORDS = "application/vnd.kafka.json.v2+json";

  private static RestCluster rest;

  @BeforeAll
  static void start() {
    rest = new RestCluster();
  }

  @AfterAll
  static void stop() {
    rest.close();
  }

  @Test
  void recordsOfOneRequestReachTheirPartitionsInOrder() throws Exception {
    rest.cluster().createTopic("rides", 3, 3, Map.of());
    String record = "{\"partition\":%d,\"key\":\"%d\",\"value\":{\"km\":%d}}";
    List<String> records = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      records.add(record.formatted(i % 3, i, i));
    }

    HttpResponse<String> response =
        rest.post(
            1, "/topics/rides", JSON_RECORDS, "{\"records\":[" + String.join(",", records) + "]}");

    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    JsonNode offsets = JSON.readTree(response.body()).path("offsets");
    assertThat(offsets).hasSize(30);
    for (int i = 0; i < 30; i++) {
      assertThat(offsets.get(i).path("partition").asInt()).isEqualTo(i % 3);
      assertThat(offsets.get(i).path("offset").asInt()).isEqualTo(i / 3);
    }
    try (RestCluster.Events events =
        RestCluster.events(rest.request(2, "/topics/rides/records?from=start&partition=1"))) {
      for (int i = 1; i < 30; i += 3) {
        JsonNode event = events.next();
        assertThat(event.path("key").asText()).isEqualTo("\"" + i + "\"");
        assertThat(event.path("value").path("km").asInt()).isEqualTo(i);
      }
    }
  }

  @Test
  void oneOfTheCompetingAppendsWinsAndEveryNodeReadsIt() throws Exception {
    createIndexed("seats");
    String key = "/topics/seats/keys/Row%7C14%2FC";
    List<CompletableFuture<HttpResponse<String>>> appends = new ArrayList<>();
    for (int node : List.of(0, 1, 2)) {
      String body =
          "{\"records\":[{\"value\":%d},{\"value\":null},{\"value\":%<d}]}".formatted(node);
      appends.add(
          RestCluster.sendAsync(
              rest.request(node, key + "?expected_sequence=0")
                  .POST(HttpRequest.BodyPublishers.ofString(body))));
    }

    List<HttpResponse<String>> responses = appends.stream().map(CompletableFuture::join).toList();

    assertThat(responses)
        .allSatisfy(response -> assertThat(response.body()).contains("\"last_sequence\":3"));
    List<Integer> statuses = responses.stream().map(HttpResponse::statusCode).toList();
    assertThat(statuses).containsExactlyInAnyOrder(200, 409, 409);
    String winner = Integer.toString(statuses.indexOf(200));
    for (int node = 0; node < 3; node++) {
      assertThat(page(node, key).path("records"))
          .map(record -> record.path("value").toString())
          .containsExactly(winner, "null", winner);
    }
    assertThat(page(0, key + "?from=last").findValuesAsText("sequence")).containsExactly("3");
    assertThat(page(0, key + "?max=2").path("next").asInt()).isEqualTo(3);
    assertThat(rest.get(0, key + "?max=0").body()).endsWith("\"last_sequence\":3,\"records\":[]}");
    assertThat(page(0, "/topics/seats/keys/Um93fDE0L0M?key_format=binary")).isEqualTo(page(0, key));
    int other = 1 - page(0, key).path("partition").asInt();
    assertThat(page(0, key + "?partition=" + other).path("records")).isEmpty();
    assertThat(append(key + "?expected_sequence=0&partition=" + other, "1").body())
        .isEqualTo("{\"partition\":%d,\"offset\":0,\"last_sequence\":1}", other);
  }

  @Test
  void aReadByKeyDecodesSchemas() throws Exception {
    createIndexed("typed-keys");
    String key = "/topics/typed-keys/keys/k";
    String body = "{\"value_schema\":\"\\\"int\\\"\",\"records\":[{\"value\":7}]}";

    HttpResponse<String> appended =
        rest.post(0, key + "?expected_sequence=0", EmbeddedFormat.typeOf("avro"), body);

    assertThat(appended.statusCode()).as(appended.body()).isEqualTo(200);
    assertThat(page(1, key).at("/records/0/value").asInt()).isEqualTo(7);
  }

  @Test
  void aPageOfAKeyEndsWhenItsJsonIsLarge() throws Exception {
    createIndexed("pages");
    String key = "/topics/pages/keys/k";
    append(key + "?expected_sequence=0", '"' + "x".repeat(800_000) + '"');
    append(key + "?expected_sequence=1", "1");

    JsonNode first = page(1, key + "?format=binary");
    JsonNode second = page(2, key + "?format=binary&from=" + first.path("next"));

    assertThat(first.findValuesAsText("sequence")).containsExactly("1");
    assertThat(second.findValuesAsText("valueBase64")).containsExactly("MQ==");
    assertThat(second.has("next")).isFalse();
    assertThat(append(key + "?expected_sequence=2", '"' + "x".repeat(1_100_000) + '"').statusCode())
        .isEqualTo(413);
  }

  @Test
  void ordinaryWritesToAnIndexedTopicExplainTheirRejection() throws Exception {
    createIndexed("journal");
    String first =
        "{\"records\":[{\"key\":1,\"value\":\"tea\",\"headers\":[{\"key\":\"ritsem.expected.sequence\",\"value\":\"MA==\"}]}]}";
    String console = rest.url(0).replace("/kafka", "/api");

    HttpResponse<String> plain = rest.post(0, "/topics/journal/records?key=1", "text/plain", "a");
    assertThat(plain.statusCode()).isEqualTo(422);
    assertThat(plain.body()).contains("one header ritsem.expected.sequence");
    assertThat(rest.post(0, "/topics/journal", JSON_RECORDS, first).body())
        .contains("\"offset\":0");
    assertThat(rest.post(0, "/topics/journal", JSON_RECORDS, first).body())
        .contains("last sequence number is 1");
    assertThat(page(0, "/topics/journal/keys/1").at("/records/0/value").asText()).isEqualTo("tea");
    // The console learns of a new topic with its next reading of the cluster.
    awaitAsserted(() ->
        assertThat(
                RestCluster.send(HttpRequest.newBuilder(URI.create(console + "/records/journal")))
                    .body())
            .contains("tea"));
    assertThat(
            RestCluster.send(
                    HttpRequest.newBuilder(URI.create(console + "/topics/journal/records"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"value\":\"1\"}")))
                .body())
        .contains("one header ritsem.expected.sequence")
        .doesNotContain("RecordError");
    HttpRequest.Builder empty =
        HttpRequest.newBuilder(URI.create(console + "/topics/journal/records")).DELETE();
    assertThat(RestCluster.send(empty).body()).contains("has a key index");
    HttpRequest.Builder grow =
        HttpRequest.newBuilder(URI.create(console + "/topics/journal/partitions"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"partitions\":9}"));
    assertThat(RestCluster.send(grow).body())
        .contains("has a key index")
        .doesNotContain("larger number");
  }

  private static void createIndexed(String topic) {
    rest.cluster().createTopic(topic, 2, 3, Map.of("ritsem.key.index", "true"));
    for (int node : List.of(0, 1, 2)) {
      awaitAsserted(() -> page(node, "/topics/" + topic + "/keys/unused"));
    }
  }

  private static HttpResponse<String> append(String path, String value) throws Exception {
    return rest.post(0, path, JSON_RECORDS, "{\"records\":[{\"value\":" + value + "}]}");
  }

  private static JsonNode page(int node, String path) throws Exception {
    HttpResponse<String> response = rest.get(node, path);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  @Test
  void aLargeRequestIsStoredInSeveralBatches() throws Exception {
    rest.cluster().createTopic("large", 1, 3, Map.of());
    String record = "{\"value\":\"%s\"}".formatted("x".repeat(100_000));

    HttpResponse<String> response =
        rest.post(
            0,
            "/topics/large",
            JSON_RECORDS,
            "{\"records\":[%s]}".formatted(String.join(",", Collections.nCopies(30, record))));

    JsonNode offsets = JSON.readTree(response.body()).path("offsets");
    assertThat(offsets).map(one -> one.path("offset").asInt()).contains(0, 29).isSorted();
  }

  @Test
  void cloudEventsGoToTheRequestedPartition() throws Exception {
    rest.cluster().createTopic("placed", 3, 3, Map.of());
    String event = "{\"id\":\"1\",\"source\":\"/a\",\"specversion\":\"1.0\",\"type\":\"paid\"}";

    for (int partition = 0; partition < 3; partition++) {
      for (String path :
          List.of("/topics/placed/partitions/", "/topics/placed/records?partition=")) {
        assertThat(rest.post(0, path + partition, CloudEvents.STRUCTURED, event).body())
            .contains("\"partition\":" + partition);
      }
    }
    assertThat(
            rest.post(0, "/topics/placed/partitions/3", CloudEvents.STRUCTURED, event).statusCode())
        .isEqualTo(404);
  }

  @Test
  void anEmptyBatchOfCloudEventsStoresNothing() throws Exception {
    rest.cluster().createTopic("no-events", 1, 3, Map.of());

    assertThat(rest.post(0, "/topics/no-events/records", CloudEvents.BATCH, "[]").body())
        .contains("\"offsets\":[]");
  }

  @Test
  void aRecordThatIsTooLargeFailsAlone() throws Exception {
    rest.cluster().createTopic("small", 1, 3, Map.of("max.message.bytes", "1000"));

    HttpResponse<String> response =
        rest.post(
            0,
            "/topics/small",
            "application/vnd.kafka.text.v2+json",
            "{\"records\":[{\"value\":\"a\"},{\"value\":\"%s\"}]}".formatted("x".repeat(2_000)));

    JsonNode offsets = JSON.readTree(response.body()).path("offsets");
    assertThat(offsets.get(0).path("offset").asInt()).isZero();
    assertThat(offsets.get(1).path("error_code").asInt()).isEqualTo(1);
    assertThat(offsets.get(1).path("error").asText()).contains("max.message.bytes");
    assertThat(rest.post(0, "/topics/small/records", "text/plain", "x".repeat(2_000)).statusCode())
        .isEqualTo(413);
  }

  @Test
  void aFollowerContinuesAfterABrokenConnectionAtAnotherNode() throws Exception {
    rest.cluster().createTopic("news", 2, 3, Map.of());
    String id;
    try (RestCluster.Events events = RestCluster.events(rest.request(0, "/topics/news/records"))) {
      rest.post(1, "/topics/news/records?partition=1", "text/plain", "first");
      assertThat(events.next().path("value").asText()).isEqualTo("first");
      id = events.id();
    }
    rest.post(1, "/topics/news/records?partition=0&key=k", "text/plain", "{\"n\": 2.50}");

    try (RestCluster.Events events =
        RestCluster.events(rest.request(2, "/topics/news/records").header("Last-Event-ID", id))) {
      JsonNode second = events.next();
      assertThat(second.path("key").asText()).isEqualTo("k");
      assertThat(second.path("value").toString()).isEqualTo("{\"n\":2.5}");
      rest.post(1, "/topics/news/records?partition=1", "text/plain", "third");
      assertThat(events.next().path("value").asText()).isEqualTo("third");
    }
  }

  @Test
  void aMissingTopicIsCreatedAsForKafkasClients() throws Exception {
    HttpResponse<String> response = rest.post(0, "/topics/new/records", "text/plain", "a");

    assertThat(response.body()).contains("\"partition\":0,\"offset\":0");
    assertThat(rest.get(0, "/topics/missing/records").body())
        .contains("\"error_code\":40401", "ritsem topics --create --topic missing");
  }

  @Test
  void describingAMissingTopicFailsWithTheCodeOfRestProxyV2() throws Exception {
    for (String path : List.of("", "/partitions", "/partitions/0", "/partitions/0/offsets")) {
      assertThat(rest.get(0, "/topics/absent" + path).body())
          .as(path)
          .contains("\"error_code\":40401", "Topic absent does not exist");
    }
  }

  @Test
  void topicsAreManagedAsWithRestProxyV3() throws Exception {
    String cluster =
        JSON.readTree(rest.get(0, "/v3/clusters").body())
            .path("data")
            .path(0)
            .path("cluster_id")
            .asText();
    String topics = "/v3/clusters/" + cluster + "/topics";

    HttpResponse<String> created =
        rest.post(
            1,
            topics,
            "application/json",
            """
            {"topic_name": "managed", "partitions_count": 2, "replication_factor": 3,
              "configs": [{"name": "retention.ms", "value": "1000000"}]}\
            """);

    assertThat(created.statusCode()).as(created.body()).isEqualTo(201);
    String topic = topics + "/managed";
    assertThat(JSON.readTree(rest.get(1, topic).body()).path("partitions_count").asInt())
        .isEqualTo(2);
    assertThat(JSON.readTree(rest.get(1, topic + "/partitions").body()).path("data")).hasSize(2);
    assertThat(rest.get(2, topic + "/configs/retention.ms").body())
        .contains("\"value\":\"1000000\"", "\"is_default\":false");
    HttpResponse<String> altered =
        rest.post(
            0,
            topic + "/configs:alter",
            "application/json",
            "{\"data\":[{\"name\":\"retention.ms\",\"operation\":\"DELETE\"}]}");
    assertThat(altered.statusCode()).as(altered.body()).isEqualTo(204);
    HttpResponse<String> records =
        rest.post(
            2,
            topic + "/records",
            "application/json",
            "{\"partition_id\":1,\"value\":{\"data\":\"eA==\",\"type\":\"BINARY\"}}");
    assertThat(records.body())
        .contains("\"error_code\":200", "\"partition_id\":1,\"offset\":0", "\"size\":1");
    assertThat(rest.delete(0, topic).statusCode()).isEqualTo(204);
    assertThat(rest.delete(0, topic).statusCode()).isEqualTo(404);
    assertThat(rest.get(0, "/v3/clusters/other").statusCode()).isEqualTo(404);
  }

  @Test
  void topicsAreDescribedAsByRestProxyV2() throws Exception {
    rest.cluster().createTopic("described", 2, 3, Map.of());
    rest.post(0, "/topics/described/records?partition=1", "text/plain", "a");
    assertThat(rest.get(0, "/topics/described/records?max=all").statusCode()).isEqualTo(400);

    assertThat(JSON.readTree(rest.get(1, "/topics").body()))
        .map(JsonNode::asText)
        .contains("described");
    JsonNode topic = JSON.readTree(rest.get(1, "/topics/described").body());
    assertThat(topic.path("configs").path("cleanup.policy").asText()).isEqualTo("delete");
    assertThat(topic.path("partitions").path(1).path("replicas")).hasSize(3);
    assertThat(JSON.readTree(rest.get(2, "/topics/described/partitions/1/offsets").body()))
        .isEqualTo(JSON.readTree("{\"beginning_offset\":0,\"end_offset\":1}"));
    assertThat(rest.get(2, "/topics/described/partitions/2").body()).contains("40402");
  }

  @Test
  void eachRecordIsAnsweredWhileTheRequestGoesOn() throws Exception {
    rest.cluster().createTopic("streamed", 1, 3, Map.of());
    String cluster = rest.cluster().runningNodes().get(0).clusterId();
    URI url = URI.create(rest.url(1) + "/v3/clusters/" + cluster + "/topics/streamed/records");
    try (Socket client = new Socket(url.getHost(), url.getPort())) {
      Writer request = new OutputStreamWriter(client.getOutputStream(), UTF_8);
      BufferedReader response =
          new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      request.write(
          "POST %s HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
              .formatted(url.getPath()));
      for (int i = 0; i < 3; i++) {
        String record = "{\"value\":{\"type\":\"JSON\",\"data\":%d}}".formatted(i);
        request.write("%x\r\n%s\r\n".formatted(record.length(), record));
        request.flush();

        assertThat(next(response, "error_code")).contains("200", "\"offset\":" + i);
      }
      request.write("5\r\nwrong\r\n0\r\n\r\n");
      request.flush();
      assertThat(next(response, "error_code")).contains("400");
    }
  }

  private static String next(BufferedReader response, String text) throws IOException {
    String line = response.readLine();
    while (line != null && !line.contains(text)) {
      line = response.readLine();
    }
    return line == null ? "" : line;
  }

  @Test
  void aLongPartitionDoesNotHoldUpTheOthersOfAFollower() throws Exception {
    rest.cluster().createTopic("uneven", 2, 3, Map.of());
    for (int i = 0; i < 8; i++) {
      rest.post(1, "/topics/uneven/records?partition=" + i % 2, "text/plain", "x".repeat(200_000));
    }

    try (RestCluster.Events events =
        RestCluster.events(rest.request(0, "/topics/uneven/records?from=start"))) {
      assertThat(List.of(events.next(), events.next()))
          .map(event -> event.path("partition").asInt())
          .containsExactlyInAnyOrder(0, 1);
    }
  }
}
