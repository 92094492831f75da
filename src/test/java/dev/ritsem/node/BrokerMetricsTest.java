package dev.ritsem.node;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.backup.RunningBackup;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.broker.server.RecordingReporter;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.InstanceNotFoundException;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a node with some traffic, as its operator sees them. */
@Tag("pre-merge")
class BrokerMetricsTest {
  private static final int RECORDS = 20;
  private static final int VALUE_BYTES = 1_000;

  private static final long RECORD_AGE_MS = 3_600_000;
  private static final int UNREAD = 5;
  private static final int IDLE_PARTITIONS = 3;
  private static final Path MONITORING =
      Path.of(System.getProperty("ritsem.home", "."), "conf", "monitoring");
  private static final Pattern METRIC = Pattern.compile("\\b(kafka|ritsem|jvm|process)_\\w+");

  private static StartedNode node;
  private static long startedMs;
  private static int httpPort;
  private static HttpClient http;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    http = HttpClient.newBuilder().sslContext(certificate.trusted()).build();
    startedMs = System.currentTimeMillis();
    httpPort = FreePorts.next();
    node =
        StartedNode.with(
            "node.id=77",
            "listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
            "ssl.keystore.type=PEM",
            "ssl.keystore.location=" + certificate.pemFile(),
            "ritsem.http.address=localhost:" + httpPort,
            "metric.reporters=" + RecordingReporter.class.getName(),
            RecordingReporter.ID + "=broker-metrics",
            "ritsem.tier=" + directory,
            "log.dirs=" + directory.resolve("data"));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("rides", 2, (short) 1),
                  new NewTopic("pings", 1, (short) 1),
                  new NewTopic("idle", IDLE_PARTITIONS, (short) 1)))
          .all()
          .get();
    }
    produce();
    consume();
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  private static void produce() throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers()),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer
            .send(
                new ProducerRecord<>(
                    "rides", 0, startedMs - RECORD_AGE_MS, null, new byte[VALUE_BYTES]))
            .get();
      }
    }
  }

  private static void consume() {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                node.bootstrapServers(),
                "group.id",
                "billing",
                "enable.auto.commit",
                "false"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      List<TopicPartition> partitions = List.of(new TopicPartition("rides", 0));
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      int read = 0;
      while (read < RECORDS) {
        read += consumer.poll(Duration.ofSeconds(1)).count();
      }
      consumer.commitSync(Map.of(partitions.get(0), new OffsetAndMetadata(RECORDS - UNREAD)));
    }
  }

  @Test
  void reportersOfTheOperatorGetKafkasMetrics() {
    RecordingReporter reporter = RecordingReporter.of("broker-metrics");

    assertThat(reporter.valueOf("BrokerTopicMetrics:Count{name=MessagesInPerSec, topic=rides}"))
        .isInstanceOfSatisfying(
            Number.class, count -> assertThat(count.longValue()).isGreaterThanOrEqualTo(RECORDS));
    assertThat(reporter.labels).containsEntry("kafka.cluster.id", node.node().clusterId());
  }

  @Test
  void jmxHasKafkasBeans() {
    awaitAsserted(() -> {
      assertThat(value("kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec", "Count"))
          .isGreaterThanOrEqualTo(RECORDS);
      String topic = "kafka.server:type=BrokerTopicMetrics,topic=rides,name=";
      assertThat(value(topic + "MessagesInPerSec", "Count")).isEqualTo(RECORDS);
      assertThat(value(topic + "BytesInPerSec", "Count")).isGreaterThan(RECORDS * VALUE_BYTES);
      assertThat(value(topic + "BytesOutPerSec", "Count")).isGreaterThan(RECORDS * VALUE_BYTES);
      assertThat(value(topic + "BytesInPerSec", "OneMinuteRate")).isNotNegative();
      assertThat(value("kafka.log:type=Log,name=LogEndOffset,topic=rides,partition=0", "Value"))
          .isEqualTo(RECORDS);
      assertThat(value("kafka.cluster:type=Partition,name=AtMinIsr,topic=rides,partition=0"))
          .isEqualTo(1);
      assertThat(value("kafka.controller:type=KafkaController,name=ActiveControllerCount"))
          .isEqualTo(1);
      assertThat(value("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce", "Max"))
          .isPositive();
      assertThat(
              value(
                  "kafka.network:type=RequestMetrics,name=TotalTimeMs,request=FetchConsumer",
                  "Count"))
          .isPositive();
      assertThat(
              value(
                  "kafka.network:type=RequestMetrics,name=ErrorsPerSec,request=Produce,error=NONE",
                  "Count"))
          .isGreaterThanOrEqualTo(RECORDS);
    });
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void diskTrafficIsShown() throws Exception {
    assertThat(series("/metrics"))
        .containsKeys(
            "kafka_server_kafkaserver_linux_disk_read_bytes",
            "kafka_server_kafkaserver_linux_disk_write_bytes");
  }

  @Test
  void rejectedRecordsAreCounted() throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", node.bootstrapServers());
    try (Admin admin = Admin.create(config);
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("states", 1, (short) 1)
                      .configs(Map.of("cleanup.policy", "compact"))))
          .all()
          .get();
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("states", new byte[1])).get())
          .hasCauseInstanceOf(InvalidRecordException.class);
    }

    assertThat(series("/metrics"))
        .containsEntry(
            "kafka_server_brokertopicmetrics_nokeycompactedtopicrecords_total", List.of(" 1"))
        .containsEntry(
            "kafka_server_brokertopicmetrics_invalidmessagecrcrecords_total", List.of(" 0"));
  }

  @Test
  void jmxHasTheDeliveriesAndTheLagOfShareGroups() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
        KafkaShareConsumer<byte[], byte[]> consumer =
            new KafkaShareConsumer<>(
                Map.of(
                    "bootstrap.servers",
                    node.bootstrapServers(),
                    "group.id",
                    "workers",
                    "max.poll.records",
                    2,
                    "share.acquire.mode",
                    "record_limit"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("share.auto.offset.reset", "earliest"),
                          AlterConfigOp.OpType.SET))))
          .all()
          .get();
      consumer.subscribe(List.of("rides"));
      awaitAsserted(() -> assertThat(consumer.poll(Duration.ofMillis(100)).count()).isEqualTo(2));
      consumer.commitSync();

      String partition = ",group=workers,topic=rides,partition=0";
      awaitAsserted(() -> {
        assertThat(value("ritsem.coordinator.group:type=group-lag" + partition, "lag"))
            .isEqualTo(RECORDS - 2);
        assertThat(
                value(
                    "kafka.server:type=ShareGroupMetrics,name=RecordAcknowledgementsPerSec,ackType=Accept",
                    "Count"))
            .isEqualTo(2);
        assertThat(
                value(
                    "kafka.server:type=SharePartitionMetrics,name=InFlightMessageCount"
                        + partition))
            .isNotNegative();
        assertThat(value("kafka.server:type=share-coordinator-metrics", "write-total"))
            .isPositive();
        assertThat(value("kafka.server:type=share-coordinator-metrics", "write-latency-max"))
            .isPositive();
        assertThat(value("kafka.server:type=ShareSessionCache,name=ShareSessionsCount"))
            .isEqualTo(1);
        assertThat(
                value(
                    "kafka.server:type=BrokerTopicMetrics,name=TotalShareFetchRequestsPerSec,topic=rides",
                    "Count"))
            .isPositive();
      });
      assertThat(series("/metrics").keySet())
          .contains("kafka_server_sharegroupmetrics_recordacknowledgements_total");
    }
  }

  @Test
  void prometheusGetsWhatTheDashboardsAndAlertsAskFor(@TempDir Path backup) throws Exception {
    Set<String> asked = new TreeSet<>();
    try (Stream<Path> files = Files.walk(MONITORING)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        METRIC.matcher(Files.readString(file)).results().forEach(name -> asked.add(name.group()));
      }
    }
    assertThat(asked).hasSizeGreaterThan(30);
    try (var admin =
        dev.ritsem.client.Admin.create(
            AdminSettings.create().withBootstrapServers(node.bootstrapServers()))) {
      admin.createLink(NewLink.fromProfile("east", "absent")).toCompletableFuture().join();
      try (RunningBackup running = new RunningBackup(node.bootstrapServers(), backup)) {
        running.nextPoint();
      }
      awaitAsserted(() -> {
        Set<String> served = new HashSet<>(series("/metrics").keySet());
        served.addAll(series("/metrics/cluster").keySet());
        assertThat(served).containsAll(asked);
      });
      admin.deleteLink("east").toCompletableFuture().join();
    }
  }

  /** With 10,000 partitions each series is a megabyte of text. */
  @Test
  void anIdlePartitionHasTenSeries() {
    awaitAsserted(() ->
        assertThat(get("/metrics").body().lines())
            .filteredOn(line -> line.contains("topic=\"idle\""))
            .hasSize(10 * IDLE_PARTITIONS));
  }

  @Test
  void theConsoleGetsOnlyTheRowsThatItShows() throws Exception {
    assertThat(get("/api/topics?limit=1").body()).containsOnlyOnce("\"partitions\":");
  }

  @Test
  void lagIsShownInRecordsAndInSeconds() throws Exception {
    Map<String, List<String>> cluster = series("/metrics/cluster");

    String first = "{consumergroup=\"billing\",partition=\"0\",topic=\"rides\"} ";
    String second = "{consumergroup=\"billing\",partition=\"1\",topic=\"rides\"} ";
    assertThat(cluster.get("kafka_consumergroup_lag")).contains(first + UNREAD, second + "-1");
    String seconds =
        cluster.getOrDefault("kafka_consumergroup_lag_seconds", List.of()).stream()
            .filter(one -> one.startsWith(first))
            .findFirst()
            .orElseThrow();
    assertThat(Double.parseDouble(seconds.substring(first.length())))
        .isBetween(
            RECORD_AGE_MS / 1_000.0,
            (RECORD_AGE_MS + System.currentTimeMillis() - startedMs) / 1_000.0);
  }

  /** KIP-714: the producer learns by itself what to send. */
  @Test
  void clientsPushTheMetricsThatAnOperatorSubscribes() throws Exception {
    ConfigResource slow = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "slow-sends");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      alter(admin, slow, "metrics", "org.apache.kafka.producer.record");
      alter(admin, slow, "interval.ms", "100");
      alter(admin, slow, "match", "client_id=measured.*");
      assertThat(
              admin
                  .listConfigResources(
                      Set.of(ConfigResource.Type.CLIENT_METRICS), new ListConfigResourcesOptions())
                  .all()
                  .get())
          .containsExactly(slow);
      assertThat(admin.describeConfigs(List.of(slow)).all().get())
          .extractingByKey(slow)
          .satisfies(config -> assertThat(config.get("interval.ms").value()).isEqualTo("100"));
      assertThatThrownBy(() -> alter(admin, slow, "interval.ms", "1"))
          .hasRootCauseInstanceOf(InvalidRequestException.class);
    }
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "client.id", "measured-1"),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      awaitAsserted(() -> {
        producer.send(new ProducerRecord<>("pings", new byte[1])).get();
        assertThat(get("/metrics/clients").body())
            .contains("# TYPE kafka_producer_record_send_total counter\n")
            .contains("client_id=\"measured-1\"");
      });
    }
  }

  private static void alter(Admin admin, ConfigResource resource, String key, String value)
      throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                resource,
                List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  @Test
  void healthIsGood() throws Exception {
    assertThat(get("/health/live").body()).isEqualTo("{\"status\":\"live\",\"reasons\":[]}");
    assertThat(get("/health/ready").body()).isEqualTo("{\"status\":\"ready\",\"reasons\":[]}");
  }

  /** What follows the name, by name. */
  private static Map<String, List<String>> series(String path) throws Exception {
    return get(path)
        .body()
        .lines()
        .filter(line -> !line.startsWith("#"))
        .collect(
            Collectors.groupingBy(
                line -> line.substring(0, line.indexOf(line.contains("{") ? '{' : ' ')),
                Collectors.mapping(
                    line -> line.substring(line.indexOf(line.contains("{") ? '{' : ' ')),
                    Collectors.toList())));
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("https://localhost:" + httpPort + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static double value(String bean) throws Exception {
    return value(bean, "Value");
  }

  /** NaN before there is such a bean. */
  private static double value(String bean, String attribute) throws Exception {
    try {
      Object value =
          ManagementFactory.getPlatformMBeanServer().getAttribute(new ObjectName(bean), attribute);
      return ((Number) value).doubleValue();
    } catch (InstanceNotFoundException e) {
      return Double.NaN;
    }
  }
}
