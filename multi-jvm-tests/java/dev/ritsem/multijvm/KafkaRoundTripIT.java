package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.node.ClusterContents;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.takeover.KafkaRelease;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.testing.KafkaData;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Purges;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Directories go from Apache Kafka to Ritsem, back to Apache Kafka, and to Ritsem again. Each finds
 * what the one before has left.
 */
@Tag("nightly")
@Timeout(600)
class KafkaRoundTripIT {
  private static final Duration START_LIMIT = Duration.ofMinutes(3);
  private static final TopicPartition RIDES = new TopicPartition("rides", 0);

  private static final int TIERED_RECORDS = 30;

  @TempDir Path data;
  private final Map<String, String> more = new LinkedHashMap<>();
  private final int port = FreePorts.next();
  private final int controllerPort = FreePorts.next();

  @ParameterizedTest
  @ValueSource(strings = {"4.3.1", "4.4.0"})
  void nothingIsLostOnTheWayThereAndBack(String version) throws Exception {
    KafkaData.STOPPED.unpackTo(data);

    List<String> ofRitsem = runRitsem();
    assertThat(ofRitsem).anyMatch(line -> line.startsWith("records rides-0 read_committed"));

    assertThat(startKafka(version).awaitEnd(START_LIMIT))
        .as("Apache Kafka does not begin a cluster without topics on Ritsem's disks")
        .isNotZero();
    assertThat(
            new KafkaRelease(SystemResources.REAL, NodeSettings.of(settings()))
                .run(null, false)
                .findings())
        .isEmpty();
    assertThat(Files.getPosixFilePermissions(snapshot()))
        .as("the file has users' keys")
        .containsOnly(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    assertThat(runKafka(version)).containsExactlyElementsOf(ofRitsem);

    assertThat(runRitsem()).containsExactlyElementsOf(ofRitsem);
  }

  /** Each reads what the other has copied to the remote storage. */
  @Test
  void tieredTopicsKeepTheirOldRecords() throws Exception {
    Files.createDirectories(data.resolve("b"));
    more.put("ritsem.tier", Files.createDirectory(data.resolve("tier")).toString());
    more.put("rlmm.config.remote.log.metadata.topic.num.partitions", "2");
    more.put("remote.log.manager.task.interval.ms", "300");
    more.put("log.retention.check.interval.ms", "300");
    more.put("log.initial.task.delay.ms", "300");
    try (StartedNode node = StartedNode.of(NodeSettings.of(settings()));
        Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap()))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(RIDES.topic(), 1, (short) 1)
                      .configs(
                          Map.of(
                              "remote.storage.enable", "true",
                              "segment.bytes", "1048576",
                              "local.retention.bytes", "1"))))
          .all()
          .get();
      tier(0);
      assertThat(node.bootstrapServers()).isEqualTo(bootstrap());
    }
    KafkaRelease release = new KafkaRelease(SystemResources.REAL, NodeSettings.of(settings()));
    assertThat(release.run(null, false).findings()).isEmpty();
    String tier = more.remove("ritsem.tier");
    for (String missing : release.missingSettings()) {
      more.put(missing.split("=", 2)[0], missing.split("=", 2)[1]);
    }

    RunningProgram kafka = startKafka("4.4.0");
    try {
      Deadline.in(START_LIMIT).await("Apache Kafka answers", this::answers, kafka::said);
      tier(1);
    } finally {
      kafka.terminate();
    }

    new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings())).approve();
    try (StartedNode node = StartedNode.of(NodeSettings.of(settings()))) {
      tier(2);
      assertThat(node.bootstrapServers()).isEqualTo(bootstrap());
    }
    more.keySet().removeIf(name -> name.contains("storage.manager"));
    more.put("ritsem.tier", tier);
    try (StartedNode node = StartedNode.of(NodeSettings.of(settings()))) {
      tier(3);
      assertThat(node.bootstrapServers()).isEqualTo(bootstrap());
    }
  }

  /** Writes 3 MB, waits until only the end is local, and reads all. */
  private void tier(int round) throws Exception {
    Map<String, Object> client =
        Map.of("bootstrap.servers", bootstrap(), "auto.offset.reset", "none");
    int before = round * TIERED_RECORDS;
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      for (int i = before; i < before + TIERED_RECORDS; i++) {
        producer.send(new ProducerRecord<>(RIDES.topic(), "key " + i, "x".repeat(100_000))).get();
      }
    }
    try (Admin admin = Admin.create(client)) {
      Patience.awaitAsserted(() ->
          assertThat(
                  admin
                      .listOffsets(Map.of(RIDES, OffsetSpec.earliestLocal()))
                      .partitionResult(RIDES)
                      .get()
                      .offset())
              .isGreaterThan(before + TIERED_RECORDS / 2));
    }
    List<String> keys = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(RIDES));
      consumer.seek(RIDES, 0);
      while (keys.size() < before + TIERED_RECORDS) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> keys.add(record.key()));
      }
    }
    assertThat(keys)
        .isEqualTo(IntStream.range(0, before + TIERED_RECORDS).mapToObj(i -> "key " + i).toList());
  }

  private Path snapshot() throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("a/__cluster_metadata-0"))) {
      return files.findFirst().orElseThrow();
    }
  }

  /** Takes over, changes something of each kind, and returns what is there then. */
  private List<String> runRitsem() throws Exception {
    new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings())).approve();
    StartedNode node = StartedNode.of(NodeSettings.of(settings()));
    try {
      change();
      return ClusterContents.afterAbort(bootstrap());
    } finally {
      node.close();
    }
  }

  private void change() throws Exception {
    Map<String, Object> client = Map.of("bootstrap.servers", bootstrap());
    try (Admin admin = Admin.create(client)) {
      if (admin.listTopics().names().get().contains(RIDES.topic())) {
        return;
      }
      admin.createTopics(List.of(new NewTopic(RIDES.topic(), 1, (short) 1))).all().get();
      admin.deleteTopics(Set.of("only-in-the-log")).all().get();
      Purges.ofAllDeletedTopics(bootstrap());
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("segment.ms", "3600000"), AlterConfigOp.OpType.SET))))
          .all()
          .get();
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
          sent.add(producer.send(new ProducerRecord<>(RIDES.topic(), "key " + i, "ride " + i)));
          sent.add(producer.send(new ProducerRecord<>("orders", 0, "key " + i, "order " + i)));
        }
        for (Future<RecordMetadata> one : sent) {
          one.get();
        }
      }
      admin
          .alterConsumerGroupOffsets("billing", Map.of(RIDES, new OffsetAndMetadata(42, "paid")))
          .all()
          .get();
    }
  }

  private RunningProgram startKafka(String version) throws IOException {
    Path properties = data.resolve("server.properties");
    Files.write(
        properties,
        settings().entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList());
    return ExternalProgram.of("kafka-tools-" + version)
        .startProgram("kafka.Kafka", properties.toString());
  }

  private List<String> runKafka(String version) throws Exception {
    RunningProgram kafka = startKafka(version);
    try {
      Deadline.in(START_LIMIT).await("Apache Kafka answers", this::answers, kafka::said);
      return ClusterContents.afterAbort(bootstrap());
    } finally {
      kafka.terminate();
    }
  }

  private boolean answers() {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap()))) {
      return !admin.describeCluster().nodes().get(5, TimeUnit.SECONDS).isEmpty();
    } catch (ExecutionException | TimeoutException notYet) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while Apache Kafka starts", e);
    }
  }

  private String bootstrap() {
    return "127.0.0.1:" + port;
  }

  /** Both brokers take the same file. The data are old, so nothing may expire. */
  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("process.roles", "broker,controller");
    settings.put("node.id", "1");
    settings.put(
        "listeners",
        "PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d".formatted(port, controllerPort));
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + controllerPort);
    settings.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
    settings.put("log.dirs", data.resolve("a") + "," + data.resolve("b"));
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:ANONYMOUS");
    settings.put("offsets.retention.minutes", "5000000");
    settings.put("transactional.id.expiration.ms", "2147483647");
    settings.put("log.retention.hours", "-1");
    settings.putAll(more);
    return settings;
  }
}
