package dev.ritsem.service.rest;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** HTTP users have the permissions and quotas that they have with Kafka's protocol. */
@Tag("pre-merge")
@Timeout(120)
class RestPermissionsTest {
  private static final long LIMIT_S = 60;

  private StartedNode node;
  private Admin admin;
  private String url;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    url = "http://localhost:" + port + "/kafka";
    node =
        StartedNode.withLogin(
            Map.of("ada", "ada secret"),
            "log.dirs=" + directory.resolve("data"),
            "ritsem.registry.port=0",
            "ritsem.rest.port=0",
            "ritsem.http.address=localhost:" + port);
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
    admin
        .createTopics(Stream.of("orders", "salaries").map(RestPermissionsTest::topic).toList())
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
    awaitAsserted(() -> assertThat(write("orders", "a").statusCode()).isEqualTo(403));
  }

  private static NewTopic topic(String name) {
    return new NewTopic(name, 1, (short) 1);
  }

  @AfterEach
  void stop() {
    admin.close();
    node.close();
  }

  @Test
  void aUserCanDoNoMoreThanWithAKafkaClient() throws Exception {
    assertThat(write("orders", "a").body()).contains("ritsem acls allow --user ada --write orders");
    assertThat(write("missing", "a").statusCode()).as("whether it exists or not").isEqualTo(403);
    for (String path : List.of("", "/partitions/0")) {
      assertThat(post("/topics/orders" + path, "{").statusCode()).as("unparsed").isEqualTo(403);
    }
    assertThat(get("/topics/orders/records").statusCode()).isEqualTo(403);
    assertThat(get("/v3/clusters/" + node.node().clusterId() + "/topics").body())
        .doesNotContain("salaries");

    allow(AclOperation.WRITE, "orders");

    awaitAsserted(() -> assertThat(write("orders", "a").statusCode()).isEqualTo(200));
    assertThat(get("/v3/clusters/" + node.node().clusterId() + "/topics").body())
        .contains("orders")
        .doesNotContain("salaries");
    assertThat(
            send(HttpRequest.newBuilder(URI.create(url + "/topics/orders/records"))).statusCode())
        .as("without a password")
        .isEqualTo(401);
  }

  @Test
  void appendsAndReadsByKeyNeedAclsAndCountTowardQuotas() throws Exception {
    admin
        .createTopics(List.of(topic("seats").configs(Map.of("ritsem.key.index", "true"))))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
    String key = "/topics/seats/keys/14C";
    String append = key + "?expected_sequence=0";
    String body = "{\"records\":[{\"value\":\"%s\"}]}".formatted("x".repeat(100_000));
    assertThat(post(append, body).statusCode()).isEqualTo(403);
    assertThat(get("/topics/missing/keys/14C").statusCode()).isEqualTo(403);

    allow(AclOperation.WRITE, "seats");
    awaitAsserted(() -> assertThat(post(append, body).statusCode()).isEqualTo(200));
    assertThat(get(key).statusCode()).isEqualTo(403);

    allow(AclOperation.READ, "seats");
    awaitAsserted(() -> assertThat(get(key).statusCode()).isEqualTo(200));

    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ada")),
                    List.of(
                        new ClientQuotaAlteration.Op("producer_byte_rate", 1_000.0),
                        new ClientQuotaAlteration.Op("consumer_byte_rate", 1_000.0)))))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
    awaitAsserted(
        () -> assertThat(post(append, body).statusCode()).as("conflicts count too").isEqualTo(429));
    awaitAsserted(() -> assertThat(get(key).statusCode()).isEqualTo(429));
  }

  @Test
  void positionsDoNotTellWhichTopicsExist() throws Exception {
    allowGroup("readers");
    awaitAsserted(() ->
        assertThat(post("/consumers/readers", "{\"name\":\"a\"}").statusCode()).isEqualTo(200));

    for (String topic : List.of("salaries", "missing")) {
      assertThat(
              post(
                      "/consumers/readers/instances/a/positions/end",
                      "{\"partitions\":[{\"topic\":\"%s\",\"partition\":0}]}".formatted(topic))
                  .statusCode())
          .as(topic)
          .isEqualTo(403);
    }
  }

  @Test
  void aConsumerCannotMoveItsGroupAfterItsUserHasLostTheTopic() throws Exception {
    allowGroup("readers");
    allow(AclOperation.ALL, "orders");
    awaitAsserted(() -> assertThat(write("orders", "a").statusCode()).isEqualTo(200));
    String consumer = "/consumers/readers/instances/a";
    String partition = "{\"topic\":\"orders\",\"partition\":0";
    post(
        "/consumers/readers",
        "{\"name\":\"a\",\"auto.offset.reset\":\"earliest\",\"auto.commit.enable\":false}");
    post(consumer + "/assignments", "{\"partitions\":[" + partition + "}]}");
    awaitAsserted(() -> assertThat(get(consumer + "/records").body()).contains("\"offset\":0"));

    admin
        .deleteAcls(List.of(permission(AclOperation.ALL, "orders").toFilter()))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
    awaitAsserted(() -> assertThat(get(consumer + "/records").statusCode()).isEqualTo(403));

    assertThat(post(consumer + "/offsets", "").statusCode()).isEqualTo(403);
    assertThat(
            post(consumer + "/positions", "{\"offsets\":[" + partition + ",\"offset\":0}]}")
                .statusCode())
        .isEqualTo(403);
    assertThat(
            admin
                .listConsumerGroupOffsets("readers")
                .partitionsToOffsetAndMetadata()
                .get(LIMIT_S, TimeUnit.SECONDS))
        .isEmpty();
  }

  @Test
  void aRecordDoesNotShowTheSchemaOfAnotherTopic() throws Exception {
    allow(AclOperation.WRITE, "salaries");
    allow(AclOperation.ALL, "orders");
    String symbols =
        "{\\\"type\\\":\\\"enum\\\",\\\"name\\\":\\\"E\\\",\\\"symbols\\\":[\\\"SECRET\\\"]}";
    awaitAsserted(() -> {
      HttpResponse<String> written =
          send(
              asAda("/topics/salaries")
                  .header("Content-Type", "application/vnd.kafka.avro.v2+json")
                  .POST(
                      BodyPublishers.ofString(
                          "{\"value_schema\":\"%s\",\"records\":[{\"value\":\"SECRET\"}]}"
                              .formatted(symbols))));
      assertThat(written.body()).contains("\"value_schema_id\":1");
    });
    awaitAsserted(() -> assertThat(write("orders", "\0\0\0\0\1\0").statusCode()).isEqualTo(200));
    String first = "/topics/orders/records?from=start&max=1";
    awaitAsserted(() -> assertThat(get(first).body()).contains("SECRET"));

    admin
        .deleteAcls(List.of(permission(AclOperation.WRITE, "salaries").toFilter()))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);

    awaitAsserted(() -> assertThat(get(first).body()).contains("\"valueBase64\":\"AAAAAAEA\""));
  }

  @Test
  void theHeadersOfARecordCountTowardTheQuota() throws Exception {
    limitWritesTo(100);
    HttpRequest.Builder event =
        asAda("/topics/orders/records")
            .headers("ce-specversion", "1.0", "ce-id", "1", "ce-source", "s", "ce-type", "t")
            .header("ce-padding", "x".repeat(15_000))
            .POST(BodyPublishers.noBody());

    awaitAsserted(() -> assertThat(send(event).statusCode()).isEqualTo(429));
  }

  private void limitWritesTo(double bytesPerSecond) throws Exception {
    allow(AclOperation.WRITE, "orders");
    awaitAsserted(() -> assertThat(write("orders", "a").statusCode()).isEqualTo(200));
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ada")),
                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)))))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
  }

  /** The key counts for each record; the bodies alone stay below the quota. */
  @Test
  void aUserAboveTheQuotaHasToWait() throws Exception {
    limitWritesTo(1_000);

    // One request is so far above the quota that the next one is refused instead of delayed.
    awaitAsserted(() -> {
      HttpResponse<String> response =
          send(
              asAda("/topics/orders/records?key=" + "k".repeat(4_000))
                  .header("Content-Type", "application/x-ndjson")
                  .POST(BodyPublishers.ofString("1\n".repeat(25))));
      assertThat(response.statusCode()).isEqualTo(429);
      assertThat(response.headers().firstValue("Retry-After")).isPresent();
      assertThat(response.body()).contains("producer_byte_rate");
    });
  }

  @Test
  void theMetadataOfRemoteSegmentsAreWrittenOnlyByBrokers() throws Exception {
    String topic = "__remote_log_metadata";
    admin
        .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
    allow(AclOperation.WRITE, topic);

    awaitAsserted(() -> assertThat(write(topic, "forged").body()).contains("ClusterAction"));
  }

  @Test
  void theRateOfChangesIsLimited() throws Exception {
    allow(AclOperation.CREATE, "*");
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ada")),
                    List.of(new ClientQuotaAlteration.Op("controller_mutation_rate", 0.01)))))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
    String path =
        "/v3/clusters/%s/topics"
            .formatted(admin.describeCluster().clusterId().get(LIMIT_S, TimeUnit.SECONDS));
    AtomicInteger topics = new AtomicInteger();

    awaitAsserted(() ->
        assertThat(
                send(asAda(path)
                        .header("Content-Type", "application/json")
                        .POST(
                            BodyPublishers.ofString(
                                "{\"topic_name\":\"t%d\"}".formatted(topics.incrementAndGet()))))
                    .body())
            .containsIgnoringCase("quota"));
  }

  @Test
  void aKeyCountsForEachLineAgainstTheLimitOfARequest() throws Exception {
    allow(AclOperation.WRITE, "orders");
    HttpRequest.Builder request =
        asAda("/topics/orders/records?key=" + "k".repeat(4_000))
            .header("Content-Type", "application/x-ndjson")
            .POST(BodyPublishers.ofString("1\n".repeat(3_000)));

    awaitAsserted(() -> assertThat(send(request).statusCode()).isEqualTo(413));
  }

  private void allowGroup(String group) throws Exception {
    admin
        .createAcls(
            List.of(
                new AclBinding(
                    new ResourcePattern(ResourceType.GROUP, group, PatternType.LITERAL),
                    new AccessControlEntry(
                        "User:ada", "*", AclOperation.READ, AclPermissionType.ALLOW))))
        .all()
        .get(LIMIT_S, TimeUnit.SECONDS);
  }

  private void allow(AclOperation operation, String topic) throws Exception {
    admin.createAcls(List.of(permission(operation, topic))).all().get(LIMIT_S, TimeUnit.SECONDS);
  }

  private static AclBinding permission(AclOperation operation, String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:ada", "*", operation, AclPermissionType.ALLOW));
  }

  private HttpResponse<String> write(String topic, String value)
      throws IOException, InterruptedException {
    return post("/topics/" + topic + "/records", value);
  }

  private HttpResponse<String> post(String path, String body)
      throws IOException, InterruptedException {
    return send(asAda(path).POST(BodyPublishers.ofString(body)));
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(asAda(path));
  }

  private HttpRequest.Builder asAda(String path) {
    return HttpRequest.newBuilder(URI.create(url + path))
        .header(
            "Authorization",
            "Basic " + Base64.getEncoder().encodeToString("ada:ada secret".getBytes(UTF_8)));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return RestCluster.send(request);
  }
}
