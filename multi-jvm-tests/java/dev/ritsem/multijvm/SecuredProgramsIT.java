package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with Kafka Streams, Kafka Connect and MirrorMaker 2 as clients of clusters with
 * SASL_SSL and access control, as {@code ritsem secure init} makes them. Streams and Connect log in
 * as a user with the permissions that Kafka's documentation asks for, and no more.
 */
@Tag("nightly")
class SecuredProgramsIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final String APP = "app";
  private static final String PASSWORD = "the password of app";
  private static final short REPLICAS = 3;

  @TempDir private static Path directory;
  private static SecuredCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = start("source");
    try (Admin admin = Clients.admin(cluster)) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      APP, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096), PASSWORD)))
          .all()
          .get();
    }
  }

  private static SecuredCluster start(String name) throws Exception {
    return SecuredCluster.start(
        directory.resolve(name),
        Map.of("auto.create.topics.enable", "false", "min.insync.replicas", "2"));
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.stop();
  }

  @Test
  void streamsCountsWordsExactlyOnce() throws Exception {
    try (Admin admin = Clients.admin(cluster)) {
      create(admin, "sentences", "counts", "customers", "orders", "enriched");
      allow(admin, ResourceType.TOPIC, "sentences", AclOperation.READ);
      allow(admin, ResourceType.TOPIC, "customers", AclOperation.READ);
      allow(admin, ResourceType.TOPIC, "orders", AclOperation.READ);
      allow(admin, ResourceType.TOPIC, "counts", AclOperation.WRITE);
      allow(admin, ResourceType.TOPIC, "enriched", AclOperation.WRITE);
      // The topics, the group and the transactions of the application "streams".
      allow(admin, ResourceType.TOPIC, "streams", AclOperation.ALL);
      allow(admin, ResourceType.GROUP, "streams", AclOperation.READ);
      allow(admin, ResourceType.TRANSACTIONAL_ID, "streams", AclOperation.WRITE);
    }
    RunningProgram streams =
        ExternalProgram.of("kafka-streams-4.3.1")
            .startSource(
                Checkout.root().resolve("multi-jvm-tests/external/StreamsExactlyOnce.java"),
                cluster.bootstrap(),
                Files.createTempDirectory(directory, "state").toString(),
                "classic",
                "3",
                file("streams.properties", cluster.login("", APP, PASSWORD)).toString());
    try {
      write("sentences", "to be or not to be");

      assertThat(read("counts", 6)).containsExactlyInAnyOrder("1", "1", "1", "1", "2", "2");
      streams.finish();
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + streams.said(), e);
    } finally {
      streams.kill();
    }
  }

  @Test
  void connectCopiesAFileIntoATopicAndBack() throws Exception {
    try (Admin admin = Clients.admin(cluster)) {
      create(admin, "lines");
      allow(admin, ResourceType.TOPIC, "lines", AclOperation.READ);
      allow(admin, ResourceType.TOPIC, "lines", AclOperation.WRITE);
      allow(admin, ResourceType.GROUP, "connect-sink", AclOperation.READ);
    }
    Path from = Files.writeString(directory.resolve("from.txt"), "first\nsecond\n");
    Path to = directory.resolve("to.txt");
    RunningProgram connect =
        ExternalProgram.of("kafka-connect-4.3.1")
            .startProgram(
                "org.apache.kafka.connect.cli.ConnectStandalone",
                file(
                        "worker.properties",
                        """
                        bootstrap.servers=%s
                        listeners=http://127.0.0.1:%d
                        key.converter=org.apache.kafka.connect.storage.StringConverter
                        value.converter=org.apache.kafka.connect.storage.StringConverter
                        offset.storage.file.filename=%s
                        offset.flush.interval.ms=1000
                        """
                                .formatted(
                                    cluster.bootstrap(),
                                    FreePorts.next(),
                                    directory.resolve("connect.offsets"))
                            + cluster.login("", APP, PASSWORD)
                            + cluster.login("producer.", APP, PASSWORD)
                            + cluster.login("consumer.", APP, PASSWORD))
                    .toString(),
                file(
                        "source.properties",
                        """
                        name=source
                        connector.class=org.apache.kafka.connect.file.FileStreamSourceConnector
                        file=%s
                        topic=lines
                        """
                            .formatted(from))
                    .toString(),
                file(
                        "sink.properties",
                        """
                        name=sink
                        connector.class=org.apache.kafka.connect.file.FileStreamSinkConnector
                        file=%s
                        topics=lines
                        """
                            .formatted(to))
                    .toString());
    try {
      Deadline.in(LIMIT)
          .await(
              "both lines are back",
              () -> Files.exists(to) && Files.readString(to).equals("first\nsecond\n"),
              connect::said);
    } finally {
      connect.kill();
    }
  }

  @Test
  void mirrorMakerCopiesRecordsAndAcls() throws Exception {
    SecuredCluster target = start("target");
    AclBinding acl = acl(ResourceType.TOPIC, "mirrored", AclOperation.READ, PatternType.LITERAL);
    try (Admin admin = Clients.admin(cluster)) {
      create(admin, "mirrored");
      admin.createAcls(List.of(acl)).all().get();
    }
    write("mirrored", "a record");
    RunningProgram mirrorMaker =
        ExternalProgram.of("kafka-connect-4.3.1")
            .startProgram(
                "org.apache.kafka.connect.mirror.MirrorMaker",
                file(
                        "mm2.properties",
                        """
                        clusters=source,target
                        source.bootstrap.servers=%s
                        target.bootstrap.servers=%s
                        source->target.enabled=true
                        source->target.topics=mirrored
                        sync.topic.acls.enabled=true
                        sync.topic.acls.interval.seconds=1
                        emit.heartbeats.enabled=false
                        replication.factor=3
                        checkpoints.topic.replication.factor=3
                        heartbeats.topic.replication.factor=3
                        offset-syncs.topic.replication.factor=3
                        config.storage.replication.factor=3
                        offset.storage.replication.factor=3
                        status.storage.replication.factor=3
                        offset.storage.partitions=1
                        """
                                .formatted(cluster.bootstrap(), target.bootstrap())
                            + cluster.login("source.")
                            + target.login("target."))
                    .toString());
    try (Admin admin = Clients.admin(target)) {
      AclBinding copied =
          acl(ResourceType.TOPIC, "source.mirrored", AclOperation.READ, PatternType.LITERAL);
      Deadline.in(LIMIT)
          .await(
              "the record and the ACL are copied",
              () ->
                  admin.listTopics().names().get().contains("source.mirrored")
                      && end(admin, "source.mirrored") == 1
                      && admin.describeAcls(AclBindingFilter.ANY).values().get().contains(copied),
              mirrorMaker::said);
    } finally {
      mirrorMaker.kill();
      target.stop();
    }
  }

  private static long end(Admin admin, String topic) throws Exception {
    return admin
        .listOffsets(Map.of(new TopicPartition(topic, 0), OffsetSpec.latest()))
        .all()
        .get()
        .values()
        .iterator()
        .next()
        .offset();
  }

  private static void create(Admin admin, String... topics) throws Exception {
    admin
        .createTopics(
            List.of(topics).stream().map(name -> new NewTopic(name, 1, REPLICAS)).toList())
        .all()
        .get();
  }

  private static void allow(Admin admin, ResourceType type, String prefix, AclOperation operation)
      throws Exception {
    admin.createAcls(List.of(acl(type, prefix, operation, PatternType.PREFIXED))).all().get();
  }

  private static AclBinding acl(
      ResourceType type, String name, AclOperation operation, PatternType pattern) {
    return new AclBinding(
        new ResourcePattern(type, name, pattern),
        new AccessControlEntry("User:" + APP, "*", operation, AclPermissionType.ALLOW));
  }

  private static void write(String topic, String value) {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(cluster, Map.of())) {
      Clients.produce(
          producer, List.of(new ProducerRecord<>(topic, value.getBytes(StandardCharsets.UTF_8))));
    }
  }

  private static List<String> read(String topic, int count) {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer =
        Clients.consumer(cluster, Map.of("isolation.level", "read_committed"))) {
      TopicPartition partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      Deadline.in(LIMIT)
          .await(
              count + " records in " + topic,
              () -> {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                  values.add(new String(record.value(), StandardCharsets.UTF_8));
                }
                return values.size() >= count;
              });
    }
    return values;
  }

  private static Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }
}
