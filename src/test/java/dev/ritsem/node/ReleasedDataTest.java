package dev.ritsem.node;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node starts on the data directory that a release has written. To add a release, name it below
 * and run this test once on its commit: it writes a missing archive, and then fails.
 */
@Timeout(120)
class ReleasedDataTest {
  private static final Path ARCHIVES = Path.of("src/test/resources/dev/ritsem/node");
  private static final String TOPIC = "rides";
  private static final TopicPartition PLAIN = new TopicPartition(TOPIC, 0);
  private static final TopicPartition TRANSACTIONAL = new TopicPartition(TOPIC, 1);
  private static final String APPLICATION = "billing";
  private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS =
      Map.of(PLAIN, new OffsetAndMetadata(1, "one"));
  private static final AclBinding ACL =
      new AclBinding(
          new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
          new AccessControlEntry(
              "User:" + APPLICATION, "*", AclOperation.READ, AclPermissionType.ALLOW));

  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(strings = "1.0.0")
  void metadataRecordsOffsetsAndTransactionsAreThere(String release) throws Exception {
    Path archive = ARCHIVES.resolve("data-" + release + ".zip");
    if (!Files.exists(archive)) {
      write(archive);
      throw new AssertionError("Wrote " + archive + ". Commit it if this build is " + release);
    }
    try (FileSystem zip = FileSystems.newFileSystem(archive)) {
      copy(zip.getPath("/"), data);
    }

    try (StartedNode node = start();
        Admin admin = Admin.create(client(node));
        KafkaProducer<String, String> producer = producer(client(node))) {
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
      assertThat(admin.describeConfigs(List.of(topic)).all().get().values())
          .extracting(config -> config.get("retention.ms").value())
          .containsExactly("-1");
      assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(ACL);
      assertThat(admin.describeUserScramCredentials().users().get()).containsExactly(APPLICATION);
      assertThat(admin.listConsumerGroupOffsets(APPLICATION).partitionsToOffsetAndMetadata().get())
          .isEqualTo(OFFSETS);
      assertThat(
              admin
                  .describeTransactions(List.of(APPLICATION))
                  .description(APPLICATION)
                  .get()
                  .state())
          .isEqualTo(TransactionState.COMPLETE_ABORT);
      send(producer, PLAIN, "new");
      assertThat(read(node, PLAIN)).containsExactly("0: first", "1: second", "2: new");
      assertThat(read(node, TRANSACTIONAL)).containsExactly("0: committed");
    }
  }

  private void write(Path archive) throws Exception {
    try (StartedNode node = start();
        Admin admin = Admin.create(client(node));
        KafkaProducer<String, String> producer = producer(client(node));
        KafkaProducer<String, String> transactions =
            producer(
                Map.of(
                    "bootstrap.servers",
                    node.bootstrapServers(),
                    "transactional.id",
                    APPLICATION))) {
      admin
          .createTopics(
              List.of(new NewTopic(TOPIC, 2, (short) 1).configs(Map.of("retention.ms", "-1"))))
          .all()
          .get();
      admin.createAcls(List.of(ACL)).all().get();
      ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion(APPLICATION, scram, "secret")))
          .all()
          .get();
      send(producer, PLAIN, "first");
      send(producer, PLAIN, "second");
      admin.alterConsumerGroupOffsets(APPLICATION, OFFSETS).all().get();
      transactions.initTransactions();
      transactions.beginTransaction();
      send(transactions, TRANSACTIONAL, "committed");
      transactions.commitTransaction();
      transactions.beginTransaction();
      send(transactions, TRANSACTIONAL, "aborted");
      transactions.abortTransaction();
      await(() ->
          admin.describeTransactions(List.of(APPLICATION)).description(APPLICATION).get().state()
              == TransactionState.COMPLETE_ABORT);
    }
    try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", "true"))) {
      copy(data, zip.getPath("/"));
    }
  }

  /** Offsets and transactional IDs must not expire, however old the archive is. */
  private StartedNode start() {
    return StartedNode.with(
        "log.dirs=" + data,
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:ANONYMOUS",
        "offsets.retention.check.interval.ms=86400000",
        "transaction.remove.expired.transaction.cleanup.interval.ms=86400000");
  }

  private static Map<String, Object> client(StartedNode node) {
    return Map.of("bootstrap.servers", node.bootstrapServers());
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static void send(KafkaProducer<String, String> producer, TopicPartition to, String value)
      throws Exception {
    producer.send(new ProducerRecord<>(to.topic(), to.partition(), "key", value)).get();
  }

  private static List<String> read(StartedNode node, TopicPartition from) {
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", node.bootstrapServers(), "isolation.level", "read_committed"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(from));
      consumer.seekToBeginning(List.of(from));
      long end = Objects.requireNonNull(consumer.endOffsets(List.of(from)).get(from));
      List<String> records = new ArrayList<>();
      while (consumer.position(from) < end) {
        consumer
            .poll(Duration.ofMillis(100))
            .forEach(one -> records.add(one.offset() + ": " + one.value()));
      }
      return records;
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> entries = Files.walk(from)) {
      for (Path entry : entries.toList()) {
        Path target = to.resolve(from.relativize(entry).toString());
        if (Files.isDirectory(entry)) {
          Files.createDirectories(target);
        } else {
          Files.copy(entry, target);
        }
      }
    }
  }
}
