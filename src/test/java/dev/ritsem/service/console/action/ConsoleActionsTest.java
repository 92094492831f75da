package dev.ritsem.service.console.action;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The actions of the console at a node with users: the administrator root, and ada, who may do
 * everything with topics that begin with {@code ada}.
 */
class ConsoleActionsTest {
  private static final long LIMIT_S = 60;
  private static final ObjectMapper JSON = new ObjectMapper();

  private static StartedNode node;
  private static String url;

  private final HttpClient client = HttpClient.newHttpClient();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    url = "http://localhost:" + port;
    node =
        StartedNode.withLogin(
            Map.of("ada", "secret", "root", "secret"),
            "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
            "super.users=User:ANONYMOUS;User:root",
            "log.dirs=" + directory.resolve("data"),
            "ritsem.http.address=localhost:" + port);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.TOPIC, "ada", PatternType.PREFIXED),
                      new AccessControlEntry(
                          "User:ada", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      admin
          .createTopics(List.of(new NewTopic("salaries", 1, (short) 1)))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private JsonNode call(String user, String method, String path, String body, int status)
      throws IOException, InterruptedException {
    String login =
        Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
    HttpResponse<String> response =
        client.send(
            HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Basic " + login)
                .method(method, BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    // Only the last of the server-sent events matters here.
    return JSON.readTree(response.body().replaceFirst("(?s)^.*\ndata:", ""));
  }

  private static void write(String topic, int records) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < records; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, "key " + i, "value"));
      }
    }
  }

  @Test
  void delayedDeliveryGivesNoAccessThatTheUserLacks() throws Exception {
    String delayed = "{\"name\":\"%s\",\"settings\":{\"ritsem.delayed.delivery.enable\":\"true\"}}";
    call("root", "POST", "/api/topics", delayed.formatted("__consumer_offsets"), 400);
    call("root", "POST", "/api/topics", delayed.formatted("_schemas"), 400);
    String permission = "{\"kind\":\"%s\",\"name\":\"%s\"}";
    for (String operation : List.of("create", "alter")) {
      call("root", "POST", "/api/users/ada/acls", permission.formatted(operation, "payouts"), 200);
    }
    call(
        "root",
        "POST",
        "/api/users/ada/acls",
        permission.formatted("write", "payouts.delayed"),
        200);
    call("root", "POST", "/api/topics", "{\"name\":\"payouts.delayed\"}", 200);

    call("ada", "POST", "/api/topics", delayed.formatted("payouts"), 403);
    call("ada", "POST", "/api/topics", "{\"name\":\"payouts\"}", 200);
    call("ada", "PATCH", "/api/topics/payouts/settings", delayed.formatted(""), 403);
    call("root", "PATCH", "/api/topics/payouts/settings", delayed.formatted(""), 200);

    call("ada", "POST", "/api/topics/payouts.delayed/records", "{\"value\":\"1\"}", 403);
    call("ada", "POST", "/kafka/topics/payouts.delayed/records", "1", 403);
  }

  @Test
  void aTopicIsCreatedChangedGrownEmptiedAndDeletedWithThePermissionsOfItsUser() throws Exception {
    call(
        "ada",
        "POST",
        "/api/topics",
        "{\"name\":\"ada.orders\",\"partitions\":\"2\",\"settings\":{\"retention.ms\":\"60000\"}}",
        200);
    write("ada.orders", 5);
    call(
        "ada",
        "PATCH",
        "/api/topics/ada.orders/settings",
        "{\"settings\":{\"retention.ms\":null,\"max.message.bytes\":\"2000\"}}",
        200);
    call("ada", "PATCH", "/api/topics/ada.orders/settings", "{\"retention.ms\":\"1\"}", 400);
    assertThat(call("ada", "GET", "/api/topics/ada.orders/settings", "", 200))
        .hasSizeGreaterThan(30)
        .filteredOn(one -> one.path("source").asText().equals("DYNAMIC_TOPIC_CONFIG"))
        .extracting(one -> one.path("name").asText() + "=" + one.path("value").asText())
        .containsExactly("max.message.bytes=2000");
    call("ada", "POST", "/api/topics/ada.orders/partitions", "{\"partitions\":3}", 200);

    assertThat(
            call("ada", "GET", "/api/topics/ada.orders/content", "", 200).path("records").asInt())
        .isEqualTo(5);
    assertThat(
            call("ada", "DELETE", "/api/topics/ada.orders/records", "", 200).path("done").asText())
        .isEqualTo("Emptied ada.orders: 5 records deleted.");
    assertThat(
            call("ada", "GET", "/api/topics/ada.orders/content", "", 200).path("records").asInt())
        .isZero();
    call("ada", "DELETE", "/api/topics/ada.orders", "", 200);
    assertThat(call("ada", "GET", "/api/topics/ada.orders/content", "", 404)).isNotEmpty();

    JsonNode changes = call("root", "GET", "/api/changes?search=ada.orders", "", 200).path("rows");
    assertThat(changes.findValuesAsText("text"))
        .containsExactly(
            "deleted",
            "5 records deleted",
            "grew from 2 to 3 partitions",
            "retention.ms: 60000 → default",
            "max.message.bytes: default → 2000",
            "created with 2 partitions");
    assertThat(changes.findValuesAsText("client")).containsOnly("User:ada (console, 127.0.0.1)");
  }

  @Test
  void offsetsAreResetAfterAPreviewAndTheGroupIsDeleted() throws Exception {
    call("ada", "POST", "/api/topics", "{\"name\":\"ada.read\"}", 200);
    write("ada.read", 5);
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "group.id", "readers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(
          Map.of(new TopicPartition("ada.read", 0), new OffsetAndMetadata(4)),
          Duration.ofSeconds(LIMIT_S));
    }
    String offsets = "/api/groups/readers/offsets";

    JsonNode steps = call("root", "GET", offsets + "?to=shift&value=-3", "", 200);
    assertThat(steps.toString())
        .isEqualTo("[{\"topic\":\"ada.read\",\"partition\":0,\"from\":4,\"to\":1}]");
    assertThat(call("root", "GET", offsets + "?to=shift&value=9", "", 200).findValue("to").asInt())
        .as("not beyond the end")
        .isEqualTo(5);
    assertThat(call("root", "GET", offsets + "?to=earliest", "", 200).findValue("to").asInt())
        .isZero();
    assertThat(
            call("root", "GET", offsets + "?to=time&value=2101-01-01T00:00:00Z", "", 200)
                .findValue("to")
                .asInt())
        .isEqualTo(5);
    call("root", "GET", offsets + "?to=time&value=%2B1000000000-01-01T00:00:00Z", "", 400);
    String body = "{\"offsets\":" + steps + "}";
    assertThat(call("ada", "POST", offsets, body, 403).path("error").asText())
        .endsWith("ritsem acls allow --user ada --group readers");
    call("root", "POST", offsets, "{\"offsets\":[]}", 400);
    call("root", "POST", offsets, body, 200);
    assertThat(call("root", "GET", offsets + "?to=latest", "", 200).findValue("from").asInt())
        .isEqualTo(1);

    call("root", "DELETE", "/api/groups/readers", "", 200);
    assertThat(changes("readers")).containsExactly("deleted", "1 offset reset");
  }

  @Test
  void theColumnsOfListsOmitWhatTheUserMayNotSee() throws Exception {
    call("ada", "POST", "/api/topics", "{\"name\":\"ada.listed\"}", 200);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .alterConsumerGroupOffsets(
              "payroll", Map.of(new TopicPartition("salaries", 0), new OffsetAndMetadata(0)))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
    String topics = "/api/topic-retention?name=ada.listed&name=salaries&name=ada.absent";
    String groups = "/api/group-sizes?name=payroll&name=absent";

    assertThat(call("root", "GET", topics, "", 200).findValuesAsText("name"))
        .containsExactly("ada.listed", "salaries");
    assertThat(call("ada", "GET", topics, "", 200).findValuesAsText("name"))
        .containsExactly("ada.listed");
    assertThat(call("root", "GET", groups, "", 200).findValuesAsText("name"))
        .containsExactly("payroll");
    assertThat(call("ada", "GET", groups, "", 200)).isEmpty();
    call("ada", "GET", groups + "&name=more".repeat(ListColumns.NAMES_MAX), "", 400);
  }

  @Test
  void aGroupThatReadsAHiddenTopicIsOnlyMissingFromItsColumn() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
        KafkaConsumer<String, String> member =
            new KafkaConsumer<>(
                Map.of(
                    "bootstrap.servers",
                    node.bootstrapServers(),
                    "group.id",
                    "auditors",
                    "group.protocol",
                    "consumer",
                    "enable.auto.commit",
                    false),
                new StringDeserializer(),
                new StringDeserializer())) {
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.GROUP, "auditors", PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:ada", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      member.subscribe(List.of("salaries"));
      awaitAsserted(() -> {
        member.poll(Duration.ofMillis(50));
        assertThat(member.assignment()).isNotEmpty();
      });

      assertThat(call("ada", "GET", "/api/group-sizes?name=auditors", "", 200)).isEmpty();
    }
  }

  @Test
  void offsetsOfPartitionsWithEqualHashesAreRefused() throws Exception {
    List<String> topics = List.of("");
    for (int i = 0; i < 9; i++) {
      topics = topics.stream().flatMap(one -> Stream.of(one + "Aa", one + "BB")).toList();
    }
    List<String> offsets = topics.stream().map("{\"topic\":\"%s\",\"to\":0}"::formatted).toList();

    assertThat(
            call("ada", "POST", "/api/groups/any/offsets", "{\"offsets\":" + offsets + "}", 400)
                .path("error")
                .asText())
        .contains("the same hash");
  }

  private List<String> changes(String search) throws IOException, InterruptedException {
    return call("root", "GET", "/api/changes?search=" + search, "", 200).findValuesAsText("text");
  }

  @Test
  void recordsAreWrittenAndWrittenAgainWhereTheUserMay() throws Exception {
    call("ada", "POST", "/api/topics", "{\"name\":\"ada.notes\"}", 200);
    call("ada", "POST", "/api/topics", "{\"name\":\"ada.copies\"}", 200);
    assertThat(
            call(
                    "ada",
                    "POST",
                    "/api/topics/ada.notes/records",
                    "{\"key\":\"k\",\"value\":\"ä\",\"headers\":[{\"name\":\"h\",\"value\":\"1\"}]}",
                    200)
                .path("done")
                .asText())
        .isEqualTo("Written to partition 0 of ada.notes, offset 0.");
    String again = "{\"records\":[{\"partition\":0,\"offset\":0}],\"to\":\"%s\"}";

    call("ada", "POST", "/api/topics/ada.notes/resend", again.formatted("ada.copies"), 200);
    assertThat(
            call("ada", "POST", "/api/topics/ada.notes/resend", again.formatted("salaries"), 400)
                .path("error")
                .asText())
        .contains("the Write permission on the topic")
        .endsWith("--write salaries");
    call("ada", "POST", "/api/topics/salaries/records", "{\"value\":\"1\"}", 403);

    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", node.bootstrapServers()),
            new StringDeserializer(),
            new StringDeserializer())) {
      TopicPartition copies = new TopicPartition("ada.copies", 0);
      consumer.assign(List.of(copies));
      consumer.seek(copies, 0);
      ConsumerRecord<String, String> copy =
          consumer.poll(Duration.ofSeconds(LIMIT_S)).iterator().next();
      assertThat(copy.key() + copy.value()).isEqualTo("kä");
      assertThat(copy.headers().lastHeader("h").value()).containsExactly('1');
    }
    assertThat(changes("ada.notes"))
        .contains("1 record resent to ada.copies", "1 record written to partition 0, offset 0");
  }

  @Test
  void aUserIsCreatedWithPermissionsAndQuotasAndDeleted() throws Exception {
    call("ada", "POST", "/api/users", "{\"name\":\"bob\",\"password\":\"secret\"}", 403);
    call("root", "POST", "/api/users", "{\"name\":\"bob\",\"password\":\"secret\"}", 200);
    call("root", "POST", "/api/users", "{\"name\":\"bob\",\"password\":\"other\"}", 400);
    assertThat(changes("bob"))
        .containsExactly("changed for bob (SCRAM-SHA-512)", "changed for bob (SCRAM-SHA-256)");
    assertThat(call("bob", "GET", "/api/me", "", 200).path("user").asText()).isEqualTo("bob");

    call("root", "POST", "/api/users/bob/acls", "{\"kind\":\"read\",\"name\":\"ada*\"}", 200);
    call(
        "root",
        "PUT",
        "/api/users/bob/quotas",
        "{\"quotas\":{\"producer_byte_rate\":500,\"consumer_byte_rate\":null}}",
        200);
    JsonNode bob = call("root", "GET", "/api/users/bob", "", 200);
    assertThat(bob.path("quotas").toString()).isEqualTo("{\"producer_byte_rate\":500.0}");
    JsonNode permission = bob.path("acls").path(0);
    assertThat(permission.toString())
        .isEqualTo(
            "{\"permission\":\"allow\",\"operation\":\"read\",\"type\":\"topic\",\"name\":\"ada*\",\"host\":\"*\"}");

    call("root", "DELETE", "/api/users/bob/acls", permission.toString(), 200);
    call("root", "PUT", "/api/users/bob/quotas", "{\"quotas\":{\"producer_byte_rate\":null}}", 200);
    call("root", "DELETE", "/api/users/bob", "", 200);
    assertThat(call("root", "GET", "/api/users/bob", "", 200).toString())
        .isEqualTo("{\"name\":\"bob\",\"password\":false,\"acls\":[],\"quotas\":{}}");
  }

  @Test
  void schemasAreRegisteredWithThePermissionsOfTheirTopic() throws Exception {
    String schema = "{\"schema\":\"\\\"%s\\\"\"}";
    assertThat(
            call("ada", "POST", "/api/schemas/ada.x-value", schema.formatted("int"), 200)
                .path("done")
                .asText())
        .startsWith("Registered ada.x-value version 1");
    assertThat(
            call("ada", "POST", "/api/schemas/ada.x-value", schema.formatted("string"), 409)
                .path("error")
                .asText())
        .contains("not compatible");
    call("ada", "POST", "/api/schemas/salaries-value", schema.formatted("int"), 403);

    call("ada", "POST", "/api/topics", "{\"name\":\"ada.x\"}", 200);
    JsonNode known = call("ada", "GET", "/api/topics/ada.x/schema", "", 200);
    assertThat(known.findValue("example").asText()).isEqualTo("0");
    String value = "{\"schema\":true,\"value\":\"%s\"}";
    call("ada", "POST", "/api/topics/ada.x/records", value.formatted(7), 200);
    assertThat(
            call("ada", "POST", "/api/topics/ada.x/records", value.formatted("true"), 400)
                .path("error")
                .asText())
        .endsWith("the value must be int, but is true.");
    call("ada", "DELETE", "/api/schemas/ada.x-value", "", 200);
    assertThat(changes("ada.x-value"))
        .containsExactly("deleted, versions: 1", "version 1 registered");
  }

  @Test
  void aUserCannotReplaceTheHistoryByRepeatingAnAction() throws Exception {
    call("root", "POST", "/api/users", "{\"name\":\"eve\",\"password\":\"secret\"}", 200);
    call("root", "POST", "/api/users/eve/acls", "{\"kind\":\"write\",\"name\":\"eve\"}", 200);
    for (int i = 0; i < 3 * ListedActions.PER_HOUR_MAX; i++) {
      call("eve", "POST", "/api/schemas/eve-value", "{\"schema\":\"\\\"int\\\"\"}", 200);
    }

    // An hour may end meanwhile.
    assertThat(changes("eve-value"))
        .hasSizeBetween(ListedActions.PER_HOUR_MAX, 2 * ListedActions.PER_HOUR_MAX)
        .contains("version 1 registered; further changes in this hour are omitted");
  }

  @Test
  void aConnectorIsStartedAgainByItsWorkerForAdministratorsOnly() throws Exception {
    List<String> received = new CopyOnWriteArrayList<>();
    HttpServer worker =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    worker.createContext(
        "/",
        exchange -> {
          received.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    worker.start();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      call("root", "POST", "/api/topics", "{\"name\":\"connect-status\"}", 200);
      String state =
          "{\"state\":\"%s\",\"worker_id\":\"127.0.0.1:" + worker.getAddress().getPort() + "\"}";
      producer
          .send(
              new ProducerRecord<>(
                  "connect-status", "status-connector-shop", state.formatted("RUNNING")))
          .get(LIMIT_S, TimeUnit.SECONDS);
      producer
          .send(
              new ProducerRecord<>(
                  "connect-status", "status-task-shop-0", state.formatted("FAILED")))
          .get(LIMIT_S, TimeUnit.SECONDS);

      call("ada", "POST", "/api/connectors/shop/restart", "", 403);
      call("root", "POST", "/api/connectors/copy/restart", "", 404);
      call("root", "POST", "/api/connectors/shop/restart", "", 503);
      assertThat(received).as("requests to the address in the topic").isEmpty();

      nameWorker("127.0.0.1:" + worker.getAddress().getPort());
      call("root", "POST", "/api/connectors/shop/restart", "", 200);
      assertThat(received)
          .containsExactly("POST /connectors/shop/restart?includeTasks=true&onlyFailed=true");

      for (String verb : List.of("pause", "resume")) {
        call("ada", "POST", "/api/connectors/shop/" + verb, "", 403);
        call("root", "POST", "/api/connectors/shop/" + verb, "", 200);
        assertThat(received).endsWith("PUT /connectors/shop/" + verb);
      }
      call("ada", "DELETE", "/api/connectors/shop", "", 403);
      call("root", "DELETE", "/api/connectors/shop", "", 200);
      assertThat(received).endsWith("DELETE /connectors/shop");

      nameWorker("");
    } finally {
      worker.stop(0);
    }
    assertThat(call("root", "POST", "/api/connectors/shop/restart", "", 503).path("error").asText())
        .endsWith("On the worker's machine, run: ritsem connect restart shop");
  }

  @Test
  void aConnectorIsValidatedCreatedAndShownWithoutSecrets() throws Exception {
    AtomicReference<String> stored = new AtomicReference<>("");
    HttpServer worker =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    worker.createContext("/connector-plugins/Good", exchange -> reply(exchange, "{}"));
    worker.createContext(
        "/connector-plugins/Bad",
        exchange ->
            reply(
                exchange,
                "{\"configs\":[{\"value\":{\"name\":\"topic\",\"errors\":[\"required\"]}}]}"));
    worker.createContext(
        "/connectors/db/config", exchange -> reply(exchange, String.valueOf(stored.get())));
    AtomicInteger posts = new AtomicInteger();
    worker.createContext(
        "/connectors",
        exchange -> {
          if (posts.incrementAndGet() == 1) {
            stored.set(JSON.readTree(exchange.getRequestBody()).path("config").toString());
            reply(exchange, 201, "{}");
          } else {
            reply(exchange, 409, "{\"message\":\"Connector db already exists\"}");
          }
        });
    worker.start();
    try {
      nameWorker("127.0.0.1:" + worker.getAddress().getPort());
      String body =
          "{\"name\":\"db\",\"config\":{\"connector.class\":\"%s\",\"db.password\":\"hunter2\",\"url\":\"db://a:hunter2@host\"}}";
      call("ada", "POST", "/api/connectors", body.formatted("Good"), 403);
      assertThat(call("root", "POST", "/api/connectors", body.formatted("Bad"), 400).toString())
          .contains("topic: required");
      String manySettings =
          IntStream.range(0, 1_000)
              .mapToObj(i -> "\",\"s" + i + "\":\"")
              .collect(Collectors.joining());
      assertThat(
              call("root", "POST", "/api/connectors", body.formatted("Good" + manySettings), 400)
                  .toString())
          .contains("at most 1000 settings", "has 1003");
      call("root", "GET", "/api/connectors/db/settings", "", 404);
      call("root", "POST", "/api/connectors", body.formatted("Good"), 200);
      assertThat(call("root", "POST", "/api/connectors", body.formatted("Good"), 400).toString())
          .contains("already exists");

      assertThat(posts).as("the worker decides, and its refusal is not retried").hasValue(2);
      assertThat(stored.get()).contains("hunter2");
      call("ada", "GET", "/api/connectors/db/settings", "", 403);
      assertThat(call("root", "GET", "/api/connectors/db/settings", "", 200).toString())
          .contains("Good", "db.password")
          .doesNotContain("hunter2");
    } finally {
      nameWorker("");
      worker.stop(0);
    }
  }

  private static void reply(HttpExchange exchange, String body) throws IOException {
    reply(exchange, body.isEmpty() ? 404 : 200, body);
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void settingsRequirePermissionAndOmitSecrets() throws Exception {
    String path =
        "/api/nodes/%s/settings".formatted(call("root", "GET", "/api/me", "", 200).path("node"));
    call("ada", "GET", path, "", 403);
    call("ada", "GET", "/api/topics/salaries/settings", "", 403);
    call("root", "GET", "/api/nodes/99/settings", "", 404);
    JsonNode settings = call("root", "GET", path, "", 200);
    assertThat(settings.findValuesAsText("name")).contains("log.dirs", "sasl.jaas.config");
    assertThat(settings.findValuesAsText("value")).noneMatch(value -> value.contains("secret"));
  }

  @Test
  void theCompatibilityLevelIsChangedWithThePermissionsOfTheTopic() throws Exception {
    String body = "{\"compatibility\":\"FULL\"}";
    call("ada", "PUT", "/api/schemas/salaries-value/compatibility", body, 403);
    call("ada", "PUT", "/api/schemas/ada.level-value/compatibility", body, 200);
    assertThat(call("ada", "GET", "/registry/config/ada.level-value", "", 200).toString())
        .contains("FULL");
    assertThat(call("root", "GET", "/api/topics", "", 200).findValuesAsText("name"))
        .doesNotContain("_schemas");
  }

  @Test
  void transactionsAreListedAndMarkedOnRecordPages() throws Exception {
    call("ada", "POST", "/api/topics", "{\"name\":\"ada.tx\"}", 200);
    long nowMs = SystemClock.INSTANCE.nowMs();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "transactional.id", "pay/1"),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      for (int i = 0; i < 3; i++) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("ada.tx", 0, nowMs + i, "k", "v")).get();
        if (i == 0) {
          producer.abortTransaction();
        } else if (i == 1) {
          producer.commitTransaction();
        }
      }
      awaitAsserted(
          () -> assertThat(outcomes("")).containsExactly("ABORTED", "COMMITTED", "PENDING"));
      assertThat(outcomes("backward=1")).containsExactly("PENDING", "COMMITTED", "ABORTED");
      assertThat(outcomes("backward=1&cursor=4&size=1")).containsExactly("COMMITTED");
      assertThat(outcomes("backward=1&floor=3")).containsExactly("PENDING");
      assertThat(outcomes("time=" + (nowMs + 1))).containsExactly("COMMITTED", "PENDING");
      call("ada", "GET", "/api/records/ada.tx?cursor=x", "", 400);
      call("ada", "GET", "/api/records/salaries", "", 403);

      assertThat(call("ada", "GET", "/api/transactions", "", 200).path("rows")).isEmpty();
      assertThat(call("root", "GET", "/api/transactions", "", 200).path("rows").toString())
          .contains("pay/1", "Ongoing", "ada.tx-0");
      producer.abortTransaction();
      awaitAsserted(() -> assertThat(outcomes("cursor=3")).containsExactly("ABORTED"));
    }
  }

  private List<String> outcomes(String query) throws IOException, InterruptedException {
    return call("ada", "GET", "/api/records/ada.tx?" + query, "", 200)
        .findValuesAsText("transaction");
  }

  private static void nameWorker(String address) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.BROKER, ""),
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("ritsem.connect.workers", address),
                          AlterConfigOp.OpType.SET))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  @Test
  void whatTheUserMayNotDoIsRefusedByTheBrokersWithTheNextStep() throws Exception {
    for (String path : List.of("/api/topics/salaries", "/api/topics/salaries/records")) {
      assertThat(call("ada", "DELETE", path, "", 403).path("error").asText())
          .contains("ada is not authorized", "ritsem acls allow --user ada --delete salaries");
    }
    assertThat(call("ada", "POST", "/api/topics", "{\"name\":\"bobs\"}", 403).toString())
        .contains("the Create permission on the topic");
    assertThat(call("root", "GET", "/api/topics/salaries/content", "", 200).path("records").asInt())
        .isZero();
  }

  @Test
  void deletedTopicsAreListedUndeletedAndPurgedWithThePermissionsOfTheirUser() throws Exception {
    for (String topic : List.of("ada.trash", "bonus.trash")) {
      call("root", "POST", "/api/topics", "{\"name\":\"%s\"}".formatted(topic), 200);
      call("root", "DELETE", "/api/topics/" + topic, "", 200);
    }
    String list = "/api/deleted-topics?search=.trash";
    JsonNode visible = call("ada", "GET", list, "", 200);
    assertThat(visible.findValuesAsText("name")).containsExactly("ada.trash");
    String own = "/api/deleted-topics/" + visible.findValue("id").asText();
    String foreign =
        "/api/deleted-topics/"
            + call("root", "GET", "/api/deleted-topics?search=bonus", "", 200)
                .findValue("id")
                .asText();

    call("ada", "POST", foreign + "/undelete", "", 403);
    call("ada", "DELETE", foreign, "", 403);
    assertThat(call("ada", "POST", own + "/undelete", "", 200).path("done").asText())
        .isEqualTo("Undeleted topic ada.trash.");
    assertThat(call("ada", "DELETE", own, "", 400).path("error").asText())
        .isEqualTo("The topic is not deleted.");
    call("root", "DELETE", foreign, "", 200);
    call("root", "POST", foreign + "/undelete", "", 400);
    call("root", "POST", "/api/deleted-topics/x/undelete", "", 400);

    assertThat(call("root", "GET", list, "", 200).path("total").asInt()).isZero();
  }

  @Test
  void aPageCanKnowBeforeWhatTheUserMayNotDo() throws Exception {
    JsonNode ofSalaries = call("ada", "GET", "/api/permissions?topic=salaries", "", 200);
    assertThat(ofSalaries.path("delete-topic").asText()).startsWith("ada is not authorized");
    assertThat(call("ada", "GET", "/api/permissions", "", 200).has("create-topic")).isFalse();
    assertThat(call("ada", "GET", "/api/permissions?topic=ada.x", "", 200).has("delete-topic"))
        .isFalse();
    assertThat(call("root", "GET", "/api/permissions?topic=salaries", "", 200)).isEmpty();
  }

  @Test
  void anErrorOfTheBrokersHasTheNextStep() throws Exception {
    assertThat(
            call("root", "POST", "/api/topics", "{\"name\":\"salaries\"}", 400)
                .path("error")
                .asText())
        .endsWith("Choose another name.");
    assertThat(
            call("root", "POST", "/api/topics", "{\"name\":\"a\",\"replicas\":3}", 400)
                .path("error")
                .asText())
        .endsWith("Choose fewer replicas, or start more nodes.");
    assertThat(
            call("root", "POST", "/api/topics", "{\"name\":\"a\",\"partitions\":\"two\"}", 400)
                .path("error")
                .asText())
        .isEqualTo("partitions must be a whole number, not 'two'.");
    assertThat(
            call(
                    "ada",
                    "POST",
                    "/api/topics",
                    "{\"name\":\"%s\"}".formatted("a".repeat(40_000)),
                    400)
                .path("error")
                .asText())
        .contains("'name' field is too long");
  }

  @Test
  void everySettingOfATopicIsExplained() throws Exception {
    JsonNode settings = call("ada", "GET", "/api/topic-settings", "", 200);
    assertThat(settings).hasSizeGreaterThan(30);
    assertThat(settings)
        .allSatisfy(setting -> assertThat(setting.path("documentation").asText()).isNotEmpty());
    assertThat(settings.toString()).contains("String must be one of: compact, delete");
  }

  @Test
  void theBalancerIsControlledByThoseWhoMay() throws Exception {
    call("ada", "POST", "/api/balance/pause", "", 403);
    call("root", "POST", "/api/balance/stop", "", 404);
    call("root", "POST", "/api/balance/pause", "", 200);

    JsonNode paused = call("root", "GET", "/api/balance?all=true", "", 200);
    assertThat(paused.path("nodes")).hasSize(1);
    assertThat(paused.path("moveCount").asInt()).isZero();
    call("root", "POST", "/api/balance/resume", "", 200);
  }
}
