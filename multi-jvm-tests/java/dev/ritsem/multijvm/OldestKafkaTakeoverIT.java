package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.ClusterContents;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The disks of the oldest Apache Kafka that can be taken over. Producers stay open meanwhile, and
 * continue.
 */
@Tag("nightly")
@Timeout(600)
class OldestKafkaTakeoverIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 3;

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void everythingIsThereAndProducersContinue(@TempDir Path directory) throws Exception {
    Path logs = directory.resolve("node-1").resolve("log");
    RealNode node =
        nodes.prepare(
            directory,
            NodeOptions.defaults()
                .with("log.dirs", logs.toString())
                .with(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .with("super.users", "User:ANONYMOUS"));
    node.installOldestKafka();
    node.start();
    Clients.createTopic(node, TOPIC, PARTITIONS, Map.of("segment.ms", "3600000"));
    fill(node);
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(node, Map.of());
        KafkaProducer<byte[], byte[]> transactional =
            Clients.producer(node, Map.of("transactional.id", "payments"))) {
      transactional.initTransactions();
      write(producer);
      transfer(transactional);
      List<String> ofKafka = contents(node);

      node.stop();
      node.changeHands("takeover");
      node.install(Checkout.root());
      node.start();

      assertThat(contents(node)).containsExactlyElementsOf(ofKafka);
      write(producer);
      transfer(transactional);
      assertThat(contents(node)).hasSameSizeAs(ofKafka).isNotEqualTo(ofKafka);
    }
  }

  /** Kafka 3.7 does not tell the type of a group. */
  private static List<String> contents(RealNode node) throws Exception {
    return ClusterContents.of(node.bootstrap()).stream()
        .map(line -> line.replace(" Classic ", " ? "))
        .toList();
  }

  private static void fill(RealNode node) throws Exception {
    try (Admin admin = Clients.admin(node)) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      "ann",
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                      "secret")))
          .all()
          .get();
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW))))
          .all()
          .get();
      admin
          .alterClientQuotas(
              List.of(
                  new ClientQuotaAlteration(
                      new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann")),
                      List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5_000_000.0)))))
          .all()
          .get();
      admin
          .alterConsumerGroupOffsets(
              "billing", Map.of(new TopicPartition(TOPIC, 1), new OffsetAndMetadata(0, "paid")))
          .all()
          .get();
    }
  }

  private static void write(KafkaProducer<byte[], byte[]> producer) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      sent.add(producer.send(record(i)));
    }
    for (Future<RecordMetadata> one : sent) {
      one.get();
    }
  }

  private static void transfer(KafkaProducer<byte[], byte[]> producer) throws Exception {
    producer.beginTransaction();
    producer.send(record(0)).get();
    producer.commitTransaction();
    producer.beginTransaction();
    producer.send(record(1)).get();
    producer.abortTransaction();
  }

  private static ProducerRecord<byte[], byte[]> record(int number) {
    return new ProducerRecord<>(
        TOPIC, number % PARTITIONS, null, ("order " + number).getBytes(StandardCharsets.UTF_8));
  }
}
