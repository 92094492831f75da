package dev.ritsem.node;

import static dev.ritsem.testing.Patience.await;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replicas move between the log directories of a running node (KIP-113). */
@Tag("pre-merge")
@RitsemTest(settings = {"log.dirs=first,second", "log.segment.bytes=1048576"})
@Timeout(120)
class MovedReplicasTest {
  private static final int RECORDS = 6_000;

  @Test
  void aReplicaMovesWhileItIsWritten(@BootstrapServers String servers, @TestTopic String topic)
      throws Exception {
    TopicPartitionReplica replica = new TopicPartitionReplica(topic, 0, 1);
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (CapturedLog log =
            new CapturedLog("dev.ritsem.broker.replication.hosting.ReplicaMoves", Level.WARN);
        Admin admin = Admin.create(config);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      String value = "x".repeat(1_000);
      for (int i = 0; i < RECORDS; i++) {
        sent.add(producer.send(new ProducerRecord<>(topic, 0, Integer.toString(i), value)));
        if (i % (RECORDS / 3) == RECORDS / 6) {
          String other = otherDirectory(admin, replica);
          await(() -> {
            // Refused while the replica is opened after the last move.
            admin.alterReplicaLogDirs(Map.of(replica, other)).all().get();
            return directoryOf(admin, replica).equals(other);
          });
        }
      }
      producer.flush();
      assertThat(log.lines()).as("repeated requests start no second copy").isEmpty();
    }
    for (int i = 0; i < RECORDS; i++) {
      assertThat(sent.get(i).get().offset()).isEqualTo(i);
    }
    assertThat(keys(config, topic))
        .isEqualTo(IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList());
  }

  /** Kafka's client keeps one entry for each partition and directory, whichever comes last. */
  @Test
  void anAbandonedCopyDoesNotHideTheReplicaBesideIt(
      @BootstrapServers String servers, @TestTopic String topic) throws Exception {
    TopicPartitionReplica replica = new TopicPartitionReplica(topic, 0, 1);
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    try (Admin admin = Admin.create(config);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, 0, "key", "value")).get();
      String directory = directoryOf(admin, replica);

      for (int i = 0; i < 50; i++) {
        Files.createDirectory(Path.of(directory, "%s-0.%x-future".formatted(topic, i)));
      }

      assertThat(directoryOf(admin, replica)).isEqualTo(directory);
    }
  }

  @Test
  void aReplicaIsCreatedWhereItWasWanted(@BootstrapServers String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      for (String directory : directories(admin)) {
        String topic = "wanted-in-" + directory.substring(directory.lastIndexOf('/') + 1);
        TopicPartitionReplica replica = new TopicPartitionReplica(topic, 0, 1);
        assertThatThrownBy(() -> admin.alterReplicaLogDirs(Map.of(replica, directory)).all().get())
            .isInstanceOf(ExecutionException.class)
            .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);

        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        await(() -> directoryOf(admin, replica).equals(directory));
        assertThatThrownBy(() -> admin.alterReplicaLogDirs(Map.of(replica, "/no")).all().get())
            .hasCauseInstanceOf(LogDirNotFoundException.class);
      }
    }
  }

  @Test
  void aCordonedDirectoryGetsNoReplica(@BootstrapServers String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      List<String> directories = directories(admin);
      cordon(admin, directories.get(0));
      awaitAsserted(() ->
          assertThat(descriptions(admin).values())
              .extracting(LogDirDescription::isCordoned)
              .containsOnlyOnce(true));

      admin.createTopics(List.of(new NewTopic("cordoned", 4, (short) 1))).all().get();
      for (int partition = 0; partition < 4; partition++) {
        TopicPartitionReplica replica = new TopicPartitionReplica("cordoned", partition, 1);
        await(() -> directoryOf(admin, replica).equals(directories.get(1)));
        assertThatThrownBy(
                () -> admin.alterReplicaLogDirs(Map.of(replica, directories.get(0))).all().get())
            .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
      }

      cordon(admin, "*");
      assertThatThrownBy(
              () -> admin.createTopics(List.of(new NewTopic("none", 1, (short) 1))).all().get())
          .hasCauseInstanceOf(InvalidReplicationFactorException.class);
      cordon(admin, "");
    }
  }

  private static void cordon(Admin admin, String directories) throws Exception {
    ConfigEntry entry = new ConfigEntry("cordoned.log.dirs", directories);
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  private static Map<String, LogDirDescription> descriptions(Admin admin) throws Exception {
    return Objects.requireNonNull(admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1));
  }

  private static List<String> directories(Admin admin) throws Exception {
    return descriptions(admin).keySet().stream().sorted().toList();
  }

  private static String otherDirectory(Admin admin, TopicPartitionReplica replica)
      throws Exception {
    List<String> others = new ArrayList<>(directories(admin));
    others.remove(directoryOf(admin, replica));
    return others.get(0);
  }

  private static String directoryOf(Admin admin, TopicPartitionReplica replica) throws Exception {
    String directory =
        Objects.requireNonNull(
                admin.describeReplicaLogDirs(List.of(replica)).all().get().get(replica))
            .getCurrentReplicaLogDir();
    return directory == null ? "" : directory;
  }

  private static List<String> keys(Map<String, Object> config, String topic) {
    List<String> keys = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions = List.of(new TopicPartition(topic, 0));
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      while (keys.size() < RECORDS) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> keys.add(record.key()));
      }
    }
    return keys;
  }
}
