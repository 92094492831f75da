package dev.ritsem.service.rest;

import static dev.ritsem.testing.Patience.await;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.consume.ConsumerOperation;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Receipt;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Ticket;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.transport.BlockingBrokerConnection;
import dev.ritsem.wire.transport.BrokerAddress;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Consumers over HTTP, whose requests come to all nodes in turn, as from a load balancer. */
@Tag("pre-merge")
@Timeout(180)
class RestConsumersTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PLAIN = "application/vnd.kafka.v2+json";

  private static RestCluster rest;
  private static int nextServer;

  @BeforeAll
  static void start() {
    rest = new RestCluster();
  }

  @AfterAll
  static void stop() {
    rest.close();
  }

  @Test
  void everyNodeServesEveryConsumer() throws Exception {
    rest.cluster().createTopic("orders", 3, 3, Map.of());
    write("orders", 0, 10);
    String one = create("billing", "one", "\"auto.commit.enable\":\"false\"");
    assertThat(post(one + "/subscription", "{\"topics\":[\"orders\"]}").statusCode())
        .isEqualTo(204);

    assertThat(read(one, 10)).containsExactlyInAnyOrderElementsOf(values(0, 10));

    assertThat(post(one + "/offsets", "").statusCode()).isEqualTo(204);
    write("orders", 10, 15);
    assertThat(read(one, 5)).containsExactlyInAnyOrderElementsOf(values(10, 15));
    assertThat(rest.delete(next(), one).statusCode()).isEqualTo(204);
    assertThat(get(one + "/records").body()).contains("\"error_code\":40403");

    // What was not committed comes again.
    String two = create("billing", "two", "\"auto.commit.enable\":\"false\"");
    post(two + "/subscription", "{\"topic_pattern\":\"ord.*\"}");
    assertThat(read(two, 5)).containsExactlyInAnyOrderElementsOf(values(10, 15));
    rest.delete(next(), two);
  }

  @Test
  void everyNodeServesTheLagOfGroupsOfEachKind() throws Exception {
    rest.cluster().createTopic("late", 3, 3, Map.of());
    write("late", 0, 30);
    TopicPartition partition = new TopicPartition("late", 0);
    Properties client = new Properties();
    client.put("bootstrap.servers", rest.cluster().bootstrapServers());
    try (AdminClient admin = AdminClient.create(client)) {
      admin
          .alterConsumerGroupOffsets("late-readers", Map.of(partition, new OffsetAndMetadata(4)))
          .all()
          .get();
      admin.alterShareGroupOffsets("late-sharers", Map.of(partition, 4L)).all().get();
    }
    String groups =
        "/v3/clusters/%s/consumer-groups"
            .formatted(JSON.readTree(get("/v3/clusters").body()).at("/data/0/cluster_id").asText());

    for (int node = 0; node < 3; node++) {
      int asked = node;
      awaitAsserted(() -> {
        assertThat(rest.get(asked, groups).body()).contains("late-readers", "late-sharers");
        assertThat(rest.get(asked, groups + "/unknown").statusCode()).isEqualTo(404);
        for (String group : List.of("/late-readers", "/late-sharers")) {
          assertThat(rest.get(asked, groups + group).body()).contains("\"state\":\"Empty\"");
          assertThat(rest.get(asked, groups + group + "/lags").body())
              .contains("\"current_offset\":4", "\"lag\":6");
        }
      });
    }
  }

  @Test
  void aCommitNamesTheLastRecordThatWasHandled() throws Exception {
    rest.cluster().createTopic("handled", 3, 3, Map.of());
    write("handled", 0, 30);
    String one = create("handlers", "one", "\"auto.commit.enable\":\"false\"");
    String partition = "{\"topic\":\"handled\",\"partition\":0";
    post(one + "/assignments", "{\"partitions\":[" + partition + "}]}");

    assertThat(get(one + "/records?timeout=10000&max_bytes=300").body()).hasSizeBetween(100, 300);
    for (int last : List.of(4, -1)) {
      assertThat(
              post(one + "/offsets", "{\"offsets\":[%s,\"offset\":%d}]}".formatted(partition, last))
                  .statusCode())
          .isEqualTo(204);
      HttpResponse<String> committed =
          RestCluster.send(
              rest.request(next(), one + "/offsets")
                  .method("GET", BodyPublishers.ofString("{\"partitions\":[" + partition + "}]}")));
      assertThat(JSON.readTree(committed.body()).at("/offsets/0/offset").asInt(-5))
          .as(committed.body())
          .isEqualTo(last + 1);
    }
    assertThat(JSON.readTree(get("/brokers").body()).path("brokers")).hasSize(3);
    rest.delete(next(), one);
  }

  @Test
  void theConsumersOfAGroupShareThePartitions() throws Exception {
    rest.cluster().createTopic("jobs", 4, 3, Map.of());
    List<String> consumers = List.of(create("workers", "a", ""), create("workers", "b", ""));
    for (String consumer : consumers) {
      post(consumer + "/subscription", "{\"topics\":[\"jobs\"]}");
    }
    await(
        "both have two partitions",
        () -> partitions(consumers.get(0)).size() == 2 && partitions(consumers.get(1)).size() == 2);
    write("jobs", 0, 20);

    Set<Integer> all = new HashSet<>();
    for (String consumer : consumers) {
      List<Integer> own = read(consumer, 10);
      assertThat(own).as(consumer).hasSize(10);
      all.addAll(own);
    }

    assertThat(all).containsExactlyInAnyOrderElementsOf(values(0, 20));
    assertThat(rest.delete(next(), consumers.get(0)).statusCode()).isEqualTo(204);
    await("the other one has all", () -> partitions(consumers.get(1)).size() == 4);
    rest.delete(next(), consumers.get(1));
  }

  @Test
  void aConsumerWithItsOwnPartitionsCanGoBack() throws Exception {
    rest.cluster().createTopic("log", 1, 3, Map.of());
    write("log", 0, 3);
    String reader = create("auditors", "r", "");
    String log = "{\"partitions\":[{\"topic\":\"log\",\"partition\":0}]}";
    post(reader + "/assignments", log);
    assertThat(read(reader, 3)).containsExactly(0, 1, 2);

    assertThat(post(reader + "/positions/beginning", log).statusCode()).isEqualTo(204);
    assertThat(read(reader, 3)).containsExactly(0, 1, 2);
    post(reader + "/positions", "{\"offsets\":[{\"topic\":\"log\",\"partition\":0,\"offset\":2}]}");

    assertThat(read(reader, 1)).containsExactly(2);
    assertThat(
            RestCluster.send(
                    rest.request(next(), reader + "/records")
                        .header("Accept", "application/vnd.kafka.binary.v2+json"))
                .statusCode())
        .isEqualTo(406);
    rest.delete(next(), reader);
  }

  @Test
  void aSeekFailsAsAWholeIfAPartitionHasNoLeader() throws Exception {
    rest.cluster().createTopic("single-sought", 1, 3, Map.of());
    write("single-sought", 0, 3);
    String reader = create("seekers", "r", "");
    String partitions = "{\"partitions\":[{\"topic\":\"single-sought\",\"partition\":0}%s]}";
    post(reader + "/assignments", partitions.formatted(""));
    assertThat(read(reader, 3)).containsExactly(0, 1, 2);

    HttpResponse<String> refused =
        post(
            reader + "/positions/beginning",
            partitions.formatted(",{\"topic\":\"single-sought\",\"partition\":1}"));

    assertThat(refused.statusCode()).isEqualTo(503);
    assertThat(refused.body()).contains("single-sought-1");
    write("single-sought", 3, 4);
    assertThat(read(reader, 1)).containsExactly(3);
    rest.delete(next(), reader);
  }

  @ParameterizedTest
  @CsvSource({"assignments, 2", "assignments, 5", "subscription, 2", "subscription, 5"})
  void aRecreatedTopicIsReadFromItsStart(String mode, int count) throws Exception {
    String topic = "single-" + mode + count;
    rest.cluster().createTopic(topic, 1, 3, Map.of());
    write(topic, 0, 3);
    String reader = create(topic, "r", "");
    post(
        reader + "/" + mode,
        mode.equals("assignments") ? firstPartition(topic) : "{\"topics\":[\"" + topic + "\"]}");
    assertThat(read(reader, 3)).isEqualTo(values(0, 3));

    recreate(topic, 1);
    write(topic, 10, 10 + count);

    assertThat(read(reader, 1)).isEqualTo(values(10, 10 + count));
    rest.delete(next(), reader);
  }

  @Test
  void positionsInADeletedTopicAreNotCommittedForItsSuccessor() throws Exception {
    String topic = "single-closed";
    rest.cluster().createTopic(topic, 1, 3, Map.of());
    write(topic, 0, 3);
    String first = create(topic, "r", "");
    post(first + "/assignments", firstPartition(topic));
    assertThat(read(first, 3)).hasSize(3);

    recreate(topic, 1);
    write(topic, 10, 15);
    rest.delete(next(), first);

    String second = create(topic, "s", "");
    post(second + "/assignments", firstPartition(topic));
    assertThat(read(second, 1)).isEqualTo(values(10, 15));
    rest.delete(next(), second);
  }

  @ParameterizedTest
  @CsvSource({"earliest, 0", "latest, 3"})
  void aPositionBeyondTheLogEndIsReset(String reset, int first) throws Exception {
    String topic = "single-" + reset;
    rest.cluster().createTopic(topic, 1, 3, Map.of());
    write(topic, 0, 3);
    post(
        "/consumers/" + topic,
        "{\"name\":\"r\",\"format\":\"json\",\"auto.offset.reset\":\"" + reset + "\"}");
    String reader = "/consumers/" + topic + "/instances/r";
    post(reader + "/assignments", firstPartition(topic));
    String beyond = "{\"offsets\":[{\"topic\":\"" + topic + "\",\"partition\":0,\"offset\":4}]}";
    assertThat(post(reader + "/positions", beyond).statusCode()).isEqualTo(204);

    assertThat(get(reader + "/records?timeout=0").body()).isEqualTo("[]");
    write(topic, 3, 5);

    assertThat(read(reader, 1)).isEqualTo(values(first, 5));
    rest.delete(next(), reader);
  }

  @Test
  void anEventStreamOfADeletedTopicEndsWithTheStartPosition() throws Exception {
    String topic = "single-followed";
    rest.cluster().createTopic(topic, 2, 3, Map.of());
    try (RestCluster.Events events =
        RestCluster.events(rest.request(0, "/topics/" + topic + "/records"))) {
      write(topic, 0, 1);
      assertThat(events.next().path("value").asInt()).isZero();

      recreate(topic, 1);
      write(topic, 10, 12);

      assertThat(events.next().path("error").asText()).contains("was deleted");
      assertThat(events.id()).isEqualTo("0:0,1:0");
    }
  }

  private static String firstPartition(String topic) {
    return "{\"partitions\":[{\"topic\":\"" + topic + "\",\"partition\":0}]}";
  }

  private static void recreate(String topic, int partitions) {
    rest.cluster().admin().deleteTopic(topic).toCompletableFuture().join();
    rest.cluster().createTopic(topic, partitions, 3, Map.of());
  }

  @Test
  void aLostResponseIsNotCommittedAfterThePositionWasSetBack() throws Exception {
    rest.cluster().createTopic("lost", 3, 3, Map.of());
    write("lost", 0, 9);
    String first = create("losers", "a", "");
    post(first + "/assignments", "{\"partitions\":[{\"topic\":\"lost\",\"partition\":0}]}");
    assertThat(read(first, 3)).containsExactly(0, 3, 6);

    post(first + "/positions", "{\"offsets\":[{\"topic\":\"lost\",\"partition\":0,\"offset\":1}]}");
    rest.delete(next(), first);

    String second = create("losers", "b", "");
    post(second + "/assignments", "{\"partitions\":[{\"topic\":\"lost\",\"partition\":0}]}");
    assertThat(read(second, 2)).containsExactly(3, 6);
    rest.delete(next(), second);
  }

  @Test
  void deliveredRecordsAreCommittedBeforeAnotherMemberGetsTheirPartition() throws Exception {
    rest.cluster().createTopic("handed", 3, 3, Map.of());
    write("handed", 0, 9);
    String first = create("heirs", "a", "");
    post(first + "/subscription", "{\"topics\":[\"handed\"]}");
    assertThat(read(first, 9)).hasSize(9);

    String second = create("heirs", "b", "");
    post(second + "/subscription", "{\"topics\":[\"handed\"]}");
    await("the second one has a partition", () -> !partitions(second).isEmpty());
    write("handed", 9, 12);

    assertThat(read(second, 1)).allMatch(value -> value >= 9);
    rest.delete(next(), first);
    rest.delete(next(), second);
  }

  @Test
  void aPatternFindsATopicThatIsCreatedLater() throws Exception {
    String consumer = create("waiters", "a", "");
    assertThat(post(consumer + "/subscription", "{\"topic_pattern\":\"late.*\"}").statusCode())
        .isEqualTo(204);
    assertThat(get(consumer + "/records").body()).isEqualTo("[]");

    rest.cluster().createTopic("later", 3, 3, Map.of());
    write("later", 0, 3);

    assertThat(read(consumer, 3)).containsExactlyInAnyOrder(0, 1, 2);
    rest.delete(next(), consumer);
  }

  @Test
  void aConsumerThatHasReadNothingDoesNotRewindItsGroup() throws Exception {
    rest.cluster().createTopic("shared", 3, 3, Map.of());
    write("shared", 0, 9);
    String partitions = "{\"partitions\":[{\"topic\":\"shared\",\"partition\":0}]}";
    String idle = create("sharers", "idle", "");
    post(idle + "/assignments", partitions);
    assertThat(partitions(idle)).hasSize(1);
    String busy = create("sharers", "busy", "");
    post(busy + "/assignments", partitions);
    assertThat(read(busy, 3)).hasSize(3);
    rest.delete(next(), busy);

    rest.delete(next(), idle);

    assertThat(offsetsOf("sharers").values()).map(OffsetAndMetadata::offset).containsExactly(3L);
  }

  @Test
  void aFirstReadDoesNotRewindAnExplicitCommit() throws Exception {
    rest.cluster().createTopic("skipped", 3, 3, Map.of());
    write("skipped", 0, 9);
    String consumer = create("skippers", "a", "");
    post(consumer + "/assignments", "{\"partitions\":[{\"topic\":\"skipped\",\"partition\":0}]}");
    String end = "{\"offsets\":[{\"topic\":\"skipped\",\"partition\":0,\"offset\":%d}]}";
    assertThat(post(consumer + "/positions", end.formatted(3)).statusCode()).isEqualTo(204);
    assertThat(post(consumer + "/offsets", end.formatted(2)).statusCode()).isEqualTo(204);
    Map<TopicPartition, OffsetAndMetadata> committed = offsetsOf("skippers");

    assertThat(get(consumer + "/records?timeout=100").body()).isEqualTo("[]");
    rest.delete(next(), consumer);

    assertThat(offsetsOf("skippers")).isNotEmpty().isEqualTo(committed);
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsetsOf(String group) {
    return rest.cluster().admin().listConsumerGroupOffsets(group).toCompletableFuture().join();
  }

  @Test
  void aNewSubscriptionCountsOnceItIsAnswered() throws Exception {
    for (String topic : List.of("before", "after")) {
      rest.cluster().createTopic(topic, 3, 3, Map.of());
    }
    String consumer = create("switchers", "a", "");
    post(consumer + "/subscription", "{\"topics\":[\"before\"]}");
    await("its partitions", () -> partitions(consumer).size() == 3);

    post(consumer + "/subscription", "{\"topics\":[\"after\"]}");

    assertThat(partitions(consumer).findValuesAsText("topic")).doesNotContain("before");
    await("the new partitions", () -> partitions(consumer).size() == 3);
    rest.delete(next(), consumer);
  }

  /** Such a pattern takes gigabytes when it is compiled as it is. */
  @Test
  void aPatternThatIsTooExpensiveIsRefused() throws Exception {
    String consumer = create("searchers", "a", "");

    HttpResponse<String> large =
        post(consumer + "/subscription", "{\"topic_pattern\":\"(((((x{9}){9}){9}){9}){9})\"}");

    assertThat(large.statusCode()).as(large.body()).isEqualTo(400);
    assertThat(post(consumer + "/subscription", "{\"topic_pattern\":\"(\"}").statusCode())
        .isEqualTo(400);
    assertThat(get(consumer + "/subscription").body()).isEqualTo("{\"topics\":[]}");
    rest.delete(next(), consumer);
  }

  @Test
  void aSubscriptionToManyTopicsWithEqualHashesIsRefused() throws Exception {
    IntStream.range(0, 251)
        .parallel()
        .mapToObj(i -> CollidingNames.of(i, 32))
        .forEach(name -> rest.cluster().createTopic("same" + name, 1, 1, Map.of()));
    String consumer = create("same", "a", "");

    await(
        "the refusal",
        () ->
            isRefusedForHashes(post(consumer + "/subscription", "{\"topic_pattern\":\"same.*\"}")));
    rest.delete(next(), consumer);
  }

  @Test
  void aConsumerThatIsAssignedManyPartitionsWithEqualHashesFails() throws Exception {
    // Partition 1 of each second topic has the hash of the first ones.
    IntStream.range(0, 126)
        .parallel()
        .mapToObj(i -> CollidingNames.of(i, 32))
        .forEach(name -> {
          rest.cluster().createTopic("alike" + name + "b0", 1, 1, Map.of());
          rest.cluster().createTopic("alike" + name + "a0", 2, 1, Map.of());
        });
    String consumer = create("alike", "a", "");
    assertThat(post(consumer + "/subscription", "{\"topic_pattern\":\"alike.*\"}").statusCode())
        .isEqualTo(204);

    await("the refusal", () -> isRefusedForHashes(get(consumer + "/records?timeout=100")));
    rest.delete(next(), consumer);
  }

  private static boolean isRefusedForHashes(HttpResponse<String> response) {
    return response.statusCode() == 400 && response.body().contains("the same hash");
  }

  @Test
  void recordsAreDecodedOnThreadsOfTheirOwn() throws Exception {
    rest.cluster().createTopic("decoded", 3, 3, Map.of());
    write("decoded", 0, 1);
    String consumer = create("decoders", "a", "");
    post(consumer + "/assignments", "{\"partitions\":[{\"topic\":\"decoded\",\"partition\":0}]}");

    assertThat(read(consumer, 1)).containsExactly(0);

    assertThat(Thread.getAllStackTraces().keySet())
        .anyMatch(thread -> thread.getName().startsWith("ritsem-rest-records"));
    rest.delete(next(), consumer);
  }

  @Test
  void shortRecordsThatAreLongAsJsonAreFollowedInSeveralSteps() throws Exception {
    rest.cluster().createTopic("names", 1, 3, Map.of());
    String name = "a".repeat(40_000);
    ObjectNode body =
        JSON.createObjectNode()
            .put(
                "value_schema",
                "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"%s\",\"type\":\"int\"}]}"
                    .formatted(name));
    int count = 60;
    for (int i = 0; i < count; i++) {
      body.withArray("records").addObject().putObject("value").put(name, i);
    }
    HttpResponse<String> written =
        rest.post(next(), "/topics/names", "application/vnd.kafka.avro.v2+json", body.toString());
    assertThat(written.statusCode()).as(written.body()).isEqualTo(200);

    try (RestCluster.Events events =
        RestCluster.events(rest.request(next(), "/topics/names/records?from=start"))) {
      for (int i = 0; i < count; i++) {
        assertThat(events.next().path("value").path(name).asInt(-1)).isEqualTo(i);
      }
    }
  }

  @Test
  void recordsWithSchemasAreWrittenAndReadAsJson() throws Exception {
    rest.cluster().createTopic("rides", 1, 3, Map.of());
    HttpResponse<String> written =
        rest.post(
            next(),
            "/topics/rides",
            "application/vnd.kafka.avro.v2+json",
            """
            {"value_schema": "{\\"type\\":\\"record\\",\\"name\\":\\"Ride\\",\\"fields\\":[{\\"name\\":\\"km\\",\\"type\\":\\"int\\"}]}",
              "records": [{"value": {"km": 5}}]}\
            """);
    JsonNode reply = JSON.readTree(written.body());
    assertThat(reply.path("value_schema_id").asInt()).as(written.body()).isPositive();
    assertThat(
            rest.post(
                    next(),
                    "/topics/rides",
                    "application/vnd.kafka.avro.v2+json",
                    "{\"value_schema_id\":%d,\"records\":[{\"value\":{\"km\":\"far\"}}]}"
                        .formatted(reply.path("value_schema_id").asInt()))
                .body())
        .contains("\"error_code\":42203");
    assertThat(
            rest.post(
                    next(),
                    "/topics/rides",
                    "application/vnd.kafka.avro.v2+json",
                    "{\"value_schema_id\":%d,\"records\":[{\"value\":[{}%s]}]}"
                        .formatted(reply.path("value_schema_id").asInt(), ",{}".repeat(1_400_000)))
                .statusCode())
        .as("a tree of it could fill the memory")
        .isEqualTo(413);
    rest.post(
        next(),
        "/consumers/riders",
        PLAIN,
        "{\"name\":\"a\",\"format\":\"avro\",\"auto.offset.reset\":\"earliest\"}");
    String rider = "/consumers/riders/instances/a";
    post(rider + "/assignments", "{\"partitions\":[{\"topic\":\"rides\",\"partition\":0}]}");

    await("the record", () -> get(rider + "/records").body().contains("\"value\":{\"km\":5}"));
    rest.delete(next(), rider);
  }

  private static int next() {
    return nextServer++ % 3;
  }

  private static HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return rest.get(next(), path);
  }

  private static HttpResponse<String> post(String path, String body)
      throws IOException, InterruptedException {
    return rest.post(next(), path, PLAIN, body);
  }

  /** Creates a consumer that reads from the start; returns its path. */
  private static String create(String group, String name, String option)
      throws IOException, InterruptedException {
    String settings =
        "{\"name\":\"%s\",\"format\":\"json\",\"auto.offset.reset\":\"earliest\"%s}"
            .formatted(name, option.isEmpty() ? "" : "," + option);
    int node = next();
    JsonNode created =
        JSON.readTree(rest.post(node, "/consumers/" + group, PLAIN, settings).body());
    assertThat(created.path("instance_id").asText()).as(created.toString()).isEqualTo(name);
    String uri = created.path("base_uri").asText();
    assertThat(uri).startsWith(rest.url(node));
    assertThat(post("/consumers/" + group, settings).statusCode()).isEqualTo(409);
    return uri.substring(rest.url(node).length());
  }

  private static void write(String topic, int from, int to)
      throws IOException, InterruptedException {
    List<String> records = new ArrayList<>();
    int partitions =
        Set.of("log", "left", "quiet", "dropped").contains(topic) || topic.startsWith("single-")
            ? 1
            : topic.equals("jobs") ? 4 : 3;
    for (int i = from; i < to; i++) {
      records.add("{\"partition\":%d,\"value\":%d}".formatted(i % partitions, i));
    }
    assertThat(
            rest.post(
                    next(),
                    "/topics/" + topic,
                    "application/vnd.kafka.json.v2+json",
                    "{\"records\":[" + String.join(",", records) + "]}")
                .statusCode())
        .isEqualTo(200);
  }

  private static List<Integer> values(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private static List<Integer> read(String consumer, int count)
      throws IOException, InterruptedException {
    List<Integer> values = new ArrayList<>();
    await(
        count + " records",
        () -> {
          HttpResponse<String> response = get(consumer + "/records?timeout=500");
          assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
          JSON.readTree(response.body())
              .forEach(record -> values.add(record.path("value").asInt()));
          return values.size() >= count;
        });
    return values;
  }

  private static JsonNode partitions(String consumer) throws IOException, InterruptedException {
    return JSON.readTree(get(consumer + "/assignments").body()).path("partitions");
  }

  @Test
  void aLongHostNameIsNotRepeatedInAResponse() throws Exception {
    HttpResponse<String> response =
        RestCluster.sendAsync(
                rest.request(0, "/v3/clusters").header("X-Forwarded-Host", "h".repeat(1_000)))
            .get();

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("too long");
  }

  @Test
  void aReadWhoseClientHasLeftTakesNoMoreRecords() throws Exception {
    rest.cluster().createTopic("left", 1, 3, Map.of());
    String reader = create("leavers", "r", "");
    post(reader + "/assignments", "{\"partitions\":[{\"topic\":\"left\",\"partition\":0}]}");
    URI node = URI.create(rest.url(0) + reader + "/records");
    try (Socket client = new Socket(node.getHost(), node.getPort())) {
      client
          .getOutputStream()
          .write(
              "GET %s?timeout=30000 HTTP/1.1\r\nHost: %s\r\n\r\n"
                  .formatted(node.getPath(), node.getAuthority())
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(get(reader + "/records?timeout=500").body()).isEqualTo("[]");
    }
    // Each of these reads outlasts several attempts of the abandoned one.
    assertThat(get(reader + "/records?timeout=500").body()).isEqualTo("[]");
    write("left", 0, 3);
    String other = create("bystanders", "r", "");
    assertThat(get(other + "/records?timeout=500").body()).isEqualTo("[]");

    assertThat(JSON.readTree(get(reader + "/records?timeout=5000").body())).hasSize(3);
    rest.delete(next(), reader);
    rest.delete(next(), other);
  }

  /** Each poll waits a second for the missing partition, and a call to a node may take eight. */
  @Test
  void pollsDoNotWaitOnAConnectionBetweenNodes() throws Exception {
    rest.cluster().createTopic("narrow", 1, 3, Map.of());
    String stuck = create("waiters", "r", "");
    post(stuck + "/assignments", "{\"partitions\":[{\"topic\":\"narrow\",\"partition\":77}]}");

    List<CompletableFuture<HttpResponse<String>>> polls =
        IntStream.range(0, 13)
            .mapToObj(i -> RestCluster.sendAsync(rest.request(i % 3, stuck + "/records?timeout=0")))
            .toList();

    assertThat(polls).extracting(poll -> poll.join().body()).containsOnly("[]");
    rest.delete(next(), stuck);
  }

  @Test
  void recordsWhoseReplyWasLostBetweenNodesComeAgainAndAreNotCommitted() throws Exception {
    rest.cluster().createTopic("dropped", 1, 3, Map.of());
    write("dropped", 0, 3);
    String partitions = "{\"partitions\":[{\"topic\":\"dropped\",\"partition\":0}]}";
    String first = create("droppers", "r", "");
    post(first + "/assignments", partitions);

    loseRecords("droppers", "r");
    assertThat(read(first, 3)).isEqualTo(values(0, 3));

    write("dropped", 3, 5);
    loseRecords("droppers", "r");
    rest.delete(next(), first);
    String second = create("droppers", "s", "");
    post(second + "/assignments", partitions);
    assertThat(read(second, 2)).isEqualTo(values(3, 5));
    rest.delete(next(), second);
  }

  /** Polls as a node does that cannot pass the records on. */
  private static void loseRecords(String group, String name) {
    ConsumerCall poll = new ConsumerCall(ConsumerOperation.READ, group, name, "", 100_000, "");
    await(
        "a reply with records",
        () ->
            BrokerAddress.parseList(rest.cluster().bootstrapServers()).stream()
                .map(node -> loseReply(node, poll))
                .anyMatch(reply -> reply.status() == 200 && !reply.isEmptyList()));
  }

  private static Reply loseReply(BrokerAddress node, ConsumerCall poll) {
    Ticket ticket = call(node, ConsumerCall.CALL, poll);
    await("the reply", () -> call(node, ForwardedConsumerCalls.REPLY, ticket).reply() != null);
    Reply reply = Objects.requireNonNull(call(node, ForwardedConsumerCalls.REPLY, ticket).reply());
    call(node, ForwardedConsumerCalls.RECEIPT, new Receipt(ticket, false));
    return reply;
  }

  private static <Q, R> R call(BrokerAddress node, RitsemCall<Q, R> call, Q request) {
    BlockingBrokerConnection connection =
        new BlockingBrokerConnection(
            node,
            new BlockingBrokerConnection.Limits("test", 30_000, 30_000, 1 << 20),
            SystemClock.INSTANCE);
    try {
      return call.result(
          (EnvelopeResponseData)
              connection.exchange(ApiKeys.ENVELOPE, call.request(request), (short) 0));
    } finally {
      connection.close();
    }
  }

  @Test
  void aConsumerThatBeganAtTheEndCommitsThatPosition() throws Exception {
    rest.cluster().createTopic("quiet", 1, 3, Map.of());
    write("quiet", 0, 2);
    String partitions = "{\"partitions\":[{\"topic\":\"quiet\",\"partition\":0}]}";
    post(
        "/consumers/latecomers",
        "{\"name\":\"r\",\"format\":\"json\",\"auto.offset.reset\":\"latest\"}");
    String first = "/consumers/latecomers/instances/r";
    post(first + "/assignments", partitions);
    assertThat(get(first + "/records?timeout=0").body()).isEqualTo("[]");
    rest.delete(next(), first);
    write("quiet", 2, 3);

    String second = create("latecomers", "s", "");
    post(second + "/assignments", partitions);

    assertThat(read(second, 1)).containsExactly(2);
    rest.delete(next(), second);
  }
}
