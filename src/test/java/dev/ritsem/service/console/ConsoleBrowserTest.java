package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.wire.registryclient.TestRegistry;
import dev.ritsem.wire.transport.ClientSoftware;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The console as its users see it: in Chromium. Screenshots are in target/screenshots. */
@Tag("pre-merge")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleBrowserTest {
  private static final long LIMIT_S = 180;
  private static final Path SCREENSHOTS = Path.of("target", "screenshots");

  private TestRegistry registry;
  private RitsemCluster cluster;
  private Browser browser;
  private String url;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    Optional<Path> program = Browser.find();
    assertThat(program.isPresent() || System.getenv("CI") == null)
        .as("continuous integration installs Chromium")
        .isTrue();
    assumeTrue(program.isPresent(), "there is no Chromium on this machine");
    int port = FreePorts.next();
    registry = TestRegistry.start();
    cluster =
        RitsemCluster.start(
            ClusterPlan.of(1)
                .with("ritsem.http.address", "localhost:" + port)
                .with("schema.registry.url", registry.url()));
    url = "http://localhost:" + port;
    write(200);
    browser = Browser.start(program.orElseThrow(), directory.resolve("browser"));
    browser.resize(1_280, 860, false);
  }

  private void write(int count) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < count; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    "orders",
                    0,
                    "key-" + i,
                    "{\"order\":%d,\"customer\":{\"name\":\"<b>Ada</b>\"}}".formatted(i),
                    List.of(new RecordHeader("source", "web".getBytes(StandardCharsets.UTF_8)))));
      }
    }
  }

  @AfterAll
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.close();
      registry.close();
    }
  }

  @Test
  void theHealthPageShowsLinksAndTheirProblems() throws Exception {
    try (dev.ritsem.client.Admin admin =
        dev.ritsem.client.Admin.create(
            AdminSettings.create().withBootstrapServers(cluster.bootstrapServers()))) {
      admin.createLink(NewLink.fromProfile("east", "absent")).toCompletableFuture().join();

      browser.open(url + "/");
      browser.awaitText("profile absent");
      browser.awaitText("Link east has a problem");
      browser.screenshot(SCREENSHOTS.resolve("links.png"));

      admin.deleteLink("east").toCompletableFuture().join();
      browser.awaitNoText("east");
    }
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void listsShowRetentionAndMembersAndNodesTheirLoad() throws Exception {
    cluster.createTopic(
        "limited", 1, 1, Map.of("retention.ms", "7200000", "retention.bytes", "5000000"));
    browser.open(url + "/topics");
    browser.awaitText("delete\t2 h or 5 MB per partition");

    browser.open(url + "/partitions");
    browser.awaitText("limited-0");

    cluster
        .admin()
        .alterConsumerGroupOffsets(
            "idle", Map.of(new TopicPartition("limited", 0), new OffsetAndMetadata(0)))
        .toCompletableFuture()
        .join();
    browser.open(url + "/groups");
    browser.awaitText("Empty\t0\tlimited");

    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>("limited", "measured")).get();
    }
    browser.open(url + "/nodes");
    browser.awaitText("Version\n" + ClientSoftware.VERSION);
    browser.await("/Produce, p99\\n[\\d.,]+ ms/.test(document.body.innerText)", "true");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void valuesWithASchemaAreReadableAndSearchable() throws Exception {
    try (KafkaProducer<String, byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new ByteArraySerializer())) {
      for (int i = 1; i <= 3; i++) {
        producer.send(new ProducerRecord<>("sales", "k", registry.order(7, i, "Ada " + i))).get();
      }
    }
    // The first view may be shown before the node has read the schema.
    Awaitility.await()
        .atMost(Duration.ofSeconds(LIMIT_S))
        .ignoreExceptions()
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () -> {
              browser.open(url + "/topics/sales?where=value.customer%3DAda+2");
              browser.awaitText("in 3 offsets");
              return browser.text();
            },
            text -> text.contains("{\"id\":2,\"customer\":\"Ada 2\"}"));
  }

  @Test
  void aLostNodeIsShownAndThePageComesBackByItself() throws Exception {
    browser.open(url + "/changes");
    browser.awaitText("orders");
    cluster.stopNode(1);
    browser.awaitText("Node 1 is not responding");
    assertThat(browser.text()).contains("Last updated at ");
    cluster.startNode(1);
    browser.awaitNoText("is not responding");
    // The changes before the restart are still there.
    browser.awaitText("orders");
    browser.awaitText("is up");
    browser.forgetErrors();
  }

  @Test
  void anOperatorFindsARecordWithTheKeyboard() throws Exception {
    browser.open(url);
    browser.awaitText("The node is up, and all replicas are in sync");
    browser.screenshot(SCREENSHOTS.resolve("health.png"));

    browser.press("k", true);
    browser.await("document.activeElement.getAttribute('aria-label')", "Find");
    browser.type("ord");
    browser.await("document.querySelector('dialog .chosen span')?.innerText", "orders");
    browser.press("Enter", false);
    browser.awaitText("Live");
    browser.awaitText("key-199");

    browser.press("/", false);
    browser.type("value.order=42 and header.source=web");
    browser.press("Enter", false);
    browser.awaitText("key-42");
    assertThat(browser.evaluate("document.querySelectorAll('.record').length")).isEqualTo("1");
    assertThat(browser.evaluate("location.search")).contains("where=value.order");
    assertThat(browser.text()).contains("<b>Ada</b>");
    browser.screenshot(SCREENSHOTS.resolve("records.png"));
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void numbersAreShownAsWrittenAndPagesContinueInBothDirections() throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i <= 1_000; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    "ids",
                    0,
                    "k",
                    "{\"id\":9007199254740993,\"amount\":10.50,\"tags\":[ ],\"text\":\"a, {b\"}"));
      }
    }

    browser.open(url + "/topics/ids?partition=0&offset=0");
    browser.await(
        "document.querySelector('.detail pre')?.innerText",
        "{\n  \"id\": 9007199254740993,\n  \"amount\": 10.50,\n  \"tags\": [],\n  \"text\": \"a, {b\"\n}");

    browser.evaluate("document.querySelector('.detail .fold').click()");
    browser.awaitText("4 fields");

    browser.open(url + "/topics/ids?where=amount&size=20");
    browser.awaitText("20 matching records in 20 offsets; more on older pages");
    browser.click("Older →");
    awaitOffsets("980-961");
    browser.click("← Newer");
    awaitOffsets("1000-981");

    download();
    browser.await("Object.keys(window.saved || {}).join()", "warnings,hasOlder,hasNewer,records");

    browser.click("Download all matches");
    browser.await("window.saved.records.length + ' ' + window.saved.warnings.length", "1001 0");

    browser.click("Resend page");
    browser.fill("Target topic", "idz");
    browser.press("Enter", false);
    browser.awaitText("Topic idz does not exist");

    browser.evaluate("document.querySelector('dialog .check input').click()");
    browser.awaitText("Resend 1,001 records");
    browser.screenshot(SCREENSHOTS.resolve("resend.png"));
    browser.fill("Target topic", "ids");
    browser.press("Enter", false);
    browser.awaitText("1,001 records resent");
    browser.open(url + "/topics/ids?size=20");
    awaitOffsets("2001-1982");
    assertThat(browser.errors()).singleElement().asString().contains("status of 400");
    browser.forgetErrors();
  }

  @Test
  void aDownloadWarnsOfTruncatedRecordsAndAFailedSearchIsNotEmpty() throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>("long", "long-key", "x".repeat(30_000))).get();
    }

    browser.open(url + "/topics/long");
    browser.awaitText("long-key");
    download();
    browser.await("window.saved?.warnings.join()", "1 record truncated");

    browser.open(url + "/topics/long?partition=99");
    browser.awaitText("has no partition 99");
    assertThat(browser.text()).doesNotContain("No records");
  }

  /** Downloads the page into {@code window.saved}. */
  private void download() {
    browser.evaluate(
        "{ const create = URL.createObjectURL; URL.createObjectURL = blob => { blob.text().then(text => window.saved = JSON.parse(text)); return create(blob); }; HTMLAnchorElement.prototype.click = () => {}; }");
    browser.click("Download");
  }

  private void awaitOffsets(String range) {
    browser.await(
        "[0, -1].map(i => [...document.querySelectorAll('.record')].at(i)?.cells[2].innerText).join('-')",
        range);
  }

  @Test
  void aLivePageShowsDebeziumRowsAndContinuesWithoutAGap() throws Exception {
    String event =
        "{\"schema\":{\"type\":\"struct\"},\"payload\":{\"after\":{\"id\":7},\"source\":{},\"op\":\"c\"}}";
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>("cdc", 0, "k", event)).get();
      producer.send(new ProducerRecord<>("cdc", 0, "k", event)).get();
      browser.open(url + "/topics/cdc?size=2&columns=id");
      browser.awaitText("7\tinsert{\"id\":7}");
      assertThat(browser.text()).doesNotContain("struct");
      producer.send(new ProducerRecord<>("cdc", 0, "k", event)).get();
    }
    awaitOffsets("2-1");
    browser.click("Older →");
    awaitOffsets("0-0");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void aLivePageStartsOverWhenItsTopicIsRecreated() throws Exception {
    create("reborn", "old-", 2);
    // A page with a filter never rereads what it shows.
    browser.open(url + "/topics/reborn?where=key%3Dk");
    browser.awaitText("old-1");

    cluster.admin().deleteTopic("reborn").toCompletableFuture().join();
    create("reborn", "new-", 3);

    browser.awaitText("new-0");
    browser.awaitNoText("old-1");
    browser.forgetErrors();
  }

  private void create(String topic, String prefix, int records) throws Exception {
    cluster.createTopic(topic, 1, 1, Map.of());
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < records; i++) {
        producer.send(new ProducerRecord<>(topic, "k", prefix + i)).get();
      }
    }
  }

  @Test
  void aShorterRetentionMustBeConfirmed() throws Exception {
    browser.open(url + "/topics/orders?tab=settings");
    browser.click("Edit settings");
    browser.await("!!document.querySelector('dialog option[value=\"retention.ms\"]')", "true");
    browser.evaluate(
        "(list => { list.value = 'retention.ms'; return list.dispatchEvent(new Event('change')); })(document.querySelector('dialog select'))");
    browser.fill("retention.ms", "1000");

    browser.awaitText("Changing retention.ms can permanently delete records");
    assertThat(browser.evaluate("document.querySelector('dialog .danger').disabled"))
        .isEqualTo("true");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void usersAreManagedWithoutAnAuthorizer() throws Exception {
    browser.open(url + "/users");
    browser.awaitText("No users found.");
    browser.click("Create user");
    browser.fill("Name", "ada");
    browser.fill("Password", "secret");
    browser.press("Enter", false);

    browser.awaitText("This cluster has no authorizer");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void aTopicIsCreatedEmptiedAndDeletedAndThePageShowsTheCommands() throws Exception {
    browser.open(url + "/topics");
    browser.click("Create topic");
    browser.fill("Name", "trips");
    browser.fill("Partitions", "2");
    browser.awaitText("ritsem topics --create --topic trips --partitions 2");
    browser.screenshot(SCREENSHOTS.resolve("create.png"));
    browser.press("Enter", false);
    browser.awaitText("Created topic trips.");
    browser.await("location.pathname", "/topics/trips");

    browser.click("Empty");
    browser.awaitText("The topic is empty.");
    browser.fill("Type trips", "trip");
    assertThat(browser.evaluate("document.querySelector('dialog .danger').disabled"))
        .isEqualTo("true");
    browser.type("s");
    browser.click("Delete all records");
    browser.awaitText("Emptied trips: 0 records deleted.");

    browser.click("Delete");
    browser.fill("Type trips", "trips");
    browser.screenshot(SCREENSHOTS.resolve("delete.png"));
    browser.click("Delete topic");
    browser.await("location.pathname", "/topics");
    browser.open(url + "/topics?search=trips");
    browser.awaitText("Deleted topics");
    browser.screenshot(SCREENSHOTS.resolve("deleted-topics.png"));
    browser.click("Undelete");
    browser.awaitText("Undeleted topic trips.");
    browser.open(url + "/changes?search=trips");
    browser.awaitText("User:ANONYMOUS (console, 127.0.0.1)");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void aResetOfOffsetsIsShownBeforeAndItsCommandIsQuoted() throws Exception {
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "group.id", "bill's"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(
          Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(120)),
          Duration.ofSeconds(LIMIT_S));
    }
    browser.open(url + "/groups/bill's");
    browser.click("Reset offsets");
    browser.awaitText("120 records will be read again.");
    browser.awaitText("--group 'bill'\\''s' --all-topics --to-earliest --execute");
    browser.screenshot(SCREENSHOTS.resolve("reset.png"));

    // The plan for another choice does not arrive, and the earlier one must not be used for it.
    browser.evaluate(
        "{ const send = fetch; window.fetch = (url, options) => url.includes('to=latest') ? new Promise(() => {}) : send(url, options); }");
    chooseTarget("latest");
    assertThat(browser.evaluate("document.querySelector('dialog[open] .primary').disabled"))
        .isEqualTo("true");
    assertThat(browser.text()).doesNotContain("will be read again");

    chooseTarget("earliest");
    browser.click("Reset 1 offset");
    browser.awaitText("bill's: 1 offset reset.");
    assertThat(browser.errors()).isEmpty();
  }

  private void chooseTarget(String target) {
    browser.evaluate(
        "{ const to = document.querySelector('dialog[open] select'); to.value = '%s'; to.dispatchEvent(new Event('change')); }"
            .formatted(target));
    browser.awaitText("--to-" + target);
  }

  @Test
  void versionsOfASchemaAreComparedSideBySide() throws Exception {
    for (String type : List.of("int", "long")) {
      browser.open(url + "/schemas");
      browser.click("Register schema");
      browser.fill("Subject", "distance");
      browser.fill("Schema", "{\"type\":\"" + type + "\"}");
      browser.click("Check");
      browser.click("Register");
      browser.awaitText("Registered distance version");
    }
    browser.await("document.querySelector('.diff .removed')?.innerText.trim()", "\"int\"");
    browser.await("document.querySelector('.diff .added')?.innerText.trim()", "\"long\"");
    browser.awaitText("Compatibility: BACKWARD");
    browser.click("Register a version");
    browser.await("document.querySelector('dialog textarea')?.value", "\"long\"");
  }

  @Test
  void clientsAreShownWithTheirNodes() throws Exception {
    try (Admin admin =
        Admin.create(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.id", "shop"))) {
      admin.describeCluster().clusterId().get(LIMIT_S, TimeUnit.SECONDS);
      browser.open(url + "/clients?search=shop");
      browser.await(
          "document.querySelector('tbody tr').innerText.split('\\t').slice(0, 4).join()",
          "shop,ANONYMOUS,127.0.0.1,1");
    }
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void everyViewHasAnAddressInBothThemesAndOnAPhone() throws Exception {
    Map<String, String> views =
        Map.of(
            "/topics?sort=written",
            "orders",
            "/groups?search=absent",
            "No groups found",
            "/partitions",
            "All replicas are in sync",
            "/transactions",
            "No transactional IDs",
            "/nodes/1",
            "log.dirs",
            "/balance",
            "Balancer:",
            "/changes?search=orders",
            "created with");
    for (var view : views.entrySet()) {
      browser.open(url + view.getKey());
      browser.awaitText(view.getValue());
    }
    browser.resize(390, 800, true);
    browser.open(url + "/topics");
    browser.awaitText("orders");
    assertThat(browser.evaluate("document.documentElement.dataset.theme")).isEqualTo("dark");
    assertThat(browser.evaluate("document.documentElement.scrollWidth <= 390")).isEqualTo("true");
    browser.screenshot(SCREENSHOTS.resolve("phone.png"));
    browser.resize(1_280, 860, false);
    assertThat(browser.errors()).isEmpty();
  }
}
